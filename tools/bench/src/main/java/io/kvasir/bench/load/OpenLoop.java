package io.kvasir.bench.load;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import java.util.random.RandomGenerator.SplittableGenerator;

/// A load that starts calls at a fixed rate whether or not earlier ones have ended, as independent
/// users do. Latency counts from when a call was due, so it includes time spent waiting for a
/// stalled store or for the in-flight limit (no coordinated omission).
public final class OpenLoop implements Load {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;
    private static final long DUE_POLL_MILLIS = 1;

    private final Call call;
    private final long rate;
    private final Recording recording = new Recording();
    private final Semaphore permits;
    private final ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor();
    private final Thread pacer;

    /// The due times of the calls in flight.
    private final Set<Long> dueInFlight = ConcurrentHashMap.newKeySet();

    /// The due time of the next call to start.
    private volatile long nextDue = System.nanoTime();

    private volatile boolean isEnding;

    private OpenLoop(Call call, long rate, int inFlightMax, SplittableGenerator random) {
        this.call = call;
        this.rate = rate;
        this.permits = new Semaphore(inFlightMax);
        this.pacer = Thread.ofPlatform().name("bench-pacer").unstarted(() -> pace(random));
    }

    /// @param rate calls per second
    /// @param inFlightMax the limit on calls in flight; further calls wait, which adds to their
    ///   latency
    public static OpenLoop start(
            Call call, long rate, int inFlightMax, SplittableGenerator random) {
        if (rate < 1) {
            throw new IllegalArgumentException("rate is " + rate + "; it must be at least 1");
        }
        OpenLoop loop = new OpenLoop(call, rate, inFlightMax, random);
        loop.pacer.start();
        return loop;
    }

    private void pace(SplittableGenerator random) {
        long start = System.nanoTime();
        for (long i = 0; !isEnding; i++) {
            long due = start + dueNanos(i, rate);
            nextDue = due;
            for (long now = System.nanoTime(); now < due; now = System.nanoTime()) {
                LockSupport.parkNanos(due - now);
            }
            permits.acquireUninterruptibly();
            dueInFlight.add(due);
            RandomGenerator own = random.split();
            calls.execute(() -> callOnce(own, due));
        }
    }

    /// Returns a call's due time relative to the first call; exact for any number of calls.
    static long dueNanos(long call, long rate) {
        return call / rate * NANOS_PER_SECOND + call % rate * NANOS_PER_SECOND / rate;
    }

    private void callOnce(RandomGenerator random, long due) {
        try {
            call.run(random);
            recording.done(System.nanoTime() - due);
        } catch (Exception e) {
            if (!isEnding) {
                recording.failed(e);
            }
        } finally {
            dueInFlight.remove(due);
            permits.release();
        }
    }

    @Override
    public Recording recording() {
        return recording;
    }

    @Override
    public void awaitDue(Duration timeout) throws InterruptedException {
        long now = System.nanoTime();
        while ((nextDue - now <= 0 || dueInFlight.stream().anyMatch(due -> due - now <= 0))
                && System.nanoTime() - now < timeout.toNanos()) {
            Thread.sleep(DUE_POLL_MILLIS);
        }
    }

    @Override
    public void close() {
        isEnding = true;
        try {
            pacer.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        calls.close();
    }
}
