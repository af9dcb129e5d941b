package io.kvasir.jobs.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.ArchiveMarks;
import io.kvasir.archive.format.BackupCatalog;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.store.Archive;
import io.kvasir.archive.store.MemoryObjectStore;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.MemoryJobStore;
import io.kvasir.model.cluster.Level;
import io.kvasir.proto.internal.v1.ArchivedSetup;
import io.kvasir.proto.internal.v1.BackupManifest;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.SealStatus.State;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ArchiveSealTest {
    private static final ArchiveKeys KEYS = ArchiveKeys.of(List.of(ArchiveKeys.generate()));

    private static final long CLUSTER = 7;

    private MemoryObjectStore objects = new MemoryObjectStore();

    private long seconds = 1_800_000_000;
    private Level level = Level.OF_BUILD;
    private final Jobs jobs =
            new Jobs(new MemoryJobStore(), () -> Instant.ofEpochSecond(seconds), () -> level);
    private final BackupStore stranger = new BackupStore(objects, ArchiveKeys.NONE);
    private final BackupStore keyless = stranger.with(router(ArchiveKeys.NONE));
    private ArchiveSeal seal = router(KEYS);

    private ArchiveSeal router(ArchiveKeys keys) {
        return new ArchiveSeal(
                new Archive("main", objects, Optional.empty()),
                new BackupStore(objects, keys),
                () -> CLUSTER,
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

    @Test
    void sealsTheBackupsOfAnEarlierReleaseThatARouterWithoutAKeyHasFound() {
        backUp(stranger, 1);
        router(ArchiveKeys.NONE).poll();
        work(9);
        backUp(stranger, 2);

        assertAccepted(1);
        assertRejected(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aForgottenKeyFileSealsNothing(boolean isClaimed) {
        ArchiveMarks lost = new ArchiveMarks(keyed(), CLUSTER + 1);
        if (isClaimed) {
            var _ = lost.claim(lost.list());
        } else {
            lost.writeSetup(ArchivedSetup.getDefaultInstance());
        }
        backUp(stranger, 1);
        router(ArchiveKeys.NONE).poll();
        work(9);

        assertRejected(1);
    }

    /// A writer of the archive can delete the key's claim, which lets such a router write.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRouterWithoutTheKeyNeverReopensAnArchive(boolean wasSealed) {
        if (wasSealed) {
            backUp(keyless, 1);
        }
        work(9);
        seconds += 3600;
        backUp(stranger, 2);
        router(ArchiveKeys.NONE).poll();
        backUp(keyless, 3);
        work(9);
        assertRejected(2);

        seal.request();
        work(9);
        assertAccepted(3);
    }

    @Test
    void aPlantedIdentityDoesNotReopenAnArchiveThatHadAKey() throws IOException {
        identifyAndBackUp();
        MemoryObjectStore plain = objects;
        move("nothing/");
        work(9);
        objects = plain;
        move("");
        work(9);

        assertRejected(1);
    }

    @Test
    void aRouterWithoutTheKeyFailsInAnArchiveThatWasEmpty() {
        work(1);

        assertThatThrownBy(() -> backUp(keyless, 1)).hasMessageContaining("now has a key");
    }

    /// Starts a router with the key at a new location, which has a copy of some objects.
    private void move(String prefix) throws IOException {
        MemoryObjectStore old = objects;
        objects = new MemoryObjectStore();
        for (var entry : old.list(prefix)) {
            objects.put(entry.key(), old.get(entry.key(), 1 << 20));
        }
        seal = router(KEYS);
    }

    private void identifyAndBackUp() {
        backUp(stranger, 0);
        router(ArchiveKeys.NONE).poll();
        ArchiveMarks marks = new ArchiveMarks(stranger, CLUSTER);
        var _ = marks.identify(marks.list());
        backUp(keyless, 1);
    }

    @Test
    void sealsAnArchiveThatMovesAsItGetsItsKeyButNotAfterItsNextMove() throws IOException {
        identifyAndBackUp();
        move("");
        assertAccepted(1);
        work(9);
        backUp(new BackupStore(objects, ArchiveKeys.NONE), 2);
        assertRejected(2);

        move("");
        work(9);
        assertAccepted(1);
        assertRejected(2);
    }

    @Test
    void anotherArchiveUnderTheSameNameIsSealedOnlyOnRequest() throws IOException {
        identifyAndBackUp();
        ObjectStore first = objects;
        move("backups/");
        work(9);
        for (var mark : first.list("maps/")) {
            objects.put(mark.key(), new byte[1]);
        }
        seal = router(KEYS);
        work(9);
        assertRejected(1);

        seal.request();
        work(9);
        assertAccepted(1);
    }
}
