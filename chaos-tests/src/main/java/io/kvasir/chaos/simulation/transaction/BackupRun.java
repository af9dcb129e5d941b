package io.kvasir.chaos.simulation.transaction;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.kvasir.archive.format.ArchiveKeys;
import io.kvasir.archive.format.ArchiveVerifier;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.archive.format.CorruptArchiveException;
import io.kvasir.archive.format.Cursor;
import io.kvasir.archive.format.IdleSpans;
import io.kvasir.archive.format.KeySelection;
import io.kvasir.archive.format.TableArchive;
import io.kvasir.archive.store.MemoryObjectStore;
import io.kvasir.chaos.simulation.cluster.Clocks;
import io.kvasir.chaos.simulation.cluster.FaultPlan;
import io.kvasir.chaos.simulation.cluster.SimulatedBulkStorage;
import io.kvasir.chaos.simulation.cluster.SimulatedNetwork;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.JobHandler;
import io.kvasir.jobs.JobResult;
import io.kvasir.jobs.JobStore;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.Lease;
import io.kvasir.jobs.MemoryJobStore;
import io.kvasir.jobs.backup.BackupContext;
import io.kvasir.jobs.backup.BackupJob;
import io.kvasir.jobs.backup.LiveTable;
import io.kvasir.jobs.backup.OnDemandBackups;
import io.kvasir.jobs.backup.RangeRestore;
import io.kvasir.jobs.backup.RecoveryJob;
import io.kvasir.jobs.backup.RestorePoints;
import io.kvasir.model.Bytes;
import io.kvasir.model.Versions;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemSize;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.replica.Replica;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ArchiveRecord;
import io.kvasir.proto.internal.v1.Delete;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.proto.internal.v1.LoadOutcome;
import io.kvasir.proto.internal.v1.Put;
import io.kvasir.proto.internal.v1.RestorePoint;
import io.kvasir.proto.internal.v1.WriteOperation;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.RecoveryWindow;
import io.kvasir.proto.v1.RestoreSource;
import io.kvasir.proto.v1.Table;
import io.kvasir.proto.v1.TableState;
import io.kvasir.routing.Caller;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.simulation.Simulation;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// A simulation of the real backup jobs over several days. Transactions span a table with recovery
/// and one without, while partitions split, merge and change leaders. Workers die, or pause until
/// others have taken over, and the object store fails. Disks go back to snapshots. Every restore
/// must equal the history of the items at its version. Scans, log copies and restores are split
/// into up to three jobs.
public final class BackupRun extends TransactionScenario {
    private static final Table RECOVERED = table(1);
    private static final List<Table> TABLES = List.of(RECOVERED, table(2));
    private static final String ARCHIVE = "archive";
    private static final int KEYS_PER_TABLE = 5;
    private static final int PHASES = 4;
    private static final int STEPS = 12;
    private static final int CLIENTS = 3;
    private static final int OPERATIONS = 6;
    private static final int OBJECT_BYTES = 400;
    private static final int PARTS_MAX = 3;
    private static final String RESTORE = "restore";
    private static final int WORK_PAUSE_MS_MAX = 2_000;
    private static final int DELAY_MS_MAX = 4;
    private static final int CLOCK_ERROR_MS = 2_000;

    /// How much older than an accepted restore time its oldest unarchived change can be.
    private static final Duration UNARCHIVED_MAX = Duration.ofMinutes(2).plusMillis(CLOCK_ERROR_MS);

    private static final Duration RULES_PAUSE_MAX = Duration.ofMillis(300);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(13);
    private static final RouterFaults ROUTER_FAULTS =
            new RouterFaults(new SimulatedNetwork.Faults(0.01, 0.01), 0.005, 0, 0);
    private static final Caller CALLER =
            Caller.anonymous("simulation", Deadline.after(1, TimeUnit.DAYS));

    /// Not an exception, so that no handler cleans up after it.
    private static final class Crash extends Error {
        private static final long serialVersionUID = 1L;
    }

    private record Restored(RestorePoint point, Map<Bytes, Item> items) {
        void put(ByteString key, ByteString item) {
            items.put(
                    range(point.getTable()).start().concat(ItemCodec.fromWire(key)),
                    ItemCodec.fromBytes(item));
        }
    }

    private final SimulatedTables source = new SimulatedTables(this::delay);
    private final FaultPlan faults = nodeFaults(PHASES + 1, STEPS, usual -> usual);
    private final JobStore jobStore = new MemoryJobStore();
    private final BackupContext context;
    private final BackupStore store;
    private final RestorePoints points;
    private final BackupWorker worker;
    private final List<Backup> backups = new ArrayList<>();
    private final List<Restored> restores = new ArrayList<>();
    private final Map<Integer, Restored> filling = new TreeMap<>();
    private int fills;
    private final List<String> violations = new ArrayList<>();
    private boolean isPaused;
    private boolean isDeleted;

    /// The version of the last revert; 0 if there was none.
    private long revertedAt;

    public BackupRun(Seed seed) {
        super(
                new Clocks(new Simulation(seed)),
                ROUTER_FAULTS,
                TABLES.stream()
                        .flatMap(table ->
                                IntStream.range(0, KEYS_PER_TABLE)
                                        .mapToObj(i -> key(table, "list-" + i)))
                        .sorted()
                        .toList(),
                /* keysPerPartition= */ 2);
        store =
                new BackupStore(
                        new FailingObjectStore(
                                new MemoryObjectStore(),
                                this::delay,
                                () -> isFaulty() && chance(0.01)),
                        ArchiveKeys.NONE,
                        OBJECT_BYTES);
        context =
                new BackupContext(
                        source,
                        new Storage(),
                        new Jobs(jobStore, clocks::now),
                        new TreeMap<>(Map.of(ARCHIVE, store)),
                        seed.random("names"),
                        Duration.ofMillis(500),
                        _ -> 1 + random.nextInt(PARTS_MAX));
        points = new RestorePoints(context);
        worker = new BackupWorker(context, simulation, violations::add);
    }

    private static Table table(int keyspace) {
        return Table.newBuilder()
                .setName("table-" + keyspace)
                .setId("id-" + keyspace)
                .setKeyspace(keyspace)
                .setState(TableState.ACTIVE)
                .build();
    }

    private static Bytes key(Table table, String name) {
        return GlobalKey.of(new KeyspaceId(table.getKeyspace()), Bytes.utf8(name), Bytes.EMPTY);
    }

    private static KeyRange range(Table table) {
        return GlobalKey.keyspaceRange(new KeyspaceId(table.getKeyspace()));
    }

    /// The bulk reads of the jobs.
    private final class Storage extends SimulatedBulkStorage {
        Storage() {
            super(controlPlane, CALL_TIMEOUT);
        }

        @Override
        protected boolean faultOneIn(int odds) {
            return random.nextInt(odds) == 0;
        }

        @Override
        protected void beforeCall(KeyRange range) {
            delay();
            if (!source.has(GlobalKey.keyspaceOf(range.start()))) {
                throw new RequestFailedException(
                        ErrorCode.TABLE_NOT_FOUND, "the table was deleted");
            }
        }

        /// The keyspace is the number of a restore.
        @Override
        public int fill(List<ItemRecord> records, Deadline deadline) {
            for (ItemRecord record : records) {
                delay();
                Restored into =
                        filling.get(
                                GlobalKey.keyspaceOf(ItemCodec.fromWire(record.getKey())).value());
                if (into == null) {
                    throw new RequestFailedException(
                            ErrorCode.PRECONDITION_FAILED, "the fill has ended");
                }
                into.put(record.getKey().substring(GlobalKey.KEYSPACE_BYTES), record.getItem());
            }
            return 0;
        }

        @Override
        public List<LoadOutcome> replicate(
                long generation, List<ItemRecord> records, Deadline deadline) {
            throw new UnsupportedOperationException("archiving writes no items");
        }
    }

    @Override
    protected FaultPlan faults() {
        return faults;
    }

    @Override
    protected void start() {
        super.start();
        source.put(new LiveTable(RECOVERED, 1, 1, ARCHIVE, List.of(), "", 0));
        source.put(new LiveTable(TABLES.getLast(), 1, 0, "", List.of(), "", 0));
        repeat(RULES_PAUSE_MAX, () -> true, this::assignRules);
        RecoveryJob.wake(context.jobs(), source.find(RECOVERED.getName()).orElseThrow());
    }

    /// Partitions receive new rules one by one.
    private void assignRules() {
        List<Replica> leaders = controlPlane.serving();
        if (!leaders.isEmpty()) {
            source.assignRules(any(leaders));
        }
    }

    /// The last round deletes the table.
    @Override
    protected void startRound(int round) {
        super.startRound(round);
        if (round == PHASES) {
            startClients(CLIENTS, OPERATIONS);
            source.delete(RECOVERED);
            isDeleted = true;
        }
    }

    @Override
    protected void afterFault(int step) {
        if (!isDeleted) {
            if (areClientsDone()) {
                startClients(CLIENTS, OPERATIONS);
            }
            attempt(chance(0.15) ? this::backUp : this::restoreRandomMoment);
        }
        work();
    }

    @Override
    protected boolean isFinished() {
        return source.find(RECOVERED.getName()).isEmpty();
    }

    /// Gaps must heal. Idle hours follow, in which unarchived changes are trimmed.
    @Override
    protected void settle() {
        workUntil("clients finish", this::areClientsDone);
        super.settle();
        workUntil("restores finish", filling::isEmpty);
        if (isDeleted) {
            workUntil("the deleted table is released", this::isFinished);
            return;
        }
        long written = lastWrite(RECOVERED);
        workUntil(
                "archiving catches up",
                () ->
                        context.jobs().list(BackupJob.KIND, "").stream()
                                        .allMatch(job -> job.status() == Job.Status.FAILED)
                                && archive().timeline().restorableEnd() >= written);
        context.jobs().list(BackupJob.KIND, "").forEach(this::judgeFailedBackup);
        workUntil("an idle span extends the archive", this::isIdle);
        attempt(() ->
                restore(
                        RestoreSource.newBuilder()
                                .setTable(RECOVERED.getName())
                                .setTimeMs(Versions.millis(idleEnd()))));
        workUntil("restores finish", filling::isEmpty);
        if (chance(0.3)) {
            revertDisks();
            return;
        }
        if (chance(0.5)) {
            putOrDelete();
            simulation.runFor(TIMEOUT);
            // No worker runs before the idle hours, so this restore may fall into a gap.
            RestoreSource latest = RestoreSource.newBuilder().setTable(RECOVERED.getName()).build();
            attempt(() -> startRestoreJob(points.resolve(latest)));
        }
        clocks.skip(Duration.ofHours(random.nextInt(2, 21)));
    }

    /// Loses archived writes. The next round's faults meet the archive as it finds that out.
    private void revertDisks() {
        simulation.runFor(Lease.DURATION);
        DiskSnapshot snapshot = new DiskSnapshot(this, jobStore);
        IntStream.range(0, KEYS_PER_TABLE).forEach(_ -> putOrDelete());
        simulation.runFor(Lease.DURATION);
        long written = lastWrite(RECOVERED);
        workUntil("the writes are archived", () -> archive().timeline().restorableEnd() >= written);
        IntStream.range(0, random.nextInt(4)).forEach(_ -> work());
        simulation.count("disks are reverted");
        revertedAt = snapshot.revert();
        awaitAllKeysServed();
    }

    private TableArchive archive() {
        return new TableArchive(store, RECOVERED.getId());
    }

    /// A backup may fail only if an outage outlasted the changes that it needs.
    private void judgeFailedBackup(Job job) {
        Backup backup = new OnDemandBackups(context).describe(job.id());
        long ageMs = job.stored().getUpdatedMillis() - backup.getTimeMs();
        if (!backup.getError().startsWith(ErrorCode.TRIMMED.name())
                || ageMs < SimulatedTables.RETENTION.toMillis() - CLOCK_ERROR_MS) {
            violations.add(job + " failed after " + ageMs + " ms: " + backup.getError());
        }
        backups.removeIf(each -> each.getId().equals(job.id()));
    }

    private long idleEnd() {
        return IdleSpans.read(store).of(RECOVERED.getId()).map(span -> span.to()).orElse(0L);
    }

    private boolean isIdle() {
        return idleEnd() > archive().timeline().end();
    }

    @Override
    protected void check(Map<String, Verdict> verdicts) {
        violations.addAll(versions.inconsistent());
        if (restore(RestoreSource.newBuilder().setTable(RECOVERED.getName())).getVersion()
                < lastWrite(RECOVERED)) {
            violations.add("the deleted table lacks its last write");
        }
        for (int i = 0; i < STEPS; i++) {
            restoreRandomMoment();
        }
        for (Backup backup : backups) {
            restore(RestoreSource.newBuilder().setBackupId(backup.getId()));
        }
        workUntil("restores finish", filling::isEmpty);
        if (archive().head().historyFrom() != 0) {
            simulation.count("a history has begun");
            if (revertedAt == 0) {
                violations.add("a history began, although nothing went back");
            }
        }
        violations.addAll(ArchiveVerifier.verify(store, Optional.empty(), _ -> {}).problems());
        clocks.skip(Duration.ofDays(3));
        workUntil(
                "the deleted table expires",
                () -> context.jobs().list(RecoveryJob.KIND, "").isEmpty());
        verdicts.put("restores", verdict());
        checkReplicas(verdicts);
    }

    private void delay() {
        pause(DELAY_MS_MAX);
        if (!isFaulty()) {
            return;
        }
        if (chance(0.1)) {
            putOrDelete();
        }
        if (chance(0.02)) {
            faults.inject(random);
        }
        if (chance(0.002)) {
            throw new Crash();
        }
        if (!isPaused && chance(0.002)) {
            simulation.trace("a worker pauses");
            isPaused = true;
            simulation.runFor(Lease.DURATION);
            IntStream.range(0, 3).forEach(_ -> work());
            isPaused = false;
        }
    }

    private void putOrDelete() {
        Bytes key = key(any(TABLES), "plain-" + random.nextInt(KEYS_PER_TABLE));
        WriteOperation.Builder write = WriteOperation.newBuilder().setKey(ItemCodec.toWire(key));
        Item item =
                Item.of("v", new AttributeValue.ListValue(List.of(AttributeValue.of(nextId()))));
        if (chance(0.4)) {
            write.setDelete(Delete.getDefaultInstance());
        } else {
            write.setPut(
                    Put.newBuilder()
                            .setItem(ItemCodec.toBytes(item))
                            .setSizeBytes((int) ItemSize.of(item)));
        }
        var _ = TransactingClient.write(any(routers), write.build());
    }

    private void work() {
        for (Job job : context.jobs().due()) {
            JobHandler handler =
                    job.kind().equals(RESTORE) ? this::superviseRestore : worker.handler(job);
            attempt(() -> worker.run(job, handler));
        }
        pause(WORK_PAUSE_MS_MAX);
    }

    /// Stands in for the restore job, which needs a control plane for its table.
    private JobResult superviseRestore(Lease lease) {
        int keyspace = Integer.parseInt(lease.job().id());
        RangeRestore ranges = new RangeRestore(context);
        if (filling.containsKey(keyspace)) {
            var parts =
                    ranges.advance(
                            lease,
                            filling.get(keyspace).point(),
                            keyspace,
                            1 + keyspace % PARTS_MAX);
            if (parts.failure().isEmpty() && !parts.isComplete()) {
                return parts.again();
            }
            // Another worker may have ended the restore meanwhile.
            Restored ended = filling.remove(keyspace);
            if (ended != null && parts.isComplete()) {
                restores.add(ended);
            } else if (ended != null) {
                judgeFailedRestore(ended.point(), parts.failure());
            }
        }
        ranges.parts().delete(lease);
        return JobResult.DELETED;
    }

    /// A restore may fail only if an outage outlasted the changes that it needs, or the archive had
    /// not yet noticed a revert, and must say so.
    private void judgeFailedRestore(RestorePoint point, String error) {
        simulation.count("a restore fails");
        long ageMs = clocks.now().toEpochMilli() - Versions.millis(point.getVersion());
        boolean followsRevert =
                revertedAt > 0
                        && point.getVersion() > revertedAt
                        && Versions.millis(point.getVersion() - revertedAt)
                                < UNARCHIVED_MAX.toMillis();
        if (!error.contains("has a gap")
                || (!followsRevert
                        && ageMs < SimulatedTables.RETENTION.minus(UNARCHIVED_MAX).toMillis())) {
            violations.add("a restore failed after " + ageMs + " ms: " + error);
        }
    }

    private void workUntil(String goal, BooleanSupplier isReached) {
        for (int round = 0; !isReached.getAsBoolean(); round++) {
            if (round > 1000) {
                throw new AssertionError("never happened: " + goal + " " + violations);
            }
            work();
        }
    }

    private void attempt(Runnable action) {
        try {
            action.run();
        } catch (Crash | UncheckedIOException | RequestFailedException e) {
            simulation.trace("failed: " + e);
        } catch (CorruptArchiveException e) {
            violations.add(e.toString());
        }
    }

    private void backUp() {
        long written = TABLES.stream().mapToLong(this::lastWrite).max().orElseThrow();
        backups.addAll(
                new OnDemandBackups(context)
                        .start(
                                TABLES.stream()
                                        .map(table -> source.find(table.getName()).orElseThrow())
                                        .toList(),
                                "all",
                                "",
                                CALLER));
        if (Versions.endOf(backups.getLast().getTimeMs()) < written) {
            violations.add("a backup lacks a write that preceded it");
        }
    }

    private long lastWrite(Table table) {
        return versions.all(range(table)).stream().reduce(0L, Math::max);
    }

    /// Restores the latest state, or a time near a write in a window that the archive reports.
    private void restoreRandomMoment() {
        RestoreSource.Builder wanted = RestoreSource.newBuilder().setTable(RECOVERED.getName());
        List<RecoveryWindow> windows =
                points.recoverable(RECOVERED.getName(), "").stream()
                        .flatMap(status -> status.getWindowsList().stream())
                        .toList();
        List<Long> writes = versions.all(range(RECOVERED));
        if (!windows.isEmpty() && !writes.isEmpty() && chance(0.7)) {
            RecoveryWindow window = any(windows);
            long nearMs = Versions.millis(any(writes)) - random.nextInt(2);
            wanted.setTimeMs(Math.clamp(nearMs, window.getFromMs(), window.getToMs()));
        }
        restore(wanted);
    }

    private void startRestoreJob(RestorePoint point) {
        filling.put(++fills, new Restored(point, new TreeMap<>()));
        context.jobs().create(RESTORE, Integer.toString(fills), point);
    }

    /// Starts jobs that restore a state, or reads it in several pieces as resumed jobs do.
    private RestorePoint restore(RestoreSource.Builder wanted) {
        RestorePoint point = points.resolve(wanted.build());
        if (chance(0.4)) {
            startRestoreJob(point);
            return point;
        }
        Restored restored = new Restored(point, new TreeMap<>());
        KeySelection rest = KeySelection.ALL;
        for (boolean hasMore = true; hasMore; ) {
            try (Cursor<ArchiveRecord> cursor = points.items(point, rest)) {
                while (cursor.hasNext() && chance(0.95)) {
                    ArchiveRecord item = cursor.next();
                    rest = rest.startingAfter(item.getKey());
                    restored.put(item.getKey(), item.getItem());
                }
                hasMore = cursor.hasNext();
            } catch (RequestFailedException e) {
                if (e.code() == ErrorCode.INVALID_RESTORE_TIME) {
                    judgeFailedRestore(point, e.failure().message());
                }
                throw e;
            }
        }
        simulation.trace("restored " + point.getVersion() + " " + restored.items().values());
        restores.add(restored);
        return point;
    }

    /// Compares at the end, when every transaction has been resolved.
    private Verdict verdict() {
        for (Restored each : restores) {
            var expected = versions.at(range(each.point().getTable()), each.point().getVersion());
            if (!expected.equals(each.items())) {
                return new Verdict.Violated(
                        "a restore differs from the history at "
                                + Versions.instant(each.point().getVersion()),
                        List.of("restored " + each.items(), "expected " + expected));
            }
        }
        return violations.isEmpty()
                ? new Verdict.Holds(restores.size())
                : new Verdict.Violated(violations.getFirst(), violations);
    }
}
