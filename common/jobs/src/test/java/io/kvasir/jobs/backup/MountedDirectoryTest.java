package io.kvasir.jobs.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.hash.Hashing;
import com.google.protobuf.Empty;
import io.kvasir.archive.store.Archives;
import io.kvasir.archive.store.DirectoryObjectStore;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.files.DiskProbe;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.MemoryJobStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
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
    void mountPointWithStrayContentIsNotTheVolume() throws IOException {
        Path mount = parent.resolve("mount");
        try (Archives running = open(mount)) {
            running.get("").store().put("backups/a", new byte[1]);
            unmount(mount);
            new DirectoryObjectStore(mount).put("backups/stray", new byte[1]);

            requireRejected(running, mount);
        }
        try (Archives restarted = open(mount)) {
            requireRejected(restarted, mount);
        }
    }

    @Test
    void volumeOfAnotherArchiveIsRejected() throws IOException {
        Path mount = parent.resolve("mount");
        Path other = parent.resolve("other");
        for (Path each : List.of(mount, other)) {
            try (Archives archives = open(each)) {
                archives.get("").store().put("backups/a", new byte[1]);
            }
        }
        Files.move(mount, parent.resolve("volume"));
        Files.move(other, mount);

        try (Archives restarted = open(mount)) {
            requireRejected(restarted, mount);
        }
    }

    @Test
    void clusterWithoutJobsStillNoticesAnAbsentVolume() throws IOException {
        Path mount = parent.resolve("mount");
        try (Archives running = open(mount)) {
            running.get("").store().put("maps/a", new byte[1]);
            unmount(mount);

            requireRejected(running, mount);
        }
        assertThat(jobs.list("archive", "")).isEmpty();
    }

    @Test
    void clusterWithoutJobsTakesAVolumeThatIsMountedLate() throws IOException {
        Path mount = parent.resolve("mount");
        try (Archives running = open(mount)) {
            running.get("").store().put("maps/a", new byte[1]);
            unmount(mount);
            new DirectoryObjectStore(mount).put("backups/a", new byte[1]);

            assertThat(running.get("").store().list("backups/")).hasSize(1);
        }
    }

    /// The volume leaves before each step of a write that creates two directories.
    @Test
    void writeInFlightLeavesNothingInTheMountPoint() throws IOException {
        for (int step = 0; ; step++) {
            Path mount = Files.createDirectory(parent.resolve("step-" + step)).resolve("mount");
            AtomicInteger left = new AtomicInteger(step);
            try (Archives archives = open(mount)) {
                ObjectStore store = archives.get("").store();
                store.put("backups/a", new byte[1]);
                DiskProbe.listen((_, _) -> {
                    if (left.getAndDecrement() == 0) {
                        unmount(mount);
                    }
                });
                Throwable failure = catchThrowable(() -> store.put("data/b/c", new byte[1]));
                if (left.get() >= 0) {
                    assertThat(failure).isNull();
                    assertThat(step).isGreaterThan(5);
                    return;
                }
                assertThat(mount).isEmptyDirectory();
                assertThat(failure).hasMessageContaining("Mount its volume");
            } finally {
                DiskProbe.listen(null);
            }
        }
    }

    @Test
    void errorSaysHowToStartAgainOnANewVolume() throws IOException {
        Path mount = parent.resolve("mount");
        try (Archives archives = open(mount)) {
            ObjectStore store = archives.get("").store();
            store.put("backups/a", new byte[1]);
            unmount(mount);

            String message = catchThrowable(() -> store.list("")).getMessage();
            Files.createDirectories(Path.of(message.replaceFirst(".* create the directory ", "")));

            store.put("backups/b", new byte[1]);
            assertThat(store.list(""))
                    .extracting(ObjectStore.Entry::key)
                    .containsExactly("backups/b");
        }
    }

    @Test
    void archiveOfAnEarlierReleaseGetsItsIdentityOnlyWhileItIsMounted() throws IOException {
        Path mount = parent.resolve("mount");
        new DirectoryObjectStore(mount).put("backups/a", new byte[1]);
        jobs.record(
                "archive",
                Hashing.sha256().hashString("file:" + mount, UTF_8).toString(),
                Empty.getDefaultInstance());
        Path volume = unmount(mount);
        try (Archives archives = open(mount)) {
            requireRejected(archives, mount);

            Files.move(volume, mount, StandardCopyOption.REPLACE_EXISTING);
            archives.get("").store().put("backups/b", new byte[1]);
            assertThat(archives.get("").store().list("")).hasSize(2);
        }
    }

    @Test
    void readingASourceOfImportsChangesNothing() throws IOException {
        Path source = Files.writeString(parent.resolve("items.csv"), "id");
        try (Archives archives = open(parent)) {
            assertThat(archives.get("").store().get("items.csv", 2)).hasSize(2);
        }
        assertThat(content(parent)).containsExactly(parent, source);
    }

    private static void requireRejected(Archives archives, Path mount) throws IOException {
        List<Path> before = content(mount);
        ObjectStore store = archives.get("").store();
        List<ThrowingCallable> calls =
                List.of(
                        () -> store.put("maps/b", new byte[1]),
                        () -> store.put("backups/b", new byte[1]),
                        () -> store.get("backups/a", 1),
                        () -> store.list("backups/"),
                        () -> store.delete("backups/a"));
        calls.forEach(call -> assertThatThrownBy(call).hasMessageContaining("Mount its volume"));
        assertThat(content(mount)).isEqualTo(before);
    }

    private static List<Path> content(Path directory) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            return paths.sorted().toList();
        }
    }

    private static Path unmount(Path mount) throws IOException {
        Path volume = Files.move(mount, mount.resolveSibling("volume"));
        Files.createDirectory(mount);
        return volume;
    }

    @Test
    void callToAHungVolumeFails() {
        Semaphore volume = new Semaphore(0);
        try (var store =
                new MountedDirectory(
                        new DirectoryObjectStore(parent),
                        jobs,
                        _ -> volume.acquireUninterruptibly(),
                        Duration.ofMillis(20))) {
            assertThatThrownBy(() -> store.list(""))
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
