package io.kvasir.node.replica;

import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/// The allocator of a node's `ChangeRing`s, which share one memory limit. A poll creates its ring,
/// which starts small and grows with the write rate. Thread-safe.
public final class ChangeRingPool {
    private static final int CAPACITY_MIN = 256;
    private static final int CAPACITY_MAX = 64 * 1024;
    private static final int GROWTH = 4;
    private static final long IDLE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    private record RingKey(PartitionId partition, KeyspaceId keyspace) {}

    private record PooledRing(ChangeRings owner, ChangeRing ring, long polledNanos) {}

    private final long bytesMax;

    /// Least recently polled first.
    private final SequencedMap<RingKey, PooledRing> rings = new LinkedHashMap<>();

    private long bytes;

    public ChangeRingPool(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /// Returns the keyspace's ring, or empty if the memory limit leaves no space for one.
    ///
    /// @param owner the rings of the partition's current replica
    public synchronized Optional<ChangeRing> ring(
            PartitionId partition, ChangeRings owner, KeyspaceId keyspace, long nowNanos) {
        while (!rings.isEmpty()
                && nowNanos - rings.firstEntry().getValue().polledNanos() > IDLE_NANOS_MAX) {
            release(rings.firstEntry().getKey());
        }
        RingKey key = new RingKey(partition, keyspace);
        PooledRing pooled = rings.get(key);
        ChangeRing ring = pooled == null ? null : pooled.ring();
        if (ring == null || !owner.isAttached(keyspace, ring) || mayGrow(ring)) {
            int capacity =
                    ring == null
                            ? CAPACITY_MIN
                            : mayGrow(ring) ? ring.capacity() * GROWTH : ring.capacity();
            release(key);
            if (bytes + bytes(capacity) > bytesMax) {
                return Optional.empty();
            }
            bytes += bytes(capacity);
            ring = new ChangeRing(capacity);
            owner.attach(keyspace, ring);
        }
        rings.putLast(key, new PooledRing(owner, ring, nowNanos));
        return Optional.of(ring);
    }

    /// A ring grows if it has overwritten changes before some cache had listed them. Growth stops
    /// at three quarters of the memory limit, to leave space for new rings.
    private boolean mayGrow(ChangeRing ring) {
        return ring.wasOverrun()
                && ring.capacity() < CAPACITY_MAX
                && bytes + bytes(ring.capacity() * (GROWTH - 1)) <= bytesMax / 4 * 3;
    }

    private void release(RingKey key) {
        PooledRing pooled = rings.remove(key);
        if (pooled != null) {
            pooled.owner().detach(key.keyspace(), pooled.ring());
            bytes -= bytes(pooled.ring().capacity());
        }
    }

    private static long bytes(int capacity) {
        return (long) capacity * ChangeRing.CHANGE_BYTES;
    }
}
