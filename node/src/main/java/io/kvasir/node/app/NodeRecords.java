package io.kvasir.node.app;

import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import java.util.Optional;

/// What a node keeps on disk of what the control plane has told it.
public interface NodeRecords {
    /// The cluster that owns this data; empty if it had no id at the node's last contact.
    Optional<ClusterId> cluster();

    Level level();

    /// Records the node's cluster and the feature version whose formats it may store. Durable when
    /// this returns.
    void join(ClusterId cluster, Level level);

    /// Reads a file written by an earlier run.
    Optional<byte[]> read(String file);

    /// Replaces a file atomically.
    void write(String file, byte[] bytes);
}
