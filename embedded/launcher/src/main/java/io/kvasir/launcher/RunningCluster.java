package io.kvasir.launcher;

import io.kvasir.embedded.internal.TrialSettings;
import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.runtime.file.DirectoryLock;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.port.LoopbackPorts;
import io.kvasir.runtime.settings.Settings;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/// The servers of a local cluster, running in this process. They are closed in reverse start order.
public final class RunningCluster implements AutoCloseable {
    private static final int NODES = 3;

    private final LocalCluster cluster;
    private final Closing running = new Closing();

    private RunningCluster(LocalCluster cluster) {
        this.cluster = cluster;
    }

    /// Starts a new three-node cluster on free ports and waits until it is ready. For tests of
    /// clients.
    ///
    /// @param directory an empty data directory
    public static RunningCluster startNew(Path directory) throws IOException {
        return startNew(directory, _ -> {});
    }

    /// @param configure changes each server's settings before it starts
    public static RunningCluster startNew(Path directory, Consumer<ServerProcess> configure)
            throws IOException {
        DirectoryLock lock = DirectoryLock.take(directory);
        LocalCluster cluster =
                LocalCluster.create(
                        directory,
                        LocalLayout.of(1, NODES, 1),
                        new LoopbackPorts(new SecureRandom()));
        cluster.addArchive();
        cluster.servers().forEach(configure);
        RunningCluster started = start(cluster, lock);
        try {
            cluster.servers().forEach(server -> server.awaitServing(TrialSettings.READY_TIMEOUT));
            return started;
        } catch (RuntimeException e) {
            started.close();
            throw e;
        }
    }

    /// The router's gRPC address as `host:port`.
    public String endpoint() {
        return cluster.endpoints().getFirst();
    }

    /// The directory of the archive `local`.
    public Path archive() {
        return cluster.archive();
    }

    /// The URL of the DynamoDB endpoint.
    public URI dynamoDb() {
        return cluster.servers(ServerProcess.Role.ROUTER).getFirst().dynamoDb();
    }

    /// @param lock the data directory's lock, which is released last
    public static RunningCluster start(LocalCluster cluster, DirectoryLock lock)
            throws IOException {
        return start(cluster, lock, Server.NODE);
    }

    /// @param node starts each storage node
    public static RunningCluster start(LocalCluster cluster, DirectoryLock lock, Server<?> node)
            throws IOException {
        return start(cluster, lock, node, Map.of());
    }

    /// @param flags settings that apply to this start only
    static RunningCluster start(
            LocalCluster cluster,
            DirectoryLock lock,
            Server<?> node,
            Map<Role, Map<String, String>> flags)
            throws IOException {
        RunningCluster started = new RunningCluster(cluster);
        started.running.add(lock);
        try {
            for (ServerProcess server : cluster.servers()) {
                started.running.add(
                        start(server, node, flags.getOrDefault(server.role(), Map.of())));
            }
            return started;
        } catch (IOException | RuntimeException e) {
            started.close();
            throw e;
        }
    }

    private static AutoCloseable start(
            ServerProcess server, Server<?> node, Map<String, String> flags) throws IOException {
        Map<String, String> all = new HashMap<>(flags);
        if (server.role() == Role.ROUTER) {
            all.put("trial", "true");
        }
        Settings settings = server.settingsFile().load(all);
        return switch (server.role()) {
            case CONTROL_PLANE -> Server.CONTROL_PLANE.startWith(settings);
            case NODE -> node.startWith(settings);
            case ROUTER -> Server.ROUTER.startWith(settings);
        };
    }

    @Override
    public void close() {
        running.close();
    }
}
