package io.kvasir.node.replica;

import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.replication.LogPosition;
import java.util.concurrent.CompletableFuture;

/// A client that runs ReadIndex at a partition's leader on another node.
@FunctionalInterface
public interface LeaderReadIndex {
    /// @return the leader's term and its applied index, which covers everything acknowledged before
    ///   this call. Fails if the node does not lead, is unreachable or times out; never blocks
    CompletableFuture<LogPosition> pass(NodeId leader, PartitionId partition);
}
