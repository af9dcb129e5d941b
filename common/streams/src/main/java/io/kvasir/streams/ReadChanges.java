package io.kvasir.streams;

import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.Table;
import java.time.Duration;

/// A request for a shard's changes after a position.
///
/// @param shard the shard as last listed
/// @param limit the maximum number of changes
/// @param bytesMax the size limit for their items; one change is returned regardless of its size
/// @param maxWait how long to wait if there are no changes yet
public record ReadChanges(
        Table table,
        ChangeStream stream,
        Shard shard,
        Position after,
        int limit,
        int bytesMax,
        Duration maxWait) {
    /// A request that does not wait.
    public ReadChanges(
            Table table,
            ChangeStream stream,
            Shard shard,
            Position after,
            int limit,
            int bytesMax) {
        this(table, stream, shard, after, limit, bytesMax, Duration.ZERO);
    }

    ReadChanges withoutWait() {
        return from(after, limit, bytesMax, Duration.ZERO);
    }

    /// Another request for the same shard.
    ReadChanges from(Position other, int otherLimit, int otherBytesMax, Duration otherMaxWait) {
        return new ReadChanges(
                table, stream, shard, other, otherLimit, otherBytesMax, otherMaxWait);
    }
}
