package io.kvasir.model.batch;

import java.util.ArrayDeque;

/// The rule for when a sender's next batch may begin beside those in flight (decision 64). Not
/// thread-safe.
///
/// A batch for each request costs too much CPU time under load. One batch at a time is cheap, but
/// makes a request wait for the whole round trip of the batch before it. The pacer spreads a fixed
/// number of batches over each round trip instead, so a request waits for a fraction of one. Under
/// load, round trips get longer, and batches grow with them. It needs no estimate of the round
/// trip, because the oldest batch in flight shows how long one takes at least.
///
/// The next batch may begin:
///
/// - *At once*, while fewer than four requests are in flight. So few have little to share.
/// - *At once* after a *full* batch, which has left requests behind. Waiting cannot fill it more.
/// - Otherwise, *after a gap*: the mean distance that the batches in flight would have if they were
///   as many as a round trip should hold, and at least 1 ms.
/// - *Not at all*, while the limit of full batches is in flight. A backlog then stays in the
///   sender's bounded queue.
///
/// A batch no longer counts once a later one has ended, or after a second. Its receiver may be
/// stuck, and must not delay requests that another one can serve.
///
/// Example: with four batches per round trip of 80 ms, batches begin at 0, 20, 40 and 60 ms. The
/// next may begin 60 / 3 ms after the last, at 80 ms. If the round trip grows, more batches are in
/// flight, and each gap is a third longer than the one before, until there are four again.
public final class BatchPacer {
    /// Nothing waits while fewer requests are in flight.
    public static final int FEW_REQUESTS = 4;

    /// A shorter wait would cost a timer, and collect too few requests.
    public static final long GAP_NANOS_MIN = 1_000_000;

    /// A batch that has been in flight for this long no longer counts.
    public static final long SILENT_NANOS = 1_000_000_000;

    private record Batch(long number, long beganNanos, int requests, boolean full) {}

    private final int batchesPerRoundTrip;
    private final int fullBatchesMax;
    private final ArrayDeque<Batch> inFlight = new ArrayDeque<>(4);
    private long lastNumber;
    private int requests;
    private int fullBatches;
    private boolean hasTimer;
    private long timerNanos;

    /// @param batchesPerRoundTrip at least 2
    public BatchPacer(int batchesPerRoundTrip, int fullBatchesMax) {
        this.batchesPerRoundTrip = batchesPerRoundTrip;
        this.fullBatchesMax = fullBatchesMax;
    }

    /// The time until the next batch may begin, unless one ends earlier; 0 if it may begin now.
    public long waitNanos(long nowNanos) {
        while (!inFlight.isEmpty() && nowNanos - inFlight.getFirst().beganNanos() >= SILENT_NANOS) {
            removeOldest();
        }
        if (inFlight.isEmpty()) {
            return 0;
        }
        long oldestNanos = inFlight.getFirst().beganNanos();
        if (fullBatches >= fullBatchesMax) {
            return oldestNanos + SILENT_NANOS - nowNanos;
        }
        Batch latest = inFlight.getLast();
        if (requests < FEW_REQUESTS || latest.full()) {
            return 0;
        }
        long gapNanos = (latest.beganNanos() - oldestNanos) / (batchesPerRoundTrip - 1);
        return Math.max(0, latest.beganNanos() + Math.max(GAP_NANOS_MIN, gapNanos) - nowNanos);
    }

    /// Whether the sender must set a timer for the end of a wait, because none that it has set will
    /// fire by then.
    public boolean needsTimer(long nowNanos, long waitNanos) {
        long leftNanos = timerNanos - nowNanos;
        if (hasTimer && leftNanos > 0 && leftNanos <= waitNanos) {
            return false;
        }
        hasTimer = true;
        timerNanos = nowNanos + waitNanos;
        return true;
    }

    /// @param size the number of requests. A batch without any counts as one.
    /// @return the batch's number, for [#end]
    public long begin(long nowNanos, int size, boolean full) {
        Batch batch = new Batch(++lastNumber, nowNanos, Math.max(1, size), full);
        inFlight.add(batch);
        requests += batch.requests();
        fullBatches += full ? 1 : 0;
        return batch.number();
    }

    /// Stops counting this batch and all earlier ones.
    public void end(long number) {
        while (!inFlight.isEmpty() && inFlight.getFirst().number() <= number) {
            removeOldest();
        }
    }

    private void removeOldest() {
        Batch oldest = inFlight.removeFirst();
        requests -= oldest.requests();
        fullBatches -= oldest.full() ? 1 : 0;
    }

    /// Whether no batch counts as in flight.
    public boolean isIdle() {
        return inFlight.isEmpty();
    }
}
