package io.kvasir.jobs.backup;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import io.grpc.Deadline;
import io.kvasir.archive.format.BackupCatalog;
import io.kvasir.archive.format.CorruptArchiveException;
import io.kvasir.archive.format.Cursor;
import io.kvasir.archive.format.DataWriter;
import io.kvasir.archive.format.ItemChange;
import io.kvasir.archive.format.KeySelection;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.Jobs;
import io.kvasir.model.Versions;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.managed.ManagedState;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.ArchiveRecord;
import io.kvasir.proto.internal.v1.BulkState;
import io.kvasir.proto.internal.v1.RestorePoint;
import io.kvasir.proto.internal.v1.RewindState;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.RestoreSource;
import io.kvasir.proto.v1.StartRewindRequest;
import io.kvasir.routing.Caller;
import io.kvasir.routing.bulk.BulkStorage;
import io.kvasir.routing.bulk.ScanPage;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The part of rewinds that concerns archives and the table's hold: it fixes a job's start, and
/// reads and writes the states that the job compares and records. `jobs.bulk.RewindBatches`
/// explains the job.
///
/// Methods block, and fail like those of [RestorePoints].
public final class Rewinds {

    /// The kind of the jobs. Their state is a `BulkState`.
    public static final String KIND = "bulk-operation-rewind";

    private static final Logger LOG = LoggerFactory.getLogger(Rewinds.class);
    private static final int RELEASE_SECONDS = 2;

    private final BackupContext context;
    private final RestorePoints points;

    Rewinds(BackupContext context) {
        this.context = context;
        this.points = new RestorePoints(context);
    }

    /// Resolves a rewind's source. Unless it is a dry run, it also holds the table and fixes the
    /// start.
    ///
    /// @param beforeBackup runs if the table has to be backed up, and may reject that
    public RewindState start(
            StartRewindRequest request, Table table, Runnable beforeBackup, Caller caller) {
        RestorePoint target = points.resolve(source(request), caller.deadline());
        if (!ClusterCodec.fromWire(target.getTable().getKeySchema()).equals(table.keySchema())) {
            throw new InvalidArgumentException(
                    "table "
                            + table.name()
                            + " has a different key schema than the source of the rewind");
        }
        RewindState.Builder state =
                RewindState.newBuilder()
                        .setRequest(request)
                        .setTarget(target)
                        .setTtlSeconds(context.nowMs() / 1000);
        table.settings()
                .timeToLiveAttribute()
                .filter(_ -> table.expiry().isOn())
                .ifPresent(state::setTtlAttribute);
        state.getReportBuilder().setTimeMs(Versions.millis(target.getVersion()));
        if (request.getDryRun()) {
            archivedPresent(ClusterTables.live(table), caller)
                    .filter(now -> isLogged(target, now))
                    .ifPresent(now -> state.setStart(now).setReadsLog(true));
            return state.build();
        }
        return holding(
                table,
                state,
                caller,
                held -> {
                    RestorePoint start =
                            archivedPresent(held, caller)
                                    .orElseGet(() -> {
                                        beforeBackup.run();
                                        return backUp(held, caller);
                                    });
                    state.setStart(start)
                            .setReadsLog(isLogged(target, start))
                            .getReportBuilder()
                            .setBackupId(start.getBackupId());
                    return start.getVersion();
                });
    }

    /// The source of a request, with the table that it implies.
    public static RestoreSource source(StartRewindRequest request) {
        RestoreSource source = request.getSource();
        if (source.getBackupId().isEmpty() && !source.hasTimeMs()) {
            throw new InvalidArgumentException("a rewind needs source.time_ms or source.backup_id");
        }
        return source.getBackupId().isEmpty() && source.getTable().isEmpty()
                ? source.toBuilder().setTable(request.getTable()).build()
                : source;
    }

    /// Holds the table, and fixes the start of an undo.
    ///
    /// @param undo has the request and the id of the rewind
    public RewindState startUndo(RewindState undo, RewindState rewind, Table table, Caller caller) {
        RestorePoint target = rewind.getStart();
        RewindState.Builder state =
                undo.toBuilder().setTarget(target).addAllJournal(rewind.getJournalList());
        state.getReportBuilder().setTimeMs(Versions.millis(target.getVersion()));
        try {
            var _ = journal(state.build(), KeySelection.ALL).hasNext();
        } catch (CorruptArchiveException e) {
            throw new RequestFailedException(
                    ErrorCode.PRECONDITION_FAILED,
                    "the rewind can no longer be undone, because its %s: %s"
                            .formatted(
                                    target.getBackupId().isEmpty()
                                            ? "time has expired from the archive"
                                            : "backup " + target.getBackupId() + " is gone",
                                    e.getMessage()));
        }
        return holding(
                table,
                state,
                caller,
                held -> {
                    archivedPresent(held, caller)
                            .filter(now -> isLogged(target, now))
                            .ifPresent(now -> state.setStart(now).setReadsLog(true));
                    return state.hasStart()
                            ? state.getStart().getVersion()
                            : closePresent(held, caller);
                });
    }

    /// @param start returns a version that all partitions have closed since they got the hold
    private RewindState holding(
            Table table,
            RewindState.Builder state,
            Caller caller,
            ToLongFunction<LiveTable> start) {
        state.setHold(
                ManagedState.REWIND_HOLD + BackupCatalog.newId(context.nowMs(), context.random()));
        try {
            LiveTable held =
                    context.tables().hold(ClusterCodec.toWire(table), state.getHold(), caller);
            long version = start.applyAsLong(held);
            state.getFenceBuilder()
                    .setStart(version)
                    .setWriter(context.random().nextLong(1, Long.MAX_VALUE));
            return state.build();
        } catch (RuntimeException e) {
            release(table, state.getHold());
            throw e;
        }
    }

    private long closePresent(LiveTable table, Caller caller) {
        return new TableCapture(context, table, caller::deadline).closePresent(0).version();
    }

    /// Returns the table's present state, unless point-in-time recovery cannot restore that.
    private Optional<RestorePoint> archivedPresent(LiveTable table, Caller caller) {
        if (!table.hasRecovery()) {
            return Optional.empty();
        }
        long version = closePresent(table, caller);
        var source =
                RestoreSource.newBuilder()
                        .setTable(table.name())
                        .setTableId(table.id())
                        .setTimeMs(Versions.millis(version));
        try {
            return Optional.of(points.resolve(source.build(), caller.deadline()))
                    .filter(point -> point.getVersion() == version);
        } catch (RequestFailedException e) {
            if (e.code() != ErrorCode.INVALID_RESTORE_TIME
                    && e.code() != ErrorCode.RECOVERY_UNAVAILABLE) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private RestorePoint backUp(LiveTable table, Caller caller) {
        String name = "before-rewind-" + Backups.DEFAULT_NAME.format(context.jobs().now());
        Backup backup =
                new OnDemandBackups(context).start(List.of(table), name, "", caller).getFirst();
        return RestorePoint.newBuilder()
                .setArchive(backup.getArchive())
                .setBackupId(backup.getId())
                .setVersion(Versions.endOf(backup.getTimeMs()))
                .build();
    }

    private boolean isLogged(RestorePoint from, RestorePoint to) {
        return from.getBackupId().isEmpty()
                && to.getBackupId().isEmpty()
                && points.isContinuous(from, to);
    }

    /// A failure is harmless, because [BackupWatcher] releases abandoned holds.
    public void release(Table table, String hold) {
        try {
            context.tables()
                    .releaseHold(
                            ClusterCodec.toWire(table),
                            hold,
                            Caller.anonymous(
                                    KIND, Deadline.after(RELEASE_SECONDS, TimeUnit.SECONDS)));
        } catch (RequestFailedException e) {
            LOG.debug("A rewind's hold is released later: {}", e.getMessage());
        }
    }

    /// The rewinds and undos that have not ended.
    static Stream<RewindState> running(Jobs jobs) {
        return jobs.list(KIND, "").stream()
                .filter(job -> job.status() == Job.Status.RUNNING)
                .map(job -> job.state(BulkState.parser()).getRewind());
    }

    boolean isReading(String backupId) {
        return running(context.jobs())
                .anyMatch(state ->
                        state.getTarget().getBackupId().equals(backupId)
                                || state.getStart().getBackupId().equals(backupId));
    }

    /// Whether the backup that a rewind takes first is still being written.
    public boolean isBackingUp(RewindState state) {
        String id = state.getStart().getBackupId();
        return !id.isEmpty()
                && context.jobs()
                        .get(BackupJob.KIND, id)
                        .map(OnDemandBackups::ofJob)
                        .filter(backup -> backup.getState() == Backup.State.CREATING)
                        .isPresent();
    }

    /// Returns the items that may differ between a rewind's target and its start, in key order.
    ///
    /// @param live the global keys of `keys`, for a dry run that scans the table
    public Cursor<ItemChange> compare(
            RewindState state,
            KeySelection keys,
            Optional<KeyRange> live,
            Supplier<Deadline> deadlines) {
        if (state.getReadsLog()) {
            return points.changes(state.getTarget(), state.getStart(), keys);
        }
        Cursor<ArchiveRecord> then = items(state.getTarget(), keys);
        try {
            Cursor<ArchiveRecord> now =
                    state.hasStart()
                            ? items(state.getStart(), keys)
                            : Cursor.of(scan(live, deadlines), () -> {});
            return Cursor.of(
                    ItemChange.between(then, now),
                    () -> {
                        then.close();
                        now.close();
                    });
        } catch (RuntimeException e) {
            then.close();
            throw e;
        }
    }

    private Cursor<ArchiveRecord> items(RestorePoint point, KeySelection keys) {
        if (!point.getBackupId().isEmpty()) {
            // Reports a backup that has failed or was deleted.
            var _ =
                    points.resolve(
                            RestoreSource.newBuilder().setBackupId(point.getBackupId()).build());
        }
        return points.items(point, keys);
    }

    private Iterator<ArchiveRecord> scan(Optional<KeyRange> range, Supplier<Deadline> deadlines) {
        return Iterators.concat(
                new AbstractIterator<Iterator<ArchiveRecord>>() {
                    private Optional<KeyRange> rest = range;

                    @Override
                    protected @Nullable Iterator<ArchiveRecord> computeNext() {
                        if (rest.isEmpty()) {
                            return endOfData();
                        }
                        ScanPage page =
                                context.storage().scan(rest.get(), 0, false, deadlines.get());
                        rest = page.rest();
                        return page.records().stream()
                                .map(item ->
                                        RangeCopier.keyOf(item).setItem(item.getItem()).build())
                                .iterator();
                    }
                });
    }

    /// Returns the last change of each key between the start of a rewind and that of its undo, or
    /// none if the archive lacks them.
    public Cursor<ArchiveRecord> changesBeforeUndo(RewindState undo, KeySelection keys) {
        return undo.getReadsLog()
                ? points.lastChanges(undo.getTarget(), undo.getStart(), keys)
                : Cursor.of(Collections.emptyIterator(), () -> {});
    }

    /// Returns a writer that extends a rewind's journal. The objects lie among those of the state
    /// at the start, and so expire or are deleted with that.
    public DataWriter journalWriter(RewindState state) {
        RestorePoint start = state.getStart();
        return start.getBackupId().isEmpty()
                ? context.tableArchive(start.getArchive(), start.getTable().getId())
                        .writer(start.getVersion(), state.getJournalList(), context.random())
                : context.catalog(start.getArchive())
                        .writer(start.getBackupId(), state.getJournalList(), context.random());
    }

    public Iterator<ArchiveRecord> journal(RewindState undo, KeySelection keys) {
        return DataWriter.read(
                context.store(undo.getTarget().getArchive()), undo.getJournalList(), keys);
    }

    public BulkStorage storage() {
        return context.storage();
    }
}
