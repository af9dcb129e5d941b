package io.kvasir.node.app;

import io.kvasir.model.partition.ReplicaId;
import io.kvasir.proto.tls.Role;
import io.kvasir.runtime.diagnostics.InspectionService;
import io.kvasir.runtime.http.Metrics;
import io.kvasir.runtime.http.ServerHost;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.tls.ServerTls;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The lowest layer of a node: its locked data directory, identity, settings, certificates, metrics
/// and threads.
final class NodeRuntime {
    private final Closing parts;
    private final NodeConfig config;
    private final NodeThreads threads;
    private final DataDirectory directory;
    private final ReplicaId self;
    private final PrometheusMeterRegistry registry;
    private final ServerTls tls;
    private final InspectionService inspection;
    private final Optional<NodeClusterConfig> held;

    /// Blocks while it fetches the settings that the cluster holds.
    NodeRuntime(NodeConfig config, ServerHost host, Closing parts, NodeThreads threads)
            throws IOException {
        this.config = config;
        this.parts = parts;
        this.threads = threads;
        directory =
                own(
                        DataDirectory.open(
                                config.data(), config.id(), host.deployment(), new SecureRandom()));
        self = new ReplicaId(config.id(), directory.storageId());
        registry = Metrics.registry("node", config.id().value());
        tls = own(startTls(host));
        inspection = newInspection();
        held = config.overridable().map(local -> NodeClusterConfig.open(local, tls, parts));
    }

    private ServerTls startTls(ServerHost host) {
        ServerTls started =
                ServerTls.start(
                        config.tls(), Role.MEMBER, config.bind(), registry, host.memberTls());
        started.keepNames(List.of(config.host()));
        return started;
    }

    private InspectionService newInspection() {
        InspectionService service = new InspectionService("node", config.id().value(), registry);
        tls.report(service, config.exposure());
        return service.share("staleness-max", config.timing().stalenessMax())
                .share("leader-leases", config.timing().leaderLeases())
                .share("scrub-period", config.timing().scrubPeriod());
    }

    /// Closes a resource with the node, before all resources and threads that were added earlier.
    <T extends AutoCloseable> T own(T resource) {
        return parts.add(resource);
    }

    /// The timing with the cluster's settings.
    NodeConfig.Timing timing() {
        return held.map(cluster -> cluster.settings().current()).orElse(config).timing();
    }

    /// Passes changes of the cluster's settings to `apply`.
    void followSettings(Consumer<NodeConfig> apply) {
        held.ifPresent(cluster -> cluster.follow(inspection, apply));
    }

    /// Reuses an automatically chosen port, because peers know the node by its ports.
    int port(String name, int configured) {
        return configured == 0 ? directory.remembered(name).orElse(0) : configured;
    }

    /// The node's own settings, without those of the cluster.
    NodeConfig config() {
        return config;
    }

    NodeThreads threads() {
        return threads;
    }

    DataDirectory directory() {
        return directory;
    }

    ReplicaId self() {
        return self;
    }

    PrometheusMeterRegistry registry() {
        return registry;
    }

    ServerTls tls() {
        return tls;
    }

    InspectionService inspection() {
        return inspection;
    }
}
