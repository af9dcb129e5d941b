package io.kvasir.control.app;

import io.kvasir.control.log.CommandLog;
import io.kvasir.control.machine.Fleet;
import io.kvasir.control.machine.FleetPlanner;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.reconcile.LiveCluster;
import io.kvasir.proto.internal.v1.Machine;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A loop that takes the steps of the [FleetPlanner] while this control plane leads.
final class FleetLoop implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FleetLoop.class);
    private static final Duration PERIOD = Duration.ofMillis(500);

    /// The shortest silence after which a control plane is replaced, however short `repair-after`
    /// is. A machine needs some time to start a control plane.
    private static final Duration SILENCE_MIN = Duration.ofSeconds(20);

    private final LiveCluster cluster;
    private final FleetSteps steps;
    private final VoterChanges voters;
    private final Supplier<Duration> repairAfter;
    private final Map<String, Long> silentSinceNanos = new HashMap<>();
    private final Thread thread = Thread.ofVirtual().name("control-machines").unstarted(this::run);
    private String loggedFailure = "";

    FleetLoop(
            LiveCluster cluster,
            CommandLog commands,
            VoterChanges voters,
            Supplier<Duration> repairAfter) {
        this.cluster = cluster;
        this.steps = new FleetSteps(commands::await, voters);
        this.voters = voters;
        this.repairAfter = repairAfter;
    }

    void start() {
        thread.start();
    }

    Fleet fleet() {
        ClusterSnapshot snapshot = cluster.snapshot();
        return new Fleet(snapshot.state().registry(), snapshot, voters.voters(), voters.running());
    }

    private void run() {
        try {
            while (true) {
                if (cluster.isLeading()) {
                    round();
                } else {
                    silentSinceNanos.clear();
                }
                Thread.sleep(PERIOD);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void round() throws InterruptedException {
        Fleet fleet = fleet();
        if (fleet.running().isEmpty()) {
            // A new leader has yet to poll the control planes.
            return;
        }
        String failure = String.join("; ", steps.takeOne(FleetPlanner.plan(fleet, silent(fleet))));
        if (!failure.isEmpty() && !failure.equals(loggedFailure)) {
            LOG.info("Retrying {}", failure);
        }
        loggedFailure = failure;
    }

    private List<String> silent(Fleet fleet) {
        long now = cluster.nowNanos();
        long limit = Math.max(SILENCE_MIN.toNanos(), repairAfter.get().toNanos());
        List<String> absent =
                fleet.registry().machines().stream()
                        .filter(each -> each.getAppointment() > 0)
                        .map(Machine::getId)
                        .filter(id -> !fleet.running().contains(id))
                        .toList();
        silentSinceNanos.keySet().retainAll(absent);
        absent.forEach(id -> silentSinceNanos.putIfAbsent(id, now));
        return absent.stream()
                .filter(id -> now - silentSinceNanos.getOrDefault(id, now) > limit)
                .toList();
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
