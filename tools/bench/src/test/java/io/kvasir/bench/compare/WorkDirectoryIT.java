package io.kvasir.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WorkDirectoryIT {
    private static final long SECONDS_MAX = 60;

    @TempDir Path directory;

    @Test
    void cleansUpOnceWhenTerminationAlsoEndsTheWork() throws IOException, InterruptedException {
        Path data = directory.resolve("data");
        Path said = directory.resolve("said");
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-cp",
                                System.getProperty("java.class.path"),
                                Working.class.getName(),
                                data.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(said.toFile())
                        .start();
        try {
            await().atMost(SECONDS_MAX, TimeUnit.SECONDS)
                    .until(() -> Files.exists(data) || !process.isAlive());
            process.destroy();
            assertThat(process.waitFor(SECONDS_MAX, TimeUnit.SECONDS)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        assertThat(Files.readString(said)).isEmpty();
        assertThat(data).doesNotExist();
    }

    /// A program that works until its server is stopped. Stopping blocks until the work has ended
    /// too, or is waiting to clean up.
    static final class Working {
        private static final Set<Thread.State> STANDING =
                Set.of(Thread.State.BLOCKED, Thread.State.TERMINATED);

        private Working() {}

        public static void main(String[] arguments) throws Exception {
            Path data = Path.of(arguments[0]);
            Thread work = Thread.currentThread();
            CountDownLatch stopped = new CountDownLatch(1);
            new WorkDirectory()
                    .during(
                            data,
                            () -> {
                                boolean first = stopped.getCount() > 0;
                                stopped.countDown();
                                if (first) {
                                    await().until(() -> STANDING.contains(work.getState()));
                                }
                            },
                            () -> {},
                            () -> {
                                Files.createDirectory(data);
                                stopped.await();
                            });
        }
    }
}
