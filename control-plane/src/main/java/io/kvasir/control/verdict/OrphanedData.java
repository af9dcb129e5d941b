package io.kvasir.control.verdict;

import io.kvasir.control.health.ReplicaReport;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.state.TableEntry;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.proto.HealthReports;
import io.kvasir.proto.v1.HealthProblem;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// The check for items that belong to no table, which a recovery with an old map leaves.
final class OrphanedData {
    private OrphanedData() {}

    static Optional<HealthProblem> problem(ClusterSnapshot snapshot) {
        List<ReplicaReport> leaders =
                snapshot.state().partitions().keySet().stream()
                        .flatMap(id -> snapshot.leaderReport(id).stream())
                        .toList();
        Set<Integer> keyspaces = new TreeSet<>();
        for (ReplicaReport leader : leaders) {
            leader.sizes()
                    .orElse(Map.of())
                    .forEach((keyspace, size) -> {
                        if (size.items() > 0) {
                            keyspaces.add(keyspace);
                        }
                    });
        }
        for (TableEntry entry : snapshot.state().tables().values()) {
            keyspaces.remove(entry.table().keyspace().value());
            entry.table().indexes().forEach(index -> keyspaces.remove(index.keyspace().value()));
        }
        if (!keyspaces.isEmpty()) {
            leaders.forEach(leader ->
                    leader.droppedKeyspaces().forEach(each -> keyspaces.remove(each.value())));
        }
        if (keyspaces.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                HealthReports.degraded(
                        "orphaned-data",
                        HealthReports.named(
                                        "keyspace",
                                        keyspaces.stream().map(KeyspaceId::new).toList())
                                + " with items that belong to no table",
                        "recover the control planes again, with an old data directory as --map, or with --adopt, then delete the tables that you do not need; see docs/DISASTER-RECOVERY.md"));
    }
}
