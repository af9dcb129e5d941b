package io.kvasir.control.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.observed.NodeCapacity;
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
import io.kvasir.control.placement.plan.PlannedCommand;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.Evaluator;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.control.state.Reply;
import io.kvasir.control.state.SplitEntry;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.ReplicaStatus;
import io.kvasir.testkit.Seed;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/// A simulated cluster with one growing table whose bytes are spread evenly over its keys. Nodes
/// carry out each plan before the next.
final class GrowingData {
    private static final int REPLICAS = 3;
    private static final int ROUNDS_MAX = 2_000;
    private static final Duration SILENCE_MAX = Duration.ofSeconds(5);
    private static final Duration ROUND = Duration.ofMinutes(1);
    private static final double KEYS = 0x1p32;

    private final RandomGenerator random = new Seed(42).random("plans");
    private final List<Node> nodes = new ArrayList<>();
    private final Set<NodeId> silent = new HashSet<>();
    private final PlacementLimits limits;
    private ClusterState state = ClusterState.EMPTY;
    private long nowNanos = Duration.ofHours(1).toNanos();
    private double bytes;

    /// @param splitBytes the `split-size` setting
    GrowingData(int size, long splitBytes) {
        limits =
                new PlacementLimits(
                        REPLICAS,
                        size,
                        1,
                        1 << 16,
                        new ElasticLimits(
                                true,
                                true,
                                splitBytes,
                                1e9,
                                1e9,
                                Duration.ofSeconds(20),
                                Duration.ofMinutes(5),
                                Math.max(64, size),
                                new MergeLimits(false, 1, Duration.ofHours(1))));
        for (int i = 0; i < size; i++) {
            nodes.add(PlannerTest.nodeOf("n" + i, "s" + i, ""));
            submit(new Command.RegisterNode(nodes.getLast()));
        }
        settle();
    }

    /// Grows the table, and plans until the cluster converges.
    void growTo(double total) {
        bytes = total;
        settle();
        // For an hour, a partition may not return to a node that it has left.
        nowNanos += Duration.ofDays(1).toNanos();
        settle();
    }

    /// Grows the table, and plans for some minutes.
    void growTo(double total, int minutes) {
        bytes = total;
        for (int i = 0; i < minutes; i++) {
            step();
        }
    }

    double largest() {
        return most(state.partitions().values().stream().map(this::bytesOf).toList());
    }

    int partitions() {
        return state.partitions().size();
    }

    /// The fullest node's size as a multiple of the mean.
    double fullest() {
        Map<NodeId, Double> held = new HashMap<>();
        for (PartitionEntry entry : state.partitions().values()) {
            entry.replicas().forEach(on -> held.merge(on.node(), bytesOf(entry), Double::sum));
        }
        return most(held.values()) * nodes.size() / (bytes * REPLICAS);
    }

    /// The time to rebuild a lost node's replicas elsewhere.
    ///
    /// @param bytesPerSecond the rate at which one node sends or receives
    Duration rebuilding(double bytesPerSecond) {
        Map<PartitionId, List<ReplicaId>> before = new HashMap<>();
        state.partitions().forEach((id, entry) -> before.put(id, entry.replicas()));
        silent.add(nodes.getFirst().id());
        nowNanos += Duration.ofMinutes(10).toNanos();
        Map<NodeId, Double> received = new HashMap<>();
        while (state.replicasOn(nodes.getFirst().id()) > 0) {
            int left = state.replicasOn(nodes.getFirst().id());
            step();
            assertThat(state.replicasOn(nodes.getFirst().id())).isLessThan(left);
        }
        for (PartitionEntry entry : state.partitions().values()) {
            for (ReplicaId replica : entry.replicas()) {
                if (!before.getOrDefault(entry.id(), List.of()).contains(replica)) {
                    received.merge(replica.node(), bytesOf(entry), Double::sum);
                }
            }
        }
        return Duration.ofSeconds((long) (most(received.values()) / bytesPerSecond));
    }

    private static double most(Collection<Double> figures) {
        return figures.stream().mapToDouble(Double::doubleValue).max().orElse(0);
    }

    private void settle() {
        for (int round = 0; round < ROUNDS_MAX; round++) {
            if (step().actions().isEmpty()) {
                // The longest pause between large splits.
                nowNanos += Duration.ofHours(1).toNanos();
                if (step().actions().isEmpty()) {
                    return;
                }
            }
        }
        throw new AssertionError("not at rest after " + ROUNDS_MAX + " rounds");
    }

    private Plan step() {
        nowNanos += ROUND.toNanos();
        Plan plan = Planner.plan(snapshot(), limits, random);
        plan.actions().stream().map(PlannedCommand::command).forEach(this::submit);
        for (PartitionEntry entry : List.copyOf(state.partitions().values())) {
            if (entry.isForming()) {
                submit(new Command.ConfirmFormed(entry.id()));
            }
        }
        for (SplitEntry split : List.copyOf(state.splits().values())) {
            PartitionEntry parent = state.partition(split.parent()).orElseThrow();
            Bytes middle = key((first(parent.range()) + end(parent.range())) / 2);
            submit(
                    new Command.FinishSplit(
                            parent.id(),
                            parent.epoch().next(),
                            new KeyRange(parent.range().start(), middle),
                            now()));
        }
        return plan;
    }

    private Instant now() {
        return Instant.EPOCH.plusNanos(nowNanos);
    }

    private double bytesOf(PartitionEntry entry) {
        return bytes * (end(entry.range()) - first(entry.range())) / KEYS;
    }

    private static double first(KeyRange range) {
        return range.start().isEmpty() ? 0 : place(range.start());
    }

    private static double end(KeyRange range) {
        Bytes end = range.end();
        return end == null ? KEYS : place(end);
    }

    private static double place(Bytes key) {
        return Integer.toUnsignedLong(ByteBuffer.wrap(key.array()).getInt());
    }

    private static Bytes key(double place) {
        return Bytes.ofOwned(ByteBuffer.allocate(Integer.BYTES).putInt((int) (long) place).array());
    }

    private ClusterSnapshot snapshot() {
        Map<NodeId, List<ReplicaReport>> reports = new HashMap<>();
        for (PartitionEntry entry : state.partitions().values()) {
            List<ReplicaId> alive =
                    entry.replicas().stream()
                            .filter(each -> !silent.contains(each.node()))
                            .toList();
            NodeId leader =
                    entry.preferredLeader()
                            .filter(node -> !silent.contains(node))
                            .orElse(alive.getFirst().node());
            reports.computeIfAbsent(leader, _ -> new ArrayList<>()).add(report(entry, alive));
        }
        Observed observed = Observed.since(0);
        for (Node node : nodes) {
            long at = silent.contains(node.id()) ? 0 : nowNanos;
            observed =
                    observed.with(
                            NodeReport.of(
                                    node,
                                    at,
                                    at == 0
                                            ? List.of()
                                            : reports.getOrDefault(node.id(), List.of()),
                                    NodeCapacity.UNKNOWN));
        }
        return new ClusterSnapshot(state, observed, nowNanos, SILENCE_MAX, now());
    }

    private ReplicaReport report(PartitionEntry entry, List<ReplicaId> alive) {
        return ReplicaReports.of(
                entry.id(),
                entry.epoch(),
                ReplicaStatus.Role.LEADER,
                1,
                1,
                1,
                (long) bytesOf(entry),
                entry.replicas(),
                alive,
                List.of(),
                entry.range(),
                ReplicaLoad.NONE);
    }

    private void submit(Command command) {
        var evaluation = Evaluator.evaluate(state, command);
        assertThat(evaluation.reply()).isNotInstanceOf(Reply.Refused.class);
        if (!evaluation.records().isEmpty()) {
            state = state.apply(state.lastEntry().next(1), evaluation.records());
        }
    }
}
