package io.kvasir.chaos.simulation.feature;

import io.kvasir.chaos.simulation.cluster.Clocks;
import io.kvasir.node.proposer.ClusterClock;
import io.kvasir.node.proposer.ProposerClock;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/// The real [ClusterClock] of each node. The skews apply to the cluster time that nodes receive.
class ClusterClocks extends Clocks {
    private final Map<String, ClusterClock> clocks = new TreeMap<>();
    private final Map<String, Duration> machineErrors = new TreeMap<>();

    ClusterClocks(Simulation simulation) {
        super(simulation);
    }

    @Override
    public ProposerClock of(String node) {
        ClusterClock clock = report(node);
        return new ProposerClock(this::nanos, clock::millis, clock::ttlSeconds);
    }

    @Override
    public void skew(String node, int aheadMs) {
        super.skew(node, aheadMs);
        report(node);
    }

    /// Sets how far the clock of a node's machine is ahead.
    void setMachineError(String node, Duration ahead) {
        machineErrors.put(node, ahead);
    }

    private long machineMillis(String node) {
        return now().plus(machineErrors.getOrDefault(node, Duration.ZERO)).toEpochMilli();
    }

    private ClusterClock report(String node) {
        ClusterClock clock =
                clocks.computeIfAbsent(
                        node, _ -> new ClusterClock(this::nanos, () -> machineMillis(node), true));
        clock.update(skewedMillis(node), 0, nanos());
        return clock;
    }
}
