package io.kvasir.node.proposer;

import io.kvasir.node.partition.evaluation.LockQueue;

/// A request's permission to wait for locked items.
///
/// @param untilNanos the end of the wait on the monotonic clock
/// @param listener runs when an operation first waits; must not block
public record LockWait(long untilNanos, Runnable listener) {
    /// Leaves half of the caller's time for the response.
    public static LockWait within(long nowNanos, long timeLeftNanos, Runnable listener) {
        return new LockWait(
                nowNanos + Math.min(LockQueue.WAIT_MAX.toNanos(), timeLeftNanos / 2), listener);
    }
}
