package io.kvasir.node.store.rocksdb;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.store.StoreReader.BorrowingVisitor;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.ScanEnd;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.node.store.StoreReader.Visitor;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/// One scan of a column family. It reads the parts between known gaps, each with a bounded iterator
/// on the same snapshot, looks up the keys that the gaps list, and reports new and grown gaps to
/// the [GapCache].
final class ColumnFamilyScan {
    /// The consecutive tombstones and overwritten versions that a cache-only scan may skip. A
    /// longer run becomes a gap.
    static final int SKIPPED_MAX = 256;

    /// The gaps that a cache-only scan may cross, since each takes a new iterator.
    static final int GAPS_CROSSED_MAX = 16;

    /// The listed keys that a cache-only scan may look up.
    static final int CACHED_LOOKUPS_MAX = 128;

    /// A gap in which a scan finds this many records is dropped: an iterator reads them faster.
    static final int REFILLED_RECORDS = 256;

    private static final int UNLIMITED = 0;
    private static final int LENT_ARRAYS_MAX = 16;
    private static final byte[] NO_BYTES = new byte[0];

    private final RocksDB database;
    private final Generation generation;
    private final KeyRange range;
    private final boolean backward;
    private final Tier tier;
    private final Visitor visitor;

    /// Reusable arrays by their length; null unless the visitor only borrows values.
    private final byte @Nullable [] @Nullable [] lent;

    private @Nullable Bytes lastKey;
    private boolean stopped;
    private int lookups;

    /// Whether the scan has met a gap since `lastKey`.
    private boolean inGap;

    ColumnFamilyScan(
            RocksDB database,
            Generation generation,
            KeyRange range,
            Direction direction,
            Tier tier,
            Visitor visitor) {
        this.database = database;
        this.generation = generation;
        this.range = range;
        this.backward = direction == Direction.BACKWARD;
        this.tier = tier;
        this.visitor = visitor;
        this.lent = visitor instanceof BorrowingVisitor ? new byte[LENT_ARRAYS_MAX][] : null;
    }

    /// @param view null scans the latest state
    ScanEnd run(GapCache.@Nullable View view) throws RocksDBException {
        boolean cacheOnly = tier == Tier.CACHE;
        // A bulk scan can take hours, and a snapshot would retain garbage in all column families.
        if (tier == Tier.BULK
                || range.end() == null
                || (cacheOnly && !generation.gaps().overlaps(range))) {
            Snapshot snapshot = view == null ? null : view.snapshot;
            return iterate(range, snapshot, cacheOnly ? SKIPPED_MAX : UNLIMITED, visitor)
                    ? ScanEnd.COMPLETE
                    : ScanEnd.NOT_CACHED;
        }
        if (view != null) {
            return aroundGaps(view);
        }
        try (GapCache.View latest = generation.gaps().open(database, range)) {
            return aroundGaps(latest);
        }
    }

    private ScanEnd aroundGaps(GapCache.View view) throws RocksDBException {
        KeyRange rest = range;
        for (int crossed = 0; rest != null; crossed++) {
            KeyRange gap = view.known.first(rest, backward);
            KeyRange part = gap == null ? rest : beside(rest, gap, !backward);
            if ((tier == Tier.CACHE && crossed > GAPS_CROSSED_MAX) || !read(view, part)) {
                return ScanEnd.NOT_CACHED;
            }
            if (gap != null
                    && !stopped
                    && !cross(view, Objects.requireNonNull(gap.intersection(rest)))) {
                return ScanEnd.NOT_CACHED;
            }
            if (stopped) {
                return ScanEnd.COMPLETE;
            }
            rest = gap == null ? null : beside(rest, gap, backward);
        }
        endGap(view, null);
        return ScanEnd.COMPLETE;
    }

    /// Visits the records in a part of a gap.
    ///
    /// @return false if the tier is insufficient
    private boolean cross(GapCache.View view, KeyRange part) throws RocksDBException {
        inGap = true;
        List<Bytes> keys = view.known.listed(part);
        if (keys.isEmpty()) {
            return true;
        }
        try (ReadOptions options = AccessOptions.newReadOptions(tier)) {
            options.setSnapshot(view.snapshot);
            int found = 0;
            for (Bytes key : backward ? keys.reversed() : keys) {
                if (tier == Tier.CACHE && ++lookups > CACHED_LOOKUPS_MAX) {
                    return false;
                }
                byte[] value = database.get(generation.handle(), options, key.array());
                // RocksDB reports some cache misses as an empty value.
                if (value != null && value.length == 0 && tier == Tier.CACHE) {
                    return false;
                }
                if (value != null && ++found == REFILLED_RECORDS) {
                    generation.gaps().drop(part);
                }
                if (value != null && !visit(view, key, Bytes.ofOwned(value))) {
                    break;
                }
                inGap = true;
            }
            return true;
        } catch (RocksDBException e) {
            if (tier == Tier.CACHE && AccessOptions.isIncomplete(e)) {
                return false;
            }
            throw e;
        }
    }

    /// The part of a range below or above a gap that overlaps it, or null.
    private static @Nullable KeyRange beside(KeyRange whole, KeyRange gap, boolean below) {
        return below
                ? whole.behind(gap.start(), true)
                : whole.intersection(new KeyRange(Gaps.end(gap), null));
    }

    /// @return false if the tier is insufficient
    private boolean read(GapCache.View view, @Nullable KeyRange part) throws RocksDBException {
        while (!iterate(
                unread(part),
                view.snapshot,
                SKIPPED_MAX,
                (key, value) -> visit(view, key, value))) {
            if (tier == Tier.CACHE) {
                return false;
            }
            // Lift the limit for one record only, so that the next long run is noticed too.
            inGap = true;
            var _ =
                    iterate(
                            unread(part),
                            view.snapshot,
                            UNLIMITED,
                            (key, value) -> {
                                var _ = visit(view, key, value);
                                return false;
                            });
            if (inGap || stopped) {
                break;
            }
        }
        return true;
    }

    private @Nullable KeyRange unread(@Nullable KeyRange part) {
        return part != null && lastKey != null && part.contains(lastKey)
                ? part.behind(lastKey, backward)
                : part;
    }

    private boolean visit(GapCache.View view, Bytes key, Bytes value) {
        endGap(view, key);
        lastKey = key;
        stopped = !visitor.visit(key, value);
        return !stopped;
    }

    /// @param nextKey null at the end of the range
    private void endGap(GapCache.View view, @Nullable Bytes nextKey) {
        KeyRange empty = inGap ? unread(range) : null;
        if (empty != null && nextKey != null) {
            empty = empty.behind(nextKey, !backward);
        }
        if (empty != null) {
            view.add(empty);
        }
        inGap = false;
    }

    /// @return false if a block is not cached, or if one step exceeds `skippedMax`
    private boolean iterate(
            @Nullable KeyRange part, @Nullable Snapshot snapshot, int skippedMax, Visitor each)
            throws RocksDBException {
        if (part == null) {
            return true;
        }
        Bytes end = part.end();
        try (Slice lower = new Slice(part.start().array());
                Slice upper = end == null ? null : new Slice(end.array());
                ReadOptions options = AccessOptions.newReadOptions(tier)) {
            options.setSnapshot(snapshot)
                    .setMaxSkippableInternalKeys(skippedMax)
                    .setIterateLowerBound(lower);
            if (upper != null) {
                options.setIterateUpperBound(upper);
            }
            try (RocksIterator iterator = database.newIterator(generation.handle(), options)) {
                advance(iterator, each);
                iterator.status();
                return true;
            }
        } catch (RocksDBException e) {
            if (skippedMax != UNLIMITED && AccessOptions.isIncomplete(e)) {
                return false;
            }
            throw e;
        }
    }

    private byte[] value(RocksIterator iterator) {
        if (lent == null) {
            return iterator.value();
        }
        int length = iterator.value(NO_BYTES);
        int slot = length % lent.length;
        byte[] value = lent[slot];
        if (value == null || value.length != length) {
            value = new byte[length];
            lent[slot] = value;
        }
        var _ = iterator.value(value);
        return value;
    }

    private void advance(RocksIterator iterator, Visitor each) {
        if (backward) {
            iterator.seekToLast();
        } else {
            iterator.seekToFirst();
        }
        while (iterator.isValid()
                && each.visit(Bytes.ofOwned(iterator.key()), Bytes.ofOwned(value(iterator)))) {
            if (backward) {
                iterator.prev();
            } else {
                iterator.next();
            }
        }
    }
}
