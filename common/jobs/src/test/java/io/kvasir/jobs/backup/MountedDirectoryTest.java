package io.kvasir.jobs.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.archive.store.Archives;
import io.kvasir.archive.store.MemoryObjectStore;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.MemoryJobStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MountedDirectoryTest {
    private final Jobs jobs = new Jobs(new MemoryJobStore(), InstantSource.system());
    @TempDir Path parent;

    @Test
    void absentVolumeDoesNotBecomeANewArchive() throws IOException {
        Path mount = parent.resolve("mount");
        try (Archives first = open(mount)) {
            first.get("").store().put("backups/a", new byte[1]);
        }
        Path volume = Files.move(mount, parent.resolve("volume"));
        Files.createDirectory(mount);

        try (Archives restarted = open(mount)) {
            ObjectStore store = restarted.get("").store();
            assertThatThrownBy(() -> store.put("maps/a", new byte[1]))
                    .hasMessageContaining("Mount its volume");
            assertThatThrownBy(() -> store.list("backups/"))
                    .hasMessageContaining("Mount its volume");
            assertThat(mount).isEmptyDirectory();

            Files.move(volume, mount, StandardCopyOption.REPLACE_EXISTING);
            assertThat(store.list("backups/")).hasSize(1);
        }
    }

    @Test
    void callToAHungVolumeFails() {
        Semaphore volume = new Semaphore(0);
        Callable<Boolean> hung =
                () -> {
                    volume.acquireUninterruptibly();
                    return false;
                };
        try (var store =
                new MountedDirectory(new MemoryObjectStore(), hung, jobs, Duration.ofMillis(20))) {
            assertThatThrownBy(() -> store.put("a", new byte[1]))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("did not respond");
        } finally {
            volume.release();
        }
    }

    private Archives open(Path directory) {
        return MountedDirectory.guard(
                Archives.parse(List.of("main=file:" + directory)), jobs, _ -> {});
    }
}
