package io.kvasir.chaos.fault;

import io.kvasir.chaos.cluster.DisposableCluster;
import io.kvasir.chaos.cluster.ServerLinks;
import io.kvasir.launcher.ServerProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Faults of a whole zone of a stretched cluster. They hit the zone of a leader.
final class ZoneFaults {
    private static final long LASTS_MILLIS_MIN = 10_000;

    /// Longer than an allowed outage, so that a cluster that needs the zone is noticed.
    private static final long LASTS_MILLIS_MAX = 70_000;

    private final DisposableCluster cluster;
    private final TargetSelector aim;
    private final RandomGenerator random;

    ZoneFaults(DisposableCluster cluster, TargetSelector aim, RandomGenerator random) {
        this.cluster = cluster;
        this.aim = aim;
        this.random = random;
    }

    Fault lost() {
        List<ServerProcess> zone = zone();
        return fault(zone, ServerProcess::kill, () -> ProcessFaults.started(zone));
    }

    /// The run's clients are outside the zone.
    Fault isolated() {
        ServerLinks network = cluster.backend().network().orElseThrow();
        List<ServerProcess> zone = zone();
        List<String> outside = new ArrayList<>(cluster.namesOutside(zone));
        outside.add(ServerLinks.CLIENTS);
        return fault(
                zone,
                server ->
                        outside.forEach(other -> {
                            network.cut(server.name(), other);
                            network.cut(other, server.name());
                        }),
                () -> {
                    network.healAll();
                    return "";
                });
    }

    private List<ServerProcess> zone() {
        ServerProcess node = aim.leader();
        return cluster.zones().stream()
                .filter(zone -> zone.contains(node))
                .findFirst()
                .orElseThrow();
    }

    private Fault fault(
            List<ServerProcess> zone, Consumer<ServerProcess> inject, Fault.Action heal) {
        return new Fault(
                ProcessFaults.names(zone),
                Duration.ofMillis(random.nextLong(LASTS_MILLIS_MIN, LASTS_MILLIS_MAX)),
                () -> {
                    zone.forEach(inject);
                    return "";
                },
                heal);
    }
}
