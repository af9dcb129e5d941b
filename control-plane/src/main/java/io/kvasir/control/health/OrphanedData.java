package io.kvasir.control.health;

import io.kvasir.control.observed.ReportedTables;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.state.ClusterState;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableSize;
import io.kvasir.proto.HealthReports;
import io.kvasir.proto.v1.HealthProblem;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// The check for items that belong to no table, which a recovery with an old map leaves. It
/// examines only the keyspaces whose size or table has changed since the last check.
public final class OrphanedData {
    /// The keyspaces without a table that may have items.
    private final Set<Integer> suspects = new TreeSet<>();

    private ClusterState checkedState = ClusterState.EMPTY;
    private Map<PartitionId, ReportedTables> checkedReports = Map.of();

    private void addSuspects(ClusterSnapshot snapshot) {
        ClusterState state = snapshot.state();
        for (TableName name : state.catalog().changedSince(checkedState.catalog())) {
            checkedState
                    .table(name)
                    .ifPresent(old ->
                            old.keyspaces().forEach(each -> suspects.add(each.id().value())));
        }
        Map<PartitionId, ReportedTables> reports = new TreeMap<>();
        for (PartitionId id : state.partitions().keySet()) {
            snapshot.leaderReport(id).ifPresent(leader -> reports.put(id, leader.tables()));
        }
        reports.forEach((id, tables) ->
                suspects.addAll(
                        tables.sizes()
                                .changedSince(
                                        checkedReports
                                                .getOrDefault(id, ReportedTables.NONE)
                                                .sizes())));
        checkedState = state;
        checkedReports = reports;
    }

    private boolean anyLeader(Predicate<ReportedTables> condition) {
        return checkedReports.values().stream().anyMatch(condition);
    }

    public synchronized Optional<HealthProblem> problem(ClusterSnapshot snapshot) {
        addSuspects(snapshot);
        suspects.removeIf(id ->
                checkedState.catalog().keyspace(new KeyspaceId(id)).isPresent()
                        || !anyLeader(tables ->
                                tables.sizes().getOrDefault(id, TableSize.NONE).items() > 0));
        List<KeyspaceId> keyspaces =
                suspects.stream()
                        .map(KeyspaceId::new)
                        .filter(id -> !anyLeader(tables -> tables.isDropped(id)))
                        .toList();
        if (keyspaces.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                HealthReports.degraded(
                        "orphaned-data",
                        HealthReports.named("keyspace", keyspaces)
                                + " with items that belong to no table",
                        "recover the control planes again, with an old data directory as --map, or with --adopt, then delete the tables that you do not need; see docs/DISASTER-RECOVERY.md"));
    }
}
