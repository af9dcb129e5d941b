package io.kvasir.chaos.cluster;

import io.kvasir.launcher.Build;
import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.launcher.Starter;
import io.kvasir.machine.MachineDirectory;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A cluster that a run starts and may disrupt freely. None of its servers outlives the run.
public final class DisposableCluster implements AutoCloseable {
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);
    private static final int LOG_TAIL_BYTES = 20_000;
    private static final Logger LOG = LoggerFactory.getLogger(DisposableCluster.class);

    private final LocalCluster servers;
    private final Backend backend;
    private final LogWatch logs;
    private Optional<LoopDisks> disks = Optional.empty();
    private final Thread onExit;
    private final List<List<ServerProcess>> zones = new ArrayList<>();

    private DisposableCluster(LocalCluster servers, Backend backend) {
        this.servers = servers;
        this.backend = backend;
        this.logs = new LogWatch(List.copyOf(servers.servers()));
        // The servers are not in this process group, so Ctrl-C does not reach them.
        this.onExit = Thread.ofPlatform().unstarted(this::end);
        Runtime.getRuntime().addShutdownHook(onExit);
    }

    /// Prepares the servers, their network and their disks, without starting them.
    ///
    /// @param directory an empty directory
    /// @param needsDisks whether nodes get loop disks, if this machine supports them
    /// @param javaOptions JVM options of the storage nodes
    /// @param build the build that all servers run
    public static DisposableCluster create(
            Path directory,
            LocalLayout layout,
            Backend backend,
            boolean needsDisks,
            List<String> javaOptions,
            Build build) {
        LocalCluster servers =
                LocalCluster.create(directory, layout, new LoopbackPorts(new SecureRandom()));
        return create(servers, backend, needsDisks, javaOptions, build);
    }

    static DisposableCluster create(
            LocalCluster servers,
            Backend backend,
            boolean needsDisks,
            List<String> javaOptions,
            Build build) {
        DisposableCluster cluster = new DisposableCluster(servers, backend);
        try {
            cluster.all().forEach(server -> server.launchWith(server.launch().withBuild(build)));
            cluster.nodes()
                    .forEach(node -> node.launchWith(node.launch().withJavaOptions(javaOptions)));
            cluster.archive().attach(cluster.routers(), "file:" + cluster.archive().path());
            backend.prepare(servers);
            if (needsDisks && LoopDisks.missing().isEmpty()) {
                cluster.disks = Optional.of(LoopDisks.mounted(cluster.nodes(), backend.mounts()));
            }

            return cluster;
        } catch (RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
    }

    /// Spreads each kind of server over the regions, and prefers the first for leaders. Called
    /// before [#start], with a backend that has a network.
    ///
    /// @param delay the one-way delay between regions
    public void stretch(List<String> regions, Duration delay) {
        regions.forEach(_ -> zones.add(new ArrayList<>()));
        for (ServerProcess server : all()) {
            int zone = servers.servers(server.role()).indexOf(server) % regions.size();
            zones.get(zone).add(server);
            if (server.role() == Role.CONTROL_PLANE) {
                server.change("regions", String.join(",", regions));
                server.change("leader-zone", regions.getFirst());
            } else {
                server.change("zone", regions.get(zone));
            }
        }
        int millis = (int) delay.toMillis();
        separate(zones, new DelayRange(millis, millis));
    }

    /// Delays the packets between any two servers, as if each were in a zone of its own.
    public void separate(DelayRange delay) {
        separate(all().stream().map(List::of).toList(), delay);
    }

    private void separate(List<List<ServerProcess>> groups, DelayRange delay) {
        ServerLinks network = backend.network().orElseThrow();
        for (List<ServerProcess> group : groups) {
            group.forEach(server -> network.separate(server.name(), namesOutside(group), delay));
        }
    }

    /// Starts all servers and waits until they are ready.
    public void start() {
        servers.startAll();
        servers.awaitReady(READY_TIMEOUT);
    }

    /// The servers of each zone; empty unless the cluster is stretched.
    public List<List<ServerProcess>> zones() {
        return List.copyOf(zones);
    }

    public List<String> namesOutside(List<ServerProcess> zone) {
        return all().stream()
                .filter(server -> !zone.contains(server))
                .map(ServerProcess::name)
                .toList();
    }

    /// The end of each server's log, by server name.
    public SequencedMap<String, String> logTails() {
        SequencedMap<String, String> tails = new LinkedHashMap<>();
        all().forEach(server -> tails.put(server.name(), server.logTail(LOG_TAIL_BYTES)));
        return tails;
    }

    public Backend backend() {
        return backend;
    }

    public ArchiveDirectory archive() {
        return new ArchiveDirectory(servers.directory());
    }

    public LogWatch logs() {
        return logs;
    }

    /// The nodes' loop disks, if they have any.
    public Optional<LoopDisks> disks() {
        return disks;
    }

    /// Erases the disk of a stopped node.
    public void wipe(ServerProcess node) throws IOException {
        LoopDisks.wipe(data(node));
    }

    /// The node's data directory as seen from this process.
    public Path data(ServerProcess node) {
        return backend.mounts()
                .reached(node.isMachine() ? new MachineDirectory(node.data()).node() : node.data());
    }

    public List<ServerProcess> nodes() {
        return servers.servers(Role.NODE);
    }

    public List<ServerProcess> controlPlanes() {
        return servers.servers(Role.CONTROL_PLANE);
    }

    public List<ServerProcess> routers() {
        return servers.servers(Role.ROUTER);
    }

    public List<ServerProcess> all() {
        return List.copyOf(servers.servers());
    }

    /// @param name or an id in the cluster
    public ServerProcess server(String name) {
        return all().stream()
                .filter(each -> each.isKnownAs(name))
                .findFirst()
                .orElseGet(() -> servers.server(name));
    }

    /// `host:port` of each router's gRPC port.
    public List<String> endpoints() {
        return servers.endpoints();
    }

    /// `host:port` of each router's DynamoDB port.
    public List<String> dynamoDbEndpoints() {
        return routers().stream()
                .map(router -> router.host() + ":" + router.setting("dynamodb-port"))
                .toList();
    }

    /// The URL of each control plane's HTTP port.
    public List<URI> consoles() {
        return controlPlanes().stream().map(each -> each.url("http-port", "http-tls")).toList();
    }

    /// `host:port` of each control plane.
    public List<String> controlPlaneAddresses() {
        return controlPlanes().stream()
                .map(server ->
                        server.host()
                                + ":"
                                + server.setting(server.isMachine() ? "control-port" : "grpc-port"))
                .toList();
    }

    /// Starts all stopped servers and waits until all are ready.
    ///
    /// @throws IllegalStateException on timeout
    public void allRunning() {
        var _ = Supervision.started(all());
    }

    /// Runs every cleanup step even if others fail, so that nothing outlives the run.
    private void end() {
        // Another thread may be healing a fault.
        Starter rejecting =
                (_, _) -> {
                    throw new IllegalStateException("the run is shutting down");
                };
        all().forEach(server -> server.launchWith(server.launch().withStarter(rejecting)));
        List<Runnable> steps = new ArrayList<>();
        // A process blocked on a frozen disk cannot be killed.
        disks.ifPresent(own -> steps.add(own::thawAll));
        // Kill twice, because a server may have just been started.
        all().forEach(server -> steps.add(server::kill));
        all().forEach(server -> steps.add(server::kill));
        disks.ifPresent(own -> steps.add(own::close));
        steps.add(backend::close);
        steps.add(logs::close);
        for (Runnable step : steps) {
            try {
                step.run();
            } catch (RuntimeException e) {
                LOG.warn("cleanup failed; processes or mounts may remain", e);
            }
        }
    }

    @Override
    public void close() {
        end();
        try {
            Runtime.getRuntime().removeShutdownHook(onExit);
        } catch (IllegalStateException e) {
            // The shutdown hook is already running.
        }
    }
}
