package io.kvasir.node.store;

import io.kvasir.model.partition.PartitionId;
import java.util.Collection;
import java.util.List;

/// The storage engine of a node, which holds one `PartitionStore` per replica.
public interface NodeStore extends AutoCloseable {
    /// Returns the partitions that have a store, in ascending order.
    List<PartitionId> partitions();

    /// Does the work of `create` in advance for several partitions, if batching is cheaper. After a
    /// restart, a store that was prepared but never created looks like one whose creation was
    /// interrupted by a crash.
    default void prepare(Collection<PartitionId> partitions) {}

    /// @throws IllegalStateException if the partition already has a store
    PartitionStore create(PartitionId partition);

    /// @throws IllegalStateException if the partition has no store
    PartitionStore open(PartitionId partition);

    /// Durably clones a store without copying data: the two share files until one rewrites its own.
    ///
    /// @throws IllegalStateException if `from` has no store, or `to` has one
    PartitionStore copy(PartitionId from, PartitionId to);

    /// Whether a file of the partition's store is known to be corrupt. Such a store keeps its data
    /// and accepts writes, but some reads fail. Does not block.
    default boolean isDamaged(PartitionId partition) {
        return false;
    }

    /// Removes a partition's store. Idempotent. Other threads may still use the store: their calls
    /// either complete or throw [StoreClosedException].
    void drop(PartitionId partition);

    @Override
    void close();
}
