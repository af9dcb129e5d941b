package io.kvasir.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.kvasir.control.app.ControlPlaneConfig;
import io.kvasir.node.app.NodeConfig;
import io.kvasir.router.app.RouterConfig;
import io.kvasir.runtime.settings.Settings;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests that references in the documentation resolve and that its examples are valid as shown.
class DocumentsTest {
    private static final Pattern DOCUMENT =
            Pattern.compile("(?<![\\w./-])docs/[\\w./-]*\\.[a-z]{2,4}\\b");
    private static final Pattern DECISION = Pattern.compile("\\bdecisions? (\\d{1,2})\\b");
    private static final Pattern SERVER =
            Pattern.compile("# kvasir (control-plane|node|router) --config ");

    static List<Markdown> documents() {
        return Markdown.all();
    }

    @ParameterizedTest
    @MethodSource("documents")
    void everyLinkLeadsSomewhere(Markdown document) {
        List<String> broken = new ArrayList<>();
        for (String link : document.links()) {
            if (!link.matches("(https?|mailto):.*") && !leadsSomewhere(document, link)) {
                broken.add(link);
            }
        }
        assertThat(broken).isEmpty();
    }

    private static boolean leadsSomewhere(Markdown document, String link) {
        int hash = link.indexOf('#');
        String path = URLDecoder.decode(hash < 0 ? link : link.substring(0, hash), UTF_8);
        Path target =
                path.isEmpty() ? document.file() : document.file().resolveSibling(path).normalize();
        return Files.exists(target)
                && (hash < 0 || Markdown.of(target).anchors().contains(link.substring(hash + 1)));
    }

    @Test
    void theManualListsEveryPage() {
        Path index = Repository.ROOT.resolve("docs/README.md");
        List<String> pages =
                Repository.files(".md").stream()
                        .filter(file -> file.resolveSibling("README.md").equals(index))
                        .filter(file -> !file.equals(index))
                        .map(file -> file.getFileName().toString())
                        .toList();

        assertThat(pages).isNotEmpty().isSubsetOf(Markdown.of(index).links());
    }

    @Test
    void referencedDocumentsAndDecisionsExist() {
        List<String> missing = new ArrayList<>();
        List<String> decisions =
                Repository.files(".md").stream()
                        .map(file -> file.getFileName().toString())
                        .toList();
        for (String suffix : List.of(".java", ".md", ".xml", ".yaml", ".proto", "/run", ".sh")) {
            for (Path file : Repository.files(suffix)) {
                String text = Repository.text(file);
                DOCUMENT.matcher(text)
                        .results()
                        .filter(named -> !Files.exists(Repository.ROOT.resolve(named.group())))
                        .forEach(named -> missing.add(file + ": " + named.group()));
                DECISION.matcher(text)
                        .results()
                        .map(named -> "%04d-".formatted(Integer.parseInt(named.group(1))))
                        .filter(named ->
                                decisions.stream().noneMatch(name -> name.startsWith(named)))
                        .forEach(named -> missing.add(file + ": decision " + named));
            }
        }
        assertThat(missing).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("documents")
    void everyCommandIsOneThatThereIs(Markdown document) {
        for (Markdown.Code block : document.blocks()) {
            if (block.language().equals("sh")) {
                ShellScript.commands(block.text()).forEach(DocumentedCommand::check);
            }
        }
        for (String span : document.spans()) {
            if (span.matches("(\\./)?(kvasir|mvnw) [^…]*")) {
                // The text uses N as a placeholder for a number.
                String command = span.replaceAll("\\bN\\b", "1");
                ShellScript.commands(command).forEach(DocumentedCommand::check);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("documents")
    void everySettingCanBeRead(Markdown document, @TempDir Path directory) throws Exception {
        for (Markdown.Code block : document.blocks()) {
            switch (block.language()) {
                case "json" -> assertThat(new ObjectMapper().readTree(block.text())).isNotEmpty();
                case "yaml" -> checkYaml(block.text(), directory.resolve("settings.yaml"));
                case "xml" ->
                        DocumentBuilderFactory.newInstance()
                                .newDocumentBuilder()
                                .parse(
                                        new java.io.ByteArrayInputStream(
                                                block.text().getBytes(UTF_8)));
                default -> {}
            }
        }
    }

    /// Server settings are parsed with that server's own code.
    private static void checkYaml(String text, Path file) throws IOException {
        assertThat(new YAMLMapper().readTree(text)).isNotEmpty();
        var server = SERVER.matcher(text);
        if (server.find()) {
            Files.writeString(file, text);
            Settings settings = Settings.load(Optional.of(file), Map.of(), Map.of());
            Function<Settings, Object> reader =
                    switch (server.group(1)) {
                        case "control-plane" -> ControlPlaneConfig::from;
                        case "node" -> NodeConfig::from;
                        default -> RouterConfig::from;
                    };
            assertThat(reader.apply(settings)).isNotNull();
            settings.rejectUnknown();
        }
    }

    private static boolean isExample(Path file) {
        return file.startsWith(Repository.ROOT.resolve("examples"))
                || file.startsWith(Repository.ROOT.resolve("tools/junit/src/test"));
    }

    /// The build compiles the examples, and other tests run them.
    @ParameterizedTest
    @MethodSource("documents")
    void everyProgramIsPartOfAnExample(Markdown document) {
        for (Markdown.Code block : document.blocks()) {
            Optional<String> suffix =
                    switch (block.language()) {
                        case "java" -> Optional.of(".java");
                        case "python" -> Optional.of(".py");
                        default -> Optional.empty();
                    };
            if (suffix.isPresent()) {
                assertThat(Repository.files(suffix.get()))
                        .filteredOn(DocumentsTest::isExample)
                        .as(block.text())
                        .anyMatch(file -> Repository.text(file).contains(block.text()));
            }
        }
    }
}
