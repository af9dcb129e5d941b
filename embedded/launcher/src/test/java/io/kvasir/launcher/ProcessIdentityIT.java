package io.kvasir.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.launcher.ServerProcess.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessIdentityIT {
    @TempDir Path directory;
    private Process other;

    @BeforeEach
    void startAProcess() throws IOException {
        other = new ProcessBuilder("sleep", "60").start();
    }

    @AfterEach
    void endIt() {
        other.destroyForcibly();
    }

    @Test
    void isRunningUntilTheProcessExits() throws InterruptedException {
        ProcessIdentity identity = ProcessIdentity.running(other.pid()).orElseThrow();
        identity.write(directory.resolve("pid"));

        assertThat(ProcessIdentity.read(directory.resolve("pid"))).contains(identity);
        assertThat(identity.isRunning()).isTrue();

        other.destroyForcibly();
        assertThat(other.waitFor(10, TimeUnit.SECONDS)).isTrue();
        assertThat(identity.isRunning()).isFalse();
    }

    @Test
    void neverKillsAProcessWithAReusedPid() {
        new ProcessIdentity(other.pid(), "another boot:12345").write(directory.resolve("pid"));
        ServerProcess server = new ServerProcess("node-1", Role.NODE, directory);

        assertThat(server.isRunning()).isFalse();
        server.kill();

        assertThat(other.isAlive()).isTrue();
    }

    @Test
    void ignoresAForeignPidFile() throws IOException {
        java.nio.file.Files.writeString(directory.resolve("pid"), "garbage\n");

        assertThat(ProcessIdentity.read(directory.resolve("pid"))).isEmpty();
    }
}
