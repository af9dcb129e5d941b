package io.kvasir.node.partition;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.format.KeyRanges;
import io.kvasir.proto.ItemCodec;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// The progress of a table partition in updating one global secondary index. For everything before
/// these positions, the index has the partition's current state or a later one.
///
/// @param index the index's keyspace
/// @param changes the position of the first change record not yet applied, as in
///   `ChangeRecord.position`
/// @param backfillFrom the global key at which the backfill resumes; empty if it is complete
public record FeedProgress(KeyspaceId index, Bytes changes, Optional<Bytes> backfillFrom) {
    /// Returns the progress of a new index.
    public static FeedProgress none(KeyspaceId index) {
        return new FeedProgress(index, Bytes.EMPTY, Optional.of(Bytes.EMPTY));
    }

    /// Returns the progress of a merged partition. Updates that only one side has applied are sent
    /// again.
    ///
    /// @param from the first key of the right partition
    public static FeedProgress merged(FeedProgress left, FeedProgress right, Bytes from) {
        Optional<Bytes> rightFrom =
                right.backfillFrom.map(next -> next.compareTo(from) < 0 ? from : next);
        return new FeedProgress(
                left.index,
                left.changes.compareTo(right.changes) < 0 ? left.changes : right.changes,
                left.backfillFrom.or(() -> rightFrom));
    }

    /// Returns the progress of the whole index when part of it is at this progress and the rest at
    /// `other`.
    public FeedProgress least(FeedProgress other) {
        Optional<Bytes> next =
                Stream.concat(backfillFrom.stream(), other.backfillFrom.stream())
                        .min(Comparator.naturalOrder());
        return new FeedProgress(
                index, changes.compareTo(other.changes) < 0 ? changes : other.changes, next);
    }

    /// Estimates the share, 0 to 1, of the partition's items that the backfill has covered.
    ///
    /// @param bytes estimates the size of a range of global keys
    public double shareBackfilled(KeyRange owned, ToLongFunction<KeyRange> bytes) {
        return backfillFrom
                .map(next ->
                        next.compareTo(owned.start()) <= 0
                                ? 0
                                : 1 - KeyRanges.shareBehind(owned, next, bytes))
                .orElse(1.0);
    }

    /// Whether this progress includes everything that `other` does.
    public boolean covers(FeedProgress other) {
        return least(other).equals(other);
    }

    io.kvasir.proto.internal.v1.FeedProgress toWire() {
        var wire =
                io.kvasir.proto.internal.v1.FeedProgress.newBuilder()
                        .setIndex(index.value())
                        .setChanges(ItemCodec.toWire(changes))
                        .setWalked(backfillFrom.isEmpty());
        backfillFrom.ifPresent(next -> wire.setWalkNext(ItemCodec.toWire(next)));
        return wire.build();
    }

    static FeedProgress fromWire(io.kvasir.proto.internal.v1.FeedProgress wire) {
        return new FeedProgress(
                new KeyspaceId(wire.getIndex()),
                ItemCodec.fromWire(wire.getChanges()),
                wire.getWalked()
                        ? Optional.empty()
                        : Optional.of(ItemCodec.fromWire(wire.getWalkNext())));
    }
}
