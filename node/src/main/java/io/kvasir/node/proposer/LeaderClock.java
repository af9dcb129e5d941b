package io.kvasir.node.proposer;

import io.kvasir.runtime.time.Timers;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The clock by which a leader ages tokens, locks and transaction records: the wall clock at the
/// start of its leadership, advanced by the monotonic clock. A wall clock jump therefore ages
/// nothing. On a node that is still waiting for the cluster time, it starts once that is known.
public final class LeaderClock {
    private final ProposerClock clock;
    private volatile @Nullable Begin begin;
    private volatile boolean leads;

    private record Begin(long nanos, long wallMs) {}

    LeaderClock(ProposerClock clock) {
        this.clock = clock;
    }

    synchronized void start() {
        leads = true;
        beginIfSet();
    }

    private synchronized void beginIfSet() {
        if (leads && begin == null && clock.isSet().getAsBoolean()) {
            begin = new Begin(clock.nanos().getAsLong(), clock.wallMillis().getAsLong());
        }
    }

    synchronized void stop() {
        leads = false;
        begin = null;
    }

    public Timers timers() {
        return clock.timers();
    }

    public long nowMs() {
        if (begin == null && leads) {
            beginIfSet();
        }
        Begin since = begin;
        return since == null
                ? clock.wallMillis().getAsLong()
                : since.wallMs() + passedMs(since.nanos());
    }

    private long passedMs(long sinceNanos) {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanos().getAsLong() - sinceNanos);
    }
}
