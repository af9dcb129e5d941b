package io.kvasir.jobs.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.BackupCatalog;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.format.HashRanges;
import io.kvasir.archive.format.Heartbeats;
import io.kvasir.archive.format.KeySelection;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.Lease;
import io.kvasir.jobs.MemoryJobStore;
import io.kvasir.model.Bytes;
import io.kvasir.model.Versions;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.Markers;
import io.kvasir.proto.internal.v1.BackupManifest;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.proto.internal.v1.LoadOutcome;
import io.kvasir.proto.internal.v1.LogRecord;
import io.kvasir.proto.internal.v1.RestorePart;
import io.kvasir.proto.internal.v1.RestorePoint;
import io.kvasir.proto.internal.v1.RewindFence;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.RecoveryWindow;
import io.kvasir.proto.v1.RestoreSource;
import io.kvasir.proto.v1.Table;
import io.kvasir.proto.v1.TableState;
import io.kvasir.routing.bulk.BulkStorage;
import io.kvasir.routing.bulk.Cut;
import io.kvasir.routing.bulk.LogPage;
import io.kvasir.routing.bulk.LogRead;
import io.kvasir.routing.bulk.Rewound;
import io.kvasir.routing.bulk.ScanPage;
import io.kvasir.routing.map.ClusterMap;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The recovery jobs of tables without writes, in virtual time.
class IdleRecoveryTest {
    private static final Duration INTERVAL = Duration.ofSeconds(30);
    private static final String TABLE = "table1";

    private Instant now = Instant.ofEpochSecond(1_000_000);
    private ClusterMap map = ClusterMap.EMPTY;
    private final Logs logs = new Logs();
    private final CountedBucket objects = new CountedBucket();
    private final Jobs jobs = new Jobs(new MemoryJobStore(), () -> now);
    private final BackupContext context =
            new BackupContext(
                    new MapTables(() -> map),
                    logs,
                    jobs,
                    new TreeMap<>(Map.of("main", new BackupStore(objects, ArchiveKeys.NONE))),
                    new Random(1),
                    INTERVAL,
                    _ -> 1);
    private final RestorePoints points = new RestorePoints(context);
    private int runs;

    @BeforeEach
    void idle() {
        IntStream.rangeClosed(1, 50).forEach(i -> put(i, 7));
        new BackupWatcher(context, () -> map).wakeJobs();
        rounds(20);
        runs = 0;
        logs.calls = 0;
    }

    @Test
    void allTablesShareOneRunAndOneCutAlsoAfterARouterStarts() throws IOException {
        int stored = objects.list("recovery/").size();
        BackupWatcher started = new BackupWatcher(context, () -> map);
        started.wakeJobs();
        started.repairJobs();
        rounds(10);

        assertThat(runs).isEqualTo(10);
        assertThat(logs.calls).isEqualTo(10);
        assertThat(objects.list("recovery/")).hasSize(stored);
    }

    @Test
    void theArchiveAloneRestoresARecentTime() {
        logs.write();
        rounds(20);
        map = ClusterMap.EMPTY;

        RestorePoint latest = points.resolve(RestoreSource.newBuilder().setTable(TABLE).build());
        assertThat(Versions.millis(latest.getVersion())).isEqualTo(context.nowMs() - 1);
        assertThat(hasItemAt(context.nowMs() - 1)).isTrue();
    }

    @Test
    void aWriteIsArchivedInTheNextRound() {
        long writtenMs = logs.write();
        rounds(1);
        map = ClusterMap.EMPTY;

        assertThat(runs).isEqualTo(2);
        assertThat(hasItemAt(writtenMs - 1)).isFalse();
        assertThat(hasItemAt(writtenMs)).isTrue();
    }

    @Test
    void aGapKeepsTheIdleTimeBeforeIt() {
        long idleMs = context.nowMs() - 1;
        logs.since = Versions.endOf(logs.write());
        rounds(3);

        assertThat(windows()).hasSize(2);
        assertThat(windows().getFirst().getToMs()).isEqualTo(idleMs);
    }

    @Test
    void anAcceptedTimeThatFallsIntoAGapFailsItsRestoreAtOnceAndBlamesNoObject() {
        now = now.plusSeconds(5);
        RestorePoint accepted = points.resolve(RestoreSource.newBuilder().setTable(TABLE).build());
        logs.since = Versions.endOf(logs.write());
        now = now.plusSeconds(5);
        RestorePart.Builder part =
                RestorePart.newBuilder().setPoint(accepted).setRange(HashRanges.of(1).getFirst());
        jobs.create(RangeRestore.KIND, "part", part.build());

        jobs.get(RangeRestore.KIND, "part")
                .flatMap(jobs::acquire)
                .orElseThrow()
                .run(new RangeRestore(context));

        Job failed = jobs.get(RangeRestore.KIND, "part").orElseThrow();
        assertThat(failed.status()).isEqualTo(Job.Status.FAILED);
        assertThat(failed.error()).contains("has a gap").doesNotContain("missing");
    }

    @Test
    void switchingOffKeepsTheIdleTimeAndEndsItsRuns() {
        long idleMs = context.nowMs() - 1;
        put(1, 0);
        rounds(10);
        assertThat(runs).isEqualTo(11);
        assertThat(windows().getLast().getToMs()).isEqualTo(idleMs);

        put(1, 7);
        new BackupWatcher(context, () -> map).repairJobs();
        rounds(1);
        assertThat(windows().getLast().getToMs()).isGreaterThan(idleMs);
    }

    @Test
    void switchingOffKeepsATableWhoseLastManifestIsOlderThanItsPeriod() {
        now = now.plus(Duration.ofDays(7).plusMinutes(61));
        jobs.get(IdleRecoveryJob.KIND, "main")
                .flatMap(jobs::acquire)
                .orElseThrow()
                .run(new IdleRecoveryJob(context));
        long idleMs = context.nowMs() - 1;

        put(1, 0);
        rounds(2);

        assertThat(windows().getLast().getToMs()).isEqualTo(idleMs);
    }

    @Test
    void aChangeThatNoRouterWatchedIsArchived() {
        put(1, 3);
        rounds(1);
        map = ClusterMap.EMPTY;
        assertThat(points.recoverable(TABLE, "").getFirst().getDays()).isEqualTo(3);
    }

    @Test
    void aFailureAfterTheSpansAreStoredWakesNoTable() {
        var before = objects.list("recovery/idle/");
        BackupStore failing =
                context.store("")
                        .guardedBy(() -> {
                            if (!objects.list("recovery/idle/").equals(before)) {
                                throw new UncheckedIOException(new IOException("S3 is down"));
                            }
                        });
        now = now.plus(INTERVAL);
        Lease lease = jobs.acquire(jobs.due().getFirst()).orElseThrow();
        lease.run(
                new IdleRecoveryJob(
                        new BackupContext(
                                context.tables(),
                                logs,
                                jobs,
                                new TreeMap<>(Map.of("main", failing)),
                                context.random(),
                                INTERVAL,
                                _ -> 1)));
        assertThat(lease.job().error()).contains("S3 is down");
        rounds(3);

        assertThat(runs).isEqualTo(3);
    }

    @Test
    void anEmptiedArchiveGetsNewBases() throws IOException {
        for (var object : objects.list("recovery/")) {
            objects.delete(object.key());
        }
        rounds(1);
        assertThat(windows()).hasSize(1);
    }

    @Test
    void healthAndAgesFollowTheSharedJob() {
        MeterRegistry meters = new SimpleMeterRegistry();
        BackupAges ages = new BackupAges(context, () -> map, meters);
        ages.refreshContinuous();
        assertThat(ages.problems()).isEmpty();
        assertThat(meters.get("kvasir.backup.age").gauges())
                .hasSize(50)
                .allMatch(age -> age.value() < 1);

        for (int i = 0; i < 4; i++) {
            now = now.plus(INTERVAL);
            jobs.acquire(jobs.due().getFirst())
                    .orElseThrow()
                    .run(_ -> {
                        throw new IOException("S3 is down");
                    });
        }
        ages.refreshContinuous();
        assertThat(ages.problems())
                .extracting(HealthProblem::getCode)
                .containsExactly("archiving-stalled");
    }

    @Test
    void idleTablesStillRenewTheirBasesAndExpire() throws IOException {
        map = ClusterMap.EMPTY;
        put(1, 1);
        for (int day = 0; day < 10; day++) {
            rounds(2);
            now = now.plus(Duration.ofDays(1));
        }
        assertThat(objects.list("recovery/table1/manifests/base")).hasSizeBetween(2, 3);
        assertThat(jobs.list(RecoveryJob.KIND, "")).hasSize(1);
    }

    @Test
    void healthWarnsWhileGarbageCollectionsKeepFailing() {
        BackupStore denying =
                context.store("main")
                        .guardedBy(() -> {
                            throw new UncheckedIOException("access denied", new IOException());
                        });
        RecoveryJob failing =
                new RecoveryJob(
                        new BackupContext(
                                context.tables(),
                                logs,
                                jobs,
                                new TreeMap<>(Map.of("main", denying)),
                                new Random(1),
                                INTERVAL,
                                _ -> 1));
        BackupAges ages = new BackupAges(context, () -> map, new SimpleMeterRegistry());
        List<List<String>> reasons = new ArrayList<>();
        for (RecoveryJob handler : List.of(failing, failing, new RecoveryJob(context))) {
            now = now.plus(Duration.ofHours(2));
            // An expired pin, which each collection deletes.
            context.tableArchive("main", TABLE).pin(1, 1);
            jobs.update(
                            RecoveryJob.KIND,
                            TABLE + "/main",
                            job -> RecoveryJob.state(job).toBuilder().clearIdle().build())
                    .flatMap(jobs::acquire)
                    .orElseThrow()
                    .run(handler);
            rounds(1);
            ages.refreshContinuous();
            reasons.add(ages.problems().stream().map(HealthProblem::getReason).toList());
        }

        assertThat(reasons.getFirst()).isEmpty();
        assertThat(reasons.get(1))
                .singleElement()
                .asString()
                .contains("objects of table " + TABLE, "access denied");
        assertThat(reasons.getLast()).isEmpty();
    }

    @Test
    @Tag("long")
    void anIdleHourCostsNoMoreWithManyTablesAndLittleMoreWithManyRouters() {
        int few = new IdleRecoveryTest().requestsOfAnIdleHour(10, 1);

        assertThat(new IdleRecoveryTest().requestsOfAnIdleHour(1000, 1))
                .isLessThanOrEqualTo(few * 11 / 10);
        assertThat(new IdleRecoveryTest().requestsOfAnIdleHour(10, 60))
                .isLessThanOrEqualTo(few * 3 / 2);
    }

    private int requestsOfAnIdleHour(int tables, int routers) {
        for (int i = 1; i <= tables; i++) {
            put(i, 7);
            var backup = Backup.newBuilder().setId(BackupCatalog.newId(i, context.random()));
            backup.getTableBuilder().setName("table" + i).setId("table" + i);
            context.catalog("").commit(BackupManifest.newBuilder().setBackup(backup).build());
        }
        new BackupWatcher(context, () -> map).wakeJobs();
        IdleRouters cluster = new IdleRouters(context, objects, routers);
        runFor(Duration.ofMinutes(10), cluster);
        now = now.plus(Duration.ofHours(1));
        runFor(Duration.ofMinutes(10), cluster);
        objects.resetCounts();

        runFor(Duration.ofHours(1), cluster);

        assertThat(objects.writesByKey.values()).isNotEmpty().containsOnly(1);
        assertThat(points.recoverable(TABLE, "").getFirst().getWindowsList().getLast().getToMs())
                .isGreaterThan(context.nowMs() - 2 * INTERVAL.toMillis());
        return objects.requests;
    }

    /// The router that wrote the last heartbeat stops, until only one is left.
    @Test
    void routersThatTakeTurnsLeaveNoLongPauseBetweenHeartbeats() {
        IdleRouters cluster = new IdleRouters(context, objects, 20);
        runFor(Duration.ofMinutes(3), cluster);
        for (int left = 20; left > 1; left--) {
            cluster.stop(cluster.heartbeats().getLast().writer());
            for (int second = 0; second < 100; second++) {
                runFor(Duration.ofSeconds(1), cluster);
                assertThat(context.nowMs() - cluster.heartbeats().getLast().atMs())
                        .isLessThanOrEqualTo(50_000);
            }
        }
    }

    @Test
    void routersThatTakeTurnsStillShowThatTheyAreCutOffAndNoticeANewKey() {
        IdleRouters cluster = new IdleRouters(context, objects, 20);
        runFor(Duration.ofMinutes(3), cluster);
        cluster.cutOff.addAll(List.of("router3", "router4"));
        runFor(INTERVAL, cluster);
        assertThat(cluster.heartbeats())
                .filteredOn(beat -> !beat.hasLeader())
                .map(Heartbeats.Beat::writer)
                .containsExactlyInAnyOrder("router3", "router4");

        cluster.claimAnotherKey();
        runFor(Duration.ofSeconds(50), cluster);
        assertThat(cluster.usable()).isZero();
    }

    @Test
    void anIdleTableReplacesALostBase() {
        objects.list("recovery/table1/manifests/base").forEach(base -> objects.delete(base.key()));
        // Ten of the 50 tables are examined in an hour.
        rounds(6 * 120 + 12);

        assertThat(windows()).hasSize(1);
    }

    @Test
    void anIdleTableExpiresItsBaseOnTimeAndRenewsItOnRequest() {
        put(1, 8);
        rounds(1);
        now = now.plus(Duration.ofDays(7).plusMinutes(1));
        rounds(2);
        now = now.plus(Duration.ofDays(7).plusMinutes(1));
        rounds(2);
        assertThat(objects.list("recovery/table1/manifests/base")).hasSize(3);
        now = now.plus(Duration.ofHours(26));
        rounds(2);
        assertThat(objects.list("recovery/table1/manifests/base")).hasSize(2);

        RecoveryJob.renewBase(jobs, context.tables().find(TABLE).orElseThrow());
        rounds(1);
        assertThat(objects.list("recovery/table1/manifests/base")).hasSize(3);
    }

    private void runFor(Duration time, IdleRouters routers) {
        for (long second = 0; second < time.toSeconds(); second++) {
            now = now.plusSeconds(1);
            routers.tick(map);
            if (now.getEpochSecond() % INTERVAL.toSeconds() == 0) {
                runDueJobs();
            }
        }
    }

    private void put(int number, int days) {
        Table.Builder table =
                Table.newBuilder()
                        .setName("table" + number)
                        .setId("table" + number)
                        .setKeyspace(number)
                        .setState(TableState.ACTIVE)
                        .setKeySchema(ClusterCodec.toWire(KeySchema.of("id", KeyType.S)));
        if (days > 0) {
            table.getManagedBuilder().getRecoveryBuilder().setDays(days).setArchive("main");
        }
        map = map.with(ClusterCodec.fromWire(table.build()));
    }

    private void rounds(int count) {
        for (int i = 0; i < count; i++) {
            now = now.plus(INTERVAL);
            runDueJobs();
        }
    }

    private void runDueJobs() {
        for (List<Job> due = jobs.due(); !due.isEmpty(); due = jobs.due()) {
            for (Job job : due) {
                Lease lease = jobs.get(job.kind(), job.id()).flatMap(jobs::acquire).orElseThrow();
                lease.run(
                        lease.job().kind().equals(RecoveryJob.KIND)
                                ? new RecoveryJob(context, 0)
                                : new IdleRecoveryJob(context));
                assertThat(lease.job().error()).isEmpty();
                runs++;
            }
        }
    }

    private List<RecoveryWindow> windows() {
        return points.recoverable(TABLE, "").getFirst().getWindowsList();
    }

    private boolean hasItemAt(long timeMs) {
        RestorePoint point =
                points.resolve(
                        RestoreSource.newBuilder().setTable(TABLE).setTimeMs(timeMs).build());
        try (var items = points.items(point, KeySelection.ALL)) {
            return items.hasNext();
        }
    }

    /// Tables that are empty, except for at most one write to the first.
    private final class Logs implements BulkStorage {
        private final KeyspaceId first = new KeyspaceId(1);
        private final Bytes key = GlobalKey.of(first, Bytes.utf8("a"), Bytes.EMPTY);
        private final Map<KeyspaceId, Markers> markers = new HashMap<>();
        private long written;
        long since;
        int calls;

        long write() {
            written = Versions.startOf(context.nowMs() + 1000);
            return Versions.millis(written);
        }

        @Override
        public List<Cut> cut(
                KeyRange range, long closedMin, long rulesVersionMin, Deadline deadline) {
            calls++;
            long version = Math.max(closedMin, Versions.startOf(context.nowMs()));
            return List.of(
                    new Cut(
                            range,
                            version,
                            version,
                            since,
                            false,
                            markers(GlobalKey.keyspaceOf(range.start()))));
        }

        @Override
        public List<Cut> mark(KeyRange range, long version, long confirmed, Deadline deadline) {
            List<Cut> cuts = cut(range, version, 0, deadline);
            KeyspaceId table = GlobalKey.keyspaceOf(range.start());
            markers.put(table, markers(table).confirming(confirmed).with(version));
            return cuts;
        }

        private Markers markers(KeyspaceId table) {
            return markers.getOrDefault(table, Markers.NONE);
        }

        @Override
        public Map<KeyspaceId, Long> cutIdle(
                Map<KeyspaceId, Long> positions, boolean areMarkers, Deadline deadline) {
            calls++;
            Map<KeyspaceId, Long> idle = new HashMap<>(positions);
            idle.computeIfPresent(first, (_, position) -> position < written ? null : position);
            idle.entrySet()
                    .removeIf(each -> areMarkers && !markers(each.getKey()).knows(each.getValue()));
            idle.replaceAll((_, _) -> Versions.startOf(context.nowMs()));
            return idle;
        }

        @Override
        public LogPage readLog(LogRead read, Deadline deadline) {
            calls++;
            LogRecord.Builder change = LogRecord.newBuilder().setCommit(written);
            change.getStateBuilder()
                    .setKey(ItemCodec.toWire(key))
                    .setItem(ByteString.copyFromUtf8("item"));
            return new LogPage(
                    read.range(),
                    read.range().contains(key) ? List.of(change.build()) : List.of(),
                    read.until(),
                    false);
        }

        @Override
        public ScanPage scan(KeyRange range, long above, boolean tombstones, Deadline deadline) {
            return new ScanPage(List.of(), Optional.empty());
        }

        @Override
        public Set<KeyspaceId> awaitChanges(
                Map<KeyspaceId, Long> positions, Duration waitMax, Deadline deadline) {
            throw new AssertionError();
        }

        @Override
        public Rewound rewind(RewindFence fence, List<ItemRecord> records, Deadline deadline) {
            throw new UnsupportedOperationException();
        }

        @Override
        public int fill(List<ItemRecord> records, Deadline deadline) {
            throw new AssertionError();
        }

        @Override
        public List<LoadOutcome> replicate(
                long generation, List<ItemRecord> records, Deadline deadline) {
            throw new AssertionError();
        }
    }
}
