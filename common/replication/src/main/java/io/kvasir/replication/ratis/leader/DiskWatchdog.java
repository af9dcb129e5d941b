package io.kvasir.replication.ratis.leader;

import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The rule by which a leader whose disk hangs steps down: its followers, as a quorum of their own,
/// synced an entry long ago that it has still not synced. They are then known to do better, which
/// is never so for a sole replica, or if all disks are slow.
public final class DiskWatchdog {
    /// The leader may trail by this multiple of the followers' time. With equal disks it trails by
    /// up to one sync, which was running when the entry came.
    private static final int LAG_FACTOR = 4;

    private record Appended(long index, long nanos) {}

    private final long lagNanosMin;
    private final long lagNanosMax;
    private Appended newest = new Appended(Long.MIN_VALUE, 0);
    private Appended timed = newest;

    /// When the followers had synced the timed entry.
    private @Nullable Long replicatedNanos;

    /// A watchdog serves one term.
    public DiskWatchdog(long electionTimeoutMaxNanos) {
        lagNanosMin = electionTimeoutMaxNanos * 3 / 2;
        lagNanosMax = 5 * lagNanosMin;
    }

    /// Call several times per election timeout.
    ///
    /// @param last the last index of the leader's log
    /// @param synced the last index that is durable here
    /// @param replicated the last index that is durable on a quorum without the leader
    public boolean stepsDown(long last, long synced, LongSupplier replicated, long nowNanos) {
        if (last != newest.index()) {
            newest = new Appended(last, nowNanos);
        }
        if (synced >= timed.index()) {
            timed = newest;
            replicatedNanos = null;
        }
        if (synced >= timed.index() || replicated.getAsLong() < timed.index()) {
            return false;
        }
        if (replicatedNanos == null) {
            replicatedNanos = nowNanos;
        }
        long allowed = LAG_FACTOR * (replicatedNanos - timed.nanos());
        return nowNanos - replicatedNanos > Math.clamp(allowed, lagNanosMin, lagNanosMax);
    }
}
