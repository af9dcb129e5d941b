package io.kvasir.control.reconcile;

import io.kvasir.control.observed.ControlPlanePoll;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.Observed;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.placement.plan.ZonePolicy;
import io.kvasir.control.state.ClusterState;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.replication.Leadership;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// The holder of the leader's observed state. It is reset on each election, because earlier reports
/// are stale.
public final class LiveCluster {
    private final ConsumedUnits consumed = new ConsumedUnits();
    private final Scrubs scrubs = new Scrubs();
    private final Supplier<ClusterState> state;
    private final Duration silenceMax;
    private final LongSupplier nanoClock;
    private final InstantSource wallClock;
    private final ZonePolicy zones;
    private final AtomicReference<Observed> observed;
    private volatile boolean leading;

    public LiveCluster(
            Supplier<ClusterState> state,
            Duration silenceMax,
            LongSupplier nanoClock,
            InstantSource wallClock,
            ZonePolicy zones) {
        this.zones = zones;
        this.state = state;
        this.silenceMax = silenceMax;
        this.nanoClock = nanoClock;
        this.wallClock = wallClock;
        this.observed = new AtomicReference<>(Observed.since(nanoClock.getAsLong()));
    }

    public void onLeadership(Leadership leadership) {
        if (leadership.ready() && !leading) {
            forgetReports();
        }
        leading = leadership.ready();
    }

    /// Starts observing again, so that no node counts as dead before it could report.
    public void forgetReports() {
        observed.set(Observed.since(nanoClock.getAsLong()));
    }

    public boolean isLeading() {
        return leading;
    }

    public long nowNanos() {
        return nanoClock.getAsLong();
    }

    public void recordReport(NodeReport report) {
        observed.updateAndGet(known -> known.with(report));
    }

    public void recordControlPlanes(ControlPlanePoll poll) {
        observed.updateAndGet(known -> known.withControlPlanes(poll));
    }

    /// Renews the verdict on slow nodes.
    public void judgeNodes(boolean avoidsSlow) {
        List<NodeId> resting = snapshot().inMaintenance();
        observed.updateAndGet(known -> known.judged(nowNanos(), silenceMax, avoidsSlow, resting));
    }

    public ClusterSnapshot snapshot() {
        return new ClusterSnapshot(
                state.get(),
                observed.get(),
                nanoClock.getAsLong(),
                silenceMax,
                wallClock.instant(),
                zones);
    }

    public ConsumedUnits consumed() {
        return consumed;
    }

    public Scrubs scrubs() {
        return scrubs;
    }
}
