package io.kvasir.node.store.rocksdb;

import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.ColumnFamilyHandle;

/// A reference-counted column family that holds, or held, a partition's data. Its native handle is
/// closed only after the owner has retired it and the last user has released it, because a use
/// after that would crash the process.
final class Generation {
    private static final long OWNER = 1;

    private final int number;
    private final ColumnFamilyHandle handle;
    private final AtomicLong users = new AtomicLong(OWNER);
    private final GapCache gaps = new GapCache();
    private volatile boolean dropped;

    /// Whether one of its files is known to be corrupt.
    volatile boolean damaged;

    final BaseLevelSize baseLevel;

    Generation(int number, ColumnFamilyHandle handle, RocksOptions options) {
        this.baseLevel = new BaseLevelSize(options.columnFamily.maxBytesForLevelBase());
        this.number = number;
        this.handle = handle;
    }

    int number() {
        return number;
    }

    GapCache gaps() {
        return gaps;
    }

    /// Call this before the drop, so that later failures can be attributed to it.
    void markDropped() {
        dropped = true;
    }

    boolean isDropped() {
        return dropped;
    }

    /// Valid only between `acquire` and `release`.
    ColumnFamilyHandle handle() {
        return handle;
    }

    /// @return false if the generation is retired and its handle closed
    boolean acquire() {
        long seen = users.get();
        while (seen > 0) {
            if (users.compareAndSet(seen, seen + 1)) {
                return true;
            }
            seen = users.get();
        }
        return false;
    }

    void release() {
        if (users.decrementAndGet() == 0) {
            handle.close();
        }
    }

    /// Releases the owner's reference; the handle closes after the last user is done. Call only
    /// once.
    void retire() {
        release();
    }

    boolean isReleased() {
        return users.get() == 0;
    }
}
