package io.kvasir.node.store.rocksdb;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.store.Mutation;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.RocksDB;
import org.rocksdb.Snapshot;

/// A cache of the ranges of one column family in which scans found only tombstones, such as the
/// head of a queue or released locks. Later scans jump over them, and look up the few keys that
/// were put there since. Compaction alone cannot keep up with a consumer, whose latest tombstones
/// are always in the memtable. Nor does RocksDB's `min_tombstones_for_range_conversion` help there:
/// an iterator still steps over the covered keys of the memtable that holds the range tombstone.
///
/// Invariant: a cached gap lists every record that it contains, now or after the write in flight.
/// So a key is listed before its put reaches RocksDB and until its deletion has, and a new gap
/// lists all puts that its scan may have missed.
final class GapCache {
    /// The most puts that a view tracks after its snapshot was taken. Beyond that it adds no gaps,
    /// because it could not list all their records.
    static final int MISSED_PUTS_MAX = 4096;

    private final List<View> watching = new ArrayList<>();
    private volatile Gaps gaps = Gaps.NONE;
    private volatile List<Mutation> inFlight = List.of();

    /// Must precede each write to the column family. Writes must not overlap.
    synchronized void beginWrite(List<Mutation> mutations) {
        inFlight = mutations;
        Gaps next = gaps;
        for (Mutation mutation : mutations) {
            if (mutation instanceof Mutation.Put put) {
                next = next.withRecord(put.key());
            }
        }
        gaps = next;
        if (!watching.isEmpty()) {
            watching.removeIf(view -> !view.miss(mutations));
        }
    }

    /// Must follow each write that has succeeded.
    void endWrite() {
        if (gaps.listsAny()) {
            unlistDeleted();
        }
        inFlight = List.of();
    }

    private synchronized void unlistDeleted() {
        Gaps next = gaps;
        for (Mutation mutation : inFlight) {
            next =
                    switch (mutation) {
                        case Mutation.Delete delete -> next.withoutRecord(delete.key());
                        // List the key again: an earlier deletion in this batch may have unlisted
                        // it.
                        case Mutation.Put put -> next.withRecord(put.key());
                        // The next scan finds that these keys are gone.
                        case Mutation.DeleteRange _ -> next;
                    };
        }
        gaps = next;
    }

    /// Forgets a range in which records may have appeared without a write.
    synchronized void invalidate(KeyRange range) {
        gaps = gaps.without(range);
        watching.removeIf(view -> view.range.overlaps(range));
    }

    /// Forgets the gaps that overlap a range. Later scans find those parts that still save time.
    synchronized void drop(KeyRange range) {
        gaps = gaps.without(range);
    }

    boolean overlaps(KeyRange range) {
        return gaps.first(range, false) != null;
    }

    /// Takes a snapshot for scans within a range.
    synchronized View open(RocksDB database, KeyRange range) {
        // Read first, because the write may end right after the snapshot is taken.
        List<Mutation> unfinished = inFlight;
        View view = new View(database, range);
        if (view.miss(unfinished)) {
            watching.add(view);
        }
        return view;
    }

    /// A RocksDB snapshot with the gaps that are valid in it.
    final class View implements AutoCloseable {
        final Snapshot snapshot;
        final Gaps known = gaps;
        private final RocksDB database;
        private final KeyRange range;
        private final List<Bytes> missedPuts = new ArrayList<>();

        private View(RocksDB database, KeyRange range) {
            this.database = database;
            this.range = range;
            snapshot = database.getSnapshot();
        }

        /// @return false if the view has missed too many puts
        private boolean miss(List<Mutation> mutations) {
            for (Mutation mutation : mutations) {
                if (mutation instanceof Mutation.Put put && range.contains(put.key())) {
                    missedPuts.add(put.key());
                }
            }
            return missedPuts.size() <= MISSED_PUTS_MAX;
        }

        /// Caches a range that has no records in the snapshot.
        void add(KeyRange empty) {
            if (known.isEmpty(empty)) {
                return;
            }
            synchronized (GapCache.this) {
                if (watching.contains(this)) {
                    Gaps next = gaps.with(empty);
                    for (Bytes key : missedPuts) {
                        if (empty.contains(key)) {
                            next = next.withRecord(key);
                        }
                    }
                    gaps = next;
                }
            }
        }

        @Override
        public void close() {
            synchronized (GapCache.this) {
                watching.remove(this);
            }
            database.releaseSnapshot(snapshot);
            snapshot.close();
        }
    }
}
