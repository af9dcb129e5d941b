package io.kvasir.jobs.backup;

import io.grpc.Deadline;
import io.kvasir.archive.format.BackupCatalog;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.JobHandler;
import io.kvasir.jobs.JobResult;
import io.kvasir.jobs.Lease;
import io.kvasir.jobs.schedule.Retention;
import io.kvasir.jobs.schedule.Schedule;
import io.kvasir.jobs.schedule.Timetable;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.Table;
import io.kvasir.proto.internal.v1.BackupHistory;
import io.kvasir.proto.internal.v1.ScheduleBatch;
import io.kvasir.proto.internal.v1.ScheduleBatch.Member;
import io.kvasir.proto.internal.v1.ScheduleRun;
import io.kvasir.proto.internal.v1.ScheduleRun.Phase;
import io.kvasir.proto.internal.v1.ScheduleState;
import io.kvasir.proto.v1.Backup;
import io.kvasir.routing.Caller;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// The cluster's one job that starts scheduled backups, when [Timetable] says so.
///
/// A *run* backs up every table that is due. It passes over the tables in batches of up to 100, and
/// the backups of one batch hold the same moment. Repeated retries start each table separately, so
/// that one unavailable table cannot fail the others.
///
/// Each table has a *history*, the list of its scheduled backups, which its [HistoryJob] keeps. The
/// schedule deletes only backups that are in a history, so one that is missing there would stay for
/// ever. A router that crashes must not leave such a backup. A batch therefore goes through these
/// steps:
///
/// 1. *Planned*: a checkpoint stores the ids that the backups will have.
/// 2. *Started*: the backups' own jobs are created. Only the router that planned them tries this.
/// 3. *Recorded*: each id is added to its table's history, which wakes that [HistoryJob].
/// 4. *Ended*: the history jobs have waited for their backups, verified them, and ended. If a table
///    has no good backup from this run, a later pass retries it.
///
/// Example: router A freezes after step 1. Router B takes the job over and continues with step 3.
/// The history job finds no backup with the planned id and deletes that id, which leaves a
/// tombstone in the archive. If A then wakes up and starts the backup, the tombstone hides it. The
/// next pass takes a new one.
///
/// @param tables the users' tables in this router's map
record ScheduleJob(
        BackupContext context, Supplier<Optional<Schedule>> schedules, Supplier<List<Table>> tables)
        implements JobHandler {
    static final String KIND = "backup-schedule";
    static final String ID = "cluster";

    static final int BATCH_TABLES_MAX = 100;

    /// One unavailable table fails the start of its whole batch, so after this many retries each
    /// table starts by itself.
    private static final int JOINT_RETRIES_MAX = 1;

    private static final int SEPARATE_TABLES_MAX = 6;
    private static final int EXAMINED_TABLES_MAX = 1000;

    /// The time for all starts of a batch. Holds without a job are released after two minutes.
    private static final int START_SECONDS = 60;

    /// A history's job that keeps failing does not hold up the other tables.
    private static final int HISTORY_ATTEMPTS_MAX = 15;

    private static final Duration CLOCK_WAIT = Duration.ofSeconds(5);

    /// The tables of the next batch.
    private record Selection(List<LiveTable> live, List<Member> deleted) {
        int size() {
            return live.size() + deleted.size();
        }
    }

    static ScheduleState state(Job job) {
        return job.state(ScheduleState.parser());
    }

    @Override
    public JobResult run(Lease lease) {
        if (context.tables().clockSkewMs().isEmpty()) {
            return JobResult.again(CLOCK_WAIT);
        }
        Optional<Schedule> schedule = schedules.get();
        ScheduleState.Builder state =
                Timetable.tick(state(lease.job()), schedule, context.nowMs()).toBuilder();
        lease.checkpoint(state.build());
        if (state.hasBatch()) {
            return continueBatch(state, lease);
        }
        if (schedule.isEmpty()) {
            return JobResult.SUCCEEDED;
        }
        Optional<ScheduleRun> run = Timetable.activeRun(schedule.get(), state.build());
        if (run.isEmpty()) {
            return JobResult.again(Timetable.pause(schedule.get(), state.build()));
        }
        // A backup keeps its table from being deleted, so none starts while the archive is down.
        String archive = context.archive("");
        var _ = context.catalog(archive).find(BackupCatalog.newId(0, context.random()));
        Selection selection = select(schedule.get(), state.setRun(run.get()), lease);
        if (selection.size() == 0) {
            lease.checkpoint(state.build());
            return JobResult.again(Duration.ZERO);
        }
        startBatch(selection, archive, state, lease);
        return continueBatch(state, lease);
    }

    /// Examines the next tables, and advances the run beyond them.
    private Selection select(Schedule schedule, ScheduleState.Builder state, Lease lease) {
        ScheduleState before = state.build();
        ScheduleRun.Builder run = state.getRunBuilder();
        NavigableMap<String, String> rest =
                candidates(run.getPhase()).tailMap(run.getAfter(), false);
        Selection selection = new Selection(new ArrayList<>(), new ArrayList<>());
        if (rest.isEmpty()) {
            endPhase(run, state.getUptimeMs());
        }
        int sizeMax = startsJointly(run.getRetries()) ? BATCH_TABLES_MAX : SEPARATE_TABLES_MAX;
        int examined = 0;
        for (Map.Entry<String, String> table : rest.entrySet()) {
            if (selection.size() == sizeMax || examined++ == EXAMINED_TABLES_MAX) {
                break;
            }
            run.setAfter(table.getKey());
            BackupHistory history = history(table.getKey());
            if (!Timetable.needsBackup(schedule, before, history)) {
                continue;
            }
            if (run.getRetries() > 0
                    && context.jobs().get(BackupJob.KIND, history.getBackupId()).isPresent()) {
                // The failed backup is still being deleted. Its successors would pile up as well.
                run.setFailed(true);
            } else if (!add(selection, table.getKey(), table.getValue(), history, lease)) {
                run.setFailed(true);
            }
        }
        return selection;
    }

    private static boolean startsJointly(int retries) {
        return retries <= JOINT_RETRIES_MAX;
    }

    /// Returns table names by id.
    private NavigableMap<String, String> candidates(Phase phase) {
        NavigableMap<String, String> live = new TreeMap<>();
        tables.get().forEach(table -> live.put(table.id(), table.name().value()));
        if (phase == Phase.LIVE_TABLES) {
            return live;
        }
        NavigableMap<String, String> others = new TreeMap<>();
        context.jobs().list(HistoryJob.KIND, "").stream()
                .filter(job -> !live.containsKey(job.id()))
                .forEach(job -> others.put(job.id(), HistoryJob.state(job).getTable()));
        return others;
    }

    private static void endPhase(ScheduleRun.Builder run, long uptimeMs) {
        run.clearAfter();
        if (run.getPhase() == Phase.LIVE_TABLES) {
            run.setPhase(Phase.DELETED_TABLES);
        } else {
            run.setPhase(Phase.WAITING)
                    .setEndedUptimeMs(uptimeMs)
                    .setError(run.getFailed() ? run.getError() : "");
        }
    }

    /// The map may be outdated, so only the control plane can say that a table is deleted.
    ///
    /// @return false if the table is still being created, so that a later pass must take it
    private boolean add(
            Selection selection, String id, String name, BackupHistory history, Lease lease) {
        Optional<LiveTable> table =
                context.tables()
                        .describe(name, lease.caller())
                        .filter(found -> found.id().equals(id) && !found.isDeleting());
        if (table.isPresent()) {
            table.filter(LiveTable::isServing).ifPresent(selection.live()::add);
        } else if (history.getUptimeMs() > 0) {
            selection.deleted().add(Member.newBuilder().setTableId(id).setTable(name).build());
        }
        return table.map(LiveTable::isServing).orElse(true);
    }

    private void startBatch(
            Selection selection, String archive, ScheduleState.Builder state, Lease lease) {
        OnDemandBackups onDemand = new OnDemandBackups(context);
        List<LiveTable> live = selection.live();
        String name =
                "scheduled-"
                        + Backups.DEFAULT_NAME.format(
                                Instant.ofEpochMilli(state.getRun().getStartedMs()));
        List<Backup> planned =
                onDemand.plan(live, name, archive).stream()
                        .map(backup -> backup.toBuilder().setScheduled(true).build())
                        .toList();
        ScheduleBatch.Builder batch =
                state.getBatchBuilder()
                        .setArchive(archive)
                        .setStartedMs(state.getTickMs())
                        .setStartedUptimeMs(state.getUptimeMs())
                        .setSchedule(state.getSchedule())
                        .addAllMembers(selection.deleted())
                        .addAllMembers(planned.stream().map(ScheduleJob::member).toList());
        lease.checkpoint(state.build());
        int step = startsJointly(state.getRun().getRetries()) ? BATCH_TABLES_MAX : 1;
        int seconds = step == 1 ? START_SECONDS / SEPARATE_TABLES_MAX : START_SECONDS;
        List<Member> members = new ArrayList<>(batch.getMembersList());
        for (int from = 0; from < live.size(); from += step) {
            int to = Math.min(live.size(), from + step);
            lease.check();
            try {
                var _ =
                        onDemand.start(
                                live.subList(from, to),
                                planned.subList(from, to),
                                Caller.anonymous(KIND, Deadline.after(seconds, TimeUnit.SECONDS)));
            } catch (RequestFailedException e) {
                fail(state, String.valueOf(e.getMessage()));
                if (e.code() != ErrorCode.OUTCOME_UNKNOWN) {
                    planned.subList(from, to).forEach(each -> members.remove(member(each)));
                }
            }
        }
        batch.clearMembers().addAllMembers(members);
    }

    private static Member member(Backup backup) {
        return Member.newBuilder()
                .setTableId(backup.getTable().getId())
                .setTable(backup.getTable().getName())
                .setBackupId(backup.getId())
                .build();
    }

    private JobResult continueBatch(ScheduleState.Builder state, Lease lease) {
        ScheduleBatch.Builder batch = state.getBatchBuilder();
        if (!batch.getRecorded()) {
            ScheduleBatch started = batch.build();
            started.getMembersList()
                    .forEach(member -> record(started, member, state.getRun().getRetries() > 0));
            batch.setRecorded(true);
        }
        while (batch.getMembersCount() > 0) {
            Optional<Job> job =
                    context.jobs().get(HistoryJob.KIND, batch.getMembers(0).getTableId());
            if (job.filter(
                            each ->
                                    each.status() == Job.Status.RUNNING
                                            && each.stored().getFailedAttempts()
                                                    < HISTORY_ATTEMPTS_MAX)
                    .isPresent()) {
                context.jobs().resumeIfStranded(job.get());
                lease.checkpoint(state.build());
                return JobResult.again(
                        HistoryJob.pollPause(state.getUptimeMs() - batch.getStartedUptimeMs()));
            }
            String error =
                    job.map(each ->
                                    each.error().isEmpty()
                                            ? HistoryJob.state(each).getError()
                                            : each.error())
                            .orElse("");
            if (!error.isEmpty()) {
                fail(state, "table " + batch.getMembers(0).getTable() + ": " + error);
            }
            batch.removeMembers(0);
        }
        lease.checkpoint(state.clearBatch().build());
        return JobResult.again(Duration.ZERO);
    }

    private void record(ScheduleBatch batch, Member member, boolean isRetry) {
        String id = member.getTableId();
        BackupHistory first =
                Retention.recorded(BackupHistory.getDefaultInstance(), batch, member, isRetry);
        var _ =
                context.jobs()
                        .upsert(
                                HistoryJob.KIND,
                                id,
                                first,
                                job ->
                                        Retention.recorded(
                                                HistoryJob.state(job), batch, member, isRetry));
    }

    /// A batch can outlast its run, if the schedule is changed.
    private static void fail(ScheduleState.Builder state, String error) {
        if (state.hasRun()) {
            state.getRunBuilder().setFailed(true).setError(HistoryJob.shortened(error));
        }
    }

    private BackupHistory history(String tableId) {
        return context.jobs()
                .get(HistoryJob.KIND, tableId)
                .map(HistoryJob::state)
                .orElse(BackupHistory.getDefaultInstance());
    }
}
