package io.kvasir.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.model.error.InvalidArgumentException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildTest {
    @TempDir Path directory;

    @Test
    void sortsTheClassPathOfADistribution() throws IOException {
        Path libraries = Files.createDirectory(directory.resolve("lib"));
        for (String name : List.of("b.jar", "a.jar", "notes.txt")) {
            Files.createFile(libraries.resolve(name));
        }

        String jars = libraries.resolve("a.jar") + File.pathSeparator + libraries.resolve("b.jar");
        assertThat(Build.in(directory)).isEqualTo(new Build(jars, jars, Optional.empty()));
    }

    @Test
    void appendsToolJarsOnlyForToolCommands() throws IOException {
        Path library =
                Files.createFile(Files.createDirectory(directory.resolve("lib")).resolve("b.jar"));
        Path tool =
                Files.createFile(
                        Files.createDirectory(directory.resolve("tools")).resolve("a.jar"));

        Build build = Build.in(directory);

        assertThat(build.command(List.of())).endsWith("-cp", library.toString());
        assertThat(build.toolCommand(List.of()))
                .endsWith("-cp", library + File.pathSeparator + tool);
    }

    @Test
    void rejectsADirectoryWithoutLibraries() {
        assertThatThrownBy(() -> Build.in(directory))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContaining(directory.toString())
                .hasMessageContaining("lib");
    }
}
