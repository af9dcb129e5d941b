package io.kvasir.control.health;

import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.partition.PartitionId;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// One heartbeat.
///
/// @param atNanos when it came, by the leader's own monotonic clock
/// @param level what the node's build understands
/// @param clock empty: the node does not tell
public record NodeReport(
        Node node,
        long atNanos,
        NavigableMap<PartitionId, ReplicaReport> byPartition,
        NodeCapacity capacity,
        Level level,
        Optional<ClockReading> clock) {
    /// Of a node with this build.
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
                Optional.empty());
    }

    /// @param ms 0: the node does not tell
    /// @param promptMs as a [ClockReading] has it
    public NodeReport withClock(long ms, long promptMs) {
        Optional<ClockReading> reading =
                ms == 0 ? Optional.empty() : Optional.of(new ClockReading(ms, atNanos, promptMs));
        return new NodeReport(node, atNanos, byPartition, capacity, level, reading);
    }

    public Collection<ReplicaReport> replicas() {
        return byPartition.values();
    }
}
