package io.kvasir.chaos.demo;

/// A tracker of the longest gap between acknowledged writes while writes are in flight.
final class WriteClock {
    private long lastNanos;
    private long longestNanos;
    private boolean running;

    /// Starts measuring, or resumes after a deliberate pause.
    synchronized void resume(long nowNanos) {
        lastNanos = nowNanos;
        running = true;
    }

    synchronized void acknowledged(long nowNanos) {
        if (running) {
            longestNanos = Math.max(longestNanos, nowNanos - lastNanos);
            lastNanos = nowNanos;
        }
    }

    synchronized void pause() {
        running = false;
    }

    synchronized long longestNanos() {
        return longestNanos;
    }
}
