package io.kvasir.control.service;

import io.kvasir.control.health.StopDanger;
import io.kvasir.control.health.StopWaits;
import io.kvasir.control.log.CommandLog;
import io.kvasir.control.operation.ClusterOperation;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.reconcile.LiveCluster;
import io.kvasir.control.state.Command;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/// The handlers that start and end a node's maintenance. They run one at a time, so that two
/// operators cannot both be told to stop a replica that a quorum needs.
record MaintenanceCalls(
        LiveCluster cluster, LeaderGate gate, CommandLog commands, StopWaits waits) {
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

            Optional<StopDanger> danger = StopDanger.of(snapshot, node);
            if (danger.isPresent() && snapshot.maintenanceEnd(node).isEmpty()) {
                // A new leader may see a danger only because some nodes have not reported to it
                // yet, so
                // its rejection is one that callers retry.
                boolean isNew =
                        snapshot.observed().isRecent(snapshot.nowNanos(), snapshot.silenceMax());
                throw new RequestFailedException(
                        isNew ? ErrorCode.UNAVAILABLE : ErrorCode.PRECONDITION_FAILED,
                        danger.get().reason());
            }
            Instant end = snapshot.now().plusMillis(millis + 999).truncatedTo(ChronoUnit.SECONDS);
            Calls.run(commands, gate, new Command.SetMaintenance(node, end));
            waits.reset(node);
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
        Optional<String> obstacle = waits.remaining(snapshot, node);
        return operation(
                node,
                "is not repaired before " + end,
                obstacle.orElse("safe to stop"),
                obstacle.isEmpty());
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
