package io.kvasir.control.reconcile;

import io.kvasir.control.health.GroupReport;
import io.kvasir.control.health.RulesReport;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.state.Command.RepairRules;
import io.kvasir.control.state.TableEntry;
import io.kvasir.model.Safeguard;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// The search for tables whose rules are recorded as settled, although no partition has them. Up to
/// release 0.3.0, a table that was created before the first partitions ended in this state, with
/// indexes, a stream and TTL that did nothing. Pure.
final class LostRules {
    private final ClusterSnapshot snapshot;
    private final Map<PartitionId, Set<KeyspaceId>> ruled = new HashMap<>();

    private LostRules(ClusterSnapshot snapshot) {
        this.snapshot = snapshot;
    }

    static List<RepairRules> repairs(ClusterSnapshot snapshot, Instant now) {
        if (!snapshot.state().level().has(Level.RULES_REPAIR) || Safeguard.RULES_DELIVERY.isOff()) {
            return List.of();
        }
        return snapshot.state().tables().values().stream()
                .filter(new LostRules(snapshot)::areLost)
                .map(entry ->
                        new RepairRules(
                                entry.table().name(),
                                entry.table().id(),
                                entry.rulesVersion(),
                                now))
                .toList();
    }

    private boolean areLost(TableEntry entry) {
        KeyspaceId table = entry.table().keyspace();
        return !entry.isDeleted()
                && entry.rulesVersion() > 0
                && entry.rulesSettled() == entry.rulesVersion()
                && Confirmations.allReport(snapshot, table, (id, group) -> lacks(id, group, table));
    }

    private boolean lacks(PartitionId partition, GroupReport group, KeyspaceId table) {
        Stream<KeyspaceId> tables = group.rules().stream().map(RulesReport::keyspace);
        return !ruled.computeIfAbsent(partition, _ -> Set.copyOf(tables.toList())).contains(table)
                && isCurrent(partition, group);
    }

    /// Whether a majority reports the leader's term. A deposed leader may lack recent rules, and a
    /// leader that is not ready reports neither members nor rules.
    private boolean isCurrent(PartitionId partition, GroupReport group) {
        long agreeing =
                group.members().stream()
                        .flatMap(each ->
                                snapshot.observed().replica(each.node(), partition).stream())
                        .filter(replica -> replica.term() == group.term())
                        .count();
        return 2 * agreeing > group.members().size();
    }
}
