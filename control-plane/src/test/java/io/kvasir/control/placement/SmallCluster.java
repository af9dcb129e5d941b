package io.kvasir.control.placement;

import io.kvasir.control.observed.ControlPlanePoll;
import io.kvasir.control.observed.NodeCapacity;
import io.kvasir.control.observed.NodeDelays;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.Observed;
import io.kvasir.control.observed.ReplicaLoad;
import io.kvasir.control.observed.ReplicaReport;
import io.kvasir.control.observed.ReplicaReports;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.placement.plan.ElasticLimits;
import io.kvasir.control.placement.plan.MergeLimits;
import io.kvasir.control.placement.plan.PlacementLimits;
import io.kvasir.control.placement.plan.Plan;
import io.kvasir.control.placement.plan.ZonePolicy;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.Counters;
import io.kvasir.control.state.Evaluator;
import io.kvasir.control.state.Formation;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.control.state.StateRecord;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.model.table.TableSize;
import io.kvasir.replication.ReplicaStatus;
import io.kvasir.testkit.Seed;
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
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// A hand-built cluster whose nodes carry out each plan before the next. Disk and load rebalancing
/// is off.
final class SmallCluster {
    private static final Duration SILENCE_MAX = Duration.ofSeconds(5);
    private static final long NOW_NANOS = Duration.ofHours(1).toNanos();
    private static final ElasticLimits ELASTIC =
            new ElasticLimits(
                    false,
                    false,
                    1L << 40,
                    1e9,
                    1e9,
                    Duration.ofSeconds(20),
                    Duration.ofMinutes(5),
                    8,
                    new MergeLimits(false, 1, Duration.ofHours(1)));

    private final List<Node> nodes = new ArrayList<>();
    private final Set<NodeId> silent = new HashSet<>();
    private final Set<NodeId> full = new HashSet<>();
    private final Set<NodeId> corrupt = new HashSet<>();
    private final Set<NodeId> lagging = new HashSet<>();
    private Optional<List<ReplicaId>> members = Optional.empty();
    private Optional<Map<Integer, TableSize>> sizes = Optional.empty();
    private ClusterState state =
            Evaluator.evaluate(
                            ClusterState.EMPTY,
                            new Command.RaiseLevel(Level.OF_BUILD, new ClusterId(7)))
                    .after(ClusterState.EMPTY);
    private ZonePolicy zones = ZonePolicy.NONE;
    private Optional<NodeId> slow = Optional.empty();
    private Duration slowSync = Duration.ZERO;

    void zones(ZonePolicy policy) {
        zones = policy;
    }

    ClusterState state() {
        return state;
    }

    NodeId node(int index) {
        return nodes.get(index).id();
    }

    int size() {
        return nodes.size();
    }

    void addNodes(int count, String zone) {
        for (int i = 0; i < count; i++) {
            int number = nodes.size();
            Node node = PlannerTest.nodeOf("n" + number, "s" + number, zone);
            nodes.add(node);
            submit(new Command.RegisterNode(node));
        }
    }

    /// Silences the node for longer than `repair-after`.
    void silence(int index) {
        silent.add(node(index));
    }

    void fillDisk(int index) {
        full.add(node(index));
    }

    /// Quarantines the node's replicas, which still follow their leaders.
    void corrupt(int index) {
        corrupt.add(node(index));
    }

    /// Restarts the node with an empty disk.
    void wipe(int index) {
        nodes.set(index, PlannerTest.nodeOf("n" + index, "new", ""));
        submit(new Command.RegisterNode(nodes.get(index)));
    }

    /// Lets the replicas of these nodes, and no others, fall behind.
    void lag(int... indexes) {
        lagging.clear();
        IntStream.of(indexes).mapToObj(this::node).forEach(lagging::add);
    }

    /// Fixes the members that leaders report, whatever is planned. A new leader reports none.
    void members(int... indexes) {
        members = Optional.of(replicas(indexes));
    }

    List<ReplicaId> replicas(int... indexes) {
        return IntStream.of(indexes)
                .mapToObj(nodes::get)
                .map(node -> new ReplicaId(node.id(), node.storageId()))
                .toList();
    }

    PartitionEntry first() {
        return state.partitions().values().iterator().next();
    }

    /// Assigns the first partition to these nodes.
    void assign(int... indexes) {
        submit(
                new Command.ChangeReplicas(
                        first().id(),
                        first().replicas(),
                        replicas(indexes),
                        first().preferredLeader()));
    }

    void maintain(int index) {
        submit(new Command.SetMaintenance(node(index), snapshot().now().plus(Duration.ofDays(1))));
    }

    /// The same reports, on later clocks.
    ClusterSnapshot snapshotAfter(Duration time) {
        ClusterSnapshot now = snapshot();
        return new ClusterSnapshot(
                state,
                now.observed(),
                NOW_NANOS + time.toNanos(),
                SILENCE_MAX.plus(time),
                now.now().plus(time));
    }

    /// Gives this node, and no other, a slow disk.
    void slow(int index) {
        slow(index, Duration.ofMillis(100));
    }

    void slow(int index, Duration sync) {
        slowSync = sync;
        slow = Optional.of(node(index));
    }

    /// @param groups the nodes of each partition; the first should lead
    void place(List<List<Integer>> groups) {
        List<StateRecord> records = new ArrayList<>();
        for (int i = 0; i < groups.size(); i++) {
            List<ReplicaId> replicas =
                    groups.get(i).stream()
                            .map(nodes::get)
                            .map(node -> new ReplicaId(node.id(), node.storageId()))
                            .toList();
            KeyRange range =
                    new KeyRange(
                            i == 0 ? Bytes.EMPTY : key(i),
                            i == groups.size() - 1 ? null : key(i + 1));
            records.add(
                    new StateRecord.PartitionPut(
                            new PartitionEntry(
                                    new PartitionId(i + 1),
                                    Epoch.FIRST,
                                    range,
                                    replicas,
                                    Formation.FOUNDERS,
                                    Optional.of(replicas.getFirst().node()),
                                    Optional.empty(),
                                    Instant.EPOCH)));
        }
        records.add(
                new StateRecord.CountersPut(
                        new Counters(state.counters().keyspaces(), groups.size())));
        state = state.apply(state.lastEntry().next(1), records);
    }

    /// Sets what every partition reports for a table.
    void report(KeyspaceId keyspace, TableSize size) {
        sizes = Optional.of(Map.of(keyspace.value(), size));
    }

    private static Bytes key(int number) {
        return Bytes.ofOwned(ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
    }

    Plan plan(int actionsMax) {
        int replicas = first().replicas().size();
        return Planner.plan(
                snapshot(),
                new PlacementLimits(replicas, replicas, 0, actionsMax, ELASTIC),
                new Seed(0).random("any"));
    }

    ClusterSnapshot snapshot() {
        Map<NodeId, List<ReplicaReport>> reports = new HashMap<>();
        for (PartitionEntry entry : state.partitions().values()) {
            reports.computeIfAbsent(leader(entry), _ -> new ArrayList<>())
                    .add(report(entry, ReplicaStatus.Role.LEADER));
            for (NodeId node : corrupt) {
                reports.computeIfAbsent(node, _ -> new ArrayList<>())
                        .add(report(entry, ReplicaStatus.Role.STOPPED));
            }
        }
        SortedMap<String, Optional<Level>> polled =
                new TreeMap<>(Map.of("cp1", Optional.of(state.level())));
        Observed observed =
                Observed.since(0).withControlPlanes(new ControlPlanePoll(polled, List.of(), 0));
        for (int ago = slow.isPresent() ? 4 : 0; ago >= 0; ago--) {
            for (Node node : nodes) {
                if (!silent.contains(node.id())) {
                    observed =
                            observed.with(
                                    NodeReport.of(
                                                    node,
                                                    NOW_NANOS - ago,
                                                    reports.getOrDefault(node.id(), List.of()),
                                                    capacity(node.id()))
                                            .withDelays(delays(node.id())));
                }
            }
            observed = observed.judged(NOW_NANOS, SILENCE_MAX, true, List.of());
        }
        return new ClusterSnapshot(
                state, observed, NOW_NANOS, SILENCE_MAX, Instant.EPOCH.plusNanos(NOW_NANOS), zones);
    }

    private NodeCapacity capacity(NodeId node) {
        return full.contains(node)
                ? new NodeCapacity(
                        800 << 20, 170 << 20, OptionalInt.empty(), OptionalDouble.empty(), 0)
                : NodeCapacity.UNKNOWN;
    }

    private NodeDelays delays(NodeId node) {
        long syncMicros = slow.equals(Optional.of(node)) ? slowSync.toNanos() / 1000 : 1_000;
        return new NodeDelays(
                syncMicros, 0, 0, Map.of(), Map.of(), Duration.ofHours(1), false, false, false);
    }

    private NodeId leader(PartitionEntry entry) {
        NodeId preferred = entry.preferredLeader().orElseThrow();
        return silent.contains(preferred) ? following(entry).getFirst().node() : preferred;
    }

    private List<ReplicaId> following(PartitionEntry entry) {
        return members.orElse(entry.replicas()).stream()
                .filter(each -> !silent.contains(each.node()) && !lagging.contains(each.node()))
                .toList();
    }

    ReplicaReport report(PartitionEntry entry, ReplicaStatus.Role role) {
        return ReplicaReports.of(
                entry.id(),
                entry.epoch(),
                role,
                1,
                1,
                1,
                0,
                members.orElse(entry.replicas()),
                following(entry),
                List.of(),
                entry.range(),
                ReplicaLoad.NONE,
                Optional.empty(),
                List.of(),
                sizes);
    }

    /// The number of preferred leaders on each node, in node order.
    List<Integer> leaders() {
        Map<NodeId, Integer> count = new HashMap<>();
        for (PartitionEntry entry : state.partitions().values()) {
            count.merge(entry.preferredLeader().orElseThrow(), 1, Integer::sum);
        }
        return nodes.stream().map(node -> count.getOrDefault(node.id(), 0)).toList();
    }

    void submit(Plan plan) {
        plan.actions().forEach(action -> submit(action.command()));
    }

    void submit(Command command) {
        var evaluation = Evaluator.evaluate(state, command);
        state = state.apply(state.lastEntry().next(1), evaluation.records());
    }
}
