package io.kvasir.runtime.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProcessEndIT {
    private static final String FULL = "No space left on device";

    /// The main class of the process that these tests start.
    static final class Ending {
        private Ending() {}

        public static void main(String[] arguments) throws InterruptedException {
            ProcessEnd.watchThreads();
            if (arguments[0].equals("storage")) {
                ProcessEnd.inDoubt("logs could not be synced", new IOException(FULL));
            }
            Thread.ofPlatform()
                    .name("worker")
                    .start(() -> {
                        throw new OutOfMemoryError("no threads");
                    })
                    .join();
        }
    }

    @Test
    void reasonNamesEachCauseOnceOnOneLine() {
        Throwable denied = new AccessDeniedException("/data/lock");
        assertThat(ProcessEnd.reason(new UncheckedIOException("no folder", (IOException) denied)))
                .isEqualTo("no folder: AccessDeniedException: /data/lock");
        Throwable full = new FileSystemException("/data/log", null, FULL);
        assertThat(ProcessEnd.reason(new IllegalStateException(new IOException(full))))
                .isEqualTo("FileSystemException: /data/log: " + FULL);
        assertThat(ProcessEnd.reason(new IllegalStateException("one\n  two"))).isEqualTo("one two");
        assertThat(ProcessEnd.reason(new NullPointerException())).isEqualTo("NullPointerException");
    }

    @ParameterizedTest
    @CsvSource({"storage, allow", "memory, allow", "storage, deny"})
    void theLastLineSaysWhyTheProcessEnds(String cause, String nativeAccess) throws Exception {
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "--illegal-native-access=" + nativeAccess,
                                "-Dkvasir.log.appender=file",
                                "-cp",
                                System.getProperty("java.class.path"),
                                Ending.class.getName(),
                                cause)
                        .redirectErrorStream(true)
                        .start();
        String last = process.inputReader().lines().toList().getLast();
        assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
        assertThat(process.exitValue()).isEqualTo(ProcessEnd.IN_DOUBT);
        assertThat(last)
                .isEqualTo(
                        cause.equals("storage")
                                ? "fatal: logs could not be synced: " + FULL + "; the process ends"
                                : "fatal: thread worker ran out of memory: OutOfMemoryError: no"
                                        + " threads; the process ends");
    }
}
