package io.kvasir.node.service;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import java.util.List;

/// A check for reads of deleted tables. A caller with a stale partition map must not mistake such a
/// table for an empty one, because a new table may already have its name.
final class DeletedTables {
    private DeletedTables() {}

    /// Marks keys individually, because one request may batch the reads of several callers.
    ///
    /// @param state the partition state after the read
    /// @param ranges one range per requested key, or the single requested range
    /// @throws RejectedException for a range read of a deleted table
    static void report(
            PartitionState state,
            ReadRequest request,
            List<KeyRange> ranges,
            ReadResponse.Builder response) {
        if (state.droppedKeyspaces().isEmpty()) {
            return;
        }
        for (int i = 0; i < ranges.size(); i++) {
            if (!isDeleted(state, ranges.get(i))) {
                continue;
            }
            if (!request.hasKeys()) {
                throw new RejectedException(ErrorCode.TABLE_NOT_FOUND, "the table was deleted");
            }
            response.setItems(
                    i, io.kvasir.proto.internal.v1.StoredItem.newBuilder().setTableDeleted(true));
        }
    }

    private static boolean isDeleted(PartitionState state, KeyRange requested) {
        return requested.start().length() >= GlobalKey.KEYSPACE_BYTES
                && state.isDropped(GlobalKey.keyspaceOf(requested.start()));
    }
}
