package io.kvasir.embedded;

import io.kvasir.archive.store.ArchiveLocation;
import io.kvasir.control.app.ControlPlane;
import io.kvasir.control.app.ControlPlaneConfig;
import io.kvasir.embedded.internal.TrialSettings;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.node.app.NodeConfig;
import io.kvasir.node.app.StorageNode;
import io.kvasir.node.store.rocksdb.NativeLibrary;
import io.kvasir.router.app.Router;
import io.kvasir.router.app.RouterConfig;
import io.kvasir.runtime.file.DirectoryContent;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.lifecycle.Polling;
import io.kvasir.runtime.lifecycle.ProcessEnd;
import io.kvasir.runtime.settings.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/// A cluster of one control plane, one storage node and one router in this process. Its data is in
/// a temporary directory, which is deleted on [#close] or when the JVM exits.
///
/// ```
/// try (EphemeralCluster cluster = EphemeralCluster.builder().start()) {
///     URI dynamoDb = cluster.dynamoDbEndpoint();
/// }
/// ```
public final class EphemeralCluster implements AutoCloseable {
    /// A change can take twice the lag, and an index that is 10 s behind throttles its table.
    public static final Duration INDEX_LAG_MAX = Duration.ofSeconds(5);

    private static final Duration POLL = Duration.ofMillis(5);
    private static final Executor OWN_THREAD =
            task -> Thread.ofPlatform().name("kvasir-start").start(task);

    private final Lifetime lifetime;
    private final String host;
    private final Ports ports;
    private final Path archive;

    /// The ports that a cluster listens on.
    ///
    /// @param http the router's metrics and health checks
    /// @param console the control plane's web console, always on loopback
    public record Ports(int grpc, int http, int dynamoDb, int console) {}

    /// The options of a cluster. By default it listens on free loopback ports, and index reads see
    /// all earlier writes.
    public static final class Builder {
        private final Map<String, String> router =
                new HashMap<>(Map.of("strong-index-reads", "true"));
        private String host = TrialSettings.LOOPBACK;
        private boolean consoleData;
        private Duration indexLag = Duration.ZERO;

        private Builder() {
            ports(0, 0, 0);
        }

        /// Sets the address that the router binds; `0.0.0.0` for all.
        public Builder host(String address) {
            host = address;
            return this;
        }

        /// Sets the router's ports; 0 picks a free one.
        public Builder ports(int grpc, int http, int dynamoDb) {
            router.put("grpc-port", Integer.toString(grpc));
            router.put("http-port", Integer.toString(http));
            router.put("dynamodb-port", Integer.toString(dynamoDb));
            return this;
        }

        /// Sets the location of the archive `local`, as in the router setting `archives`. By
        /// default it is a directory that is deleted with the data.
        public Builder archive(String location) {
            router.put("archives", "local=" + location);
            return this;
        }

        /// Lets the web console read and change data, without a login.
        public Builder consoleData() {
            consoleData = true;
            return this;
        }

        /// Makes index reads eventually consistent, as in production, and delays each change to a
        /// global secondary index (GSI).
        ///
        /// @throws InvalidArgumentException if the lag is negative or above [#INDEX_LAG_MAX]
        public Builder indexLag(Duration lag) {
            if (lag.isNegative() || lag.compareTo(INDEX_LAG_MAX) > 0) {
                throw new InvalidArgumentException(
                        "the index lag is " + lag + "; it must be from 0 to " + INDEX_LAG_MAX);
            }
            router.put("strong-index-reads", "false");
            indexLag = lag;
            return this;
        }

        /// Starts a cluster and waits until it serves requests. A failure leaves nothing behind.
        ///
        /// @throws UncheckedIOException if a port is in use or the temporary directory is unusable
        public EphemeralCluster start() {
            Lifetime lifetime = new Lifetime();
            // Holding the lock makes a concurrent JVM shutdown wait for the parts that it closes.
            synchronized (lifetime) {
                Runtime.getRuntime().addShutdownHook(lifetime.hook);
                try {
                    return new EphemeralCluster(this, lifetime);
                } catch (IOException e) {
                    lifetime.close();
                    throw new UncheckedIOException(e);
                } catch (RuntimeException | Error e) {
                    lifetime.close();
                    throw e;
                }
            }
        }
    }

    /// The cluster's resources, which its owner or the JVM's shutdown closes once.
    private static final class Lifetime {
        private final Closing parts = new Closing();
        private final Thread hook =
                Thread.ofPlatform().name("kvasir-shutdown").unstarted(this::close);

        synchronized void close() {
            parts.close();
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException shuttingDown) {
                // The hook is running or has run, and finds nothing to close.
            }
        }
    }

    public static Builder builder() {
        return new Builder();
    }

    /// The operating system picks all internal ports, so concurrent starts cannot collide. The node
    /// and the router therefore start after the control plane, whose address they need.
    private EphemeralCluster(Builder options, Lifetime lifetime) throws IOException {
        this.lifetime = lifetime;
        this.host = TrialSettings.reachable(options.host);
        Closing parts = lifetime.parts;
        Path directory = DirectoryContent.newDirectory(null, "kvasir-ephemeral");
        parts.add(() -> DirectoryContent.delete(directory));
        this.archive = directory.resolve("archive");
        CompletableFuture<Void> library =
                CompletableFuture.runAsync(NativeLibrary::load, OWN_THREAD);
        parts.add(() -> library.exceptionally(_ -> null).join());
        ControlPlane control = parts.add(ControlPlane.start(controlPlane(directory, options)));
        NodeConfig nodeConfig = node(directory, control);
        StorageNode.Hooks hooks = StorageNode.Hooks.withIndexLag(options.indexLag);
        CompletableFuture<StorageNode> starting =
                library.thenApplyAsync(
                        _ -> StorageNode.start(nodeConfig, ProcessEnd::inDoubt, hooks), OWN_THREAD);
        parts.add(() ->
                starting.thenApply(Optional::of)
                        .exceptionally(_ -> Optional.empty())
                        .join()
                        .ifPresent(StorageNode::close));
        Router router = parts.add(Router.start(router(options, control, archive)));
        awaitReady(router, started(starting));
        String console = control.adminAddress();
        this.ports =
                new Ports(
                        router.grpcPort(),
                        router.httpPort(),
                        router.dynamodbPort(),
                        Integer.parseInt(console.substring(console.lastIndexOf(':') + 1)));
    }

    private static ControlPlaneConfig controlPlane(Path directory, Builder options) {
        return ControlPlaneConfig.from(
                settings(
                        Map.of(
                                "data",
                                directory.resolve("control-plane").toString(),
                                "grpc-port",
                                "0",
                                "raft-port",
                                "0",
                                "http-port",
                                "0",
                                "console-data",
                                Boolean.toString(options.consoleData),
                                "replication-factor",
                                "1")));
    }

    /// Startup and most table changes take a few heartbeats, so their interval is short.
    private static NodeConfig node(Path directory, ControlPlane control) {
        Map<String, String> values =
                new HashMap<>(
                        Map.of(
                                "data", directory.resolve("node").toString(),
                                "storage-port", "0",
                                "raft-port", "0",
                                "http-port", "0",
                                "control-planes", control.grpcAddress(),
                                "heartbeat", "100ms"));
        TrialSettings.limitMemory(values);
        return NodeConfig.from(settings(values));
    }

    private static RouterConfig router(Builder options, ControlPlane control, Path archive) {
        Map<String, String> values = new HashMap<>(options.router);
        values.put("host", options.host);
        values.putIfAbsent("archives", "local=" + ArchiveLocation.of(archive));
        values.put("control-planes", control.grpcAddress());
        return RouterConfig.from(settings(values));
    }

    private static Settings settings(Map<String, String> values) {
        return Settings.load(Optional.empty(), Map.of(), values);
    }

    private static StorageNode started(CompletableFuture<StorageNode> starting) {
        try {
            return starting.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private static void awaitReady(Router router, StorageNode node) {
        Duration timeout = TrialSettings.READY_TIMEOUT;
        if (!Polling.until(
                () -> router.notReady().isEmpty() && leadsPartition(node), POLL, timeout)) {
            throw new IllegalStateException(
                    "the cluster is not ready after %d s: %s"
                            .formatted(
                                    timeout.toSeconds(),
                                    router.notReady().orElse("its partition has no leader")));
        }
    }

    private static boolean leadsPartition(StorageNode node) {
        return node.replicas().all().stream().anyMatch(replica -> replica.leadership().ready());
    }

    /// The `host:port` of the gRPC API.
    public String grpcEndpoint() {
        return host + ":" + ports.grpc();
    }

    /// The URL of the DynamoDB endpoint, which accepts any credentials.
    public URI dynamoDbEndpoint() {
        return URI.create("http://" + host + ":" + ports.dynamoDb());
    }

    /// The default directory of the archive `local`, for backups, exports and files to import. It
    /// exists once something is written to it.
    public Path archive() {
        return archive;
    }

    public Ports ports() {
        return ports;
    }

    /// Stops the servers and deletes their data. Idempotent.
    @Override
    public void close() {
        lifetime.close();
    }
}
