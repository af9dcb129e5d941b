package io.kvasir.node.store;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import java.util.function.BooleanSupplier;

/// A reader of a store as it was when the reader was opened. Unlike other reads, it only throws a
/// [CorruptionException], and marks nothing for deletion.
public interface StoreScrub extends AutoCloseable {
    void scan(Bytes from, StoreReader.Visitor visitor);

    /// Verifies the store's current files that begin in a range, bypassing all caches.
    ///
    /// @param pause called before each file; false stops
    default void verifyFiles(KeyRange range, BooleanSupplier pause) {}

    @Override
    default void close() {}
}
