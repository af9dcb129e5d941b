package io.kvasir.embedded;

import io.kvasir.embedded.internal.ServerLoader;
import io.kvasir.embedded.internal.Servers;
import io.kvasir.embedded.internal.TrialSettings;
import io.kvasir.model.error.InvalidArgumentException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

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

    private final Lifetime lifetime;
    private final String host;
    private final Servers.Addresses addresses;

    /// The ports that a cluster listens on.
    ///
    /// @param http the router's metrics and health checks
    /// @param console the control plane's web console, always on loopback
    public record Ports(int grpc, int http, int dynamoDb, int console) {}

    /// The options of a cluster. By default it listens on free loopback ports, and index reads see
    /// all earlier writes.
    public static final class Builder {
        private final Map<String, String> router =
                new HashMap<>(
                        Map.of(
                                "strong-index-reads",
                                "true",
                                "dynamodb-lenient",
                                "true",
                                "dynamodb-exact-counts",
                                "true"));
        private final Map<String, String> controlPlane =
                new HashMap<>(Map.of("console-data", "false"));
        private String host = TrialSettings.LOOPBACK;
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

        /// Gives each access key and region its own tables at the DynamoDB endpoint.
        public Builder isolate() {
            router.put("dynamodb-isolate", "true");
            return this;
        }

        /// Lets the web console read and change data, without a login.
        public Builder consoleData() {
            controlPlane.put("console-data", "true");
            return this;
        }

        /// Lets a web console with [#consoleData] also change and delete tables.
        public Builder consoleTableChanges() {
            controlPlane.put("console-table-changes", "true");
            return this;
        }

        /// Throttles requests above a table's provisioned capacity or on-demand maximum.
        public Builder enforceCapacity() {
            controlPlane.put("enforce-capacity", "all");
            // Counting would use capacity up.
            router.put("dynamodb-exact-counts", "false");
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
        private final Servers servers = ServerLoader.newServers();
        private final Thread hook =
                Thread.ofPlatform().name("kvasir-shutdown").unstarted(this::close);

        synchronized void close() {
            servers.close();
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

    private EphemeralCluster(Builder options, Lifetime lifetime) throws IOException {
        this.lifetime = lifetime;
        this.host = TrialSettings.reachable(options.host);
        Map<String, String> router = new HashMap<>(options.router);
        router.put("host", options.host);
        this.addresses = lifetime.servers.start(router, options.controlPlane, options.indexLag);
    }

    /// The `host:port` of the gRPC API.
    public String grpcEndpoint() {
        return host + ":" + addresses.grpc();
    }

    /// The URL of the DynamoDB endpoint, which accepts any credentials.
    public URI dynamoDbEndpoint() {
        return URI.create("http://" + host + ":" + addresses.dynamoDb());
    }

    /// The default directory of the archive `local`, for backups, exports and files to import. It
    /// exists once something is written to it.
    public Path archive() {
        return addresses.archive();
    }

    public Ports ports() {
        return new Ports(
                addresses.grpc(), addresses.http(), addresses.dynamoDb(), addresses.console());
    }

    /// Stops the servers and deletes their data. Idempotent.
    @Override
    public void close() {
        lifetime.close();
    }
}
