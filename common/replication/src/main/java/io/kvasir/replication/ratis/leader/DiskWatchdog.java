package io.kvasir.replication.ratis.leader;

import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The rule by which a leader whose disk hangs steps down. It times one entry at a time. The leader
/// steps down if a quorum of followers synced that entry long ago, and it still has not.
///
/// This proves that other replicas would do better. A sole replica therefore never steps down, and
/// neither does a leader whose followers' disks are as slow as its own.
public final class DiskWatchdog {
    /// After the followers have synced an entry, the leader gets this multiple of the time that
    /// they took. Even with equal disks it can finish one sync later than they do, if a sync was
    /// already running when the entry was appended.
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
