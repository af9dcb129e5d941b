package io.kvasir.node.service;

import java.util.concurrent.locks.LockSupport;

/// A blocking rate limiter in bytes per second, shared by all callers.
final class Throttle {
    private static final double NANOS_PER_SECOND = 1e9;

    /// The maximum unused allowance that carries over as a burst.
    private static final long SLACK_NANOS = 200_000_000;

    private volatile double nanosPerByte;
    private long freeAtNanos;

    Throttle(long bytesPerSecond) {
        setRate(bytesPerSecond);
        freeAtNanos = System.nanoTime();
    }

    void setRate(long bytesPerSecond) {
        nanosPerByte = NANOS_PER_SECOND / bytesPerSecond;
    }

    void pass(long bytes) {
        long wait;
        synchronized (this) {
            long now = System.nanoTime();
            freeAtNanos = Math.max(freeAtNanos, now - SLACK_NANOS);
            wait = freeAtNanos - now;
            freeAtNanos += (long) (bytes * nanosPerByte);
        }
        if (wait > 0) {
            LockSupport.parkNanos(wait);
        }
    }
}
