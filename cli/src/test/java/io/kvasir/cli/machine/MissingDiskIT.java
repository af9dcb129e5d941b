package io.kvasir.cli.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.cli.machine.LoopbackMachine.Ran;
import io.kvasir.runtime.lifecycle.Polling;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests of `kvasir start` on a sole machine whose data directory has become empty.
class MissingDiskIT {
    @TempDir Path home;

    @Test
    void createsASecondClusterOnlyOnPurpose() throws Exception {
        String start = LoopbackMachine.firstStart(new LoopbackPorts(new SecureRandom()));
        long cluster;
        try (LoopbackMachine machine = new LoopbackMachine(home)) {
            machine.start(start);
            cluster = machine.directory().members().getCluster();
            assertThat(Polling.until(this::isReady, LoopbackMachine.POLL, LoopbackMachine.TIMEOUT))
                    .isTrue();
        }
        try (LoopbackMachine machine = new LoopbackMachine(home)) {
            Files.move(machine.directory().path(), home.resolve("disk"));

            Ran rejected = machine.run(start);
            assertThat(rejected.status()).as("a service manager tries again").isEqualTo(1);
            assertThat(rejected.err()).contains("mount its disk");
            assertThat(machine.directory().path()).doesNotExist();

            String files = rejected.err().replaceFirst("(?s).* delete (.+) and start.*", "$1");
            for (String file : files.split(" ", -1)) {
                Files.delete(Path.of(file));
            }
            machine.start(start);
            assertThat(machine.directory().members().getCluster()).isNotEqualTo(cluster);
        }
    }

    private boolean isReady() {
        try {
            return Files.readString(home.resolve("log")).contains("is ready");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
