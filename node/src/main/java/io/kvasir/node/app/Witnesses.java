package io.kvasir.node.app;

import io.kvasir.model.cluster.Level;
import io.kvasir.proto.internal.v1.AgeExchange;
import io.kvasir.proto.internal.v1.WitnessGrpc;
import io.kvasir.replication.age.AgeLedger;
import io.kvasir.routing.ControlPlaneCalls;
import java.time.Duration;
import java.util.function.Supplier;

/// A node's exchange of disk ages with every control plane, leader or not. They know that this disk
/// went back in time even if the other replicas were off, and the nodes know it of theirs.
final class Witnesses implements AutoCloseable {
    /// The pause between calls of [#tick].
    static final Duration TICK = Duration.ofSeconds(1);

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int TICKS_PER_EXCHANGE = 5;

    private final AgeLedger ages;
    private final ControlPlaneCalls controlPlanes;
    private final Supplier<Level> level;
    private int ticksLeft;

    Witnesses(AgeLedger ages, ControlPlaneCalls controlPlanes, Supplier<Level> level) {
        this.ages = ages;
        this.level = level;
        this.controlPlanes = controlPlanes;
    }

    /// Exchanges the ages if that is due. It is due at each tick while a control plane is missing,
    /// because that one waits briefly for the nodes when it starts again.
    void tick() {
        if (level.get().has(Level.REVERTED_DISKS)) {
            ages.requireReports();
        }
        if (ticksLeft-- > 0) {
            return;
        }
        AgeExchange request = AgeExchange.newBuilder().setReport(ages.reportToWitnesses()).build();
        var responses = controlPlanes.callAll(WitnessGrpc.getCompareAgesMethod(), request, TIMEOUT);
        responses.values().forEach(each -> ages.receiveFromWitness(each.getReport()));
        ticksLeft = responses.isComplete() ? TICKS_PER_EXCHANGE - 1 : 0;
    }

    @Override
    public void close() {
        controlPlanes.close();
    }
}
