package io.kvasir.node.proposer;

import io.kvasir.node.partition.evaluation.LockQueue;

/// A request's permission to wait for locked items.
///
/// @param untilNanos the end of the wait on the monotonic clock
public record LockWait(long untilNanos) {
    /// Leaves half of the caller's time for the response.
    public static LockWait within(long nowNanos, long timeLeftNanos) {
        return new LockWait(nowNanos + Math.min(LockQueue.WAIT_MAX.toNanos(), timeLeftNanos / 2));
    }
}
