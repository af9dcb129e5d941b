package io.kvasir.jobs.backup;

import io.kvasir.model.table.Table;
import io.kvasir.proto.HealthReports;
import io.kvasir.proto.v1.BackupSetup;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.routing.map.ClusterMap;
import java.util.List;
import java.util.Optional;

/// The names of the tables that have opted out of [DefaultRecovery], cached for one map. Tools such
/// as Terraform modules opt out by default, so an operator may not know of it.
final class OptedOutTables {
    private record Found(ClusterMap map, List<String> names) {}

    private volatile Found found = new Found(ClusterMap.EMPTY, List.of());

    /// Sorted. Empty if the setup gives tables no recovery.
    List<String> of(ClusterMap map, BackupSetup setup) {
        if (setup.getRecoveryDays() == 0) {
            return List.of();
        }
        Found last = found;
        if (!last.map.equals(map)) {
            last =
                    new Found(
                            map,
                            map.tables().stream()
                                    .filter(OptedOutTables::hasOptedOut)
                                    .map(table -> table.name().value())
                                    .sorted()
                                    .toList());
            found = last;
        }
        return last.names;
    }

    private static boolean hasOptedOut(Table table) {
        return table.managed().declinesRecovery()
                && table.managed().recovery().isEmpty()
                && table.state() != Table.State.DELETING;
    }

    /// The choice may be deliberate, so it leaves the cluster healthy.
    static Optional<HealthProblem> problem(List<String> names) {
        if (names.isEmpty()) {
            return Optional.empty();
        }
        HealthProblem problem =
                HealthReports.degraded(
                        "recovery-off",
                        "warning: point-in-time recovery is off for "
                                + HealthReports.named("table", names),
                        "`kvasir backup list` names all such tables; unless that is intended, run `kvasir table recovery TABLE on`");
        return Optional.of(problem.toBuilder().setVerdict(HealthReport.Verdict.HEALTHY).build());
    }
}
