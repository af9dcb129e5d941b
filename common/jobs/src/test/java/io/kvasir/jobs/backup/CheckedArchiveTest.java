package io.kvasir.jobs.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.ArchiveMarks;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.format.Heartbeats;
import io.kvasir.archive.format.Heartbeats.Beat;
import io.kvasir.archive.format.MapCopies;
import io.kvasir.archive.format.PinsOnlyStore;
import io.kvasir.archive.format.TableArchive;
import io.kvasir.archive.store.Archive;
import io.kvasir.archive.store.Archives;
import io.kvasir.archive.store.MemoryObjectStore;
import io.kvasir.archive.store.NoSuchBucketException;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.MemoryJobStore;
import io.kvasir.model.Versions;
import io.kvasir.model.table.managed.Recovery;
import io.kvasir.proto.internal.v1.ArchivedSetup;
import io.kvasir.proto.internal.v1.HeldBackupSetup;
import io.kvasir.proto.internal.v1.RecoveryGap;
import io.kvasir.proto.internal.v1.RecoveryJobState;
import io.kvasir.proto.v1.BackupSetup;
import io.kvasir.proto.v1.MapUpdate;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CheckedArchiveTest {
    private static final long CLUSTER = 7;
    private static final ByteString OLD = ArchiveKeys.generate();
    private static final ByteString NEW = ArchiveKeys.generate();
    private static final MapUpdate MAP =
            MapUpdate.newBuilder().setCluster(CLUSTER).setVersion(1).build();

    private ObjectStore objects = new MemoryObjectStore();

    private record Writer(Beat beat, Optional<List<String>> sharedNames, boolean reliesOnHeartbeats)
            implements CheckedArchive.Writer {}

    private BackupStore store(ByteString... keys) {
        return new BackupStore(objects, ArchiveKeys.of(List.of(keys)));
    }

    private CheckedArchive router(Optional<BackupSetup> setup, ByteString... keys) {
        CheckedArchive router =
                new CheckedArchive(
                        "main",
                        store(keys),
                        setup,
                        true,
                        () -> CLUSTER,
                        Optional.empty(),
                        System::nanoTime);
        router.poll(new Writer(new Beat("router", 1, true), Optional.of(List.of()), true));
        return router;
    }

    private CheckedArchive router(ByteString... keys) {
        return router(Optional.empty(), keys);
    }

    @Test
    void rewritesTheSetupOnlyIfItDiffersOrOlderProgramsWatchIt() {
        router(NEW);
        ArchiveMarks marks = new ArchiveMarks(store(NEW), CLUSTER);
        CheckedArchive router =
                router(Optional.of(BackupSetup.newBuilder().setRevision("a").build()), NEW);

        router.write(
                marks.list(), new Writer(new Beat("router", 30_000, true), Optional.empty(), true));
        assertThat(marks.readSetup().getWrittenAtMs()).isEqualTo(1);
        assertThat(Heartbeats.in(marks.list())).containsExactly(new Beat("router", 30_000, true));

        router.write(
                marks.list(),
                new Writer(new Beat("router", 30_001, true), Optional.of(List.of("db")), true));
        assertThat(marks.readSetup().getSharedNamesList()).containsExactly("db");

        marks.writeSetup(ArchivedSetup.getDefaultInstance());
        router.write(
                marks.list(), new Writer(new Beat("router", 60_000, true), Optional.empty(), true));
        assertThat(marks.readSetup().getSetup().getRevision()).isEqualTo("a");

        router.write(
                marks.list(),
                new Writer(new Beat("router", 60_001, true), Optional.empty(), false));
        assertThat(marks.readSetup().getWrittenAtMs()).isEqualTo(60_001);
    }

    @Test
    void aCopyWritesOnlyPinsToTheArchiveOfItsOriginal() throws IOException {
        MapCopies.write(router(NEW).store(), 0, MAP);
        List<ObjectStore.Entry> before = objects.list("");
        var held = HeldBackupSetup.newBuilder();
        held.getActiveBuilder().setArchive("main").addKeys(NEW).getRebuildBuilder().setIsCopy(true);
        OpenArchives open =
                OpenArchives.of(
                        Archives.of(new Archive("main", objects, Optional.empty())),
                        held.build(),
                        () -> CLUSTER + 1,
                        new Jobs(new MemoryJobStore(), InstantSource.system()));
        CheckedArchive copy = open.checked().getFirst();

        copy.poll(new Writer(new Beat("copy", 2, true), Optional.of(List.of()), true));
        new TableArchive(copy.store(), "table").pin(1, 2);

        assertThat(copy.allowsJobs()).isTrue();
        assertThatThrownBy(() -> MapCopies.write(copy.store(), 1, MAP))
                .hasMessageContaining("is a copy");
        assertThatThrownBy(() -> new PinsOnlyStore(objects).delete(before.getFirst().key()))
                .hasMessageContaining("is a copy");
        assertThat(objects.list("maps/")).isEqualTo(before);
        assertThat(objects.list("recovery/table/pins/")).hasSize(1);
    }

    @Test
    void allowsEachStepOfTheDocumentedRotation() {
        assertThat(
                        List.of(
                                router(OLD),
                                router(OLD, NEW),
                                router(OLD),
                                router(NEW, OLD),
                                router(OLD, NEW),
                                router(NEW)))
                .allMatch(CheckedArchive::allowsJobs);
        assertThat(List.of(router(OLD), router())).noneMatch(CheckedArchive::allowsJobs);
    }

    @Test
    void bothRemediesHelpAfterAReturnToAnEarlierKey() throws IOException {
        router(OLD);
        MapCopies.write(router(NEW, OLD).store(), 0, MAP);
        String directory = new ArchiveMarks(store(OLD), CLUSTER).directory();
        assertThat(router(OLD).view().getMismatch()).contains(directory);

        assertThat(router(OLD, NEW).allowsJobs()).isTrue();

        for (var entry : objects.list(directory)) {
            objects.delete(entry.key());
        }
        MapCopies.write(router(OLD).store(), 0, MAP);
        assertThat(MapCopies.newest(store(OLD), CLUSTER)).contains(MAP);
    }

    @Test
    void rejectsAWriteWithAnotherKeyBeforeItsFirstPoll() {
        router(OLD);
        CheckedArchive wrong =
                new CheckedArchive(
                        "main",
                        store(NEW),
                        Optional.empty(),
                        false,
                        () -> CLUSTER,
                        Optional.empty(),
                        System::nanoTime);

        assertThatThrownBy(() -> MapCopies.write(wrong.store(), 0, MAP))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining(store(OLD).keyIds().getFirst());
        assertThat(MapCopies.newest(store(OLD), CLUSTER)).isEmpty();
    }

    @Test
    void takesTheKeyOfAReleasedArchiveFromItsMap() {
        MapCopies.write(store(OLD), 0, MAP);

        assertThat(router(NEW).allowsJobs()).isFalse();
        assertThat(router(OLD).allowsJobs()).isTrue();
    }

    @Test
    void writesToAStoreThatCreatesItsBucketWithTheFirstWrite() {
        ObjectStore bucket = objects;
        objects =
                new ObjectStore() {
                    @Override
                    public List<Entry> list(String prefix) throws IOException {
                        if (bucket.list("").isEmpty()) {
                            throw new NoSuchBucketException("the bucket does not exist");
                        }
                        return bucket.list(prefix);
                    }

                    @Override
                    public void put(String key, byte[] content) throws IOException {
                        bucket.put(key, content);
                    }

                    @Override
                    public InputStream open(String key) throws IOException {
                        return bucket.open(key);
                    }

                    @Override
                    public void delete(String key) throws IOException {
                        bucket.delete(key);
                    }
                };

        MapCopies.write(router(OLD).store(), 0, MAP);

        assertThat(MapCopies.newest(store(OLD), CLUSTER)).contains(MAP);
    }

    @Test
    void theLaterOfTwoConcurrentClaimsIsWithdrawn() {
        ArchiveMarks late = new ArchiveMarks(store(NEW), CLUSTER);
        ArchiveMarks.Listing seen = late.list();
        router(OLD);

        assertThat(late.claim(seen)).isEmpty();
        assertThat(router(OLD).allowsJobs()).isTrue();
    }

    @Test
    void storesThatAreNotSharedHaveDifferentIdentities() {
        String identity = router().view().getIdentity();
        assertThat(router().view().getIdentity()).isEqualTo(identity);
        objects = new MemoryObjectStore();

        assertThat(router(Optional.of(BackupSetup.getDefaultInstance()), OLD).allowsJobs())
                .isFalse();
        assertThat(router().view().getIdentity()).isNotEmpty().isNotEqualTo(identity);
    }

    @Test
    void aRouterThatMissedARotationDoesNotLockTheNewKeyOut() {
        router(OLD);
        router(Optional.of(BackupSetup.newBuilder().setRevision("new").build()), NEW, OLD);
        router(Optional.of(BackupSetup.newBuilder().setRevision("old").build()), OLD, NEW);

        assertThat(new ArchiveMarks(store(NEW), CLUSTER).readSetup().getSetup().getRevision())
                .isEqualTo("new");
    }

    @Test
    void aRouterThatMissedAMoveDoesNotHideIt() {
        router(NEW);
        router(Optional.of(BackupSetup.newBuilder().setRevision("last").build()), NEW);
        ArchiveMarks marks = new ArchiveMarks(store(NEW), CLUSTER);
        marks.markMoved("last");
        BackupSetup old = BackupSetup.newBuilder().setRevision("old").build();

        new CheckedArchive(
                        "main",
                        store(NEW),
                        Optional.of(old),
                        true,
                        () -> CLUSTER,
                        Optional.empty(),
                        System::nanoTime)
                .poll(new Writer(new Beat("router", 2, false), Optional.empty(), true));

        assertThat(marks.readSetup().getSetup().getRevision()).isEqualTo("last");
    }

    @Test
    void reportsAGapWhileItIsOpenAndForADayButNotOneWithoutRecovery() {
        Recovery recovery = new Recovery(7, "main", Instant.ofEpochMilli(5));
        RecoveryJobState.Builder state = RecoveryJobState.newBuilder();
        state.getStatusBuilder().addWindowsBuilder().setFromMs(10).setToMs(20);
        state.getScanBuilder().setFrom(Versions.endOf(20));
        assertThat(RecoveryGaps.newest(state.build(), recovery, 50)).isEmpty();

        state.getScanBuilder().setFrom(Versions.endOf(30));
        RecoveryGap.Builder gap = RecoveryGap.newBuilder().setFromMs(20);
        assertThat(RecoveryGaps.newest(state.build(), recovery, 50)).contains(gap.build());

        state.clearScan().getStatusBuilder().addWindowsBuilder().setFromMs(40).setToMs(50);
        assertThat(RecoveryGaps.newest(state.build(), recovery, 50))
                .contains(gap.setToMs(40).build());
        assertThat(RecoveryGaps.newest(state.build(), recovery, 100_000_000)).isEmpty();
        assertThat(
                        RecoveryGaps.newest(
                                state.build(),
                                new Recovery(7, "main", Instant.ofEpochMilli(25)),
                                50))
                .isEmpty();
    }

    @Test
    void takesNoSharedNamesFromASetupWithARetiredKey() {
        router(NEW);
        new ArchiveMarks(store(OLD), CLUSTER)
                .writeSetup(ArchivedSetup.newBuilder().addSharedNames("forged").build());
        ArchiveMarks marks = new ArchiveMarks(store(NEW, OLD), CLUSTER);
        new CheckedArchive(
                        "main",
                        marks.archive(),
                        Optional.of(BackupSetup.getDefaultInstance()),
                        true,
                        () -> CLUSTER,
                        Optional.empty(),
                        System::nanoTime)
                .poll(new Writer(new Beat("router", 1, true), Optional.empty(), true));

        assertThat(marks.readCurrentSetup().getSharedNamesList()).isEmpty();
    }
}
