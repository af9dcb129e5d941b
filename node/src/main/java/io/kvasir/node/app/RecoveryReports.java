package io.kvasir.node.app;

import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.Merging;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Replicas;
import io.kvasir.proto.internal.v1.Inventory;
import io.kvasir.proto.internal.v1.ReplicaDetail;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.ReplicaStatus;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/// Builders of the parts of a heartbeat that only disaster recovery needs.
final class RecoveryReports {
    /// Longer than a follower of a live leader goes without a message.
    private static final long LEADERLESS_NANOS = Duration.ofSeconds(3).toNanos();

    private RecoveryReports() {}

    static boolean isLeaderless(ReplicaStatus status) {
        return status.leadership().leader().isEmpty()
                || status.leaderContactAgeNanos() > LEADERLESS_NANOS;
    }

    static ReplicaDetail detail(PartitionState state, ReplicaStatus status, LogPosition last) {
        return ReplicaDetail.newBuilder()
                .setLastTerm(last.term())
                .setLastIndex(last.index())
                .addAllMembers(
                        status.members().stream().map(each -> each.replica().toString()).toList())
                .setVersion(state.hybridTime())
                .setVersionMs(HybridTime.millis(state.hybridTime()))
                .setMerging(state.merging().orElse(null) instanceof Merging.Receiving)
                .setSplitting(!state.pendingSplits().isEmpty())
                .build();
    }

    static Inventory inventory(Replicas replicas, Assignments assignments) {
        Map<Integer, TableRules> newest = new TreeMap<>();
        for (Replica replica : replicas.all()) {
            PartitionState state = replica.state();
            state.tables()
                    .rules()
                    .forEach((table, rules) -> {
                        // A split leaves rules of tables outside the range, which are never
                        // updated.
                        if (rules.isOrdered()
                                && GlobalKey.keyspaceRange(new KeyspaceId(table))
                                        .overlaps(state.range())) {
                            newest.merge(
                                    table, rules, (a, b) -> a.version() >= b.version() ? a : b);
                        }
                    });
        }
        Inventory.Builder inventory = Inventory.newBuilder().setAssignments(assignments.last());
        newest.forEach((table, rules) ->
                inventory.addRulesBuilder().setKeyspace(table).setRules(rules.toWire()));
        return inventory.build();
    }
}
