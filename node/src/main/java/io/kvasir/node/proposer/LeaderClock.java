package io.kvasir.node.proposer;

import io.kvasir.runtime.time.Timers;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The clock by which a leader ages tokens, locks and transaction records: the wall clock at the
/// start of its leadership, advanced by the monotonic clock. A wall clock jump therefore ages
/// nothing.
public final class LeaderClock {
    private final ProposerClock clock;
    private volatile @Nullable Begin begin;

    /// @param ownSinceNanos when records with another leader's timestamps last arrived
    private record Begin(long nanos, long wallMs, long ownSinceNanos) {}

    LeaderClock(ProposerClock clock) {
        this.clock = clock;
    }

    synchronized void start() {
        if (begin == null) {
            long nanos = clock.nanos().getAsLong();
            begin = new Begin(nanos, clock.wallMillis().getAsLong(), nanos);
        }
    }

    /// Signals that a merge is copying in records with another leader's timestamps.
    public synchronized void onForeignRecords() {
        Begin since = begin;
        if (since != null) {
            begin = new Begin(since.nanos(), since.wallMs(), clock.nanos().getAsLong());
        }
    }

    synchronized void stop() {
        begin = null;
    }

    public Timers timers() {
        return clock.timers();
    }

    public long nowMs() {
        Begin since = begin;
        return since == null
                ? clock.wallMillis().getAsLong()
                : since.wallMs() + passedMs(since.nanos());
    }

    /// Returns for how long all new records have been timestamped by this clock.
    ///
    /// @return 0 if the replica is not the leader
    public long ownForMs() {
        Begin since = begin;
        return since == null ? 0 : passedMs(since.ownSinceNanos());
    }

    private long passedMs(long sinceNanos) {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanos().getAsLong() - sinceNanos);
    }
}
