package io.kvasir.node.store.rocksdb;

import org.rocksdb.RateLimiter;
import org.rocksdb.RateLimiterMode;

/// An adaptive rate limiter for flushes and compactions. Unlimited, they saturate the disk for
/// seconds and delay Raft log syncs. The limit is just high enough to clear their backlog in time.
final class BackgroundRateLimiter implements AutoCloseable {
    static final long BYTES_PER_SECOND_MIN = 32L << 20;

    /// The target time for clearing the compaction backlog.
    private static final long COMPACTION_SECONDS = 10;

    /// A generous estimate of the bytes that compactions write for each byte that is stored.
    private static final long WRITE_AMPLIFICATION = 20;

    /// The limit while a caller waits for a flush.
    private static final long BYTES_PER_SECOND_LIFTED = 4L << 30;

    /// The maximum duration of a burst.
    private static final long REFILL_MICROS = 10_000;

    private static final int FAIRNESS = 10;

    private final RateLimiter limiter =
            new RateLimiter(
                    BYTES_PER_SECOND_MIN, REFILL_MICROS, FAIRNESS, RateLimiterMode.WRITES_ONLY);

    private boolean lifted;

    RateLimiter limiter() {
        return limiter;
    }

    /// @param compactionBytes the compaction backlog
    /// @param flushBytes the size of the full write buffers, which may stall writes until they are
    ///   flushed
    /// @param writtenBytes the bytes stored in the last second. Compactions keep up with them at up
    ///   to half of their full speed, whatever their share.
    /// @param share the share of their full speed at which compactions may run
    static long bytesPerSecond(
            long compactionBytes, long flushBytes, long writtenBytes, double share) {
        long full = BYTES_PER_SECOND_MIN + compactionBytes / COMPACTION_SECONDS;
        long needed = Math.min(full / 2, WRITE_AMPLIFICATION * writtenBytes);
        return Math.max((long) (full * share), needed) + flushBytes;
    }

    /// Effectively removes the limit, until the first `adapt` after `restoreLimit`.
    synchronized void liftLimit() {
        lifted = true;
        limiter.setBytesPerSecond(BYTES_PER_SECOND_LIFTED);
    }

    synchronized void restoreLimit() {
        lifted = false;
    }

    synchronized void adapt(
            long compactionBytes, long flushBytes, long writtenBytes, double share) {
        long wanted = bytesPerSecond(compactionBytes, flushBytes, writtenBytes, share);
        if (!lifted && wanted != limiter.getBytesPerSecond()) {
            limiter.setBytesPerSecond(wanted);
        }
    }

    @Override
    public void close() {
        limiter.close();
    }
}
