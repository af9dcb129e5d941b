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
