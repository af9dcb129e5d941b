package io.kvasir.deploy;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/// The pods and services of a release, which `pods.sh` runs without Kubernetes.
final class Pods {
    private static final int CLIENT = 100;

    private final List<JsonNode> objects;
    private final Map<String, String> secrets;
    private final List<Pod> servers = new ArrayList<>();

    /// @param number the last octet of its address
    private record Pod(int number, String name, JsonNode labels, JsonNode spec) {
        JsonNode container() {
            return spec.at("/containers/0");
        }

        int port(JsonNode nameOrNumber) {
            return container()
                    .get("ports")
                    .valueStream()
                    .filter(port ->
                            port.get("name").equals(nameOrNumber)
                                    || port.get("containerPort").equals(nameOrNumber))
                    .findFirst()
                    .orElseThrow()
                    .get("containerPort")
                    .asInt();
        }

        /// The arguments of `run` in the script, up to the command.
        String environment(Map<String, String> secrets) {
            List<String> words = new ArrayList<>();
            words.add(
                    container()
                            .get("volumeMounts")
                            .valueStream()
                            .filter(mount -> !mount.path("readOnly").asBoolean())
                            .map(mount -> mount.get("mountPath").asText())
                            .collect(joining(" ")));
            variables(secrets).forEach((variable, value) -> words.add(variable + "=" + value));
            return number + " " + words.stream().map(Pods::quoted).collect(joining(" "));
        }

        String arguments(Map<String, String> secrets) {
            return environment(secrets)
                    + container()
                            .get("args")
                            .valueStream()
                            .map(word -> quoted(expanded(word.asText(), variables(secrets))))
                            .collect(joining(" ", " kvasir ", ""));
        }

        private Map<String, String> variables(Map<String, String> secrets) {
            Map<String, String> variables = new LinkedHashMap<>();
            for (JsonNode each : container().path("env")) {
                JsonNode secret = each.at("/valueFrom/secretKeyRef");
                boolean isName =
                        each.at("/valueFrom/fieldRef/fieldPath").asText().equals("metadata.name");
                String value = isName ? name : each.path("value").asText();
                variables.put(
                        each.get("name").asText(),
                        secret.isObject()
                                ? secrets.get(
                                        secret.get("name").asText()
                                                + "/"
                                                + secret.get("key").asText())
                                : value);
            }
            return variables;
        }

        String probe() {
            JsonNode probe = container().at("/readinessProbe/httpGet");
            String scheme = probe.path("scheme").asText("HTTP").toLowerCase(Locale.ROOT);
            return "%d %s://10.0.0.%d:%d%s"
                    .formatted(
                            number,
                            scheme,
                            number,
                            port(probe.get("port")),
                            probe.get("path").asText());
        }
    }

    /// @param secrets the values of all secrets, by `name/key`
    Pods(List<JsonNode> objects, Map<String, String> secrets) {
        this.secrets = secrets;
        this.objects = objects;
        for (JsonNode workload : objects) {
            for (int i = 0; i < workload.at("/spec/replicas").asInt(); i++) {
                String name = Chart.name(workload) + "-" + i;
                ObjectNode labels = workload.at("/spec/template/metadata/labels").deepCopy();
                labels.put("statefulset.kubernetes.io/pod-name", name);

                servers.add(
                        new Pod(
                                servers.size() + 1,
                                name,
                                labels,
                                workload.at("/spec/template/spec")));
            }
        }
    }

    /// Starts the servers, and once they are ready runs the pod of `helm test`, then a client with
    /// the same credentials.
    ///
    /// @param kvasir the installation directory, in place of the image's
    /// @param session the client's commands
    /// @return the output of the test pod and the client
    String run(Path directory, Path kvasir, String session) throws Exception {
        Files.writeString(directory.resolve("hosts"), hosts());
        writeSteps(directory, session);
        return new IsolatedScript("pods.sh").run(directory, kvasir);
    }

    private void writeSteps(Path directory, String session) throws IOException {
        List<String> steps = new ArrayList<>();
        servers.forEach(pod -> steps.add("start " + pod.arguments(secrets)));
        servers.forEach(pod -> steps.add("await_ready " + pod.probe()));
        JsonNode test = ofKind("Pod").findFirst().orElseThrow();
        JsonNode labels = test.at("/metadata/labels");
        Pod tester = new Pod(servers.size() + 1, Chart.name(test), labels, test.get("spec"));
        Pod client = new Pod(CLIENT, "client", labels, test.get("spec"));
        steps.add("run " + tester.arguments(secrets));
        steps.add(
                "run %s KVASIR_ENDPOINT=%s:7400 bash -ec %s"
                        .formatted(client.environment(secrets), Chart.RELEASE, quoted(session)));
        Files.write(directory.resolve("steps.sh"), steps);
        for (Pod pod : Stream.concat(servers.stream(), Stream.of(tester, client)).toList()) {
            for (var mounted : Chart.secretFiles(pod.spec).entrySet()) {
                Path file = directory.resolve("secrets" + pod.number + mounted.getKey());
                Files.createDirectories(file.getParent());
                Files.writeString(file, secrets.get(mounted.getValue()));
            }
        }
    }

    /// Each service has the address of the first pod that it selects.
    private String hosts() {
        StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
        for (JsonNode service : ofKind("Service").toList()) {
            Pod pod =
                    servers.stream()
                            .filter(each -> Chart.covers(each.labels, service.at("/spec/selector")))
                            .findFirst()
                            .orElseThrow();
            for (JsonNode port : service.at("/spec/ports")) {
                // This setup cannot forward one port to another.
                assertThat(pod.port(port.get(port.has("targetPort") ? "targetPort" : "port")))
                        .isEqualTo(port.get("port").asInt());
            }
            String name = Chart.name(service);
            hosts.append(
                    "10.0.0.%d %s.%s.svc.cluster.local %s\n"
                            .formatted(pod.number, name, Chart.NAMESPACE, name));
        }
        return hosts.toString();
    }

    private Stream<JsonNode> ofKind(String kind) {
        return objects.stream().filter(each -> each.get("kind").asText().equals(kind));
    }

    private static String expanded(String word, Map<String, String> variables) {
        String expanded = word;
        for (var variable : variables.entrySet()) {
            expanded = expanded.replace("$(" + variable.getKey() + ")", variable.getValue());
        }
        return expanded;
    }

    private static String quoted(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }
}
