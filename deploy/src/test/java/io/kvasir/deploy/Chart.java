package io.kvasir.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.marcnuri.helm.Helm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The Helm chart, for the release `kv` in the namespace `data`.
record Chart(Helm helm) {
    static final String RELEASE = "kv";
    static final String NAMESPACE = "data";
    static final Path DIRECTORY = Repository.ROOT.resolve("deploy/helm/kvasir");

    static Chart copiedTo(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(DIRECTORY)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = directory.resolve(DIRECTORY.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy);
            }
        }
        return in(directory);
    }

    /// @param directory a copy of the chart, which is modified because this library renders for
    ///   Kubernetes 1.20 and omits hooks
    static Chart in(Path directory) throws IOException {
        leaveOut(directory.resolve("Chart.yaml"), "kubeVersion: \">=1.23.0-0\"");
        leaveOut(directory.resolve("templates/test.yaml"), "    helm.sh/hook: test");
        return new Chart(new Helm(directory));
    }

    private static void leaveOut(Path file, String line) throws IOException {
        String text = Files.readString(file);
        assertThat(text).contains("\n" + line + "\n");
        Files.writeString(file, text.replace("\n" + line + "\n", "\n"));
    }

    /// Returns the rendered Kubernetes objects.
    List<JsonNode> objects(Path values) throws IOException {
        String text =
                helm.template()
                        .withName(RELEASE)
                        .withNamespace(NAMESPACE)
                        .withValuesFile(values)
                        .call();
        try (MappingIterator<JsonNode> documents =
                new YAMLMapper().readerFor(JsonNode.class).readValues(text)) {
            return documents.readAll().stream().filter(JsonNode::isObject).toList();
        }
    }

    /// The files that a pod gets from projected secrets: `name/key` by path.
    static Map<String, String> secretFiles(JsonNode pod) {
        Map<String, String> files = new TreeMap<>();
        for (JsonNode mount : pod.at("/containers/0/volumeMounts")) {
            JsonNode volume =
                    pod.get("volumes")
                            .valueStream()
                            .filter(each -> each.get("name").equals(mount.get("name")))
                            .findFirst()
                            .orElse(MissingNode.getInstance());
            for (JsonNode secret : volume.at("/projected/sources").findValues("secret")) {
                for (JsonNode item : secret.get("items")) {
                    files.put(
                            mount.get("mountPath").asText() + "/" + item.get("path").asText(),
                            secret.get("name").asText() + "/" + item.get("key").asText());
                }
            }
        }
        return files;
    }

    static String name(JsonNode object) {
        return object.at("/metadata/name").asText();
    }

    static boolean covers(JsonNode labels, JsonNode selector) {
        return !selector.isEmpty()
                && selector.properties().stream()
                        .allMatch(each -> each.getValue().equals(labels.get(each.getKey())));
    }
}
