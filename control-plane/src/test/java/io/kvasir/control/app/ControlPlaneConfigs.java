package io.kvasir.control.app;

import io.kvasir.control.app.ControlPlaneConfig.Peer;
import io.kvasir.control.capacity.Enforcement;
import io.kvasir.control.placement.plan.ElasticLimits;
import io.kvasir.control.placement.plan.ZonePolicy;
import io.kvasir.runtime.port.LoopbackPorts;
import io.kvasir.runtime.tls.TlsConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/// Settings of control planes on loopback, for tests.
final class ControlPlaneConfigs {
    private ControlPlaneConfigs() {}

    static List<ControlPlaneConfig> three(Path directory) {
        List<Integer> ports = unusedPorts(6);
        List<Peer> peers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            peers.add(
                    new Peer(
                            "cp" + (i + 1),
                            "127.0.0.1:" + ports.get(2 * i),
                            "127.0.0.1:" + ports.get(2 * i + 1)));
        }
        List<ControlPlaneConfig> configs = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            configs.add(
                    new ControlPlaneConfig(
                            peers.get(i).id(),
                            "127.0.0.1",
                            ports.get(2 * i),
                            ports.get(2 * i + 1),
                            0,
                            directory.resolve(peers.get(i).id()),
                            peers,
                            3,
                            3,
                            0,
                            Duration.ofSeconds(5),
                            Duration.ofSeconds(1),
                            Duration.ofSeconds(2),
                            ElasticLimits.DEFAULT,
                            Enforcement.OFF,
                            TlsConfig.OFF,
                            Optional.empty(),
                            Optional.empty(),
                            ZonePolicy.NONE,
                            false));
        }
        return configs;
    }

    private static List<Integer> unusedPorts(int count) {
        return Stream.generate(new LoopbackPorts(new SplittableRandom())::next)
                .limit(count)
                .toList();
    }

    static ControlPlaneConfig withDeadAfter(ControlPlaneConfig of, Duration deadAfter) {
        return new ControlPlaneConfig(
                of.id(),
                of.host(),
                of.grpcPort(),
                of.raftPort(),
                of.adminPort(),
                of.data(),
                of.peers(),
                of.replicationFactor(),
                of.initialNodes(),
                of.initialPartitions(),
                deadAfter,
                of.electionTimeoutMin(),
                of.electionTimeoutMax(),
                of.elastic(),
                Enforcement.OFF,
                TlsConfig.OFF,
                Optional.empty(),
                Optional.empty(),
                ZonePolicy.NONE,
                false);
    }
}
