package io.kvasir.jobs.backup;

import io.kvasir.archive.format.DataWriter;
import io.kvasir.archive.format.Span;
import io.kvasir.archive.format.TableArchive;
import io.kvasir.archive.format.Timeline;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.JobHandler;
import io.kvasir.jobs.JobResult;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.Lease;
import io.kvasir.model.Versions;
import io.kvasir.proto.internal.v1.ArchiveFile;
import io.kvasir.proto.internal.v1.RecoveryJobState;
import io.kvasir.proto.internal.v1.RecoveryManifest;
import io.kvasir.proto.v1.RecoveryStatus;
import io.kvasir.proto.v1.RecoveryWindow;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// The job that archives one table continuously. Each run extends the log, continues a base if one
/// is due, and collects garbage. The job outlives the table, until its last object has expired.
public final class RecoveryJob implements JobHandler {
    public static final String KIND = "recovery";

    private static final Duration BASE_AGE_MAX = Duration.ofDays(7);
    private static final long RENEWAL_LOG_BYTES_MIN = 16 << 20;
    private static final int WINDOWS_MAX = 1000;
    private static final Duration RETIRED_POLL = Duration.ofMinutes(1);
    private static final Duration SCAN_SLICE = Duration.ofSeconds(10);

    /// The interval of garbage collection, and the time by which it trails the recovery period.
    private static final Duration GRACE = Duration.ofHours(1);

    private final BackupContext context;

    public RecoveryJob(BackupContext context) {
        this.context = context;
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
        if (jobs.update(KIND, id(table), RecoveryJob::state).isEmpty()) {
            jobs.create(
                    KIND,
                    id(table),
                    RecoveryJobState.newBuilder()
                            .setStatus(settings(table))
                            .setCollectedAtMs(jobs.now().toEpochMilli())
                            .build());
        }
    }

    /// Makes a table's job start a base, as if its log had grown too long.
    static void renewBase(Jobs jobs, LiveTable table) {
        jobs.update(
                KIND,
                id(table),
                job -> state(job).toBuilder().setLogBytes(Long.MAX_VALUE / 2).build());
    }

    static RecoveryStatus.Builder settings(LiveTable table) {
        return RecoveryStatus.newBuilder()
                .setTable(table.name())
                .setTableId(table.id())
                .setEnabled(table.hasRecovery())
                .setDays(table.days())
                .setArchive(table.archive());
    }

    /// Returns the newest restorable windows, cut off at the start of the recovery period.
    static List<RecoveryWindow> windows(Timeline timeline, int days, long nowMs) {
        long earliestMs = nowMs - Duration.ofDays(days).toMillis();
        return timeline.windows().reversed().stream()
                .map(window ->
                        RecoveryWindow.newBuilder()
                                .setFromMs(Math.max(earliestMs, Versions.millis(window.from())))
                                .setToMs(Versions.millis(window.to()))
                                .build())
                .filter(window -> window.getFromMs() <= window.getToMs())
                .limit(WINDOWS_MAX)
                .toList()
                .reversed();
    }

    @Override
    public JobResult run(Lease lease) {
        RecoveryJobState.Builder state = state(lease.job()).toBuilder();
        RecoveryStatus known = state.getStatus();
        TableArchive archive = context.tableArchive(known.getArchive(), known.getTableId());
        Optional<LiveTable> live =
                context.archiving(known.getTable(), known.getTableId(), known.getArchive());
        if (live.isPresent() && live.get().days() != known.getDays()) {
            state.setCollectedAtMs(context.nowMs()).getStatusBuilder().setDays(live.get().days());
            lease.checkpoint(state.build());
        }
        // Before archiving, which a full archive would make fail.
        if (isCollectionDue(state) && collectGarbage(archive, state, lease)) {
            return JobResult.DELETED;
        }
        if (live.isEmpty()) {
            return JobResult.again(RETIRED_POLL);
        }
        if (!known.getDeleted()) {
            archive(live.get(), archive, state, lease);
        }
        if (state.getStatus().getDeleted()) {
            context.tables().releaseDeleted(live.get().definition(), lease.caller());
        }
        return JobResult.again(state.hasScan() ? Duration.ZERO : context.interval());
    }

    /// Only the cluster time decides what has expired. Any clock can decide when to look.
    private boolean isCollectionDue(RecoveryJobState.Builder state) {
        OptionalLong skewMs = context.tables().clockSkewMs();
        return skewMs.isPresent()
                && Math.abs(context.nowMs() + skewMs.getAsLong() - state.getCollectedAtMs())
                        >= GRACE.toMillis();
    }

    private void archive(
            LiveTable table, TableArchive archive, RecoveryJobState.Builder state, Lease lease) {
        LogArchiver log =
                new LogArchiver(context, new TableCapture(context, table, lease), archive);
        Timeline before = archive.timeline();
        LogArchiver.Archived archived = log.extend(before, 0);
        state.setLogBytes(state.getLogBytes() + archived.storedBytes());
        Timeline timeline = archive.timeline();
        if (state.hasScan() && timeline.reach(state.getScan().getFrom()) < archived.version()) {
            state.clearScan();
        }
        Optional<Span> base = timeline.baseFor(archived.version());
        if (base.isPresent() && archived.isFinal()) {
            state.clearScan();
        } else if (!state.hasScan()
                && base.map(newest -> isOutdated(newest, table, state)).orElse(true)) {
            archive.register(table.name());
            state.setLogBytes(0)
                    .getScanBuilder()
                    .setFrom(archived.version())
                    .setStartedAtMs(context.nowMs());
        }
        if (state.hasScan()) {
            continueBase(log, state, lease);
            timeline = archive.timeline();
        }
        state.setStatus(
                settings(table)
                        .addAllWindows(windows(timeline, table.days(), context.nowMs()))
                        .setDeleted(
                                archived.isFinal()
                                        && timeline.baseFor(timeline.end()).isPresent()));
        lease.checkpoint(state.build());
        archive.deleteSuperseded(before);
    }

    private boolean isOutdated(Span base, LiveTable table, RecoveryJobState.Builder state) {
        long ageMs = context.nowMs() - Versions.millis(base.to());
        return ageMs > Math.min(BASE_AGE_MAX.toMillis(), Duration.ofDays(table.days()).toMillis())
                || state.getLogBytes() > Math.max(RENEWAL_LOG_BYTES_MIN, state.getBaseBytes() / 2);
    }

    /// Scans for a short time, because the log and other tables are waiting.
    private void continueBase(LogArchiver log, RecoveryJobState.Builder state, Lease lease) {
        TableArchive archive = log.archive();
        long from = state.getScan().getFrom();
        long untilMs =
                context.nowMs() + Math.min(SCAN_SLICE.toMillis(), context.interval().toMillis());
        while (!state.getScan().getComplete()) {
            if (context.nowMs() > untilMs) {
                return;
            }
            state.setScan(
                    log.capture()
                            .scan(
                                    state.getScan(),
                                    archive.writer(
                                            from,
                                            state.getScan().getFilesList(),
                                            context.random())));
            lease.checkpoint(state.build());
        }
        LiveTable table = log.capture().table();
        List<ArchiveFile> files = state.getScan().getFilesList();
        long validFrom = log.capture().present();
        Span base = new Span(Span.Kind.BASE, from, validFrom);
        archive.commit(
                base,
                RecoveryManifest.newBuilder()
                        .setTable(table.definition())
                        .setDays(table.days())
                        .addAllFiles(files)
                        .build());
        log.extend(archive.timeline(), validFrom);
        state.clearScan().setBaseBytes(DataWriter.storedBytes(files));
    }

    /// Returns whether the job has nothing left to do. The period comes from the control plane,
    /// because a stale map could have a shorter one.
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
        int days = Math.max(known.getDays(), live.map(LiveTable::days).orElse(0));
        long horizon = Versions.endOf(nowMs - GRACE.plusDays(days).toMillis());
        if (live.isPresent()) {
            // Repairs an entry that was lost, or that a stale worker removed.
            archive.register(known.getTable());
            // The newest restorable state of a live table never expires.
            long newest = archive.timeline().restorableEnd();
            horizon = newest == 0 ? horizon : Math.min(horizon, newest);
            horizon = state.hasScan() ? Math.min(horizon, state.getScan().getFrom()) : horizon;
        } else {
            lease.checkpoint(state.clearScan().build());
        }
        TableArchive.Remains remains = archive.collectGarbage(horizon, nowMs);
        if (remains == TableArchive.Remains.GARBAGE) {
            lease.checkpoint(state.clearCollectedAtMs().build());
        }
        boolean isEmpty = live.isEmpty() && remains == TableArchive.Remains.NOTHING;
        if (isEmpty) {
            lease.check();
            archive.unregister(known.getTable());
        }
        return isEmpty;
    }
}
