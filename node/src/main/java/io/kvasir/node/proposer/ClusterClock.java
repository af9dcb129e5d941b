package io.kvasir.node.proposer;

import io.kvasir.model.Safeguard;
import io.kvasir.proto.internal.v1.ReadClockResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// A node's estimate of the cluster time, which is the median of the nodes' clocks (decision 35).
///
/// A partition's versions are timestamps that only increase. If a leader took them from a machine
/// clock that jumps a day ahead, they would stay ahead for a day, and items would expire a day
/// early. So the node takes the time from the control plane's responses to its heartbeats, and
/// advances it with its monotonic clock.
///
/// A response is already old when it arrives. It shows only that the cluster time lies in an
/// interval: from the reported time, to that time plus the control plane's own lag and the
/// heartbeat's round trip. The clock is in one of these states:
///
/// - *Unset*: there has been no report. Timestamps use the machine's clock. Nothing expires, unless
///   the node has no control plane.
/// - *Restored*: only a report to an earlier process is known. Timestamps still use the machine's
///   clock, and TTL goes no further than that report plus the time since it was restored.
/// - *Guessed*: there has been no report, but peers have sent their machines' clocks
///   ([PeerClocks]). Timestamps use the median. TTL is as in the two states above.
/// - *Set*: the first report has moved the machine's time into its interval. If that time was more
///   than 100 ms past the interval, the estimate began at the interval's start instead. Until the
///   control plane responds, a report can come from a peer, which passes on its own interval.
///
/// Invariants:
///
/// - Once set, the estimate changes only if it lies outside a report's interval, and only to the
///   nearer end. A slow response widens the interval, so it never sets a correct estimate back.
/// - The time for TTL is never later than the machine's clock or the estimate, so one wrong clock
///   cannot delete an item early.
///
/// Example: a response reports 10,000 ms with a lag of at most 20 ms, and its round trip took 30
/// ms. The cluster time is then between 10,000 and 10,050. An estimate of 10,030 is kept. One of
/// 9,900 becomes 10,000, and one of 10,400 becomes 10,050.
public final class ClusterClock {
    /// How far a synchronized clock may be ahead. Such a clock is set back only by its excess, not
    /// by the whole delay of a slow first report.
    private static final long SKEW_MS_MAX = 100;

    private final LongSupplier nanos;
    private final LongSupplier wallMillis;
    private final boolean awaitsControlPlane;
    private volatile @Nullable Sample last;
    private volatile @Nullable Sample guessed;
    private volatile @Nullable Interval reported;
    private volatile boolean hasControlPlaneTime;

    /// Bounds of a time, which advance with the monotonic clock from the moment `nanos`.
    record Interval(long earliestMs, long widthMs, long nanos) {
        /// The interval of a response that has just arrived.
        static Interval of(long reportedMs, long lagMsMax, long requestedNanos, long nowNanos) {
            long roundTripMs =
                    Math.max(0, TimeUnit.NANOSECONDS.toMillis(nowNanos - requestedNanos));
            return new Interval(reportedMs, lagMsMax + roundTripMs, nowNanos);
        }

        long earliestAt(long nowNanos) {
            return earliestMs + TimeUnit.NANOSECONDS.toMillis(nowNanos - nanos);
        }

        long latestAt(long nowNanos) {
            return earliestAt(nowNanos) + widthMs;
        }
    }

    /// @param isRestored whether the sample predates this process, so that its age is unknown
    private record Sample(long clusterMs, long nanos, boolean isRestored) {
        long at(long nowNanos) {
            return clusterMs + TimeUnit.NANOSECONDS.toMillis(nowNanos - nanos);
        }
    }

    /// @param awaitsControlPlane whether there is a control plane; if so, nothing expires before
    ///   its first report
    public ClusterClock(LongSupplier nanos, LongSupplier wallMillis, boolean awaitsControlPlane) {
        this.nanos = nanos;
        this.wallMillis = wallMillis;
        this.awaitsControlPlane = awaitsControlPlane;
    }

    /// Applies the control plane's report, which was accurate at some moment between the request
    /// and now. An existing estimate within that interval is kept, and so is the machine's clock at
    /// first.
    ///
    /// @param clusterMs the control plane's time; 0 if it reported none
    /// @param lagMsMax how far the control plane's time may be behind
    /// @param requestedNanos when the request was sent, by the monotonic clock
    public synchronized void update(long clusterMs, int lagMsMax, long requestedNanos) {
        if (clusterMs > 0) {
            hasControlPlaneTime = true;
            set(
                    Interval.of(
                            clusterMs,
                            Safeguard.CLOCK_LAG.isOff() ? 0 : lagMsMax,
                            requestedNanos,
                            nanos.getAsLong()));
        }
    }

    /// Applies the cluster time that a peer has passed on, unless a better report is known.
    synchronized void borrow(Interval time) {
        Interval known = reported;
        if (!hasControlPlaneTime && (known == null || time.widthMs < known.widthMs)) {
            set(time);
        }
    }

    private void set(Interval time) {
        reported = time;
        Sample before = last;
        if (before == null || before.isRestored()) {
            last = first(time);
            return;
        }
        long now = nanos.getAsLong();
        long known = before.at(now);
        long nearest = Math.clamp(known, time.earliestAt(now), time.latestAt(now));
        // Keep a sample that is right. Samples hold whole milliseconds, so replacing it at every
        // report would lose a fraction each time, and make the clock run slow.
        if (nearest != known) {
            last = new Sample(nearest, now, false);
        }
    }

    /// Moves the machine's time into an interval. If it is implausible, this errs toward the past,
    /// which the next report corrects.
    private Sample first(Interval time) {
        long now = nanos.getAsLong();
        long own = wallMillis.getAsLong();
        long earliest = time.earliestAt(now);
        long latest = time.latestAt(now);
        return new Sample(
                own <= latest + SKEW_MS_MAX ? Math.clamp(own, earliest, latest) : earliest,
                now,
                false);
    }

    /// Takes timestamps from the median of the machine's clock and those of its peers, until there
    /// is a report. Of two middle values it takes the earlier, as the control plane does. A clock
    /// that is behind the restored report is wrong, and counts only if all are.
    synchronized void guess(Collection<Interval> peers) {
        long now = nanos.getAsLong();
        List<Interval> all = new ArrayList<>(peers);
        all.add(new Interval(wallMillis.getAsLong(), 0, now));
        Sample restored = last;
        List<Interval> plausible =
                all.stream()
                        .filter(clock ->
                                restored == null || clock.latestAt(now) >= restored.clusterMs)
                        .toList();
        List<Interval> clocks = plausible.isEmpty() ? all : plausible;
        long earliest = median(clocks.stream().mapToLong(clock -> clock.earliestAt(now)));
        long latest = median(clocks.stream().mapToLong(clock -> clock.latestAt(now)));
        guessed = first(new Interval(earliest, latest - earliest, now));
    }

    private static long median(LongStream values) {
        long[] sorted = values.sorted().toArray();
        return sorted[(sorted.length - 1) / 2];
    }

    /// Whether timestamps rest on more than the machine's own clock.
    boolean isChecked() {
        return reported != null || guessed != null;
    }

    boolean hasControlPlaneTime() {
        return hasControlPlaneTime;
    }

    /// Returns the time for a peer: the interval of the last report, or else the machine's clock.
    /// It is never an estimate or a guess, whose errors would add up from node to node.
    public ReadClockResponse reading() {
        Interval time = reported;
        ReadClockResponse.Builder reading = ReadClockResponse.newBuilder();
        if (time == null) {
            return reading.setNowMs(wallMillis.getAsLong()).build();
        }
        return reading.setNowMs(time.earliestAt(nanos.getAsLong()))
                // One more for the fraction of a millisecond that the time has lost.
                .setLagMsMax(time.widthMs + 1)
                .setIsClusterTime(true)
                .build();
    }

    /// Restores the time that the control plane reported to an earlier process of this node.
    ///
    /// @param clusterMs 0 if unknown
    public void restore(long clusterMs) {
        if (clusterMs > 0) {
            last = new Sample(clusterMs, nanos.getAsLong(), true);
        }
    }

    /// Returns the time for timestamps, in milliseconds since 1970. Uses the guess or the machine's
    /// clock until the first report, so that the cluster can serve without a control plane.
    public long millis() {
        Sample sample = last;
        if (sample == null || sample.isRestored()) {
            sample = guessed;
        }
        return sample == null ? wallMillis.getAsLong() : sample.at(nanos.getAsLong());
    }

    /// Returns how far the machine's clock is ahead of [#millis]; negative if it is behind.
    public long offsetMillis() {
        return wallMillis.getAsLong() - millis();
    }

    /// Returns the time for TTL and stream retention, in seconds since 1970, or 0 if unknown. It is
    /// the lesser of the cluster time and the machine's clock, because deletion is irreversible.
    public long ttlSeconds() {
        long own = wallMillis.getAsLong();
        Sample sample = last;
        if (sample == null) {
            return awaitsControlPlane ? 0 : TimeUnit.MILLISECONDS.toSeconds(own);
        }
        return TimeUnit.MILLISECONDS.toSeconds(Math.min(own, sample.at(nanos.getAsLong())));
    }
}
