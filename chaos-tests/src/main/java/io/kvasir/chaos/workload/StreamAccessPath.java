package io.kvasir.chaos.workload;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;

/// A route for reading the latest stream of a table.
interface StreamAccessPath {
    String name();

    /// Lists all shards that may hold records, parents before children.
    ///
    /// @throws NotTold if there is no response in time
    List<Part> shards(String table) throws StreamUnavailable;

    /// Returns an iterator into a shard.
    ///
    /// @param last the sequence number to resume after; empty to start at the oldest record
    /// @throws NotTold if there is no response in time
    String iterator(String table, String shard, Optional<BigInteger> last) throws StreamUnavailable;

    /// @throws NotTold if there is no response in time
    Page read(String table, String shard, String iterator) throws StreamUnavailable;

    /// A shard.
    record Part(String id, Optional<String> parent) {}

    /// @param next the next iterator; empty if the shard is closed and exhausted
    record Page(List<StreamedChange> changes, Optional<String> next) {}

    /// A stream could not be read.
    final class StreamUnavailable extends Exception {
        private static final long serialVersionUID = 1L;

        private final boolean isWrong;

        /// @param isWrong whether the requested data exists, so that no fault explains the error
        StreamUnavailable(String message, boolean isWrong) {
            super(message);
            this.isWrong = isWrong;
        }

        boolean isWrong() {
            return isWrong;
        }
    }
}
