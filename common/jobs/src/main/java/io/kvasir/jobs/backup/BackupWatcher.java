package io.kvasir.jobs.backup;

import com.google.common.base.Suppliers;
import io.grpc.Deadline;
import io.kvasir.archive.format.BackupCatalog;
import io.kvasir.jobs.Job;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.managed.ManagedState;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.routing.Caller;
import io.kvasir.routing.map.ClusterMap;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// A router's periodic checks of the partition map and the jobs. Each method is called by one
/// thread.
final class BackupWatcher {
    /// Longer than any request, and than plausible clock differences.
    private static final Duration HOLD_TIMEOUT = Duration.ofMinutes(2);

    /// A recovery job that waits longer without being idle has missed that recovery is on again.
    static final Duration DELAY_MAX = Duration.ofMinutes(2);

    /// The pause between searches for stranded jobs, each of which reads the whole job table.
    static final Duration STRANDED_PAUSE = Duration.ofMinutes(5);

    private static final int CALL_SECONDS = 10;

    private final BackupContext context;
    private final Supplier<ClusterMap> maps;
    private final Map<String, Table> woken = new HashMap<>();
    private ClusterMap examined = ClusterMap.EMPTY;

    BackupWatcher(BackupContext context, Supplier<ClusterMap> maps) {
        this.context = context;
        this.maps = maps;
    }

    /// Runs the recovery job of each table that has changed, or has left the map because it is
    /// being deleted.
    void wakeJobs() {
        ClusterMap map = maps.get();
        if (map.equals(examined)) {
            return;
        }
        Set<String> gone = new HashSet<>(woken.keySet());
        Supplier<Map<Job.Key, Job>> jobs = Suppliers.memoize(context.jobs()::upcoming);
        for (Table table : map.tables()) {
            if (table.managed().recovery().isEmpty()) {
                continue;
            }
            Table before = woken.get(table.id());
            if (!table.equals(before)) {
                LiveTable live = ClusterTables.live(table);
                if (!live.hasRecovery()) {
                    continue;
                }
                if (before == null
                        ? job(jobs.get(), table)
                                .filter(job -> IdleRecoveryJob.covers(RecoveryJob.state(job), live))
                                .isEmpty()
                        : differ(ClusterTables.live(before), live)) {
                    RecoveryJob.wake(context.jobs(), live);
                }
                woken.put(table.id(), table);
            }
            gone.remove(table.id());
        }
        gone.forEach(id ->
                RecoveryJob.wake(
                        context.jobs(),
                        ClusterTables.live(Objects.requireNonNull(woken.remove(id)))));
        examined = map;
    }

    private static boolean differ(LiveTable one, LiveTable other) {
        return !RecoveryJob.settings(one).build().equals(RecoveryJob.settings(other).build())
                || !one.definition().equals(other.definition());
    }

    /// The recovery job of a table.
    static Optional<Job> job(Map<Job.Key, Job> upcoming, Table table) {
        return table.managed()
                .recovery()
                .map(recovery ->
                        upcoming.get(
                                new Job.Key(
                                        RecoveryJob.KIND, table.id() + "/" + recovery.archive())));
    }

    /// Releases the holds of routers that died before they started the backup or rewind, and
    /// replaces recovery jobs that were lost with a partition.
    void repairJobs() {
        Map<Job.Key, Job> jobs = context.jobs().upcoming();
        Set<String> withIdleTables = new TreeSet<>();
        for (Table table : maps.get().tables()) {
            for (String id : table.managed().backupHolds()) {
                if (isAbandoned(id)) {
                    context.tables()
                            .releaseHold(
                                    ClusterCodec.toWire(table),
                                    id,
                                    Caller.anonymous(
                                            "Backups",
                                            Deadline.after(CALL_SECONDS, TimeUnit.SECONDS)));
                }
            }
            table.managed()
                    .recovery()
                    .ifPresent(recovery -> {
                        Optional<Job> job = job(jobs, table);
                        if (job.filter(each -> RecoveryJob.state(each).hasIdle()).isPresent()) {
                            withIdleTables.add(recovery.archive());
                        } else if (job.filter(
                                        each -> each.isDueAt(context.jobs().now().plus(DELAY_MAX)))
                                .isEmpty()) {
                            Optional.of(ClusterTables.live(table))
                                    .filter(LiveTable::hasRecovery)
                                    .ifPresent(live -> RecoveryJob.wake(context.jobs(), live));
                        }
                    });
        }
        withIdleTables.forEach(archive -> IdleRecoveryJob.start(context, archive));
    }

    private boolean isAbandoned(String hold) {
        boolean isRewind = ManagedState.isRewindHold(hold);
        String id = isRewind ? hold.substring(ManagedState.REWIND_HOLD.length()) : hold;
        if (!BackupCatalog.isId(id)
                || context.nowMs() - BackupCatalog.createdAtMs(id) <= HOLD_TIMEOUT.toMillis()) {
            return false;
        }
        return isRewind
                ? Rewinds.running(context.jobs()).noneMatch(state -> state.getHold().equals(hold))
                : context.jobs()
                        .get(BackupJob.KIND, id)
                        .filter(job -> job.status() == Job.Status.RUNNING)
                        .isEmpty();
    }

    /// Resumes the jobs of any kind that a wrong clock has postponed.
    ///
    /// @param clusterMs the time that the control plane has just reported; 0 if it has none
    void resumeStrandedJobs(long clusterMs) {
        if (clusterMs > 0) {
            context.jobs().resumeAllStranded(Instant.ofEpochMilli(clusterMs), RestoreJob::isResult);
        }
    }
}
