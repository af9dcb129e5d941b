package io.kvasir.node.replica;

import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.Merging.Sealed;
import io.kvasir.node.replica.SnapshotSource.ChunkReader;
import java.io.IOException;

/// A client that has another node seal a partition and send its snapshot, for a merge.
public interface SealedSource {
    /// A snapshot request.
    ///
    /// @param epoch the partition's epoch
    /// @param bytesMax the size above which the partition is not sealed
    /// @param ahead whether to take the snapshot without sealing yet
    record Request(PartitionId partition, Epoch epoch, Sealed seal, long bytesMax, boolean ahead) {}

    /// Delivers the chunks in order, on the calling thread.
    ///
    /// @throws TooLargeException if the partition exceeds `bytesMax`
    /// @throws IOException if the node is unknown, unreachable or rejects the request, or the
    ///   stream breaks
    void pull(NodeId node, Request request, ChunkReader reader) throws IOException;

    /// A rejection of a merge that would block clients for too long.
    final class TooLargeException extends IOException {
        private static final long serialVersionUID = 1L;

        public TooLargeException(String message) {
            super(message);
        }
    }
}
