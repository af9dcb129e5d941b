package io.kvasir.jobs.backup;

import io.kvasir.archive.format.IdleSpans;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.schedule.Schedule;
import io.kvasir.jobs.schedule.ScheduleReport;
import io.kvasir.model.table.Table;
import io.kvasir.proto.internal.v1.BackupHistory;
import io.kvasir.proto.internal.v1.ScheduleState;
import io.kvasir.proto.v1.RecoveryWindow;
import io.kvasir.proto.v1.ScheduleStatus;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/// A router's periodic check of the backup schedule. It keeps [ScheduleJob] running, and derives
/// the schedule's status. While the job table is unavailable, the ages in that status keep growing.
/// Thread-safe.
final class ScheduleWatcher {
    /// The histories are read again after this long for each: 10 minutes for 10,000 tables.
    private static final long RELOAD_MS_PER_TABLE = 60;

    /// Likewise for the whole check: 30 seconds for 10,000 tables.
    private static final long CHECK_MS_PER_TABLE = 3;

    private static final Duration UNTAKEN_AFTER = Duration.ofMinutes(15);

    /// @param error that of the schedule's job, or the reason why it cannot be created
    /// @param loadedMs when the histories were read
    private record Snapshot(
            ScheduleState state,
            String error,
            boolean isBlocked,
            List<ScheduleReport.Subject> tables,
            Map<String, BackupHistory> histories,
            long loadedMs) {}

    private final BackupContext context;
    private final Supplier<Optional<Schedule>> schedules;
    private final Supplier<List<Table>> tables;
    private final Map<MultiGauge, ToDoubleFunction<ScheduleStatus>> gauges = new LinkedHashMap<>();
    private volatile Optional<Snapshot> snapshot = Optional.empty();
    private volatile ScheduleStatus status = ScheduleStatus.getDefaultInstance();

    /// @param tables the users' tables in this router's map
    ScheduleWatcher(
            BackupContext context,
            Supplier<Optional<Schedule>> schedules,
            Supplier<List<Table>> tables) {
        this.context = context;
        this.schedules = schedules;
        this.tables = tables;
    }

    /// Call it before the first [#check].
    void measure(MeterRegistry registry) {
        gauges.put(
                MultiGauge.builder("kvasir.backup.restorable.age")
                        .baseUnit("seconds")
                        .description("Age of the newest restorable state, of the worst table")
                        .register(registry),
                now -> now.getAtRiskMs() / 1000.0);
        gauges.put(
                MultiGauge.builder("kvasir.backup.missed.tables")
                        .description("Tables whose scheduled backup is overdue")
                        .register(registry),
                now -> now.getBlocked() ? now.getTables() : now.getMissed().getCount());
        gauges.put(
                MultiGauge.builder("kvasir.backup.damaged.tables")
                        .description("Tables whose archived objects have failed verification")
                        .register(registry),
                now -> now.getDamaged().getCount());
    }

    /// The status as of the last [#check].
    ScheduleStatus status() {
        return status;
    }

    void check() {
        if (Math.abs(context.nowMs() - status.getTimeMs())
                < CHECK_MS_PER_TABLE * status.getTables()) {
            return;
        }
        try {
            if (schedules.get().isEmpty()) {
                snapshot = Optional.empty();
            } else {
                snapshot = Optional.of(read(startJob()));
            }
        } finally {
            status = status(snapshot);
            gauges.forEach((gauge, value) ->
                    gauge.register(
                            status.getSchedule().isEmpty()
                                    ? List.of()
                                    : List.of(
                                            MultiGauge.Row.of(
                                                    Tags.empty(),
                                                    () -> value.applyAsDouble(status)))));
        }
    }

    /// Reads the present status.
    ScheduleStatus describe() {
        return status(
                schedules
                        .get()
                        .map(_ -> read(context.jobs().get(ScheduleJob.KIND, ScheduleJob.ID))));
    }

    private ScheduleStatus status(Optional<Snapshot> known) {
        Optional<Schedule> schedule = schedules.get();
        if (schedule.isEmpty() || known.isEmpty()) {
            return ScheduleStatus.getDefaultInstance();
        }
        Snapshot seen = known.get();
        ScheduleStatus.Builder derived =
                new ScheduleReport(schedule.get(), seen.state(), seen.histories(), context.nowMs())
                        .status(seen.tables())
                        .setBlocked(seen.isBlocked());
        return seen.error().isEmpty() ? derived.build() : derived.setError(seen.error()).build();
    }

    /// Creates or wakes the job if necessary, and returns it as it was.
    private Optional<Job> startJob() {
        Optional<Job> job = context.jobs().get(ScheduleJob.KIND, ScheduleJob.ID);
        if (context.tables().clockSkewMs().isEmpty() || !obstacle().isEmpty()) {
            return job;
        }
        if (job.isEmpty()) {
            // Histories can outlast a lost job, and its uptime must not fall behind theirs.
            long uptimeMs =
                    histories().values().stream()
                            .mapToLong(BackupHistory::getUptimeMs)
                            .max()
                            .orElse(0);
            var _ =
                    context.jobs()
                            .create(
                                    ScheduleJob.KIND,
                                    ScheduleJob.ID,
                                    ScheduleState.newBuilder().setUptimeMs(uptimeMs).build());
        } else if (job.get().stored().getLease().isEmpty()
                && !job.get().isDueAt(context.jobs().now())
                && !ScheduleJob.state(job.get())
                        .getSchedule()
                        .equals(schedules.get().map(Schedule::toString).orElse(""))) {
            context.jobs().resume(job.get());
        } else {
            context.jobs().resumeIfStranded(job.get());
        }
        return job;
    }

    /// Why no backup can start; empty if nothing is known.
    private String obstacle() {
        return context.stores().isEmpty()
                ? "a router has no archive; see `kvasir backup setup --help`"
                : "";
    }

    private Snapshot read(Optional<Job> job) {
        long nowMs = context.nowMs();
        Optional<Snapshot> recent =
                snapshot.filter(last ->
                        Math.abs(nowMs - last.loadedMs())
                                < RELOAD_MS_PER_TABLE * last.histories().size());
        boolean isUntaken =
                job.filter(each -> each.isDueAt(context.jobs().now().minus(UNTAKEN_AFTER)))
                        .isPresent();
        String obstacle =
                isUntaken && obstacle().isEmpty() ? "no router takes its job" : obstacle();
        return new Snapshot(
                job.map(ScheduleJob::state).orElse(ScheduleState.getDefaultInstance()),
                obstacle.isEmpty() ? job.map(Job::error).orElse("") : obstacle,
                !obstacle.isEmpty(),
                subjects(),
                recent.map(Snapshot::histories).orElseGet(this::histories),
                recent.map(Snapshot::loadedMs).orElse(nowMs));
    }

    private Map<String, BackupHistory> histories() {
        Map<String, BackupHistory> histories = new LinkedHashMap<>();
        context.jobs()
                .list(HistoryJob.KIND, "")
                .forEach(job -> histories.put(job.id(), HistoryJob.state(job)));
        return histories;
    }

    private List<ScheduleReport.Subject> subjects() {
        Map<Job.Key, Job> jobs = context.jobs().upcoming();
        Map<String, IdleSpans> spans = new HashMap<>();
        return tables.get().stream()
                .filter(table -> table.state() != Table.State.CREATING)
                .map(table ->
                        new ScheduleReport.Subject(
                                table.id(),
                                table.name().value(),
                                table.createdAt().toEpochMilli(),
                                recoveryMs(table, jobs, spans)))
                .toList();
    }

    /// @param spans a cache, by archive
    private static long recoveryMs(
            Table table, Map<Job.Key, Job> jobs, Map<String, IdleSpans> spans) {
        Optional<Job> job = BackupWatcher.job(jobs, table);
        if (job.isEmpty()) {
            return 0;
        }
        IdleSpans idle =
                spans.computeIfAbsent(
                        table.managed().recovery().orElseThrow().archive(),
                        archive ->
                                IdleRecoveryJob.spans(
                                        Optional.ofNullable(
                                                jobs.get(
                                                        new Job.Key(
                                                                IdleRecoveryJob.KIND, archive)))));
        return RecoveryJob.windows(RecoveryJob.state(job.get()).getStatus(), idle).stream()
                .mapToLong(RecoveryWindow::getToMs)
                .max()
                .orElse(0);
    }
}
