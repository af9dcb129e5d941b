package io.kvasir.bench.load;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/// A generator of puts that can offer more than a cluster accepts. It never retries, so the offered
/// rate is exactly the requested one. One thread at a time may use it.
public abstract class Flood implements AutoCloseable {
    /// A put that succeeds later than this does not count as goodput.
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// The puts that `send` starts.
    static final int BURST = 32;

    private static final long PAUSE_NANOS = 500_000;
    private static final double NANOS_PER_SECOND = 1e9;

    private final Recording outcomes = new Recording();
    private final LongAdder throttled = new LongAdder();

    /// The puts of one interval.
    ///
    /// @param sent per second, the offered puts that the connections let through to a router
    /// @param throttled per second
    /// @param others the successful puts, and as errors those that failed otherwise or too late
    public record Rates(double sent, double throttled, Window others) {
        public double succeeded() {
            return others.operationsPerSecond();
        }

        public double failed() {
            return others.errors() * NANOS_PER_SECOND / others.time().toNanos();
        }
    }

    /// Starts `BURST` puts, unless the connections cannot take them.
    abstract boolean send();

    abstract int inFlight();

    @Override
    public abstract void close();

    final void succeeded(long nanos) {
        if (nanos > TIMEOUT.toNanos()) {
            failed("a reply came too late");
        } else {
            outcomes.done(nanos);
        }
    }

    final void throttled() {
        throttled.increment();
    }

    final void failed(String error) {
        outcomes.failed(new IOException(error));
    }

    /// Keeps a fixed number of puts in flight (closed loop).
    public Rates saturate(int inFlight, Duration time) {
        long start = begin();
        long sent = 0;
        while (System.nanoTime() - start < time.toNanos()) {
            if (inFlight() < inFlight && send()) {
                sent += BURST;
            } else {
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
        return end(start, sent);
    }

    /// Offers puts at a fixed rate (open loop). Those that no connection can take are dropped.
    public Rates offer(double perSecond, Duration time) {
        long start = begin();
        long offered = 0;
        long sent = 0;
        for (long passed = 0; passed < time.toNanos(); passed = System.nanoTime() - start) {
            if (offered < perSecond * passed / NANOS_PER_SECOND) {
                offered += BURST;
                sent += send() ? BURST : 0;
            } else {
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
        return end(start, sent);
    }

    /// Waits until the puts in flight have ended, or are long past their deadline.
    public void drain() {
        long start = System.nanoTime();
        while (inFlight() > 0 && System.nanoTime() - start < 2 * TIMEOUT.toNanos()) {
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /// The error of the last failed put.
    public String lastError() {
        return outcomes.lastError();
    }

    private long begin() {
        var _ = Window.of(outcomes, Duration.ZERO);
        throttled.reset();
        return System.nanoTime();
    }

    private Rates end(long startNanos, long sent) {
        Duration time = Duration.ofNanos(System.nanoTime() - startNanos);
        double seconds = time.toNanos() / NANOS_PER_SECOND;
        return new Rates(sent / seconds, throttled.sum() / seconds, Window.of(outcomes, time));
    }
}
