package io.kvasir.routing.rpc;

/// A detector of unresponsive servers, based on missed deadlines. One short deadline proves
/// nothing; half a second without any response does.
public final class UnresponsiveDetector {
    private static final long HURRIED_NANOS = 100_000_000;
    private static final long SILENT_NANOS = 500_000_000;

    private volatile long respondedNanos;

    /// When the first unanswered call began, and when the last one timed out.
    private long firstNanos;

    private long lastNanos;

    /// @param nowNanos from the same clock as all later times
    public UnresponsiveDetector(long nowNanos) {
        respondedNanos = nowNanos;
        firstNanos = nowNanos;
        lastNanos = nowNanos;
    }

    /// Records a response, successful or not.
    public void onResponse(long nowNanos) {
        respondedNanos = nowNanos;
    }

    /// Records a missed deadline.
    ///
    /// @param startNanos when the call began
    /// @return whether the server is unresponsive
    public synchronized boolean missed(long startNanos, long nowNanos) {
        if (nowNanos - startNanos < HURRIED_NANOS) {
            return false;
        }
        if (firstNanos - respondedNanos <= 0 || startNanos - lastNanos > SILENT_NANOS) {
            firstNanos = startNanos;
        }
        lastNanos = nowNanos;
        return firstNanos - respondedNanos > 0 && nowNanos - firstNanos >= SILENT_NANOS;
    }
}
