package io.kvasir.control.placement;

import io.kvasir.control.observed.NodeCapacity;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.Observed;
import io.kvasir.control.observed.ReplicaLoad;
import io.kvasir.control.observed.ReplicaReport;
import io.kvasir.control.observed.ReplicaReports;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.Evaluator;
import io.kvasir.control.state.Formation;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.control.state.Reply;
import io.kvasir.control.state.StateRecord;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.ReplicaStatus;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A balanced cluster of any size with skewed partitions. Partitions come in blocks of one per
/// node, equal within a block, and size and load fall as 1/n from block to block. Each node reports
/// only the replicas that it leads; the others count as caught up.
final class LargeCluster {
    static final Duration SILENCE_MAX = Duration.ofSeconds(5);
    private static final long NOW_NANOS = Duration.ofHours(1).toNanos();
    private static final long HEAVIEST_BYTES = 8L << 30;
    static final double HOTTEST_WRITE_UNITS = 5_000;

    private final int zones;
    private final List<Node> nodes = new ArrayList<>();
    private final List<ReplicaId> replicas = new ArrayList<>();
    private final Set<NodeId> silent = new HashSet<>();
    private final Map<NodeId, NodeCapacity> capacities = new HashMap<>();
    private Function<PartitionEntry, List<ReplicaLoad>> loads = _ -> List.of();
    private final int first;
    private final String hotReason;
    private ClusterState state = ClusterState.EMPTY;

    /// The reports for the current groups; null if the groups have changed since.
    private @Nullable Observed observed;

    /// @param hotReason why the hottest partitions cannot be split; empty if they can
    LargeCluster(int nodes, int partitions, int zones, String hotReason) {
        this.zones = zones;
        this.first = nodes;
        this.hotReason = hotReason;
        for (int i = 0; i < nodes; i++) {
            addNode("z" + i % zones);
        }
        List<StateRecord> records = new ArrayList<>(partitions);
        Bytes start = Bytes.EMPTY;
        for (int i = 0; i < partitions; i++) {
            Bytes end = i == partitions - 1 ? null : key(i + 1);
            records.add(new StateRecord.PartitionPut(entry(i, new KeyRange(start, end))));
            start = end;
        }
        state = state.apply(state.lastEntry().next(1), records);
    }

    private PartitionEntry entry(int i, KeyRange range) {
        int block = i / first;
        List<ReplicaId> held =
                List.of(
                        replicas.get(i % first),
                        replicas.get((i + 1 + zones * block * 7) % first),
                        replicas.get((i + 2 + zones * block * 13) % first));
        return new PartitionEntry(
                new PartitionId(i + 1),
                Epoch.FIRST,
                range,
                held,
                Formation.FOUNDERS,
                Optional.of(held.getFirst().node()),
                Optional.empty(),
                Instant.EPOCH);
    }

    private static Bytes key(int i) {
        return Bytes.ofOwned(ByteBuffer.allocate(Integer.BYTES).putInt(i).array());
    }

    void addNode(String zone) {
        int number = nodes.size();
        Node node = PlannerTest.nodeOf("n" + number, "s" + number, zone);
        nodes.add(node);
        replicas.add(new ReplicaId(node.id(), node.storageId()));
        submit(new Command.RegisterNode(node));
        if (observed != null) {
            observed =
                    observed.with(NodeReport.of(node, NOW_NANOS, List.of(), NodeCapacity.UNKNOWN));
        }
    }

    void addNodes(int count, String zone) {
        for (int i = 0; i < count; i++) {
            addNode(zone);
        }
    }

    /// Silences all nodes of the zone for longer than `repair-after`.
    void silence(String zone) {
        observed = null;
        for (Node node : nodes) {
            if (node.zone().equals(zone)) {
                silent.add(node.id());
            }
        }
    }

    void setCpuLoad(int node, double load) {
        set(node, new NodeCapacity(0, 0, OptionalInt.empty(), OptionalDouble.of(load), 0));
    }

    /// @param replicas how many more replicas fit in the node's memory
    void setCapacity(int node, int replicas) {
        set(node, NodeCapacity.ofCapacity(OptionalInt.of(replicas)));
    }

    void set(int node, NodeCapacity capacity) {
        observed = null;
        capacities.put(nodes.get(node).id(), capacity);
    }

    /// @param byReplica the loads of a partition's replicas, leader first, which then all report
    void setLoads(Function<PartitionEntry, List<ReplicaLoad>> byReplica) {
        observed = null;
        loads = byReplica;
    }

    boolean isSilent(NodeId node) {
        return silent.contains(node);
    }

    ClusterState state() {
        return state;
    }

    String zone(NodeId node) {
        return state.node(node).orElseThrow().zone();
    }

    void submit(Command command) {
        var evaluation = Evaluator.evaluate(state, command);
        if (evaluation.reply() instanceof Reply.Refused rejected) {
            throw new AssertionError(command + ": " + rejected);
        }
        state = state.apply(state.lastEntry().next(1), evaluation.records());
        if (command instanceof Command.ChangeReplicas) {
            observed = null;
        }
    }

    /// Treats all commands as done. The preferred leader, or else the first live member, leads each
    /// group.
    ClusterSnapshot snapshot() {
        if (observed == null) {
            observed = reported();
        }
        return new ClusterSnapshot(
                state, observed, NOW_NANOS, SILENCE_MAX, Instant.EPOCH.plusNanos(NOW_NANOS));
    }

    private Observed reported() {
        Map<NodeId, List<ReplicaReport>> reports = new HashMap<>();
        for (PartitionEntry entry : state.partitions().values()) {
            List<ReplicaId> alive = entry.replicas();
            if (!silent.isEmpty()) {
                alive = alive.stream().filter(each -> !silent.contains(each.node())).toList();
            }
            NodeId wanted = entry.preferredLeader().orElseThrow();
            NodeId leader = silent.contains(wanted) ? alive.getFirst().node() : wanted;
            List<ReplicaLoad> set = loads.apply(entry);
            reports.computeIfAbsent(leader, _ -> new ArrayList<>())
                    .add(report(entry, alive, true, set.isEmpty() ? null : set.getFirst()));
            for (int i = 1; i < set.size(); i++) {
                reports.computeIfAbsent(entry.replicas().get(i).node(), _ -> new ArrayList<>())
                        .add(report(entry, List.of(), false, set.get(i)));
            }
        }
        Observed received = Observed.since(0);
        for (Node node : nodes) {
            if (!silent.contains(node.id())) {
                List<ReplicaReport> led = reports.getOrDefault(node.id(), List.of());
                NodeCapacity capacity = capacities.getOrDefault(node.id(), NodeCapacity.UNKNOWN);
                received = received.with(NodeReport.of(node, NOW_NANOS, led, capacity));
                // So that a million reports are not kept twice.
                reports.remove(node.id());
            }
        }
        return received;
    }

    private ReplicaReport report(
            PartitionEntry entry,
            List<ReplicaId> alive,
            boolean leads,
            @Nullable ReplicaLoad load) {
        long block = (entry.id().value() - 1) / first;
        double units = HOTTEST_WRITE_UNITS / (block + 1);
        return ReplicaReports.of(
                entry.id(),
                entry.epoch(),
                leads ? ReplicaStatus.Role.LEADER : ReplicaStatus.Role.FOLLOWER,
                1,
                1,
                1,
                HEAVIEST_BYTES / (block + 1),
                leads ? entry.replicas() : List.of(),
                alive,
                List.of(),
                entry.range(),
                load != null ? load : new ReplicaLoad(units, units, hotReason, 0, 0, true));
    }
}
