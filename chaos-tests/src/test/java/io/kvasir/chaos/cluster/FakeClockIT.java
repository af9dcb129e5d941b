package io.kvasir.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests that a JVM with skewed clocks still waits for the intended duration.
@Timeout(value = 1, unit = TimeUnit.MINUTES)
class FakeClockIT {
    private static final long WAIT_MILLIS = 200;
    private static final long JUMP_SECONDS = 3600;
    private static final int WAITS_MAX = 100;
    private static final long TIMEOUT_SECONDS = 20;
    private static final File JDK = new File(System.getProperty("java.home"));

    @TempDir Path directory;
    private Process waiter;

    @BeforeEach
    void needLibrary() {
        Optional<String> missing = FakeClock.missing();
        assumeTrue(missing.isEmpty(), () -> missing.orElse(""));
    }

    /// Says again and again how long a wait took and what the time is, in milliseconds by its own
    /// clocks, and when the JDK was modified.
    static final class Waiter {
        private Waiter() {}

        public static void main(String[] arguments) throws InterruptedException {
            Object monitor = new Object();
            long modified = JDK.lastModified();
            while (!System.out.checkError()) {
                long start = System.nanoTime();
                synchronized (monitor) {
                    monitor.wait(WAIT_MILLIS);
                }
                long waited = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
                System.out.println(waited + " " + System.currentTimeMillis() + " " + modified);
            }
        }
    }

    private void start(Map<String, String> environment) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Waiter.class.getName());
        builder.environment().putAll(environment);
        waiter = builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    }

    @AfterEach
    void stop() {
        if (waiter != null) {
            waiter.destroyForcibly();
        }
    }

    /// @return what its wall clock shows after a wait that was not cut short
    private long millisAfterWait() throws Exception {
        // It can be waited for with a time limit, unlike the line itself.
        CompletableFuture<String> line =
                CompletableFuture.supplyAsync(() -> {
                    try {
                        return waiter.inputReader().readLine();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
        String[] response = line.get(TIMEOUT_SECONDS, TimeUnit.SECONDS).split(" ", -1);
        assertThat(Long.parseLong(response[0])).isGreaterThanOrEqualTo(WAIT_MILLIS);
        return Long.parseLong(response[1]);
    }

    @Test
    void timedWaitsKeepTheirDurationWhenWallClockJumps() throws Exception {
        Path offset = Files.writeString(directory.resolve("clock"), "+0\n");
        start(FakeClock.wall(offset));
        long jumped = millisAfterWait() + TimeUnit.SECONDS.toMillis(JUMP_SECONDS);
        Files.writeString(offset, "+" + JUMP_SECONDS + "\n");
        long now = 0;
        // The library looks at the file once a second.
        for (int i = 0; i < WAITS_MAX && now < jumped; i++) {
            now = millisAfterWait();
        }
        assertThat(now).isGreaterThanOrEqualTo(jumped);
    }

    @Test
    void filesKeepTheirTimes() throws IOException {
        start(FakeClock.drift("1.5"));

        assertThat(waiter.inputReader().readLine()).endsWith(" " + JDK.lastModified());
    }

    @Test
    void timedWaitsEndWhenAllClocksRunFast() throws Exception {
        start(FakeClock.drift("1.5"));
        long first = millisAfterWait();
        long start = System.nanoTime();
        long last = first;
        // They gain more than a busy machine takes to hand over the last answer.
        for (int i = 0; i < 50; i++) {
            last = millisAfterWait();
        }
        long passed = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
        assertThat(last - first).isGreaterThan(passed);
    }
}
