package io.kvasir.engines.trigger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.engines.trigger.Target.Delivery;
import io.kvasir.engines.trigger.Target.Event;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(300)
class ProcessTargetIT {
    private static final Duration WAIT = Duration.ofMinutes(2);
    private static final String PRINT_FAILURE =
            "echo '{\"batchItemFailures\":[{\"itemIdentifier\":\"12\"}]}'";

    @TempDir private Path directory;
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    private Delivery deliver(String command) throws InterruptedException {
        return new ProcessTarget(
                        "cd '" + directory + "'; " + command,
                        WAIT,
                        new PrintStream(printed, true, UTF_8),
                        child -> child)
                .deliver(new Event("{\"Records\":[]}".getBytes(UTF_8), List.of("11", "12")));
    }

    private static void assertProcessed(Delivery delivery, int records) {
        assertThat(delivery)
                .isInstanceOfSatisfying(
                        Delivery.Rejected.class,
                        rejected -> assertThat(rejected.processed()).isEqualTo(records));
    }

    @Test
    void forwardsArbitraryOutput() throws InterruptedException {
        assertThat(deliver("echo '{\"errorType\":\"logged\"}'; cat")).isEqualTo(Target.DONE);
        assertThat(printed.toString(UTF_8))
                .isEqualTo("{\"errorType\":\"logged\"}\n{\"Records\":[]}");
    }

    @Test
    void findsThePartialBatchResponseAfterLongOutput() throws InterruptedException {
        assertProcessed(deliver("yes 'a line of the log' | head -n 200000; " + PRINT_FAILURE), 1);
        assertThat(printed.size()).isGreaterThan(3_600_000);
    }

    @Test
    void failsTheWholeBatchOnAnExitStatus() throws InterruptedException {
        assertProcessed(deliver(PRINT_FAILURE + "; exit 1"), 0);
    }

    @Test
    void neitherAwaitsNorKillsABackgroundProcess() throws Exception {
        try {
            assertProcessed(
                    deliver(
                            "(until test -e go; do sleep .1; done; echo late; echo later) & "
                                    + PRINT_FAILURE),
                    1);
        } finally {
            Files.createFile(directory.resolve("go"));
        }
        await().atMost(WAIT)
                .untilAsserted(() -> assertThat(printed.toString(UTF_8)).endsWith("later\n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"./missing.sh", "./not-executable.sh", "sh missing.sh"})
    void blamesNoChangeForAScriptThatCannotRun(String command)
            throws IOException, InterruptedException {
        Files.writeString(directory.resolve("not-executable.sh"), "exit 0\n");
        assertThat(deliver(command)).isInstanceOf(Delivery.Unreachable.class);
    }
}
