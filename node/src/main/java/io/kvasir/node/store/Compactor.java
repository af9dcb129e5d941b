package io.kvasir.node.store;

import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.PartitionId;

/// The means to free the disk space of deleted records without waiting for further writes.
@FunctionalInterface
public interface Compactor {
    /// For stores in which deleted records take no space.
    Compactor NONE = (_, _) -> true;

    /// Rewrites a range of store keys. Blocks.
    ///
    /// @return false if that is not possible now
    boolean compact(PartitionId partition, KeyRange range);
}
