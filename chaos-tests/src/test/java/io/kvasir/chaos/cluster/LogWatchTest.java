package io.kvasir.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.cluster.LogWatch.LoggedError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogWatchTest {
    @TempDir private Path directory;

    @Test
    void keepsOnlyErrorsWithTheirExceptions() throws IOException {
        Path file = directory.resolve("log");
        LogWatch.Log log = new LogWatch.Log("node-1", file);
        log.read();
        add(file, "time=1 level=WARN logger=A msg=\"x level=WORSE\"\njava.lang.Mild\n");
        add(file, "time=2 level=ERROR logger=B msg=\"broken\"\njava.io.IO");
        log.read();
        add(file, "Exception: no\n\tat here\ntime=3 level=INFO logger=C msg=\"well\"\n\tat none\n");
        assertThat(log.read())
                .extracting(LoggedError::text)
                .containsExactly(
                        "time=2 level=ERROR logger=B msg=\"broken\"\njava.io.IOException: no\n\tat"
                                + " here");
    }

    @Test
    void treatsThreadAndJvmCrashesAsErrors() throws IOException {
        Path file = directory.resolve("log");
        LogWatch.Log log = new LogWatch.Log("node-1", file);
        add(file, "Exception in thread \"main\" java.lang.Error\n");
        add(file, "Terminating due to java.lang.OutOfMemoryError: Java heap space\n");
        assertThat(log.read()).hasSize(2);
    }

    @Test
    void detectsErrorsInJsonLogs() throws IOException {
        Path file = directory.resolve("log");
        LogWatch.Log log = new LogWatch.Log("node-1", file);
        add(file, "{\"timestamp\":1,\"level\":\"ERROR\",\"formattedMessage\":\"broken\"}\n");
        add(file, "{\"timestamp\":2,\"level\":\"WARN\",\"formattedMessage\":\"well\"}\n");
        assertThat(log.read()).hasSize(1);
    }

    private static void add(Path file, String text) throws IOException {
        Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
}
