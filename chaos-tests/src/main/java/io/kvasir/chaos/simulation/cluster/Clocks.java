package io.kvasir.chaos.simulation.cluster;

import io.kvasir.node.proposer.ProposerClock;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/// The nodes' clocks, which can be skewed and can skip idle time.
public class Clocks {
    public final Simulation simulation;
    private final Map<String, Integer> skewsMs = new HashMap<>();
    private long aheadMsMax;
    private long behindMsMax;
    private Duration skipped = Duration.ZERO;

    public Clocks(Simulation simulation) {
        this.simulation = simulation;
    }

    /// The true time.
    public final Instant now() {
        return simulation.clock().instant().plus(skipped);
    }

    /// Advances all clocks without running the events of that time.
    public final void skip(Duration idle) {
        skipped = skipped.plus(idle);
    }

    /// Sets how far a node's time is ahead of the true time.
    public void skew(String node, int aheadMs) {
        skewsMs.put(node, aheadMs);
        aheadMsMax = Math.max(aheadMsMax, aheadMs);
        behindMsMax = Math.max(behindMsMax, -aheadMs);
    }

    /// The most that any node's time has been ahead.
    public final long aheadMsMax() {
        return aheadMsMax;
    }

    /// The most that any node's time has been behind.
    public final long behindMsMax() {
        return behindMsMax;
    }

    /// The most by which the versions of two partitions can have been apart.
    public final long spreadMsMax() {
        return aheadMsMax + behindMsMax;
    }

    public ProposerClock of(String node) {
        return new ProposerClock(this::nanos, () -> skewedMillis(node));
    }

    public final long nanos() {
        return simulation.nanoTime() + skipped.toNanos();
    }

    protected final long skewedMillis(String node) {
        return now().toEpochMilli() + skewsMs.getOrDefault(node, 0);
    }
}
