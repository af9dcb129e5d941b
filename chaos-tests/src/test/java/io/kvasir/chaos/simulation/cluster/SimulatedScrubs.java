package io.kvasir.chaos.simulation.cluster;

import io.kvasir.node.replica.Replicas;
import io.kvasir.node.scrub.Scrubber;
import io.kvasir.proto.internal.v1.ScrubOrder;
import io.kvasir.proto.internal.v1.ScrubRecord;
import io.kvasir.proto.internal.v1.ScrubReport;
import io.kvasir.proto.v1.Scrub;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// The scrubbers of simulated nodes, and heartbeats at random times that relay their reports.
public final class SimulatedScrubs {
    /// A few records, so that writes, faults and range changes fall between the slices of a scrub.
    private static final long SLICE_BYTES = 1000;

    private static final Duration READ_DELAY_MAX = Duration.ofMillis(20);
    private static final Duration HEARTBEAT_MAX = Duration.ofMillis(40);

    private final SimulatedNodes nodes;
    private final Duration period;
    private final RandomGenerator random;
    private final Map<Replicas, Scrubber> scrubbers = new HashMap<>();
    private final Map<String, Map<Long, ScrubReport>> reports = new TreeMap<>();
    private final Set<Scrub> finished = new LinkedHashSet<>();
    private long firstSliceMin;

    public SimulatedScrubs(SimulatedNodes nodes, Duration period) {
        this.nodes = nodes;
        this.period = period;
        this.random = nodes.simulation.random("scrubs");
        nodes.names.forEach(this::heartbeat);
    }

    /// Scrubs without a pause during a scenario.
    public static SimulatedScrubs during(ClusterScenario scenario) {
        return new SimulatedScrubs(scenario.nodes, Duration.ofMillis(1));
    }

    /// The scrubs that have ended, oldest first.
    public List<Scrub> finished() {
        return new ArrayList<>(finished);
    }

    /// Requests a scrub of a cluster's only partition, and runs until it has ended.
    public Scrub scrub() {
        int before = finished.size();
        firstSliceMin =
                1
                        + reports.values().stream()
                                .flatMap(each -> each.values().stream())
                                .mapToLong(report -> report.getRecord().getSlice())
                                .max()
                                .orElse(0);
        if (!nodes.simulation.runUntil(() -> finished.size() > before, SimulatedNodes.SOON)) {
            throw new AssertionError("the scrub did not end: " + reports);
        }
        nodes.simulation.runFor(Duration.ofSeconds(1));
        return finished().getLast();
    }

    private void heartbeat(String node) {
        reports.remove(node);
        nodes.replicas(node).ifPresent(replicas -> exchange(node, replicas));
        nodes.simulation.scheduleNanos(
                random.nextLong(HEARTBEAT_MAX.toNanos()), () -> heartbeat(node));
    }

    private void exchange(String node, Replicas replicas) {
        Scrubber scrubber = scrubbers.computeIfAbsent(replicas, _ -> scrubber(node, replicas));
        reports.put(node, scrubber.reports());
        Map<Long, ScrubOrder> orders = new TreeMap<>();
        for (Map<Long, ScrubReport> ofNode : reports.values()) {
            new TreeMap<>(ofNode)
                    .forEach((partition, report) -> {
                        ScrubRecord record = report.getRecord();
                        if (record.hasLast()) {
                            finished.add(record.getLast());
                        }
                        orders.put(
                                partition,
                                orders
                                        .getOrDefault(partition, ScrubOrder.getDefaultInstance())
                                        .toBuilder()
                                        .setFirstSliceMin(firstSliceMin)
                                        .addReports(report)
                                        .build());
                    });
        }
        scrubber.lead(orders);
    }

    private Scrubber scrubber(String node, Replicas replicas) {
        var server = nodes.cluster.server(node);
        return new Scrubber(
                server.member().replica(),
                replicas,
                server.executor("scrubs", READ_DELAY_MAX),
                () -> nodes.simulation.clock().instant().toEpochMilli(),
                period,
                SLICE_BYTES);
    }
}
