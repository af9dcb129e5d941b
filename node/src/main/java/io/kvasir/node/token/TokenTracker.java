package io.kvasir.node.token;

import io.kvasir.model.Bytes;
import io.kvasir.node.pacing.BackgroundPacer;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.partition.transaction.TransactionId;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The observer of one replica's token space. Followers time the arrival of records too, so a new
/// leader can delete at once what has expired.
public final class TokenTracker {
    private final RecentArrivals arrivals = new RecentArrivals();
    private final LongSupplier nanos;
    private final Semaphore memory;
    private final BackgroundPacer pacer;
    private volatile @Nullable TokenSweep sweep;
    private boolean closed;

    /// @param nanos the monotonic clock
    /// @param memory the bytes that the node has left for the keys of unexpired records
    public TokenTracker(LongSupplier nanos, Semaphore memory, BackgroundPacer pacer) {
        this.nanos = nanos;
        this.memory = memory;
        this.pacer = pacer;
    }

    /// Records that the store has unknown contents: at first, and after a snapshot.
    public void onLoaded() {
        arrivals.addUnknown(nanos.getAsLong());
    }

    /// Records an entry that is in the store, and not yet in the partition's state.
    public void onApplied(List<Mutation> mutations) {
        long expiryMsMin = Long.MAX_VALUE;
        for (Mutation mutation : mutations) {
            if (mutation instanceof Mutation.Put(Bytes key, Bytes value)
                    && Space.TOKEN.holds(key)) {
                expiryMsMin = Math.min(expiryMsMin, onWritten(key, value));
            }
        }
        if (expiryMsMin != Long.MAX_VALUE) {
            arrivals.add(expiryMsMin, nanos.getAsLong());
        }
    }

    /// @return the record's expiry time
    private long onWritten(Bytes key, Bytes value) {
        try {
            long expiresAtMs = Maintenance.expiresAtMs(key, value);
            TokenSweep current = sweep;
            if (current != null) {
                current.onWritten(key, value, expiresAtMs);
            }
            return expiresAtMs;
        } catch (CorruptionException e) {
            // A corrupt record must not stop the replica from applying its log. It counts as never
            // expiring, and the next read of it quarantines the replica.
            return Long.MAX_VALUE;
        }
    }

    /// The highest expiry time of the records that may be deleted.
    ///
    /// `arrivals` covers only records that were applied. Those still in flight are protected by the
    /// leader's clock, which dated them. A merge brings in records that another clock dated, so
    /// nothing is deleted during one. Nor is anything deleted while a split is pending, because its
    /// child must start with the same records on every node.
    private long horizonMs(PartitionState state, long leaderMs) {
        return state.merging().isPresent() || !state.pendingSplits().isEmpty()
                ? Long.MIN_VALUE
                : Math.min(leaderMs, arrivals.horizonMs(nanos.getAsLong()));
    }

    /// Does the work that is due, if any. Blocks on disk I/O; single-threaded.
    public void sweep(TokenLeader leader) {
        TokenSweep current = sweepOf(leader.term());
        if (current != null) {
            current.run(leader);
        }
    }

    private synchronized @Nullable TokenSweep sweepOf(long term) {
        TokenSweep current = sweep;
        if (!closed && (current == null || current.term != term)) {
            onFollowing();
            sweep = new TokenSweep(term, new ExpirySchedule(memory), this::horizonMs, pacer);
        }
        return sweep;
    }

    /// The abandoned transactions that the last sweep found.
    public List<TransactionId> abandoned() {
        TokenSweep current = sweep;
        return current == null ? List.of() : current.abandoned();
    }

    /// Frees the memory that only a leader needs.
    public synchronized void onFollowing() {
        TokenSweep current = sweep;
        sweep = null;
        if (current != null) {
            current.close();
        }
    }

    public synchronized void close() {
        closed = true;
        onFollowing();
    }
}
