package io.kvasir.jobs.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.BackupCatalog;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.store.Archive;
import io.kvasir.archive.store.MemoryObjectStore;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.MemoryJobStore;
import io.kvasir.model.cluster.Level;
import io.kvasir.proto.internal.v1.BackupManifest;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.SealStatus.State;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ArchiveSealTest {
    private static final ArchiveKeys KEYS = ArchiveKeys.of(List.of(ArchiveKeys.generate()));

    private final MemoryObjectStore objects = new MemoryObjectStore();
    private long seconds = 1_800_000_000;
    private Level level = Level.OF_BUILD;
    private final Jobs jobs =
            new Jobs(new MemoryJobStore(), () -> Instant.ofEpochSecond(seconds), () -> level);
    private final BackupStore stranger = new BackupStore(objects, ArchiveKeys.NONE);
    private final BackupStore keyless = stranger.with(router());
    private final ArchiveSeal seal = router();

    private ArchiveSeal router() {
        return new ArchiveSeal(
                new Archive("main", objects, Optional.empty()),
                jobs,
                false,
                () -> seconds * 1_000_000_000);
    }

    private BackupStore keyed() {
        return new BackupStore(objects, KEYS).with(seal);
    }

    private static String id(int number) {
        return "01700000000000-0000000" + number;
    }

    private static void backUp(BackupStore store, int number) {
        new BackupCatalog(store)
                .commit(
                        BackupManifest.newBuilder()
                                .setBackup(Backup.newBuilder().setId(id(number)))
                                .build());
    }

    private void assertAccepted(int number) {
        assertThat(new BackupCatalog(keyed()).find(id(number))).isPresent();
    }

    private void assertRejected(int number) {
        assertThatThrownBy(() -> assertAccepted(number)).hasMessageContaining("may be forged");
    }

    /// Lets a router with the key work for some seconds.
    private void work(int duration) {
        for (int i = 0; i < duration; i++, seconds++) {
            seal.poll();
            runDueJobs();
        }
    }

    private void runDueJobs() {
        jobs.list(ArchiveSeal.KIND, "").stream()
                .filter(job -> job.isDueAt(jobs.now()))
                .flatMap(job -> jobs.acquire(job).stream())
                .forEach(lease -> lease.run(each -> seal.run(each, keyed())));
    }

    @Test
    void sealsOnceWhatTheClusterWroteWithoutAKey() {
        backUp(keyless, 1);
        assertAccepted(1);

        work(9);
        backUp(stranger, 2);
        assertAccepted(1);
        assertRejected(2);

        objects.list("seals/").forEach(page -> objects.delete(page.key()));
        work(9);
        assertRejected(2);
    }

    @Test
    void aRouterWithoutTheKeyIsSealedOrFails() {
        backUp(keyless, 1);
        seal.poll();
        runDueJobs();
        // A second start must not end the wait for the routers without the key.
        seal.request();
        runDueJobs();
        backUp(keyless, 2);

        work(9);

        assertAccepted(2);
        assertThatThrownBy(() -> backUp(keyless, 3)).hasMessageContaining("now has a key");
        assertThat(new BackupCatalog(keyed()).ids()).containsExactly(id(1), id(2));
    }

    @Test
    void onlyAnOperatorSealsWhatOthersWrote() {
        backUp(stranger, 1);
        work(9);
        assertRejected(1);

        level = Level.MINIMUM;
        seal.request();
        work(9);
        assertThat(seal.describe().getState()).isEqualTo(State.WAITING);
        assertThat(objects.list("seals/")).isEmpty();
        assertAccepted(1);

        level = Level.OF_BUILD;
        work(9);
        backUp(stranger, 2);
        assertAccepted(1);
        assertRejected(2);

        seal.request();
        work(2);
        assertThat(seal.describe().getState()).isEqualTo(State.SEALED);
        assertAccepted(2);
    }
}
