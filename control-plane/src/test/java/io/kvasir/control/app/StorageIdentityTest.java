package io.kvasir.control.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class StorageIdentityTest {
    @TempDir Path data;

    @Test
    void closesTheStateInADirectoryThatStaysOpen() throws IOException {
        share(data);
        Files.setAttribute(Files.createFile(data.resolve("state.snapshot")), "unix:mode", 0644);
        Files.setAttribute(Files.createDirectory(data.resolve("forked")), "unix:mode", 0755);

        var _ = StorageIdentity.of(data, new Random(1));

        assertThat(mode("raft")).isEqualTo("rwx------");
        assertThat(mode("forked")).isEqualTo("rwx------");
        assertThat(mode("state.snapshot")).isEqualTo("rw-------");
        assertThat(data.resolve("reverted")).doesNotExist();
    }

    @Test
    void rejectsALogThatStaysOpen() throws IOException {
        share(data);
        share(Files.createDirectory(data.resolve("raft")));

        assertThatThrownBy(() -> StorageIdentity.of(data, new Random(1)))
                .hasMessageContaining("every account can read");
    }

    private static void share(Path directory) throws IOException {
        Files.setAttribute(directory, "unix:mode", 01777);
    }

    private String mode(String name) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(data.resolve(name)));
    }
}
