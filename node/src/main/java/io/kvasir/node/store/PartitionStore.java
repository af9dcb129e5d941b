package io.kvasir.node.store;

import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.PartitionId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// The ordered key-value store of one replica. One thread writes, and any thread may read.
public interface PartitionStore extends StoreReader {
    PartitionId partition();

    /// Applies the mutations atomically and in order. They become durable with a later `flush`;
    /// after a crash, the store holds a prefix of the writes.
    void write(List<Mutation> mutations);

    /// Runs reads against a consistent snapshot, unaffected by concurrent writes.
    ///
    /// @param read must not retain the reader
    <T> T atOneMoment(Function<StoreReader, T> read);

    /// Opens a reader of the current state, without blocking.
    StoreScrub scrub();

    /// Asynchronously makes all writes that completed before this call durable.
    CompletableFuture<Void> flush();

    /// Returns the bytes on disk and in write buffers.
    long storedBytes();

    /// Cheaply estimates the bytes in a range of store keys.
    long storedBytes(KeyRange range);

    /// Frees the disk space of a durably deleted range, as far as that is cheap.
    void reclaim(KeyRange range);

    /// Starts receiving a snapshot that will replace the whole store.
    StagedSnapshot stage();
}
