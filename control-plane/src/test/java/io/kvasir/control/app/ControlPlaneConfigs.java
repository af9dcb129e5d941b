package io.kvasir.control.app;

import io.kvasir.control.app.ControlPlaneConfig.Peer;
import io.kvasir.control.capacity.Enforcement;
import io.kvasir.control.placement.plan.ElasticLimits;
import io.kvasir.control.placement.plan.ZonePolicy;
import io.kvasir.runtime.port.LoopbackPorts;
import io.kvasir.runtime.settings.Settings;
import io.kvasir.runtime.tls.TlsConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Settings of control planes on loopback, for tests.
final class ControlPlaneConfigs {
    private ControlPlaneConfigs() {}

    /// A single member on ephemeral ports.
    static ControlPlaneConfig single(Path data, int replicationFactor, int initialNodes) {
        return new ControlPlaneConfig(
                "cp1",
                "127.0.0.1",
                0,
                0,
                0,
                data,
                List.of(),
                replicationFactor,
                initialNodes,
                0,
                Duration.ofSeconds(5),
                Duration.ofMillis(300),
                Duration.ofMillis(600),
                ElasticLimits.DEFAULT,
                Enforcement.OFF,
                TlsConfig.OFF,
                Optional.empty(),
                Optional.empty(),
                ZonePolicy.NONE,
                false,
                false,
                false,
                Optional.empty());
    }

    static List<ControlPlaneConfig> three(Path directory) {
        List<Peer> peers = peers(3);
        return peers.stream().map(peer -> of(directory, peer, peers, Map.of())).toList();
    }

    /// `cp1`, `cp2` and so on, on unused ports.
    static List<Peer> peers(int count) {
        LoopbackPorts ports = new LoopbackPorts(new SplittableRandom());
        return IntStream.rangeClosed(1, count)
                .mapToObj(i ->
                        new Peer(
                                "cp" + i, "127.0.0.1:" + ports.next(), "127.0.0.1:" + ports.next()))
                .toList();
    }

    static ControlPlaneConfig of(
            Path directory, Peer self, List<Peer> peers, Map<String, String> more) {
        Map<String, String> settings = new TreeMap<>();
        settings.put("id", self.id());
        settings.put("grpc-port", port(self.grpcAddress()));
        settings.put("raft-port", port(self.raftAddress()));
        settings.put("http-port", "0");
        settings.put("data", directory.resolve(self.id()).toString());
        settings.put(
                "peers",
                peers.stream()
                        .map(peer ->
                                peer.id() + "@" + peer.grpcAddress() + "/" + peer.raftAddress())
                        .collect(Collectors.joining(",")));
        settings.putAll(more);
        return ControlPlaneConfig.from(Settings.load(Optional.empty(), Map.of(), settings));
    }

    private static String port(String address) {
        return address.substring(address.indexOf(':') + 1);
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
                false,
                false,
                false,
                Optional.empty());
    }
}
