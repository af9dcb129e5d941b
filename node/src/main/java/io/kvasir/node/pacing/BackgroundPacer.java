package io.kvasir.node.pacing;

import io.kvasir.runtime.time.Timers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/// The controller that slows a node's background work down while its clients' requests are slow
/// (decision 23). Thread-safe.
///
/// Compactions, snapshots, backfills and sweeps compete with requests for the disk and the
/// processors. A fixed rate would be too high for a busy node and needlessly low for an idle one.
/// The pacer keeps one *share* of full speed for all background work, between 1/16 and 1. When the
/// share is read, and at most every 100 ms, it is adjusted by the requests since the last
/// adjustment:
///
/// - *Slow*: more than 2% of them took over 10 ms. The share halves.
/// - *Fast*: at most 2% did. The share grows by a quarter.
/// - *Idle*: there were none. The share returns to 1.
///
/// A task keeps to its share by pausing after each step, in proportion to the time that the step
/// took.
///
/// Pauses are not enough for work that writes log entries in bulk, because a request waits for the
/// whole entry before it. Restores, imports and backfills therefore also take small steps while
/// there are clients ([#hasClients]). Their entries load the followers too, so the clients of the
/// *peers* count as well: the nodes that share a partition with this one. Heartbeats carry their
/// shares.
///
/// Distance is no reason to slow down, because background work does not cause it. A request that
/// needs a quorum may therefore take two round trips to the nearest peer longer before it is slow:
/// its own, and one that is in flight when it arrives. The small steps also grow with that round
/// trip ([#stepScale]), or each job would write only one of them per commit.
///
/// Invariants:
///
/// - Each kind of work gets at least the minimum of its [Priority], so none starves on a node that
///   is slow for other reasons.
/// - No pause is longer than 500 ms.
///
/// Example: a backfill runs at full speed, and requests become slow. After two adjustments the
/// share is 1/4, so the backfill pauses for 6 ms after each 2 ms of work. Two more bring the share
/// down to 1/16. That slows compactions further, but the backfill stays at its minimum of 1/4. Once
/// requests are fast again, it takes 13 adjustments, or 1.3 s at best, to return to full speed.
public final class BackgroundPacer implements AutoCloseable {
    static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// Clients are slowed down if more than one in this many requests is slow.
    private static final int SLOW_ONE_IN = 50;

    private static final double RECOVERY = 1.25;

    /// The longest pause. Pauses are proportional to a step's duration, and a step that merely
    /// waited, for example for an election, would otherwise cause a very long one.
    private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    /// The longest that a scan keeps a processor between two pauses.
    static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /// How long a request, or the peers' share, counts as a sign of clients. It spans a lost
    /// heartbeat.
    static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// The part of a round trip for which a small step grows by its usual size. It is about the
    /// time of a commit between nearby nodes.
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final int STEP_SCALE_MAX = 16;

    /// The range of the share for a kind of work.
    public enum Priority {
        /// Durability or disk space depends on it: snapshots and change logs.
        HIGH(1 / 2.0, 1),
        /// Someone waits for it: expiry, backfills and backups.
        NORMAL(1 / 4.0, 1),
        /// Restores and imports, which also keep to the share of the peers.
        FILL(1 / 4.0, 1),
        /// Compactions, whose rate limiter adds what writes need.
        COMPACTION(1 / 16.0, 1),
        /// It only improves statistics.
        LOW(1 / 16.0, 1 / 4.0);

        private final double min;
        private final double max;

        Priority(double min, double max) {
            this.min = min;
            this.max = max;
        }
    }

    private final LongSupplier nanos;
    private final Timers timers;
    private final LongAdder requests = new LongAdder();
    private final LongAdder slow = new LongAdder();
    private final LongAdder timed = new LongAdder();
    private final LongAdder timedNanos = new LongAdder();
    private long meanNanos;
    private long meanSinceNanos;
    private long updatedNanos;
    private double share = 1;
    private long requestedNanos;
    private double peerShare;
    private long peerShareNanos;
    private volatile long roundTripNanos;
    private volatile boolean closed;

    /// @param nanos the monotonic clock
    public BackgroundPacer(LongSupplier nanos, Timers timers) {
        this.nanos = nanos;
        this.timers = timers;
        this.updatedNanos = nanos.getAsLong();
        this.meanSinceNanos = updatedNanos;
        this.requestedNanos = updatedNanos - RECENT_NANOS;
    }

    /// Records the latency of a client's request for single items.
    public void observe(long latencyNanos) {
        observe(latencyNanos, SLOW_NANOS);
    }

    /// Like [#observe(long)], for a write or a strong read.
    public void observeWithQuorum(long latencyNanos) {
        observe(latencyNanos, SLOW_NANOS + 2 * roundTripNanos);
    }

    private void observe(long latencyNanos, long slowNanos) {
        requests.increment();
        timed.increment();
        timedNanos.add(latencyNanos);
        if (latencyNanos > slowNanos) {
            slow.increment();
        }
    }

    /// Returns the mean request latency of the last completed period, or 0 if it had no requests. A
    /// call ends the current period if that has lasted at least half a second.
    public synchronized long meanLatencyNanos() {
        long now = nanos.getAsLong();
        if (now - meanSinceNanos >= 5 * INTERVAL_NANOS) {
            meanSinceNanos = now;
            meanNanos = timedNanos.sumThenReset() / Math.max(1, timed.sumThenReset());
        }
        return meanNanos;
    }

    public synchronized double share(Priority priority) {
        long now = adjust();
        boolean followsPeers = priority == Priority.FILL && havePeersClients(now);
        return Math.clamp(
                followsPeers ? Math.min(share, peerShare) : share, priority.min, priority.max);
    }

    /// @return the current time
    private long adjust() {
        long now = nanos.getAsLong();
        if (now - updatedNanos >= INTERVAL_NANOS) {
            updatedNanos = now;
            long all = requests.sumThenReset();
            double factor = slow.sumThenReset() * SLOW_ONE_IN > all ? 0.5 : RECOVERY;
            share = all == 0 ? 1 : Math.clamp(share * factor, Priority.LOW.min, 1);
            requestedNanos = all == 0 ? requestedNanos : now;
        }
        return now;
    }

    /// Returns the share for the peers, or 0 if this node has served no client lately. It leaves
    /// out the peers' own share, which would otherwise circulate for ever.
    public synchronized double reportedShare() {
        return adjust() - requestedNanos < RECENT_NANOS ? share : 0;
    }

    /// @param lowest the lowest share that the peers report; 0 if none reports one
    public synchronized void onPeerShare(double lowest) {
        peerShare = lowest;
        peerShareNanos = nanos.getAsLong();
    }

    /// Whether this node or a peer has served a client lately.
    public synchronized boolean hasClients() {
        return reportedShare() > 0 || havePeersClients(nanos.getAsLong());
    }

    /// @param nearestNanos the best round trip to the nearest peer; 0 if there is none
    public void onRoundTrip(long nearestNanos) {
        roundTripNanos = nearestNanos;
    }

    public long roundTripNanos() {
        return roundTripNanos;
    }

    /// The factor, from 1 to 16, by which the small steps beside clients may be larger. Such a step
    /// then delays a write by the same part of its latency at any distance.
    public int stepScale() {
        return Math.clamp(roundTripNanos / STEP_NANOS, 1, STEP_SCALE_MAX);
    }

    private boolean havePeersClients(long now) {
        return peerShare > 0 && now - peerShareNanos < RECENT_NANOS;
    }

    /// The pause that must follow a step of work.
    public long pauseNanos(Priority priority, long workNanos) {
        return Math.min(PAUSE_NANOS_MAX, (long) (workNanos * (1 / share(priority) - 1)));
    }

    /// Starts to time the steps of a task.
    public Task begin(Priority priority) {
        return new Task(priority);
    }

    /// The pauses of one task. Used by one thread at a time.
    public final class Task {
        private final Priority priority;
        private long resumedNanos = nanos.getAsLong();

        private Task(Priority priority) {
            this.priority = priority;
        }

        /// Blocks for a pause if the task has worked for a slice since the last one.
        ///
        /// @return false if the node is stopping, and the task should end
        public boolean pause() {
            long worked = nanos.getAsLong() - resumedNanos;
            if (worked >= SLICE_NANOS && !closed) {
                LockSupport.parkNanos(pauseNanos(priority, worked));
                resumedNanos = nanos.getAsLong();
            }
            return !closed;
        }

        /// Ends a task of one step without blocking.
        ///
        /// @return completes with `result` after the pause, on a thread that must not block
        public <T> CompletableFuture<T> end(T result) {
            long pause = pauseNanos(priority, nanos.getAsLong() - resumedNanos);
            if (pause == 0) {
                return CompletableFuture.completedFuture(result);
            }
            CompletableFuture<T> paused = new CompletableFuture<>();
            timers.schedule(Duration.ofNanos(pause), () -> paused.complete(result));
            return paused;
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
