package io.kvasir.node.store;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;

/// The read interface of a partition's store. Reads may block on the disk unless the tier forbids
/// it.
public interface StoreReader {
    int HEAD_BYTES = 24;

    /// @throws StoreException if the disk fails
    /// @throws CorruptionException if the store finds a corrupt block
    Lookup get(Bytes key, Tier tier);

    /// Like `get`, but may return only the first `HEAD_BYTES` of the value.
    default Lookup head(Bytes key, Tier tier) {
        return get(key, tier);
    }

    /// Visits the records in a range, from one snapshot, until the visitor returns false.
    ScanEnd scan(KeyRange range, Direction direction, Tier tier, Visitor visitor);

    /// The storage tiers that a read may use.
    enum Tier {
        /// Memory only: never blocks, and skips a bounded number of deleted records per step.
        CACHE,
        /// The disk if necessary.
        DISK,
        /// The disk, without filling the cache: for a few hundred records that are read only once.
        ONCE,
        /// The disk, with read-ahead and without filling the cache.
        BULK
    }

    enum Direction {
        FORWARD,
        BACKWARD
    }

    enum ScanEnd {
        /// The scan reached the end of the range, or the visitor stopped it.
        COMPLETE,
        /// Only with `Tier.CACHE`: the rest is on disk, or behind many deleted records. A retry may
        /// visit the same records again.
        NOT_CACHED
    }

    sealed interface Lookup {
        record Found(Bytes value) implements Lookup {}

        record Absent() implements Lookup {
            public static final Absent INSTANCE = new Absent();
        }

        /// Only with `Tier.CACHE`: the lookup needs a disk read.
        record NotCached() implements Lookup {
            public static final NotCached INSTANCE = new NotCached();
        }
    }

    @FunctionalInterface
    interface Visitor {
        /// @return whether to continue
        boolean visit(Bytes key, Bytes value);
    }

    /// A visitor that keeps no value after its call, so that the scan may overwrite the value's
    /// array instead of allocating another.
    @FunctionalInterface
    interface BorrowingVisitor extends Visitor {}
}
