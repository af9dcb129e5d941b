package io.kvasir.jobs.backup;

import io.kvasir.jobs.Job;
import io.kvasir.model.Versions;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.managed.Recovery;
import io.kvasir.proto.internal.v1.RecoveryGap;
import io.kvasir.proto.internal.v1.RecoveryJobState;
import io.kvasir.proto.v1.RecoveryWindow;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The search for times to which tables cannot be restored, although their recovery was on.
final class RecoveryGaps {
    /// A gap cannot be repaired, so it is reported only for a while.
    private static final long REPORTED_MS = Duration.ofDays(1).toMillis();

    private static final int REPORTED_MAX = 20;

    private RecoveryGaps() {}

    /// Returns each table's newest gap, the open ones first.
    static List<RecoveryGap> of(Collection<Table> tables, Map<Job.Key, Job> jobs, long nowMs) {
        return tables.stream()
                .flatMap(table ->
                        BackupWatcher.job(jobs, table)
                                .flatMap(job ->
                                        newest(
                                                RecoveryJob.state(job),
                                                table.managed().recovery().orElseThrow(),
                                                nowMs))
                                .stream())
                .sorted(Comparator.comparing(RecoveryGap::hasToMs))
                .limit(REPORTED_MAX)
                .toList();
    }

    static Optional<RecoveryGap> newest(RecoveryJobState state, Recovery recovery, long nowMs) {
        List<RecoveryWindow> windows = state.getStatus().getWindowsList();
        RecoveryGap.Builder gap = RecoveryGap.newBuilder().setTable(state.getStatus().getTable());
        if (!windows.isEmpty()
                && state.hasScan()
                && windows.getLast().getToMs() < Versions.millis(state.getScan().getFrom())) {
            gap.setFromMs(windows.getLast().getToMs());
        } else if (windows.size() > 1 && nowMs - windows.getLast().getFromMs() < REPORTED_MS) {
            gap.setFromMs(windows.get(windows.size() - 2).getToMs())
                    .setToMs(windows.getLast().getFromMs());
        } else {
            return Optional.empty();
        }
        // An earlier gap is the time in which recovery was switched off.
        return Optional.of(gap.build())
                .filter(_ -> gap.getFromMs() >= recovery.enabledAt().toEpochMilli());
    }
}
