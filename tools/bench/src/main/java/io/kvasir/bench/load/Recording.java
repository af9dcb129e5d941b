package io.kvasir.bench.load;

import io.kvasir.client.TransactionCanceledException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/// A recorder of callers' latencies and errors, read window by window without stopping them.
public final class Recording {
    /// Longer latencies are clamped to this value.
    private static final long LATENCY_MICROS_MAX = TimeUnit.MINUTES.toMicros(5);

    private static final int SIGNIFICANT_DIGITS = 3;

    private final Recorder latencies = new Recorder(LATENCY_MICROS_MAX, SIGNIFICANT_DIGITS);
    private final LongAdder errors = new LongAdder();
    private final LongAdder cancelled = new LongAdder();
    private final AtomicReference<String> lastError = new AtomicReference<>("");

    public void done(long nanos) {
        latencies.recordValue(Math.min(LATENCY_MICROS_MAX, TimeUnit.NANOSECONDS.toMicros(nanos)));
    }

    public void failed(Throwable failure) {
        errors.increment();
        if (failure instanceof TransactionCanceledException) {
            cancelled.increment();
        }
        lastError.set(failure.getClass().getSimpleName() + ": " + failure.getMessage());
    }

    /// Returns the latencies recorded since the last call, in microseconds.
    Histogram takeLatencies() {
        return latencies.getIntervalHistogram();
    }

    long takeErrors() {
        return errors.sumThenReset();
    }

    long takeCancelled() {
        return cancelled.sumThenReset();
    }

    /// The error of the last failed operation; empty if none failed.
    public String lastError() {
        return lastError.get();
    }
}
