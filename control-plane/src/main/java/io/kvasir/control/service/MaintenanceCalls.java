package io.kvasir.control.service;

import io.kvasir.control.health.GroupReport;
import io.kvasir.control.health.NodeHealth;
import io.kvasir.control.log.CommandLog;
import io.kvasir.control.operation.ClusterOperation;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.reconcile.LiveCluster;
import io.kvasir.control.state.Command;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.proto.HealthReports;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;

/// The handlers that start and end a node's maintenance. They run one at a time, so that two
/// operators cannot both be told to stop a replica that a quorum needs.
record MaintenanceCalls(LiveCluster cluster, LeaderGate gate, CommandLog commands) {
    private static final Duration DURATION_MAX = Duration.ofDays(7);

    /// @param millis 0 only reports
    /// @return an operation that has ended if the node is safe to stop
    synchronized ClusterOperation start(NodeId node, long millis) throws InterruptedException {
        if (millis < 0 || millis > DURATION_MAX.toMillis()) {
            throw new InvalidArgumentException(
                    "the maintenance is "
                            + Long.toUnsignedString(millis)
                            + " ms; the limit is "
                            + DURATION_MAX.toDays()
                            + " days");
        }
        gate.passReadBarrier();
        ClusterSnapshot snapshot = cluster.snapshot();
        if (millis > 0) {
            snapshot.state().requireLevel(Level.MAINTENANCE, "maintenance commands");
            Optional<String> danger = danger(snapshot, node);
            if (danger.isPresent() && snapshot.maintenanceEnd(node).isEmpty()) {
                // A new leader knows little until the nodes have reported.
                boolean isNew =
                        snapshot.observed().isRecent(snapshot.nowNanos(), snapshot.silenceMax());
                throw new RequestFailedException(
                        isNew ? ErrorCode.UNAVAILABLE : ErrorCode.PRECONDITION_FAILED,
                        danger.get());
            }
            Instant end = snapshot.now().plusMillis(millis + 999).truncatedTo(ChronoUnit.SECONDS);
            Calls.run(commands, gate, new Command.SetMaintenance(node, end));
        }
        return progress(cluster.snapshot(), node);
    }

    synchronized ClusterOperation end(NodeId node) throws InterruptedException {
        Calls.run(commands, gate, new Command.SetMaintenance(node, Instant.EPOCH));
        return operation(node, "leads again", "ended", true);
    }

    private ClusterOperation progress(ClusterSnapshot snapshot, NodeId node) {
        Instant end =
                snapshot.maintenanceEnd(node)
                        .orElseThrow(() ->
                                new RequestFailedException(
                                        ErrorCode.PRECONDITION_FAILED,
                                        "node " + node + " is not in maintenance"));
        long leads =
                snapshot.observed().groups().values().stream()
                        .filter(group -> group.leader().equals(node))
                        .count();
        Optional<String> obstacle =
                danger(snapshot, node)
                        .or(() ->
                                leads > 0
                                        ? Optional.of("leaderships to move: " + leads)
                                        : Optional.empty());
        return operation(
                node,
                "is not repaired before " + end,
                obstacle.orElse("safe to stop"),
                obstacle.isEmpty());
    }

    /// Why some partitions would have no quorum without the node and those in maintenance.
    static Optional<String> danger(ClusterSnapshot snapshot, NodeId node) {
        List<NodeId> resting = snapshot.inMaintenance();
        TreeSet<NodeId> missing = new TreeSet<>();
        TreeSet<PartitionId> endangered = new TreeSet<>();
        for (var entry : snapshot.state().partitions().values()) {
            Optional<GroupReport> group = snapshot.group(entry.id());
            // A replica that moves away is a member, but is no longer assigned.
            List<ReplicaId> members = group.map(GroupReport::members).orElse(entry.replicas());
            Predicate<ReplicaId> isUp =
                    each ->
                            group.filter(known -> known.isFollowedBy(each)).isPresent()
                                    && snapshot.health(each.node()) != NodeHealth.DEAD
                                    && !resting.contains(each.node());
            List<ReplicaId> others =
                    members.stream().filter(each -> !each.node().equals(node)).toList();
            if (others.size() < members.size()
                    && 2 * others.stream().filter(isUp).count() <= members.size()) {
                endangered.add(entry.id());
                others.stream().filter(isUp.negate()).forEach(each -> missing.add(each.node()));
            }
        }
        String why =
                missing.isEmpty()
                        ? "there are too few replicas; drain the node, or raise the replication factor"
                        : HealthReports.named("node", missing)
                                + " may be down, behind or in maintenance";
        return Optional.of(
                        "not safe to stop "
                                + node
                                + ": "
                                + HealthReports.named("partition", endangered)
                                + " would have no quorum, since "
                                + why)
                .filter(_ -> !endangered.isEmpty());
    }

    private ClusterOperation operation(NodeId node, String goal, String step, boolean ended) {
        Instant now = cluster.snapshot().now();
        return new ClusterOperation(
                ClusterOperation.Kind.MAINTENANCE,
                node.value(),
                goal,
                step,
                now,
                Optional.of(now).filter(_ -> ended),
                0,
                0);
    }
}
