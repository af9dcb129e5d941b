package io.kvasir.routing.execute.index;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Partition;
import java.util.List;
import java.util.Optional;

/// The read barrier of a global index: a strong read waits until the index reflects the writes to
/// its table.
///
/// @param name the index name
/// @param index the index's keyspace
/// @param items the global key range of the table's items
/// @param only the partitions whose writes must be reflected; empty for all that hold these items
public record IndexBarrier(
        String name, KeyspaceId index, KeyRange items, Optional<List<Partition>> only) {
    RequestFailure behind() {
        return RequestFailure.of(
                ErrorCode.UNAVAILABLE,
                "global secondary index "
                        + name
                        + " has not yet applied the writes made before this read; it is behind its"
                        + " table");
    }

    /// Rewords a failure of the barrier for the caller.
    RequestFailure failed(RequestFailure cause) {
        return switch (cause.code()) {
            // The caller checks whether another table now has the name.
            case TABLE_NOT_FOUND -> cause;
            default ->
                    cause.withMessage(
                            "global secondary index "
                                    + name
                                    + " cannot be read strongly now: "
                                    + cause.message());
        };
    }
}
