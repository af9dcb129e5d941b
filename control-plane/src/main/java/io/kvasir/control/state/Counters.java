package io.kvasir.control.state;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;

/// The id allocation counters. Ids are never reused.
///
/// @param keyspaces the number allocated; keyspace n, from 1, has the id n bit-reversed
/// @param partitions the number allocated; partition n, from 1, has the id n
public record Counters(int keyspaces, long partitions) {
    static final Counters NONE = new Counters(0, 0);

    /// The value of `keyspaces` once every id except 0 is allocated. The counter is unsigned, so -1
    /// is its largest value.
    private static final int LAST_KEYSPACE = -1;

    /// Allocates a keyspace.
    ///
    /// @throws RequestFailedException if none is left
    Counters withKeyspace() {
        if (keyspaces == LAST_KEYSPACE) {
            throw new RequestFailedException(
                    ErrorCode.LIMIT_EXCEEDED, "all 2^32 keyspace ids have been allocated");
        }
        return new Counters(keyspaces + 1, partitions);
    }
}
