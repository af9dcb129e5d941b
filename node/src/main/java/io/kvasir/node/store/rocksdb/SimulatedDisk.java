package io.kvasir.node.store.rocksdb;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.kvasir.model.Bytes;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/// A slow disk under a store far larger than memory, for `kvasir bench scale`. It serves one lookup
/// at a time, at the rate of a system property, and a key stays cached for a second.
final class SimulatedDisk {
    private static final long READS_PER_SECOND = Long.getLong("kvasir.bench.disk-reads", 0);
    static final boolean IS_ON = READS_PER_SECOND > 0;

    private static final Cache<Bytes, Boolean> CACHED =
            Caffeine.newBuilder().expireAfterWrite(Duration.ofSeconds(1)).build();
    private static final AtomicLong IDLE_FROM_NANOS = new AtomicLong(System.nanoTime());

    private SimulatedDisk() {}

    static boolean isCached(Bytes key) {
        return CACHED.getIfPresent(key) != null;
    }

    /// Blocks until the disk has served the earlier lookups, and this one.
    static void read(Bytes key) {
        long now = System.nanoTime();
        long each = TimeUnit.SECONDS.toNanos(1) / READS_PER_SECOND;
        long done = IDLE_FROM_NANOS.updateAndGet(idle -> now + Math.max(0, idle - now) + each);
        while (done - System.nanoTime() > 0) {
            LockSupport.parkNanos(done - System.nanoTime());
        }
        CACHED.put(key, true);
    }
}
