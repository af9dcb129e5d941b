package io.kvasir.control.placement.plan;

import io.kvasir.control.observed.GroupReport;
import io.kvasir.control.observed.NodeHealth;
import io.kvasir.control.observed.Observed;
import io.kvasir.control.observed.PartitionLoad;
import io.kvasir.control.observed.ReplicaLoad;
import io.kvasir.control.observed.ReplicaReport;
import io.kvasir.control.observed.RulesReport;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableSize;
import io.kvasir.replication.ReplicaStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// The cluster at one moment: desired state, observed state and the leader's clocks.
public record ClusterSnapshot(
        ClusterState state,
        Observed observed,
        long nowNanos,
        Duration silenceMax,
        Instant now,
        ZonePolicy zones) {

    /// A cluster without zone settings.
    public ClusterSnapshot(
            ClusterState state,
            Observed observed,
            long nowNanos,
            Duration silenceMax,
            Instant now) {
        this(state, observed, nowNanos, silenceMax, now, ZonePolicy.NONE);
    }

    /// The preferred zone of leaders; empty for none.
    public String leaderZone() {
        return state.leaderZone().orElse(zones.leaderZone());
    }

    public NodeHealth health(NodeId node) {
        return observed.health(node, nowNanos, silenceMax);
    }

    /// Returns the preferred leader, or empty while that node is avoided or dead. The stored
    /// preference does not change, so it applies again once the node has recovered.
    public Optional<NodeId> wantedLeader(PartitionEntry entry) {
        return entry.preferredLeader()
                .filter(node -> !observed.avoided().contains(node))
                .filter(node -> health(node) != NodeHealth.DEAD);
    }

    /// The node that should lead the partition, unless it is still replaying its log and so could
    /// not serve yet. The control plane must check this, because the current leader knows only
    /// which entries a follower has stored, and not which it has applied.
    public Optional<NodeId> readyLeader(PartitionEntry entry) {
        return wantedLeader(entry)
                .filter(node ->
                        observed.replica(node, entry.id())
                                .filter(ReplicaReport::isReplaying)
                                .isEmpty());
    }

    /// When the node's maintenance ends; empty if it has none.
    public Optional<Instant> maintenanceEnd(NodeId node) {
        return Optional.ofNullable(state.maintenance().get(node)).filter(now::isBefore);
    }

    public List<NodeId> inMaintenance() {
        return state.maintenance().keySet().stream()
                .filter(node -> maintenanceEnd(node).isPresent())
                .toList();
    }

    /// The live nodes, ordered by id.
    public List<Node> aliveNodes() {
        return state.nodes().values().stream()
                .filter(node -> health(node.id()) == NodeHealth.ALIVE)
                .toList();
    }

    /// The live nodes that are not draining.
    public List<Node> placeableNodes() {
        return aliveNodes().stream()
                .filter(zones::admits)
                .filter(node -> state.registry().mayHoldData(node.id(), state.replicationFactor()))
                .filter(node -> !state.draining().contains(node.id()))
                .toList();
    }

    /// Whether the group has the desired members and all are caught up.
    public boolean isSettled(PartitionEntry entry) {
        return group(entry.id()).filter(group -> group.isSettled(entry.replicas())).isPresent();
    }

    /// The report of the partition's leader replica, if it is alive.
    public Optional<ReplicaReport> leaderReport(PartitionId partition) {
        return group(partition).flatMap(group -> observed.replica(group.leader(), partition));
    }

    /// The load on the partition's live replicas.
    public PartitionLoad load(PartitionEntry entry) {
        Optional<NodeId> leader = group(entry.id()).map(GroupReport::leader);
        PartitionLoad load =
                PartitionLoad.of(leader.map(node -> load(node, entry)).orElse(ReplicaLoad.NONE));
        for (ReplicaId replica : entry.replicas()) {
            if (!leader.equals(Optional.of(replica.node()))
                    && health(replica.node()) == NodeHealth.ALIVE) {
                load = load.withFollower(load(replica.node(), entry));
            }
        }
        return load;
    }

    private ReplicaLoad load(NodeId node, PartitionEntry entry) {
        return observed.replica(node, entry.id()).map(ReplicaReport::load).orElse(ReplicaLoad.NONE);
    }

    /// The partition's size on its leader; 0 if unknown.
    public long storedBytes(PartitionId partition) {
        return leaderReport(partition).map(ReplicaReport::storedBytes).orElse(0L);
    }

    /// A table's size from the latest reports of its partition leaders; empty while one is missing.
    public Optional<TableSize> size(KeyspaceId keyspace) {
        TableSize sum = TableSize.NONE;
        for (PartitionEntry entry : state.overlapping(GlobalKey.keyspaceRange(keyspace))) {
            Optional<Map<Integer, TableSize>> reported =
                    leaderReport(entry.id()).flatMap(ReplicaReport::sizes);
            if (reported.isEmpty()) {
                return Optional.empty();
            }
            sum = sum.plus(reported.get().getOrDefault(keyspace.value(), TableSize.NONE));
        }
        return Optional.of(nonNegative(sum));
    }

    private static TableSize nonNegative(TableSize sum) {
        return new TableSize(Math.max(0, sum.items()), Math.max(0, sum.bytes()));
    }

    /// An index's size, computed like a table's.
    public Optional<TableSize> size(Table table, Index index) {
        if (index.isGlobal()) {
            return size(index.keyspace());
        }
        if (size(table.keyspace()).isEmpty()) {
            return Optional.empty();
        }
        TableSize sum = TableSize.NONE;
        for (PartitionEntry entry : state.overlapping(GlobalKey.keyspaceRange(table.keyspace()))) {
            Optional<RulesReport> reported = rules(entry.id(), table.keyspace());
            if (reported.isEmpty()) {
                return Optional.empty();
            }
            sum =
                    sum.plus(
                            reported.get()
                                    .localSizes()
                                    .getOrDefault(index.number(), TableSize.NONE));
        }
        return Optional.of(nonNegative(sum));
    }

    private Optional<RulesReport> rules(PartitionId partition, KeyspaceId table) {
        return leaderReport(partition).flatMap(leader -> leader.tables().rules(table));
    }

    /// A global index's lag behind its table, from the latest reports of the table's partition
    /// leaders; empty while one is missing.
    ///
    /// @param index the index's keyspace
    public OptionalLong indexLagMs(KeyspaceId table, KeyspaceId index) {
        long most = 0;
        for (PartitionEntry entry : state.overlapping(GlobalKey.keyspaceRange(table))) {
            Optional<RulesReport> reported = rules(entry.id(), table);
            if (reported.isEmpty()) {
                return OptionalLong.empty();
            }
            most = Math.max(most, reported.get().indexLagsMs().getOrDefault(index.value(), 0L));
        }
        return OptionalLong.of(most);
    }

    /// The approximate bytes of table items that a global index's backfill has scanned.
    ///
    /// @param index the index's keyspace
    public long backfilledBytes(KeyspaceId table, KeyspaceId index) {
        return state.overlapping(GlobalKey.keyspaceRange(table)).stream()
                .flatMap(entry -> rules(entry.id(), table).stream())
                .mapToLong(reported -> reported.backfilledBytes().getOrDefault(index.value(), 0L))
                .sum();
    }

    /// Whether the replica's data is gone: its node came back with another storage id.
    public boolean isLost(ReplicaId replica) {
        Optional<Node> node = state.node(replica.node());
        return node.isPresent() && !node.get().storageId().equals(replica.storage());
    }

    /// Whether the replica's node is alive on the same disk but has stopped the replica as corrupt.
    public boolean isCorrupt(PartitionId partition, ReplicaId replica) {
        return !isLost(replica)
                && health(replica.node()) == NodeHealth.ALIVE
                && observed.replica(replica.node(), partition)
                        .map(report -> report.role() == ReplicaStatus.Role.STOPPED)
                        .orElse(false);
    }

    /// The group as reported by its leader, if that is alive.
    public Optional<GroupReport> group(PartitionId partition) {
        return observed.group(partition)
                .filter(group -> health(group.leader()) == NodeHealth.ALIVE);
    }

    /// Whether the control plane has no partitions, and has yet to choose its first level.
    public boolean isBeginning() {
        return state.isRecoverable() && !state.level().has(Level.MINIMUM);
    }

    /// The control planes that keep the cluster level from rising by itself. One is enough. A new
    /// cluster is not held, and neither is an empty control plane that awaits its recovery.
    public List<String> levelHolders() {
        return isBeginning() || state.level().has(Level.OF_BUILD)
                ? List.of()
                : observed.controlPlanes().holders();
    }
}
