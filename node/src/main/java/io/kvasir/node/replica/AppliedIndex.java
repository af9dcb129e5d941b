package io.kvasir.node.replica;

import io.kvasir.runtime.time.Timers;
import java.util.concurrent.CompletableFuture;

/// A replica's applied index, with futures that wait for it to advance.
final class AppliedIndex {
    private final ConditionWaiters waiting = new ConditionWaiters();
    private volatile long index;

    long get() {
        return index;
    }

    void set(long applied) {
        index = applied;
        waiting.changed();
    }

    /// @return true once `least` is applied; false on timeout
    CompletableFuture<Boolean> reaches(long least, long nanosMax, Timers timers) {
        return waiting.until(() -> index >= least, nanosMax, timers);
    }
}
