package io.kvasir.node.proposer;

import io.kvasir.model.Safeguard;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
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
/// - *Set*: the first report has moved the machine's time into its interval. If that time was more
///   than 100 ms past the interval, the estimate began at the interval's start instead.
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

    /// Applies a time report, which was accurate at some moment between the request and now. An
    /// existing estimate within that interval is kept, and so is the machine's clock at first.
    ///
    /// @param clusterMs the control plane's time; 0 if it reported none
    /// @param lagMsMax how far the control plane's time may be behind
    /// @param requestedNanos when the request was sent, by the monotonic clock
    public void update(long clusterMs, int lagMsMax, long requestedNanos) {
        if (clusterMs <= 0) {
            return;
        }
        long now = nanos.getAsLong();
        long latest =
                clusterMs
                        + (Safeguard.CLOCK_LAG.isOff() ? 0 : lagMsMax)
                        + Math.max(0, TimeUnit.NANOSECONDS.toMillis(now - requestedNanos));
        Sample before = last;
        long known;
        if (before == null || before.isRestored()) {
            long own = wallMillis.getAsLong();
            // Without a plausible estimate, err toward the past, which the next report corrects.
            known = own <= latest + SKEW_MS_MAX ? own : clusterMs;
        } else {
            known = before.at(now);
            if (clusterMs <= known && known <= latest) {
                // Keep the old sample. Samples hold whole milliseconds, so replacing it at every
                // report would lose a fraction each time, and make the clock run slow.
                return;
            }
        }
        last = new Sample(Math.clamp(known, clusterMs, latest), now, false);
    }

    /// Restores the time that the control plane reported to an earlier process of this node.
    ///
    /// @param clusterMs 0 if unknown
    public void restore(long clusterMs) {
        if (clusterMs > 0) {
            last = new Sample(clusterMs, nanos.getAsLong(), true);
        }
    }

    /// Returns the time for timestamps, in milliseconds since 1970. Uses the machine's clock until
    /// the first report, so that the cluster can serve without a control plane.
    public long millis() {
        Sample sample = last;
        return sample == null || sample.isRestored()
                ? wallMillis.getAsLong()
                : sample.at(nanos.getAsLong());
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
