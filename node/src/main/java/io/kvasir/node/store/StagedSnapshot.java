package io.kvasir.node.store;

import io.kvasir.model.Bytes;
import java.io.IOException;

/// An incoming snapshot of a whole partition store. It is invisible until `commit` swaps it in,
/// atomically even across a crash. Closing it without a commit discards it.
public interface StagedSnapshot extends AutoCloseable {
    /// @param key must be greater than all earlier keys
    /// @throws IOException if the disk has too little free space, or the store was dropped
    void put(Bytes key, Bytes value) throws IOException;

    /// Durably replaces the store's contents with this snapshot. Blocks, and must not overlap a
    /// write.
    void commit();

    @Override
    void close();
}
