package io.kvasir.node.partition;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.format.KeyRanges;
import io.kvasir.node.partition.stream.ChangeRecord;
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
/// @param ttlAttribute the attribute that the feed copies into entries, as `IndexedTtl` explains;
///   empty for none
/// @param isFilled whether the first backfill is complete, so that any other only rewrites entries
public record FeedProgress(
        KeyspaceId index,
        Bytes changes,
        Optional<Bytes> backfillFrom,
        String ttlAttribute,
        boolean isFilled) {
    public FeedProgress {
        isFilled |= backfillFrom.isEmpty();
    }

    /// Creates the progress of a feed that copies no TTL attribute.
    public FeedProgress(KeyspaceId index, Bytes changes, Optional<Bytes> backfillFrom) {
        this(index, changes, backfillFrom, "", false);
    }

    /// Returns the progress of an index that a partition learns of at a version. Older change
    /// records do not concern it, and some replicas may have deleted them already.
    public static FeedProgress ofNewIndex(KeyspaceId index, long version) {
        return new FeedProgress(index, ChangeRecord.position(version), Optional.of(Bytes.EMPTY));
    }

    /// Returns a progress that both sides of a merge have reached.
    ///
    /// @param from the first key of the right partition
    public static FeedProgress merged(FeedProgress left, FeedProgress right, Bytes from) {
        Optional<Bytes> rightFrom =
                right.backfillFrom.map(next -> next.compareTo(from) < 0 ? from : next);
        FeedProgress both = left.least(right).withBackfill(left.backfillFrom.or(() -> rightFrom));
        return left.ttlAttribute.equals(right.ttlAttribute)
                ? both
                : both.copying(
                        left.ttlAttribute.isEmpty() ? right.ttlAttribute : left.ttlAttribute);
    }

    /// Returns this progress with a new backfill, which copies another TTL attribute.
    public FeedProgress copying(String attribute) {
        return new FeedProgress(index, changes, Optional.of(Bytes.EMPTY), attribute, isFilled);
    }

    public FeedProgress withBackfill(Optional<Bytes> from) {
        return new FeedProgress(index, changes, from, ttlAttribute, isFilled);
    }

    public FeedProgress withChanges(Bytes position) {
        return new FeedProgress(index, position, backfillFrom, ttlAttribute, isFilled);
    }

    /// Whether the position lies beyond a partition's version, so that its next writes would be
    /// skipped. Releases up to 0.5.0 stored such positions during merges.
    public boolean isAheadOf(long version) {
        return changes.compareTo(ChangeRecord.position(version + 1)) >= 0;
    }

    /// Returns this progress, or the start of the change log if it [#isAheadOf] the version: it is
    /// then unknown which changes were skipped.
    public FeedProgress rewoundIfAheadOf(long version) {
        return isAheadOf(version) ? withChanges(Bytes.EMPTY) : this;
    }

    /// Returns the progress of the whole index when part of it is at this progress and the rest at
    /// `other`.
    public FeedProgress least(FeedProgress other) {
        Optional<Bytes> next =
                Stream.concat(backfillFrom.stream(), other.backfillFrom.stream())
                        .min(Comparator.naturalOrder());
        return new FeedProgress(
                index,
                changes.compareTo(other.changes) < 0 ? changes : other.changes,
                next,
                ttlAttribute,
                isFilled && other.isFilled);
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
                        .setWalked(backfillFrom.isEmpty())
                        .setTtlAttribute(ttlAttribute)
                        .setRefreshing(isFilled && backfillFrom.isPresent());
        backfillFrom.ifPresent(next -> wire.setWalkNext(ItemCodec.toWire(next)));
        return wire.build();
    }

    static FeedProgress fromWire(io.kvasir.proto.internal.v1.FeedProgress wire) {
        return new FeedProgress(
                new KeyspaceId(wire.getIndex()),
                ItemCodec.fromWire(wire.getChanges()),
                wire.getWalked()
                        ? Optional.empty()
                        : Optional.of(ItemCodec.fromWire(wire.getWalkNext())),
                wire.getTtlAttribute(),
                wire.getRefreshing());
    }
}
