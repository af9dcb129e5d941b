package io.kvasir.control.observed;

import io.kvasir.model.cluster.HeartbeatLimits;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.partition.PartitionId;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// One heartbeat from a node.
///
/// @param atNanos arrival time on the leader's monotonic clock
/// @param level the cluster level that the node's build supports
/// @param clock,delays empty if the node does not report them
public record NodeReport(
        Node node,
        long atNanos,
        NavigableMap<PartitionId, ReplicaReport> byPartition,
        NodeCapacity capacity,
        Level level,
        Optional<ClockReading> clock,
        Optional<NodeDelays> delays) {
    /// A report from a node that runs this build.
    public static NodeReport of(
            Node node, long atNanos, List<ReplicaReport> replicas, NodeCapacity capacity) {
        return of(node, atNanos, replicas, capacity, Level.OF_BUILD);
    }

    public static NodeReport of(
            Node node,
            long atNanos,
            List<ReplicaReport> replicas,
            NodeCapacity capacity,
            Level level) {
        TreeMap<PartitionId, ReplicaReport> byPartition = new TreeMap<>();
        replicas.forEach(replica -> byPartition.put(replica.partition(), replica));
        return new NodeReport(
                node,
                atNanos,
                Collections.unmodifiableNavigableMap(byPartition),
                capacity,
                level,
                Optional.empty(),
                Optional.empty());
    }

    /// @param ms 0 if the node does not report its clock
    /// @param promptMs see [ClockReading]
    /// @param promptRoundTripMs see [ClockReading]
    public NodeReport withClock(long ms, long promptMs, long promptRoundTripMs) {
        long lagMsMax = HeartbeatLimits.TIMEOUT.toMillis();
        Optional<ClockReading> reading =
                ms == 0
                        ? Optional.empty()
                        : Optional.of(
                                new ClockReading(
                                        ms, atNanos, lagMsMax, promptMs, promptRoundTripMs));
        return new NodeReport(node, atNanos, byPartition, capacity, level, reading, delays);
    }

    public NodeReport withDelays(NodeDelays measured) {
        return new NodeReport(
                node, atNanos, byPartition, capacity, level, clock, Optional.of(measured));
    }

    public Collection<ReplicaReport> replicas() {
        return byPartition.values();
    }
}
