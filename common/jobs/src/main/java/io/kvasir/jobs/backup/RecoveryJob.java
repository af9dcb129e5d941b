package io.kvasir.jobs.backup;

import io.kvasir.archive.format.CorruptArchiveException;
import io.kvasir.archive.format.DataWriter;
import io.kvasir.archive.format.IdleSpans;
import io.kvasir.archive.format.Span;
import io.kvasir.archive.format.TableArchive;
import io.kvasir.archive.format.Timeline;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.JobHandler;
import io.kvasir.jobs.JobResult;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.Lease;
import io.kvasir.model.Versions;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.ArchiveFile;
import io.kvasir.proto.internal.v1.LogCopy;
import io.kvasir.proto.internal.v1.PendingSegment;
import io.kvasir.proto.internal.v1.RecoveryJobState;
import io.kvasir.proto.internal.v1.RecoveryManifest;
import io.kvasir.proto.internal.v1.ScanState;
import io.kvasir.proto.v1.RecoveryStatus;
import io.kvasir.proto.v1.RecoveryWindow;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The job that archives one table continuously. Each run extends the log, continues a base if one
/// is due, and collects garbage. The job outlives the table, until its last object has expired.
///
/// After a segment without changes, it leaves the table to [IdleRecoveryJob]. It still runs every
/// hour, but accesses the archive only once a base or a garbage collection is due.
public final class RecoveryJob implements JobHandler {
    public static final String KIND = "recovery";

    private static final Logger LOG = LoggerFactory.getLogger(RecoveryJob.class);
    private static final Duration BASE_AGE_MAX = Duration.ofDays(7);
    private static final long RENEWAL_LOG_BYTES_MIN = 16 << 20;
    private static final int WINDOWS_MAX = 1000;

    /// Spreads the collections of tables that were created together.
    private static final Duration COLLECTION_JITTER = Duration.ofMinutes(10);

    /// The interval of garbage collection, and the time by which it trails the recovery period.
    private static final Duration GRACE = Duration.ofHours(1);

    private final BackupContext context;
    private final CaptureJobs captures;
    private final long startedMs;

    public RecoveryJob(BackupContext context) {
        this(context, context.nowMs());
    }

    /// @param startedMs when this router started
    public RecoveryJob(BackupContext context, long startedMs) {
        this.startedMs = startedMs;
        this.context = context;
        this.captures = new CaptureJobs(context);
    }

    static String id(LiveTable table) {
        return table.id() + "/" + table.archive();
    }

    /// Whether this cluster has archived the table.
    static boolean exists(Jobs jobs, RecoveryStatus table) {
        return jobs.get(KIND, table.getTableId() + "/" + table.getArchive()).isPresent();
    }

    static RecoveryJobState state(Job job) {
        return job.state(RecoveryJobState.parser());
    }

    /// Creates a table's job, or makes it run now.
    public static void wake(Jobs jobs, LiveTable table) {
        if (!wake(jobs, settings(table).build())) {
            jobs.create(
                    KIND,
                    id(table),
                    RecoveryJobState.newBuilder()
                            .setStatus(settings(table))
                            .setCollectedAtMs(jobs.now().toEpochMilli())
                            .build());
        }
    }

    /// Makes a table's job run now, and returns whether it exists.
    static boolean wake(Jobs jobs, RecoveryStatus table) {
        return jobs.update(
                        KIND,
                        table.getTableId() + "/" + table.getArchive(),
                        job -> state(job).toBuilder().clearIdle().build())
                .isPresent();
    }

    /// Makes a table's job start a base, as if its log had grown too long.
    static void renewBase(Jobs jobs, LiveTable table) {
        jobs.update(
                KIND,
                id(table),
                job -> state(job).toBuilder().clearIdle().setLogBytes(Long.MAX_VALUE / 2).build());
    }

    static RecoveryStatus.Builder settings(LiveTable table) {
        return RecoveryStatus.newBuilder()
                .setTable(table.name())
                .setTableId(table.id())
                .setEnabled(table.hasRecovery())
                .setDays(table.days())
                .setArchive(table.archive());
    }

    static RecoveryStatus.Builder withHistory(
            RecoveryStatus.Builder status, RecoveryManifest segment) {
        return segment.getHistoryFrom() == 0
                ? status
                : status.setHistoryFromMs(Versions.millis(segment.getHistoryFrom()));
    }

    /// Whether a table has gone back, and only the history that it abandoned is restorable yet.
    static boolean awaitsBase(RecoveryStatus table) {
        return table.hasHistoryFromMs()
                && table.getWindowsList().stream()
                        .allMatch(window -> window.getToMs() < table.getHistoryFromMs());
    }

    /// Returns a status with the newest restorable windows, cut off at the start of the recovery
    /// period. An abandoned history keeps its own period if that is longer.
    static RecoveryStatus withWindows(
            RecoveryStatus table, TableArchive archive, Timeline timeline, long nowMs) {
        List<RecoveryWindow> windows =
                timeline.windows().stream()
                        .map(window ->
                                RecoveryWindow.newBuilder()
                                        .setFromMs(Versions.millis(window.from()))
                                        .setToMs(Versions.millis(window.to()))
                                        .build())
                        .toList();
        int abandonedDays =
                archive.abandonedDays(timeline, Versions.startOf(table.getHistoryFromMs()));
        return table.toBuilder()
                .clearWindows()
                .addAllWindows(
                        recent(windows, table, Math.max(table.getDays(), abandonedDays), nowMs))
                .build();
    }

    /// Returns a table's windows, with the last one extended over the time that the table was idle.
    static List<RecoveryWindow> windows(RecoveryStatus table, IdleSpans idle) {
        List<RecoveryWindow> windows = new ArrayList<>(table.getWindowsList());
        if (windows.isEmpty()) {
            return windows;
        }
        RecoveryWindow last = windows.removeLast();
        long toMs = Versions.millis(idle.reach(table.getTableId(), Versions.endOf(last.getToMs())));
        windows.add(last.toBuilder().setToMs(toMs).build());
        // The windows of an abandoned history are cut off already.
        return recent(windows, table, Integer.MAX_VALUE, toMs);
    }

    private static List<RecoveryWindow> recent(
            List<RecoveryWindow> windows, RecoveryStatus table, int abandonedDays, long nowMs) {
        return windows.reversed().stream()
                .map(window -> {
                    int days =
                            window.getToMs() < table.getHistoryFromMs()
                                    ? abandonedDays
                                    : table.getDays();
                    long earliestMs = nowMs - Duration.ofDays(days).toMillis();
                    return window.toBuilder()
                            .setFromMs(Math.max(earliestMs, window.getFromMs()))
                            .build();
                })
                .filter(window -> window.getFromMs() <= window.getToMs())
                .limit(WINDOWS_MAX)
                .toList()
                .reversed();
    }

    @Override
    public JobResult run(Lease lease) {
        if (staysIdle(state(lease.job()))) {
            return withJitter(GRACE.toMillis());
        }
        RecoveryJobState.Builder state = state(lease.job()).toBuilder().clearIdle();
        RecoveryStatus known = state.getStatus();
        TableArchive archive = context.tableArchive(known.getArchive(), known.getTableId());
        Optional<LiveTable> live =
                context.archiving(known.getTable(), known.getTableId(), known.getArchive());
        if (live.isPresent() && live.get().days() != known.getDays()) {
            state.setCollectedAtMs(context.nowMs()).getStatusBuilder().setDays(live.get().days());
            lease.checkpoint(state.build());
        }
        // Garbage is collected first. If the archive is full, archiving throws, and a collection
        // after it would never get to free any space.
        if (isCollectionDue(state) && collectAndCount(archive, state, lease)) {
            return JobResult.DELETED;
        }
        commitIdleSpan(archive, state);
        if (live.isEmpty()) {
            captures.scans().delete(lease);
            captures.logs().delete(lease);
            state.setStatus(
                    withWindows(state.getStatus(), archive, archive.timeline(), context.nowMs()));
            lease.checkpoint(state.build());
            return untilCollection(state);
        }
        if (!live.get().isDeleting()) {
            // A deleted table returns if the cluster goes back.
            state.getStatusBuilder().clearDeleted();
        }
        JobResult next =
                state.getStatus().getDeleted()
                        ? JobResult.again(context.interval())
                        : archive(
                                new LogArchiver(
                                        context,
                                        new TableCapture(context, live.get(), lease),
                                        archive),
                                state,
                                lease);
        if (state.getStatus().getDeleted()) {
            context.tables().releaseDeleted(live.get().definition(), lease.caller());
        }
        return next;
    }

    /// Adds the time for which the table was left to [IdleRecoveryJob] to its last segment. That
    /// can have happened only if this segment had no changes.
    private static void commitIdleSpan(TableArchive archive, RecoveryJobState.Builder state) {
        if (state.getLogBytesPerMs() == 0
                && !state.hasScan()
                && !state.hasSegment()
                && !state.getStatus().getDeleted()) {
            archive.commitIdleSpan();
        }
    }

    /// Whether an idle table needs nothing. After a start, the job's state may be that of a disk
    /// snapshot, so it is compared with the archive once.
    private boolean staysIdle(RecoveryJobState state) {
        long nowMs = context.nowMs();
        boolean hasGarbage = state.getCollectedAtMs() == 0 || state.getFailedCollections() > 0;
        return nowMs < state.getIdle().getDueAtMs()
                && !hasGarbage
                && startedMs <= state.getArchivedAtMs()
                && state.getArchivedAtMs() <= nowMs;
    }

    /// Whether an hour has passed since the last collection. No collection is due while this router
    /// lacks the cluster time, because a clock that is ahead would expire objects early. The hour
    /// itself is measured by the wall clock, in either direction.
    private boolean isCollectionDue(RecoveryJobState.Builder state) {
        OptionalLong skewMs = context.tables().clockSkewMs();
        return skewMs.isPresent()
                && Math.abs(context.nowMs() + skewMs.getAsLong() - state.getCollectedAtMs())
                        >= GRACE.toMillis();
    }

    private JobResult untilCollection(RecoveryJobState.Builder state) {
        long ageMs =
                context.nowMs()
                        + context.tables().clockSkewMs().orElse(0)
                        - state.getCollectedAtMs();
        long leftMs = GRACE.toMillis() - Math.abs(ageMs);
        return leftMs <= 0 ? JobResult.again(context.interval()) : withJitter(leftMs);
    }

    private JobResult withJitter(long pauseMs) {
        return JobResult.again(
                Duration.ofMillis(
                        pauseMs + context.random().nextLong(COLLECTION_JITTER.toMillis())));
    }

    private JobResult archive(LogArchiver log, RecoveryJobState.Builder state, Lease lease) {
        Supplier<JobResult> next = () -> JobResult.again(Duration.ZERO);
        // A base ends before the next segment begins, so that this segment makes it restorable.
        if (state.hasScan() && !state.hasSegment()) {
            next = continueBase(log, state, lease);
            if (state.hasScan()
                    && !log.capture().table().isDeleting()
                    && Math.abs(context.nowMs() - state.getArchivedAtMs())
                            < context.interval().toMillis()) {
                return next.get();
            }
        }
        TableArchive.Head before = log.archive().head();
        CaptureJobs.Step<LogCopy> copy = continueSegment(log, before, state, lease);
        if (!copy.isComplete()) {
            return copy.waiting().get();
        }
        PendingSegment segment = state.getSegmentBuilder().setCopy(copy.state()).build();
        if (!segment.getCopy().getFilesList().isEmpty()) {
            lease.checkpoint(state.build());
        }
        if (!log.commit(segment)) {
            lease.checkpoint(state.clearSegment().build());
            return JobResult.again(Duration.ZERO);
        }
        state.clearSegment()
                .setArchivedAtMs(context.nowMs())
                .setLogBytesPerMs(CaptureJobs.bytesPerMs(copy.state()))
                .setLogBytes(
                        state.getLogBytes() + DataWriter.storedBytes(copy.state().getFilesList()));
        Timeline timeline = log.archive().timeline();
        review(log, segment, timeline, state);
        idleIfUnchanged(log.capture().table(), segment, timeline, state);
        lease.checkpoint(state.build());
        captures.logs().delete(lease);
        if (!state.hasScan()) {
            captures.scans().delete(lease);
        }
        log.archive().deleteSuperseded(before.timeline());
        before.timeline().lastSegment().ifPresent(last -> mergeIfEnded(log, last, segment));
        if (state.hasIdle()) {
            return untilCollection(state);
        }
        return state.hasScan() ? next.get() : JobResult.again(context.interval());
    }

    /// A segment that is not merged is only slower to restore, so a failure must not stop
    /// archiving.
    private void mergeIfEnded(LogArchiver log, Span previous, PendingSegment next) {
        try {
            if (previous.to() <= next.getFrom()) {
                log.archive().mergeSmallObjects(previous, context.random());
            }
        } catch (UncheckedIOException | CorruptArchiveException e) {
            LOG.info(
                    "Cannot merge the archived changes of table {}: {}",
                    log.capture().table().name(),
                    e.getMessage());
        }
    }

    private void idleIfUnchanged(
            LiveTable table,
            PendingSegment segment,
            Timeline timeline,
            RecoveryJobState.Builder state) {
        if (segment.getCopy().getBytes() == 0 && !state.hasScan() && table.isServing()) {
            IdleRecoveryJob.start(context, table.archive());
            state.getIdleBuilder()
                    .setAfter(segment.getCopy().getTo())
                    .setDueAtMs(
                            context.jobs().supports(Level.REVERTED_DISKS)
                                    ? dueAtMs(table, timeline)
                                    : 0)
                    .setDefinition(
                            IdleRecoveryJob.fingerprint(
                                    segment.getManifest().getTable(),
                                    segment.getManifest().getDays()));
        }
    }

    /// Returns when a table without writes needs its next base or garbage collection.
    private static long dueAtMs(LiveTable table, Timeline timeline) {
        return Math.min(
                timeline.baseFor(timeline.end()).map(base -> renewalMs(base, table)).orElse(0L),
                Versions.millis(timeline.firstExpiry()) + GRACE.plusDays(table.days()).toMillis());
    }

    private static long renewalMs(Span base, LiveTable table) {
        return Versions.millis(base.to())
                + Math.min(BASE_AGE_MAX.toMillis(), Duration.ofDays(table.days()).toMillis());
    }

    private CaptureJobs.Step<LogCopy> continueSegment(
            LogArchiver log, TableArchive.Head head, RecoveryJobState.Builder state, Lease lease) {
        // A restore may have archived the pending changes itself.
        if (state.getSegment().getCopy().getTo() <= head.timeline().end()) {
            state.setSegment(log.begin(head, 0, state.getLogBytesPerMs()));
        }
        try {
            return captures.copy(
                    lease,
                    log.target(),
                    state.getSegment().getCopy(),
                    copy -> {
                        state.getSegmentBuilder().setCopy(copy);
                        lease.checkpoint(state.build());
                    });
        } catch (RequestFailedException e) {
            if (e.code() == ErrorCode.TRIMMED) {
                lease.checkpoint(state.clearSegment().build());
            }
            throw e;
        }
    }

    /// Starts or abandons a base after a new segment, and updates the status.
    private void review(
            LogArchiver log,
            PendingSegment segment,
            Timeline timeline,
            RecoveryJobState.Builder state) {
        LiveTable table = log.capture().table();
        long version = segment.getCopy().getTo();
        boolean isFinal = segment.getManifest().getDeleted();
        if (state.hasScan() && timeline.reach(state.getScan().getFrom()) < version) {
            state.clearScan();
        }
        Optional<Span> base = timeline.baseFor(version);
        if (base.isPresent() && isFinal) {
            state.clearScan();
        } else if (!state.hasScan()
                && base.map(newest -> isOutdated(newest, table, state)).orElse(true)) {
            log.archive().register(table.name());
            state.setLogBytes(0)
                    .getScanBuilder()
                    .setFrom(version)
                    .setParts(context.parts().applyAsInt(table.bytes()))
                    .setStartedAtMs(context.nowMs());
        }
        RecoveryStatus status =
                withHistory(settings(table), segment.getManifest())
                        .setDeleted(isFinal && timeline.baseFor(timeline.end()).isPresent())
                        .build();
        state.setStatus(withWindows(status, log.archive(), timeline, context.nowMs()));
    }

    private boolean isOutdated(Span base, LiveTable table, RecoveryJobState.Builder state) {
        return context.nowMs() > renewalMs(base, table)
                || state.getLogBytes() > Math.max(RENEWAL_LOG_BYTES_MIN, state.getBaseBytes() / 2);
    }

    /// Polls the scan, and stores the base once it is complete. Returns the result for waiting.
    private Supplier<JobResult> continueBase(
            LogArchiver log, RecoveryJobState.Builder state, Lease lease) {
        if (!state.getScan().getComplete()) {
            CaptureJobs.Step<ScanState> scan = captures.scan(lease, log.target(), state.getScan());
            lease.checkpoint(state.setScan(scan.state()).build());
            if (!scan.isComplete()) {
                return scan.waiting();
            }
        }
        LiveTable table = log.capture().table();
        List<ArchiveFile> files = state.getScan().getFilesList();
        TableArchive.Head head = log.archive().head();
        TableCapture.Moment end = log.capture().markPresent(0, head);
        if (!TableCapture.lacking(end.cuts(), head).isEmpty()) {
            // The scan may have seen two histories. The next segment starts another.
            lease.checkpoint(state.clearScan().build());
            return () -> JobResult.again(Duration.ZERO);
        }
        log.archive()
                .commit(
                        new Span(Span.Kind.BASE, state.getScan().getFrom(), end.version()),
                        RecoveryManifest.newBuilder()
                                .setMarker(end.marker())
                                .setTable(table.definition())
                                .setDays(table.days())
                                .addAllFiles(files)
                                .build());
        lease.checkpoint(state.clearScan().setBaseBytes(DataWriter.storedBytes(files)).build());
        return () -> JobResult.again(Duration.ZERO);
    }

    /// Returns the period for garbage collection. A revert can undo a longer one, which the history
    /// that it abandons keeps, also before a segment has recorded the revert.
    private int keptDays(
            TableArchive archive, RecoveryStatus known, Optional<LiveTable> live, Lease lease) {
        TableArchive.Head head = archive.head();
        int days = Math.max(known.getDays(), live.map(LiveTable::days).orElse(0));
        if (head.days() > days
                && live.map(table -> new TableCapture(context, table, lease).cut(0))
                        .map(cuts -> !TableCapture.lacking(cuts, head).isEmpty())
                        .orElse(true)) {
            days = head.days();
        }
        return Math.max(days, archive.abandonedDays(head.timeline(), head.historyFrom()));
    }

    /// Deletes the objects that the recovery period no longer needs. It reads that period from the
    /// control plane, because this router's map could still have an earlier, shorter one.
    ///
    /// @return true if the table is no longer archived and has no objects left, so the job can end
    private boolean collectGarbage(
            TableArchive archive, RecoveryJobState.Builder state, Lease lease) {
        RecoveryStatus known = state.getStatus();
        long nowMs = context.nowMs();
        // Recorded first, so that a collection that keeps failing does not stop archiving.
        lease.checkpoint(
                state.setCollectedAtMs(nowMs + context.tables().clockSkewMs().orElse(0)).build());
        Optional<LiveTable> live =
                context.tables()
                        .describe(known.getTable(), lease.caller())
                        .filter(table -> id(table).equals(lease.job().id()));
        int days = keptDays(archive, known, live, lease);
        long horizon = Versions.endOf(nowMs - GRACE.plusDays(days).toMillis());
        if (live.isPresent()) {
            // Writes the entry that leads from the table's name to its objects again, in case it
            // was lost, or a router that had lost this job removed it.
            if (archive.timeline().end() > 0) {
                archive.register(known.getTable());
            }
            // The newest restorable state of a live table never expires.
            long newest = archive.timeline().restorableEnd();
            horizon = newest == 0 ? horizon : Math.min(horizon, newest);
            horizon = state.hasScan() ? Math.min(horizon, state.getScan().getFrom()) : horizon;
            horizon =
                    state.hasSegment()
                            ? Math.min(horizon, state.getSegment().getCopy().getTo())
                            : horizon;
        } else {
            // Without its idle time, the table's history could seem to have expired.
            commitIdleSpan(archive, state);
            lease.checkpoint(state.clearScan().clearSegment().build());
        }
        TableArchive.Remains remains =
                archive.collectGarbage(
                        horizon, nowMs, context.jobs().supports(Level.REVERTED_DISKS));
        if (remains == TableArchive.Remains.GARBAGE) {
            lease.checkpoint(state.clearCollectedAtMs().build());
        }
        // The name's entry is removed as soon as the manifests are gone, even if data objects are
        // left. Verification would report an entry without manifests as lost data.
        if (live.isEmpty() && archive.timeline().end() == 0) {
            lease.check();
            archive.unregister(known.getTable());
        }
        return live.isEmpty() && remains == TableArchive.Remains.NOTHING;
    }

    /// Counts the failures for health. The job's own count misses them, because the run after a
    /// failed collection skips it, and succeeds.
    private boolean collectAndCount(
            TableArchive archive, RecoveryJobState.Builder state, Lease lease) {
        boolean isFinished;
        try {
            isFinished = collectGarbage(archive, state, lease);
        } catch (UncheckedIOException e) {
            lease.checkpoint(
                    state.setFailedCollections(state.getFailedCollections() + 1)
                            .setCollectionError(
                                    HistoryJob.shortened(String.valueOf(e.getMessage())))
                            .build());
            throw e;
        }
        if (state.getFailedCollections() > 0) {
            lease.checkpoint(state.clearFailedCollections().clearCollectionError().build());
        }
        return isFinished;
    }
}
