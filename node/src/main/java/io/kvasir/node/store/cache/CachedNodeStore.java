package io.kvasir.node.store.cache;

import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.store.NodeStore;
import io.kvasir.node.store.PartitionStore;
import java.util.Collection;
import java.util.List;

/// A `NodeStore` decorator whose partitions share one item cache.
public final class CachedNodeStore implements NodeStore {
    private final NodeStore store;
    private final ItemCache cache;

    /// @param store is closed together with this one
    public CachedNodeStore(NodeStore store, ItemCache cache) {
        this.store = store;
        this.cache = cache;
    }

    private PartitionStore cached(PartitionStore partition) {
        return new CachedPartitionStore(partition, cache);
    }

    @Override
    public List<PartitionId> partitions() {
        return store.partitions();
    }

    @Override
    public void prepare(Collection<PartitionId> partitions) {
        store.prepare(partitions);
    }

    @Override
    public PartitionStore create(PartitionId partition) {
        return cached(store.create(partition));
    }

    @Override
    public PartitionStore open(PartitionId partition) {
        return cached(store.open(partition));
    }

    @Override
    public PartitionStore copy(PartitionId from, PartitionId to) {
        return cached(store.copy(from, to));
    }

    @Override
    public boolean isDamaged(PartitionId partition) {
        return store.isDamaged(partition);
    }

    @Override
    public void drop(PartitionId partition) {
        store.drop(partition);
    }

    @Override
    public void close() {
        store.close();
    }
}
