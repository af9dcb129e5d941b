package io.kvasir.node.proposer;

import io.kvasir.model.Safeguard;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A node's estimate of the cluster time: the control plane's last report, advanced by the
/// monotonic clock. Timestamps therefore do not jump with the machine's clock, and one fast clock
/// cannot expire items early.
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
                // A new sample would drop the fraction of a millisecond, at every report.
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
