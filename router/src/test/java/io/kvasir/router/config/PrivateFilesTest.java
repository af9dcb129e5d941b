package io.kvasir.router.config;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PrivateFilesTest {
    @TempDir Path root;
    private PrivateFiles files;

    @BeforeEach
    void createDataDirectory() throws IOException {
        Path data = Files.createDirectories(root.resolve("disk/data"));
        Files.createSymbolicLink(root.resolve("alias"), root.resolve("disk"));
        Files.createSymbolicLink(data.resolve("node"), Files.createDirectory(root.resolve("ssd")));
        files = new PrivateFiles(List.of(Files.createSymbolicLink(root.resolve("usual"), data)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "disk",
                "alias",
                "usual",
                "disk/data",
                "alias/data/new/dir",
                "new/../disk/data",
                "usual/node"
            })
    void rejects(String path) {
        assertThatThrownBy(() -> files.requireApart(root.resolve(path)))
                .hasMessageContaining("private to the router");
    }

    @ParameterizedTest
    @ValueSource(strings = {"disk/backups", "alias/data-backups", "new/dir"})
    void allows(String path) {
        files.requireApart(root.resolve(path));
    }
}
