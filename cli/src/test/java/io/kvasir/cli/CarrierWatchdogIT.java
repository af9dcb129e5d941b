package io.kvasir.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.runtime.port.LoopbackPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CarrierWatchdogIT {
    @Test
    void runsInACommandThatIsNoServer(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("err");
        String endpoint = "127.0.0.1:" + new LoopbackPorts(new Random()).next();
        List<String> waiting = List.of("table", "list", "-e", endpoint, "--timeout", "300");

        try (KvasirProcess command = KvasirProcess.start(log, waiting)) {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> Files.readString(log).contains("still trying"));

            assertThat(command.threadDump()).contains("\"carrier-watchdog\"");
        }
    }
}
