package io.kvasir.control.reconcile;

import io.kvasir.control.observed.ReplicaReport;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.Command.RepairRules;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.control.state.TableEntry;
import io.kvasir.model.Safeguard;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.TableName;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The search for tables whose rules are recorded as settled, although no partition has them. Up to
/// release 0.3.0, a table that was created before the first partitions ended in this state, with
/// indexes, a stream and TTL that did nothing.
///
/// A table is examined from when it changes, or gets a new partition, until a partition reports its
/// rules. Not thread-safe.
final class LostRules {
    private final Set<TableName> suspects = new TreeSet<>();
    private ClusterState checked = ClusterState.EMPTY;

    List<RepairRules> repairs(ClusterSnapshot snapshot, Instant now) {
        ClusterState state = snapshot.state();
        if (!state.level().has(Level.MINIMUM) || Safeguard.RULES_DELIVERY.isOff()) {
            return List.of();
        }
        addSuspects(state);
        suspects.removeIf(name ->
                state.presentTable(name).filter(entry -> mayBeLost(snapshot, entry)).isEmpty());
        return suspects.stream()
                .flatMap(name -> state.table(name).stream())
                .filter(entry ->
                        Confirmations.allReport(
                                snapshot,
                                entry.table().keyspace(),
                                leader -> isCurrent(snapshot, leader)))
                .map(entry ->
                        new RepairRules(
                                entry.table().name(),
                                entry.table().id(),
                                entry.rulesVersion(),
                                now))
                .toList();
    }

    private void addSuspects(ClusterState state) {
        if (state.version() == checked.version()) {
            return;
        }
        suspects.addAll(state.catalog().changedSince(checked.catalog()));
        for (PartitionEntry partition : state.partitions().values()) {
            if (checked.partition(partition.id()).isEmpty()) {
                state.catalog()
                        .withRulesIn(partition.range())
                        .forEach(entry -> suspects.add(entry.table().name()));
            }
        }
        checked = state;
    }

    private static boolean mayBeLost(ClusterSnapshot snapshot, TableEntry entry) {
        KeyspaceId table = entry.table().keyspace();
        return entry.rulesVersion() > 0
                && entry.rulesSettled() == entry.rulesVersion()
                && snapshot.state().overlapping(GlobalKey.keyspaceRange(table)).stream()
                        .flatMap(partition -> snapshot.leaderReport(partition.id()).stream())
                        .allMatch(leader -> leader.tables().rules(table).isEmpty());
    }

    /// Whether a majority reports the leader's term. A deposed leader may lack recent rules, and a
    /// leader that is not ready reports neither members nor rules.
    private static boolean isCurrent(ClusterSnapshot snapshot, ReplicaReport leader) {
        long agreeing =
                leader.members().stream()
                        .flatMap(each ->
                                snapshot
                                        .observed()
                                        .replica(each.node(), leader.partition())
                                        .stream())
                        .filter(replica -> replica.term() == leader.term())
                        .count();
        return 2 * agreeing > leader.members().size();
    }
}
