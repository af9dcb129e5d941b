package io.kvasir.jobs.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.ArchiveVerifier;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.format.ConfigCopies;
import io.kvasir.archive.format.HistoryMarks;
import io.kvasir.archive.format.KeySelection;
import io.kvasir.archive.format.MapCopies;
import io.kvasir.archive.format.TableArchive;
import io.kvasir.archive.store.MemoryObjectStore;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.Lease;
import io.kvasir.jobs.MemoryJobStore;
import io.kvasir.model.Versions;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.Markers;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.internal.v1.MarkStateResponse;
import io.kvasir.proto.internal.v1.PendingSegment;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.proto.v1.RecoveryStatus;
import io.kvasir.proto.v1.RestoreSource;
import io.kvasir.proto.v1.Table;
import io.kvasir.proto.v1.TableState;
import io.kvasir.routing.map.ClusterMap;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The archive of a cluster whose partitions, jobs or control plane go back, in virtual time.
class RevertedClusterTest {
    private static final Duration INTERVAL = Duration.ofSeconds(30);
    private static final String TABLE = "Orders";
    private static final long CLUSTER = 7;

    private Instant now = Instant.ofEpochSecond(1_000_000);
    private long startedMs;
    private Level level = Level.OF_BUILD;
    private ClusterMap map = map(10, TABLE);
    private final RevertiblePartitions partitions =
            new RevertiblePartitions(2, () -> now.toEpochMilli());
    private final MemoryObjectStore objects = new MemoryObjectStore();
    private final BackupStore store =
            new BackupStore(objects, ArchiveKeys.of(List.of(ByteString.copyFrom(new byte[32]))));
    private final MemoryJobStore jobStore = new MemoryJobStore();
    private final Jobs jobs = new Jobs(jobStore, () -> now, () -> level);
    private final BackupContext context =
            new BackupContext(
                    new MapTables(() -> map),
                    partitions,
                    jobs,
                    new TreeMap<>(Map.of("main", store)),
                    new Random(1),
                    INTERVAL,
                    _ -> 1);
    private final RestorePoints points = new RestorePoints(context);
    private final TableArchive archive = new TableArchive(store, TABLE);

    private record Snapshot(List<RevertiblePartitions.State> partitions, List<Job> jobs) {}

    @BeforeEach
    void archiveAnIdleTable() {
        partitions.put(0, "old");
        new BackupWatcher(context, () -> map).wakeJobs();
        rounds(4);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void aRevertBeginsAHistoryAndKeepsTheAbandonedOne(
            boolean withJobs, boolean isWrittenAfterwards) {
        Snapshot snapshot = snapshot();
        partitions.put(1, "lost");
        rounds(4);
        long abandonedMs = context.nowMs() - 1;
        partitions.states.set(1, snapshot.partitions.get(1));
        if (withJobs) {
            revert(snapshot);
        }
        now = now.plusSeconds(5);
        if (isWrittenAfterwards) {
            partitions.put(0, "new");
        }
        rounds(2);

        assertThat(latest())
                .isEqualTo(isWrittenAfterwards ? List.of("new", "old") : List.of("old"));
        assertThat(items(RestoreSource.newBuilder().setTimeMs(abandonedMs)))
                .containsExactly("lost", "old");
        assertThat(status().getWindowsList()).hasSize(2);
        assertThat(problems()).containsExactly("HEALTHY table-reverted");
        assertThat(ArchiveVerifier.verify(store, Optional.empty(), _ -> {}).problems()).isEmpty();

        days(9);
        assertThat(archive.timeline().windows()).hasSize(1);
        assertThat(problems()).isEmpty();
    }

    /// With a pause of 5 rounds, the table is idle between its writes.
    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void mergedSegmentsKeepBothHistories(int pause) {
        Snapshot snapshot = snapshot();
        List<String> written = new ArrayList<>(List.of("old"));
        for (int i = 0; i < 150 / pause; i++) {
            now = now.plusMillis(5);
            written.add("w" + i);
            partitions.put(i % 2, written.getLast());
            rounds(pause);
        }
        long abandonedMs = context.nowMs() - 1;
        revert(snapshot);
        now = now.plusSeconds(5);
        rounds(2);

        assertThat(latest()).containsExactly("old");
        assertThat(items(RestoreSource.newBuilder().setTimeMs(abandonedMs)))
                .containsExactlyInAnyOrderElementsOf(written);
        // The two bases, and one object for each of the two segments.
        assertThat(ArchiveVerifier.verify(store, Optional.empty(), _ -> {}).objects())
                .isEqualTo(2 + 2);
    }

    @Test
    void theAbandonedHistoryKeepsItsLongerPeriod() {
        Snapshot snapshot = snapshot();
        map = map(11, TABLE, 35, 0);
        partitions.put(1, "lost");
        days(2);
        RestoreSource.Builder early = RestoreSource.newBuilder().setTimeMs(context.nowMs() - 1);
        days(20);
        revert(snapshot);
        map = map(10, TABLE);
        days(5);

        assertThat(latest()).containsExactly("old");
        assertThat(items(early)).containsExactly("lost", "old");
        assertThat(status().getWindowsList().getLast())
                .matches(own -> own.getToMs() - own.getFromMs() <= Duration.ofDays(1).toMillis());

        days(33);
        assertThat(archive.timeline().windows()).hasSize(1);
        assertThat(objects.list("recovery/" + TABLE + "/manifests/base")).hasSizeBetween(1, 3);
    }

    /// A restore has archived the lost write, so the job of idle tables has not advanced. It would
    /// need six minutes of runs to examine the table.
    @Test
    void anIdleTableComparesItsArchiveAfterAStart() {
        Snapshot snapshot = snapshot();
        now = now.plusSeconds(1);
        partitions.put(1, "lost");
        archiver().extend(0);
        revert(snapshot);
        startedMs = context.nowMs();
        now = now.plus(Duration.ofMinutes(70));
        rounds(2);

        assertThat(status().hasHistoryFromMs()).isTrue();
    }

    @Test
    void theAbandonedHistoryIsNeverTheLatestState() {
        Snapshot snapshot = snapshot();
        partitions.put(1, "lost");
        rounds(1);
        revert(snapshot);
        now = now.plusSeconds(5);

        assertThatThrownBy(this::latest).hasMessageContaining("gap");
        assertThatThrownBy(this::latest).hasMessageContaining("went back");

        RecoveryJob.wake(jobs, live());
        run(jobs.get(RecoveryJob.KIND, RecoveryJob.id(live())).orElseThrow());
        assertThat(problems()).containsExactly("DEGRADED table-reverted");
    }

    @Test
    void restartsClockStepsAndAnUpgradeBeginNoHistory() {
        List<String> written = new ArrayList<>(List.of("old"));
        Random random = new Random(2);
        for (int i = 0; i < 200; i++) {
            level = i % 50 < 10 ? Level.MINIMUM : Level.OF_BUILD;
            if (random.nextBoolean()) {
                written.add("w" + i);
                partitions.put(random.nextInt(2), written.getLast());
            }
            if (random.nextInt(4) == 0) {
                // A worker dies between its marker and its manifest.
                var _ = archiver().begin(archive.head(), 0, 0);
            }
            now = now.plusSeconds(random.nextInt(-50, 200));
            rounds(random.nextInt(3));
        }
        rounds(10);

        assertThat(latest()).containsExactlyInAnyOrderElementsOf(written);
        assertThat(status().getWindowsList()).hasSize(1);
        assertThat(status().hasHistoryFromMs()).isFalse();
    }

    /// 0.6.0 would never delete the record, and would take it for a table that has lost its log.
    @Test
    void expiryIsRecordedOnlyOnceARollbackIsImpossible() {
        level = Level.MINIMUM;
        days(5);
        assertThat(objects.list("recovery/" + TABLE + "/manifests/expired")).isEmpty();

        level = Level.OF_BUILD;
        days(5);
        assertThat(objects.list("recovery/" + TABLE + "/manifests/expired")).hasSize(1);
    }

    @Test
    void aLogThatWasSwitchedOffHasOnlyAGap() {
        now = now.plusSeconds(5);
        partitions.put(0, "new");
        partitions.states.replaceAll(state ->
                new RevertiblePartitions.State(
                        state.log(), state.version(), state.version(), Markers.NONE));
        partitions.states.set(1, partitions.states.getFirst());
        rounds(2);

        assertThat(status().getWindowsList()).hasSize(2);
        assertThat(status().hasHistoryFromMs()).isFalse();
    }

    /// The log was archived before the lost write, so only the base has it.
    @Test
    void aBaseDoesNotKeepALostWrite() {
        RecoveryJob.renewBase(jobs, live());
        Job job = jobs.get(RecoveryJob.KIND, RecoveryJob.id(live())).orElseThrow();
        jobs.update(
                job.kind(), job.id(), _ -> RecoveryJob.state(job).toBuilder().clearIdle().build());
        run(jobs.get(job.kind(), job.id()).orElseThrow());
        Snapshot snapshot = snapshot();
        now = now.plusSeconds(1);
        partitions.put(1, "lost");
        // Between the base and the segment that would make it restorable.
        partitions.afterRead = () -> partitions.afterRead = () -> revertItems(snapshot);
        rounds(3);

        assertThat(latest()).containsExactly("old");
        assertThat(status().hasHistoryFromMs()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSegmentThatWasBegunBeforeARevertIsNotStored(boolean isMarkedBefore) {
        Snapshot snapshot = snapshot();
        TableArchive.Head listed = archive.head();
        partitions.put(1, "lost");
        rounds(1);
        PendingSegment early = archiver().begin(archive.head(), 0, 0);
        revertItems(snapshot);
        now = now.plusSeconds(5);

        assertThat(archiver().commit(isMarkedBefore ? early : archiver().begin(listed, 0, 0)))
                .isFalse();
    }

    /// A virtual machine that resumes with its memory also has its old clock.
    @Test
    void aWriteWithAVersionInArchivedIdleTimeIsArchived() {
        Snapshot snapshot = snapshot();
        Instant then = now;
        rounds(10);
        Instant later = now;
        revert(snapshot);
        now = then.plusSeconds(1);
        partitions.put(0, "new");
        now = later;
        rounds(2);

        assertThat(latest()).containsExactly("new", "old");
    }

    @Test
    void copiesOfANewHistoryOutrankHigherVersionsAndLostTablesExpire() {
        MarkStateResponse.Builder state =
                MarkStateResponse.newBuilder().setMarker(5).setMapVersion(50).setUsersVersion(40);
        List<List<Long>> presented = new ArrayList<>();
        StateCopier copier =
                new StateCopier(
                        context,
                        archived -> {
                            presented.add(archived.getMarkersList());
                            return state.build();
                        });
        ClusterMap abandoned = map(50, TABLE);
        copier.copy(abandoned, users(40), () -> store);

        jobStore.running().forEach(jobStore::delete);
        map = map(20, "Invoices");
        state.setHistory(1)
                .setBeganAtMs(context.nowMs())
                .setMarker(3)
                .setMapVersion(20)
                .setUsersVersion(15);
        now = now.plus(INTERVAL);
        copier.copy(abandoned, users(40), () -> store);
        assertThat(copier.problem().map(RevertedClusterTest::summary))
                .contains("DEGRADED control-plane-reverted");
        copier.copy(map, users(15), () -> store);

        assertThat(presented).containsExactly(List.of(), List.of(5L), List.of(3L));
        assertThat(new HistoryMarks(store, CLUSTER).history()).isOne();
        assertThat(MapCopies.newestAuthentic(store, CLUSTER)).contains(map.toUpdate());
        assertThat(ConfigCopies.newest(store, CLUSTER)).contains(users(15));
        assertThat(copier.problem().map(RevertedClusterTest::summary))
                .contains("HEALTHY control-plane-reverted");
        assertThat(status().getDeleted()).isTrue();
        assertThat(latest()).containsExactly("old");

        days(36);
        copier.copy(map, users(15), () -> store);
        assertThat(objects.list("recovery/" + TABLE + "/")).isEmpty();
        assertThat(MapCopies.abandoned(store, CLUSTER, 1)).isEmpty();
        assertThat(ConfigCopies.newest(store, CLUSTER)).contains(users(15));
        assertThat(copier.problem()).isEmpty();
    }

    /// The snapshot has neither the table's recovery nor its job.
    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true"})
    void recoveryThatWasEnabledAfterTheSnapshotIsAbandoned(boolean wasOn, boolean isEnabledAgain) {
        archiveState(map(50, TABLE, wasOn ? 1 : 0, 0));
        long abandonedMs = context.nowMs() - 1;
        jobStore.running().forEach(jobStore::delete);
        now = now.plus(INTERVAL);
        long revertedAt = Versions.startOf(context.nowMs());
        partitions.states.replaceAll(
                _ -> new RevertiblePartitions.State(List.of(), 0, revertedAt, Markers.NONE));
        map = map(20, TABLE, isEnabledAgain ? 1 : 0, context.nowMs());
        if (isEnabledAgain) {
            archiver().extend(0);
        }
        Optional<PendingSegment> begun =
                Optional.of(map)
                        .filter(_ -> isEnabledAgain)
                        .map(_ ->
                                archiver()
                                        .begin(
                                                archive.head(),
                                                Versions.endOf(context.nowMs() + 9),
                                                0));
        copier(newHistory()).copy(map, users(15), () -> store);
        begun.ifPresent(archiver()::commit);

        assertThat(RecoveryJob.awaitsBase(status())).isTrue();
        assertThat(items(RestoreSource.newBuilder().setTimeMs(abandonedMs))).containsExactly("old");
        assertThat(ArchiveVerifier.verify(store, Optional.empty(), _ -> {}).problems()).isEmpty();

        days(3);
        copier(newHistory().setBeganAtMs(Versions.millis(revertedAt)))
                .copy(map, users(15), () -> store);
        if (isEnabledAgain) {
            assertThat(latest()).isEmpty();
        } else {
            assertThat(objects.list("recovery/" + TABLE + "/")).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "35, 1", "0, 0"})
    void aTableThatItsJobHasArchivedIsLeftToThatJob(int daysBefore, int daysAfter) {
        archiveState(map(50, TABLE, daysBefore, 0));
        now = now.plus(INTERVAL);
        map = map(20, TABLE, daysAfter, 0);
        copier(newHistory()).copy(map, users(15), () -> store);

        assertThat(status().hasHistoryFromMs()).isFalse();
    }

    @Test
    void aControlPlaneWithoutMarkersDoesNotContinueAnArchiveThatHasSome() {
        ClusterMap abandoned = map(50, TABLE);
        archiveState(abandoned);
        map = map(60, "Invoices");
        copier(MarkStateResponse.newBuilder()).copy(map, users(41), () -> store);
        assertThat(MapCopies.newest(store, CLUSTER)).contains(abandoned.toUpdate());
        assertThat(ConfigCopies.newest(store, CLUSTER)).contains(users(40));

        // The response of a release that cannot check markers.
        StateCopier copier = copier(MarkStateResponse.newBuilder().setHistory(1));
        copier.copy(map, users(41), () -> store);
        assertThat(copier.problem().map(RevertedClusterTest::summary))
                .contains("DEGRADED control-plane-reverted");

        map = map(20, "Invoices");
        copier(newHistory().clearMarker()).copy(map, users(15), () -> store);
        assertThat(MapCopies.newest(store, CLUSTER)).contains(map.toUpdate());
        assertThat(new HistoryMarks(store, CLUSTER).markers()).containsExactly(5L);
    }

    @Test
    void lostTablesAreAdoptedInBatchesThatAFailureDoesNotRestart() {
        ClusterMap abandoned = map(50, TABLE);
        for (int i = 0; i < 99; i++) {
            abandoned = abandoned.with(map(50, "Lost" + i).tables().iterator().next());
        }
        archiveState(abandoned);
        map = map(20, "Invoices");
        AtomicInteger lookups = new AtomicInteger();
        MapTables tables =
                new MapTables(() -> {
                    if (lookups.incrementAndGet() == 50) {
                        throw new RequestFailedException(ErrorCode.UNAVAILABLE, "no leader");
                    }
                    return map;
                });
        MarkStateResponse state = newHistory().build();
        StateCopier copier =
                new StateCopier(
                        new BackupContext(
                                tables,
                                partitions,
                                jobs,
                                context.stores(),
                                context.random(),
                                INTERVAL,
                                _ -> 1),
                        _ -> state);
        Runnable round = () -> copier.copy(map, users(15), () -> store);

        assertThat(catchThrowable(round::run)).isNull();
        assertThat(lookups).hasValueBetween(1, 20);
        assertThat(
                        Stream.generate(() -> catchThrowable(round::run))
                                .limit(20)
                                .filter(Objects::nonNull))
                .hasSize(1);
        assertThat(lookups).hasValue(101);
        assertThat(status().getDeleted()).isTrue();
    }

    /// Routers that did not go back keep their users, which have a higher version.
    @Test
    void lostTablesExpireAlthoughRoutersHoldTheAbandonedUsers() {
        archiveState(map(50, TABLE));
        map = map(20, "Invoices");
        StateCopier copier = copier(newHistory());
        copier.copy(map, users(40), () -> store);

        assertThat(status().getDeleted()).isTrue();

        days(36);
        copier.copy(map, users(40), () -> store);
        assertThat(ConfigCopies.newest(store, CLUSTER)).contains(users(40));
        assertThat(copier.problem().map(RevertedClusterTest::summary))
                .contains("DEGRADED control-plane-reverted");
    }

    /// A take-over that is running, or is repeated, reads the archive for the newest users.
    @Test
    void aRecoveryExpiresLostTablesButHidesNoNewerUsersAndIsNoProblem() {
        archiveState(map(50, TABLE));
        map = map(20, "Invoices");
        MarkStateResponse.Builder state = newHistory().setRecovered(true).setSettingsVersion(1000);
        StateCopier copier = copier(state);
        copier.copy(map, users(15), () -> store);
        ClusterConfig.Builder changed = users(15).toBuilder();
        changed.getSettingsBuilder().setVersion(1000);
        copier.copy(map, changed.build(), () -> store);

        assertThat(ConfigCopies.newest(store, CLUSTER))
                .contains(changed.clone().setUsers(users(40).getUsers()).build());
        assertThat(copier.problem()).isEmpty();
        assertThat(status().getDeleted()).isTrue();

        state.setUsersVersion(1001);
        changed.getUsersBuilder().setVersion(1001);
        copier.copy(map, changed.build(), () -> store);
        assertThat(ConfigCopies.newest(store, CLUSTER)).contains(changed.build());
    }

    @Test
    void aRotationAfterARecoveryNeitherHidesNewerUsersNorTrustsTheRetiredKey() {
        ByteString old = ArchiveKeys.generate();
        BackupStore before = store.withKeys(ArchiveKeys.of(List.of(old)));
        BackupStore rotated = store.withKeys(ArchiveKeys.of(List.of(ArchiveKeys.generate(), old)));
        ConfigCopies.write(before, 0, users(40));
        map = map(20, "Invoices");
        MarkStateResponse.Builder state = newHistory().setRecovered(true).setSettingsVersion(1000);

        copier(state).copy(map, users(15), () -> rotated);
        assertThat(catchThrowable(() -> ConfigCopies.newest(rotated, CLUSTER)))
                .hasMessageContaining("retired");

        StateCopier running = copier(state);
        running.copy(map, users(15), () -> before);
        ClusterConfig.Builder changed = users(15).toBuilder();
        changed.getSettingsBuilder().setVersion(1000);
        running.copy(map, changed.build(), () -> rotated);
        assertThat(ConfigCopies.newest(rotated, CLUSTER))
                .contains(changed.setUsers(users(40).getUsers()).build());
    }

    @Test
    void theNewerUsersOfOneArchiveReachNoOther() {
        archiveState(map(50, TABLE));
        map = map(20, "Invoices");
        StateCopier copier = copier(newHistory().setRecovered(true).setSettingsVersion(1000));
        copier.copy(map, users(15), () -> store);
        var other =
                new BackupStore(
                        new MemoryObjectStore(), ArchiveKeys.of(List.of(ArchiveKeys.generate())));
        ClusterConfig.Builder changed = users(15).toBuilder();
        changed.getSettingsBuilder().setVersion(1000);
        copier.copy(map, changed.build(), () -> other);

        assertThat(ConfigCopies.newest(other, CLUSTER)).contains(changed.build());
    }

    /// Copies a map and users in the first history.
    private void archiveState(ClusterMap abandoned) {
        copier(MarkStateResponse.newBuilder().setMarker(5).setMapVersion(50).setUsersVersion(40))
                .copy(abandoned, users(40), () -> store);
    }

    private MarkStateResponse.Builder newHistory() {
        return MarkStateResponse.newBuilder()
                .setHistory(1)
                .setBeganAtMs(context.nowMs())
                .setMarker(3)
                .setMapVersion(20)
                .setUsersVersion(15);
    }

    private StateCopier copier(MarkStateResponse.Builder state) {
        return new StateCopier(context, _ -> state.build());
    }

    private static ClusterConfig users(long version) {
        ClusterConfig.Builder config = ClusterConfig.newBuilder().setCluster(CLUSTER);
        config.getUsersBuilder().setVersion(version);
        return config.build();
    }

    private static ClusterMap map(long version, String name) {
        return map(version, name, 1, 0);
    }

    /// @param days 0 if recovery is off
    private static ClusterMap map(long version, String name, int days, long enabledAtMs) {
        Table.Builder table =
                Table.newBuilder()
                        .setName(name)
                        .setId(name)
                        .setKeyspace(RevertiblePartitions.TABLE.value())
                        .setState(TableState.ACTIVE)
                        .setKeySchema(ClusterCodec.toWire(KeySchema.of("id", KeyType.S)));
        if (days > 0) {
            table.getManagedBuilder()
                    .getRecoveryBuilder()
                    .setDays(days)
                    .setArchive("main")
                    .setEnabledAtMs(enabledAtMs);
        }
        MapUpdate.Builder update =
                MapUpdate.newBuilder()
                        .setCluster(CLUSTER)
                        .setVersion(version)
                        .setFull(true)
                        .addTables(table);
        update.addPartitionsBuilder().setId(1).setEpoch(1);
        return ClusterMap.EMPTY.updated(update.build());
    }

    private Snapshot snapshot() {
        return new Snapshot(List.copyOf(partitions.states), jobStore.running());
    }

    private void revertItems(Snapshot snapshot) {
        partitions.states.clear();
        partitions.states.addAll(snapshot.partitions);
    }

    private void revert(Snapshot snapshot) {
        revertItems(snapshot);
        jobStore.running().forEach(jobStore::delete);
        snapshot.jobs.forEach(job -> jobStore.put(job, ""));
    }

    private void days(int count) {
        for (int i = 0; i < count; i++) {
            now = now.plus(Duration.ofDays(1));
            rounds(2);
        }
    }

    private void rounds(int count) {
        for (int i = 0; i < count; i++) {
            now = now.plus(INTERVAL);
            for (int runs = 0; !jobs.due().isEmpty(); runs++) {
                assertThat(runs).isLessThan(100);
                run(jobs.due().getFirst());
            }
        }
    }

    private void run(Job job) {
        Lease lease = jobs.acquire(job).orElseThrow();
        lease.run(
                job.kind().equals(RecoveryJob.KIND)
                        ? new RecoveryJob(context, startedMs)
                        : new IdleRecoveryJob(context));
        assertThat(lease.job().error()).isEmpty();
    }

    private LiveTable live() {
        return context.tables().find(TABLE).orElseThrow();
    }

    private LogArchiver archiver() {
        return new LogArchiver(
                context,
                new TableCapture(context, live(), () -> Deadline.after(1, TimeUnit.DAYS)),
                archive);
    }

    private RecoveryStatus status() {
        return points.recoverable(TABLE, "").getFirst();
    }

    private List<String> latest() {
        return items(RestoreSource.newBuilder());
    }

    private List<String> items(RestoreSource.Builder source) {
        List<String> items = new ArrayList<>();
        try (var cursor =
                points.items(points.resolve(source.setTable(TABLE).build()), KeySelection.ALL)) {
            cursor.forEachRemaining(record -> items.add(record.getItem().toStringUtf8()));
        }
        return items.stream().sorted().toList();
    }

    private List<String> problems() {
        BackupAges ages = new BackupAges(context, () -> map, new SimpleMeterRegistry());
        ages.refreshContinuous();
        return ages.problems().stream().map(RevertedClusterTest::summary).toList();
    }

    private static String summary(HealthProblem problem) {
        return problem.getVerdict() + " " + problem.getCode();
    }
}
