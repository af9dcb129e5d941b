package io.kvasir.node.proposer;

import io.kvasir.model.Bytes;
import io.kvasir.model.Invariant;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.Tier;
import org.jspecify.annotations.Nullable;

/// The proposer's interface to its replica.
public interface LedPartition {
    /// Returns the state at the last applied position, which is published after the store is
    /// updated.
    PartitionState state();

    /// Reads from the store, and may block.
    default @Nullable Bytes get(Bytes storeKey) {
        return look(storeKey, Tier.DISK) instanceof Lookup.Found(Bytes value) ? value : null;
    }

    /// Reads from the store, using the disk only if the tier allows it.
    Lookup look(Bytes storeKey, Tier tier);

    /// Like `look`, but may return only the beginning of the value.
    Lookup head(Bytes storeKey, Tier tier);

    /// Stops the replica from serving, because evaluation found corrupt data.
    void quarantine(CorruptionException cause);

    /// Reports that an entry was not appended because of a bug. The replica continues.
    void report(Invariant.Violation violation);

    /// Terminates the process after a bug or a storage failure.
    void fail(Throwable cause);
}
