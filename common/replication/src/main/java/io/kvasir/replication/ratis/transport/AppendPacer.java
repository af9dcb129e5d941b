package io.kvasir.replication.ratis.transport;

import io.kvasir.model.batch.BatchScope;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// The schedule of the appends to one server that no commit is waiting for (decision 46). They are
/// sent together, once per interval. A group's entries are sent earlier if its faster followers
/// fail to commit them in time.
public final class AppendPacer {
    /// The longest that an entry is held back.
    static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /// A commit is late after this many round trips to this server.
    static final int LATE_ROUND_TRIPS = 2;

    static final long LATE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(2);

    /// The inverse of a new sample's weight in the average round trip.
    private static final int SMOOTHING = 16;

    /// The sender of one group's entries to this server. No method blocks.
    public interface Sender {
        /// The leader's commit index.
        long commitIndex();

        /// Sends the entries that were held back.
        void sendNow();
    }

    /// A timer for tasks that do not block.
    interface Timer {
        void after(long nanos, Runnable task);
    }

    /// The last index that a sender holds back, now and at the previous check.
    private static final class Deferred {
        private long index;
        private long checkedIndex = Long.MIN_VALUE;
    }

    private final Timer timer;
    private final LongSupplier nanoTime;
    private final Map<Sender, Deferred> held = new LinkedHashMap<>();
    private long intervalEndNanos;
    private boolean scheduled;
    private volatile long roundTripNanos;

    AppendPacer(Timer timer, LongSupplier nanoTime) {
        this.timer = timer;
        this.nanoTime = nanoTime;
        this.intervalEndNanos = nanoTime.getAsLong();
    }

    /// The moving average of the time until this server acknowledges entries.
    public long roundTripNanos() {
        return roundTripNanos;
    }

    /// Called by the connection's network thread.
    public void acknowledged(long afterNanos) {
        long average = roundTripNanos;
        roundTripNanos = average == 0 ? afterNanos : average + (afterNanos - average) / SMOOTHING;
    }

    /// Schedules a call of [Sender#sendNow], unless this is the first append after a quiet
    /// interval.
    ///
    /// @param lastIndex the end of the leader's log
    /// @return false if the caller must send the entries itself
    public synchronized boolean hold(Sender sender, long lastIndex) {
        if (!scheduled) {
            long now = nanoTime.getAsLong();
            if (now - intervalEndNanos >= 0) {
                intervalEndNanos = now + INTERVAL_NANOS;
                return false;
            }
            schedule(now);
        }
        held.computeIfAbsent(sender, _ -> new Deferred()).index = lastIndex;
        return true;
    }

    private void schedule(long nowNanos) {
        long late = Math.max(LATE_NANOS_MIN, LATE_ROUND_TRIPS * roundTripNanos);
        timer.after(Math.min(late, intervalEndNanos - nowNanos), this::check);
        scheduled = true;
    }

    private void check() {
        List<Sender> due = takeDue();
        BatchScope.run(() -> due.forEach(Sender::sendNow));
    }

    private synchronized List<Sender> takeDue() {
        long now = nanoTime.getAsLong();
        scheduled = false;
        if (now - intervalEndNanos < 0 && !isAnyLate()) {
            schedule(now);
            return List.of();
        }
        intervalEndNanos = now + INTERVAL_NANOS;
        List<Sender> due = new ArrayList<>(held.keySet());
        held.clear();
        return due;
    }

    /// Whether an entry that was held at the previous check is still not committed.
    private boolean isAnyLate() {
        for (Map.Entry<Sender, Deferred> each : held.entrySet()) {
            Deferred entries = each.getValue();
            if (each.getKey().commitIndex() < entries.checkedIndex) {
                return true;
            }
            entries.checkedIndex = entries.index;
        }
        return false;
    }
}
