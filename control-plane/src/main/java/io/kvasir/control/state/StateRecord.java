package io.kvasir.control.state;

import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.table.TableName;
import java.time.Instant;

/// A single state change. Replaying it involves no decisions.
public sealed interface StateRecord {
    record NodePut(Node node) implements StateRecord {}

    record TablePut(TableEntry entry) implements StateRecord {}

    record TableRemoved(TableName name) implements StateRecord {}

    record PartitionPut(PartitionEntry entry) implements StateRecord {}

    record PartitionRemoved(PartitionId id) implements StateRecord {}

    record NodeMarked(NodeId node, boolean draining) implements StateRecord {}

    record NodeRemoved(NodeId node) implements StateRecord {}

    record SplitPut(SplitEntry entry) implements StateRecord {}

    record SplitRemoved(PartitionId parent) implements StateRecord {}

    record MergePut(MergeEntry entry) implements StateRecord {}

    record MergeRemoved(PartitionId left) implements StateRecord {}

    record CountersPut(Counters counters) implements StateRecord {}

    record ClusterPut(ClusterMark mark) implements StateRecord {}

    /// Clears everything but the cluster's mark, version and registry.
    record RecoveryBegun() implements StateRecord {}

    record RecoveryFinished(long versionMin) implements StateRecord {}

    record PartitionRetired(PartitionId id) implements StateRecord {}

    record LeaderZonePut(String zone) implements StateRecord {}

    /// @param until when the maintenance ends; `Instant.EPOCH` ends it now
    record MaintenancePut(NodeId node, Instant until) implements StateRecord {}

    record ReplicationFactorPut(int factor) implements StateRecord {}

    record ConfigPut(HeldConfig config) implements StateRecord {}

    record HistoryPut(History history) implements StateRecord {}

    record RegistryPut(Registry registry) implements StateRecord {}
}
