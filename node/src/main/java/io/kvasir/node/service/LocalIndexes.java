package io.kvasir.node.service;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Index;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.proto.internal.v1.RangeRead;

/// A lookup of the local secondary indexes that a replica knows.
final class LocalIndexes {
    private LocalIndexes() {}

    /// Returns the requested index.
    ///
    /// @param owned a key range of the index's table
    /// @throws RejectedException if the replica does not know the index
    static Index requested(PartitionState state, RangeRead read, KeyRange owned) {
        if (owned.start().length() < GlobalKey.KEYSPACE_BYTES) {
            throw new InvalidArgumentException("a read by a local index must be of one table");
        }
        KeyspaceId table = GlobalKey.keyspaceOf(owned.start());
        int number = read.getLocalIndex().getNumber();
        return state.tables().localIndexes(table).stream()
                .filter(index -> index.number() == number)
                .findFirst()
                .orElseThrow(() ->
                        state.isDropped(table)
                                ? new RejectedException(
                                        ErrorCode.TABLE_NOT_FOUND, "the table was deleted")
                                : new RejectedException(
                                        ErrorCode.NOT_CAUGHT_UP,
                                        "the replica does not know index "
                                                + Integer.toUnsignedString(number)
                                                + " of the table yet"));
    }
}
