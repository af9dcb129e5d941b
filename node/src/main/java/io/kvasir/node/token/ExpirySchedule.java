package io.kvasir.node.token;

import io.kvasir.model.Bytes;
import io.kvasir.node.partition.maintenance.Maintenance;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;

/// An index of a leader's token records by expiry time. It lists their keys while the node's memory
/// for that lasts, and otherwise only counts them. Unlisted records take a scan, which at such
/// rates is also cheaper than a random read for each. Thread-safe.
final class ExpirySchedule {
    /// Bounds the random reads of one sweep, which other partitions wait for.
    static final int TAKEN_MAX = 5_000;

    private static final long BUCKET_MS = 5_000;
    private static final int KEY_OVERHEAD_BYTES = 48;

    /// A scan reads about this many times as much as it deletes.
    private static final int READ_AMPLIFICATION = 4;

    private final Semaphore memory;
    private final NavigableMap<Long, Bucket> buckets = new TreeMap<>();
    private boolean closed;

    private static final class Bucket {
        final List<Bytes> keys = new ArrayList<>();
        long listedBytes;
        long unlistedBytes;
    }

    /// @param memory the bytes that the node has left for keys
    ExpirySchedule(Semaphore memory) {
        this.memory = memory;
    }

    /// @param bytes the size of the record
    synchronized void add(Bytes key, int bytes, long expiresAtMs) {
        if (closed || expiresAtMs == Long.MAX_VALUE) {
            return;
        }
        Bucket bucket =
                buckets.computeIfAbsent(
                        Math.ceilDiv(expiresAtMs, BUCKET_MS) * BUCKET_MS, _ -> new Bucket());
        if (memory.tryAcquire(key.length() + KEY_OVERHEAD_BYTES)) {
            bucket.keys.add(key);
            bucket.listedBytes += bytes;
        } else {
            bucket.unlistedBytes += bytes;
        }
    }

    /// Removes and returns some listed keys that are due. Their records may have changed since.
    synchronized List<Bytes> takeDue(long horizonMs) {
        List<Bytes> due = new ArrayList<>();
        var expired = buckets.headMap(horizonMs, true).values();
        for (Bucket bucket : expired) {
            while (!bucket.keys.isEmpty() && due.size() < TAKEN_MAX) {
                bucket.listedBytes -= bucket.listedBytes / bucket.keys.size();
                due.add(bucket.keys.removeLast());
            }
        }
        expired.removeIf(bucket -> bucket.keys.isEmpty() && bucket.unlistedBytes == 0);
        release(due);
        return due;
    }

    private void release(List<Bytes> keys) {
        memory.release(keys.stream().mapToInt(key -> key.length() + KEY_OVERHEAD_BYTES).sum());
    }

    /// Whether enough unlisted records are due to pay for a scan, or any is long overdue.
    synchronized boolean isScanDue(long horizonMs) {
        long due =
                buckets.headMap(horizonMs, true).values().stream()
                        .mapToLong(each -> each.unlistedBytes)
                        .sum();
        if (due == 0) {
            return false;
        }
        long all =
                buckets.values().stream()
                        .mapToLong(each -> each.listedBytes + each.unlistedBytes)
                        .sum();
        return due * READ_AMPLIFICATION >= all
                || buckets.firstKey() <= horizonMs - Maintenance.REMEMBERED_MS;
    }

    synchronized void clear() {
        buckets.values().forEach(bucket -> release(bucket.keys));
        buckets.clear();
    }

    synchronized void close() {
        closed = true;
        clear();
    }
}
