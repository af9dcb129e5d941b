package io.kvasir.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class TimedFilesTest {
    private static final Path PATH = Path.of("key");

    @Test
    void retriesOfAHungFileLeaveFewThreadsAndSucceedOnceItIsReplaced() throws Exception {
        TimedFiles files = new TimedFiles(Duration.ofMillis(100));
        Semaphore mount = new Semaphore(0);
        AtomicInteger started = new AtomicInteger();
        try {
            for (int i = 0; i < 100; i++) {
                assertThatThrownBy(() ->
                                files.run(
                                        PATH,
                                        () -> {
                                            started.incrementAndGet();
                                            mount.acquire();
                                            return "";
                                        }))
                        .hasMessageContaining("did not respond");
            }
            assertThat(started).hasValueLessThan(10);

            while (!responds(files)) {
                Thread.sleep(10);
            }
        } finally {
            mount.release(100);
        }
    }

    private static boolean responds(TimedFiles files) {
        try {
            return files.run(PATH, () -> true);
        } catch (IOException e) {
            return false;
        }
    }

    @Test
    void reportsTheFailureOfARead(@TempDir Path directory) {
        assertThatThrownBy(() -> TimedFiles.read(directory.resolve("none"), 1))
                .isInstanceOf(NoSuchFileException.class);
    }
}
