package io.kvasir.jobs.backup;

import io.grpc.Deadline;
import io.kvasir.archive.format.BackupCatalog;
import io.kvasir.archive.format.MapCopies;
import io.kvasir.jobs.Job;
import io.kvasir.model.table.Table;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.routing.Caller;
import io.kvasir.routing.map.ClusterMap;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// A router's periodic checks of the partition map. Each method is called by one thread.
final class BackupWatcher {
    /// Longer than any request, and than plausible clock differences.
    private static final Duration HOLD_TIMEOUT = Duration.ofMinutes(2);

    private static final int CALL_SECONDS = 10;

    private final BackupContext context;
    private final Supplier<ClusterMap> maps;
    private final Map<String, LiveTable> woken = new HashMap<>();
    private ClusterMap examined = ClusterMap.EMPTY;
    private List<?> copied = List.of();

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
        for (LiveTable table :
                map.tables().stream()
                        .filter(each -> each.managed().recovery().isPresent())
                        .map(ClusterTables::live)
                        .filter(LiveTable::hasRecovery)
                        .toList()) {
            gone.remove(table.id());
            LiveTable before = woken.get(table.id());
            if (before == null
                    || !RecoveryJob.settings(before)
                            .build()
                            .equals(RecoveryJob.settings(table).build())
                    || !before.definition().equals(table.definition())) {
                RecoveryJob.wake(context.jobs(), table);
                woken.put(table.id(), table);
            }
        }
        gone.forEach(
                id -> RecoveryJob.wake(context.jobs(), Objects.requireNonNull(woken.remove(id))));
        examined = map;
    }

    /// Releases the holds of routers that died before they started the backup, and replaces
    /// recovery jobs that were lost with a partition.
    void repairJobs() {
        for (Table table : maps.get().tables()) {
            for (String id : table.managed().backupHolds()) {
                if (BackupCatalog.isId(id)
                        && context.nowMs() - BackupCatalog.createdAtMs(id) > HOLD_TIMEOUT.toMillis()
                        && context.jobs()
                                .get(BackupJob.KIND, id)
                                .filter(job -> job.status() == Job.Status.RUNNING)
                                .isEmpty()) {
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
                    .map(_ -> ClusterTables.live(table))
                    .filter(live ->
                            live.hasRecovery()
                                    && context.jobs()
                                            .get(RecoveryJob.KIND, RecoveryJob.id(live))
                                            .isEmpty())
                    .ifPresent(live -> RecoveryJob.wake(context.jobs(), live));
        }
    }

    /// Copies the map to the default archive if it has changed.
    void copyMap() {
        ClusterMap map = maps.get();
        List<?> content = List.of(map.version(), List.copyOf(map.tables()));
        if (map.isComplete() && map.cluster() != 0 && !content.equals(copied)) {
            MapCopies.write(context.store(""), map.toUpdate());
            copied = content;
        }
    }
}
