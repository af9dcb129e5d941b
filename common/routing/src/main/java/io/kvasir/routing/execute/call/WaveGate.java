package io.kvasir.routing.execute.call;

import io.kvasir.model.batch.BatchScope;
import io.kvasir.routing.rpc.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// A barrier that holds one table's requests and releases them together, as a *wave*, while that
/// raises throughput (decision 47).
///
/// Many applications have a fixed number of callers, each of which waits for its response before it
/// sends again. When their keys are in different partitions, they drift apart, so every batch holds
/// only a few of them. The gate holds requests until the callers of the previous wave have sent
/// again. They then share calls, log entries and disk syncs.
///
/// That helps only if callers return quickly and CPU time is scarce, which cannot be known in
/// advance. [ThroughputTrials] therefore tries both settings from time to time, and keeps waves
/// only if they raise throughput by 10%. The gate is in one of these states:
///
/// - *Off*: requests pass at once. A trial of waves can begin while 16 to 512 requests are in
///   flight.
/// - *Holding*: requests wait until 15/16 of the callers have sent one, or until a timeout. The
///   number of callers is the most requests that were held or in flight at once since the last
///   wave.
/// - *Releasing*: the wave is complete, and is sent when the current batch scope ends. The gate
///   then holds requests for the next one.
///
/// Invariants:
///
/// - The timeout is twice the time that the callers recently took for one request each, and never
///   more than 100 ms.
/// - Waves end at once after three timeouts in a row, or with fewer than 16 callers. They also end
///   if the callers grow fourfold or beyond 1,024, which shows that requests arrive regardless of
///   responses.
///
/// Example: 64 callers write to eight partitions. While waves are on, the gate holds their writes
/// until 60 have arrived, and each partition gets seven or eight of them in one batch. If one
/// partition stalls, more and more callers wait for it, and the waves no longer fill. After three
/// timeouts the gate turns off, so that it does not delay the other partitions' writes.
final class WaveGate {
    /// The longest that a request is held.
    static final long WAIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    /// Fewer callers have little to share.
    static final int CALLERS_MIN = 16;

    /// More callers fill their batches anyway.
    static final int CALLERS_MAX = 1024;

    /// A wave does not wait for the last 1/`STRAGGLERS_PART` of its callers.
    private static final int STRAGGLERS_PART = 16;

    /// Throughput is measured over at least this many requests of each caller.
    private static final int PERIOD_WAVES = 8;

    /// Waves end after this many timeouts in a row.
    static final int TIMEOUTS_MAX = 3;

    private final Timer timer;
    private final LongSupplier nanoTime;
    private final ThroughputTrials trials;
    private List<Runnable> deferred = new ArrayList<>();

    /// The requests that have entered and not left, including those that are held.
    private int present;

    /// The highest `present` since the last wave began: the number of callers to wait for.
    private int callers;

    /// More callers than this mean that requests arrive regardless of responses.
    private int callersMax;

    private int timeouts;

    /// Identifies the next wave, so that stale timers are ignored.
    private long wave;

    private boolean releasing;

    WaveGate(Timer timer, LongSupplier nanoTime) {
        this.timer = timer;
        this.nanoTime = nanoTime;
        this.trials = new ThroughputTrials(nanoTime.getAsLong());
    }

    /// Registers a request. [#leave] must follow when it ends.
    ///
    /// @param send sends the request as part of a wave
    /// @return false if the request is not held, and the caller must send it
    boolean enter(Runnable send) {
        long next;
        long waitNanos;
        boolean complete;
        synchronized (this) {
            present++;
            if (deferred.isEmpty() && !usesWaves()) {
                return false;
            }
            callers = Math.max(callers, present);
            if (callers > callersMax) {
                trials.abandon(nanoTime.getAsLong());
            }
            deferred.add(send);
            next = wave;
            // A wave that takes twice as long as its callers took before cannot pay off.
            waitNanos =
                    deferred.size() == 1
                            ? Math.min(WAIT_NANOS_MAX, trials.nanosFor(2 * callers))
                            : 0;
            complete = completes();
        }
        if (complete) {
            BatchScope.defer(() -> release(next));
        } else if (waitNanos > 0) {
            releaseAfter(waitNanos, next);
        }
        return true;
    }

    /// Call before the request's caller gets its response.
    synchronized void leave() {
        present--;
        trials.completed();
    }

    private boolean usesWaves() {
        boolean before = trials.isOn();
        trials.advance(
                nanoTime.getAsLong(),
                PERIOD_WAVES * (before ? callers : present),
                present >= CALLERS_MIN && present <= CALLERS_MAX / 2);
        if (trials.isOn() && !before) {
            callers = present;
            callersMax = Math.min(CALLERS_MAX, 4 * present);
            timeouts = 0;
        }
        return trials.isOn();
    }

    /// Returns true once per wave, when it has nothing more to wait for.
    private boolean completes() {
        if (releasing) {
            return false;
        }
        releasing = !trials.isOn() || deferred.size() >= callers - callers / STRAGGLERS_PART;
        return releasing;
    }

    private void releaseAfter(long nanos, long which) {
        try {
            timer.after(nanos, () -> release(which));
        } catch (RejectedExecutionException closing) {
            release(which);
        }
    }

    private void release(long which) {
        List<Runnable> released;
        synchronized (this) {
            if (which != wave) {
                return;
            }
            timeouts = releasing ? 0 : timeouts + 1;
            if (timeouts == TIMEOUTS_MAX || callers < CALLERS_MIN) {
                trials.abandon(nanoTime.getAsLong());
            }
            released = deferred;
            deferred = new ArrayList<>(released.size());
            callers = present;
            releasing = false;
            wave++;
        }
        BatchScope.run(() -> released.forEach(Runnable::run));
    }
}
