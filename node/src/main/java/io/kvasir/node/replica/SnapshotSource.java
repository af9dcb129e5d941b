package io.kvasir.node.replica;

import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.internal.v1.ReplicaChunk;
import java.io.IOException;

/// A source of replica snapshots from other nodes.
public interface SnapshotSource {
    /// Delivers the chunks in order, on the calling thread.
    ///
    /// @throws IOException if the node is unknown, unreachable or rejects the request, or the
    ///   stream breaks
    void pull(NodeId node, PartitionId partition, long appliedIndexMin, ChunkReader reader)
            throws IOException;

    /// Called after the last pulled snapshot has been installed.
    default void installed(PartitionId partition) {}

    /// A consumer of one snapshot's chunks.
    @FunctionalInterface
    interface ChunkReader {
        /// @throws IOException if the chunk is corrupt or out of order
        void accept(ReplicaChunk chunk) throws IOException;
    }
}
