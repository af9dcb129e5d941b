package io.kvasir.router.app;

import io.kvasir.cache.ReplyCache;
import io.kvasir.proto.tls.Role;
import io.kvasir.router.grpc.CallDispatcher;
import io.kvasir.runtime.config.ClusterSetting;
import io.kvasir.runtime.diagnostics.SlowRequests;
import io.kvasir.runtime.settings.Settings;
import io.kvasir.runtime.settings.SettingsException;
import io.kvasir.runtime.tls.Exposure;
import io.kvasir.runtime.trace.TracingConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The settings of a router. A port of 0 selects a free port.
///
/// @param name identifies the router in metrics
/// @param grpcPort the port of the gRPC API
/// @param httpPort the port of metrics and health checks
/// @param dynamodbPort the port of the DynamoDB endpoint
/// @param controlPlanes the `host:port` of each control plane's gRPC server
/// @param mapCache a file for the latest map, so that a restart needs no control plane
/// @param zone the router's zone, whose replicas count as near; if empty, all replicas do
/// @param requestTimeout applies to requests without a deadline
/// @param requestsMax the limit of requests in flight, apart from a reserve for quiet tables
/// @param queueDelayMax the extra delay that a light table tolerates; zero for any
/// @param slowRequest the duration from which a request is logged; zero for never
/// @param grpcConnectionAge the age at which gRPC clients are asked to reconnect; zero disables it
/// @param cacheBytes the memory limit of the cache; zero disables it
/// @param strongIndexReads whether every index read sees all earlier writes
/// @param dynamodb the settings of the DynamoDB endpoint
public record RouterConfig(
        String name,
        String host,
        int grpcPort,
        int httpPort,
        int dynamodbPort,
        List<String> controlPlanes,
        Optional<Path> mapCache,
        String zone,
        Duration requestTimeout,
        int requestsMax,
        Duration queueDelayMax,
        Duration slowRequest,
        Duration grpcConnectionAge,
        long cacheBytes,
        boolean strongIndexReads,
        DynamoDbConfig dynamodb,
        SecurityConfig security,
        JobsConfig jobs,
        TracingConfig tracing) {
    public static final int GRPC_PORT_DEFAULT = 7400;
    public static final int HTTP_PORT_DEFAULT = 7480;
    public static final int DYNAMODB_PORT_DEFAULT = 8000;
    public static final Duration REQUEST_TIMEOUT_DEFAULT = Duration.ofSeconds(10);
    public static final int REQUESTS_MAX_DEFAULT = 8192;
    public static final Duration QUEUE_DELAY_MAX_DEFAULT = Duration.ofMillis(20);
    public static final Duration GRPC_CONNECTION_AGE_DEFAULT = Duration.ofMinutes(5);
    public static final long CACHE_BYTES_DEFAULT = 64L << 20;
    private static final Duration GRPC_CONNECTION_AGE_MAX = Duration.ofDays(1);
    private static final int REQUESTS_MAX_MAX = 1_000_000;

    public RouterConfig {
        controlPlanes = List.copyOf(controlPlanes);
        if (controlPlanes.isEmpty()) {
            throw new IllegalArgumentException(
                    "control-planes is empty; set it to the host:port of at least one control plane");
        }
    }

    /// Returns the default settings.
    public static RouterConfig of(List<String> controlPlanes) {
        return new RouterConfig(
                "router",
                "127.0.0.1",
                GRPC_PORT_DEFAULT,
                HTTP_PORT_DEFAULT,
                DYNAMODB_PORT_DEFAULT,
                controlPlanes,
                Optional.empty(),
                "",
                REQUEST_TIMEOUT_DEFAULT,
                REQUESTS_MAX_DEFAULT,
                QUEUE_DELAY_MAX_DEFAULT,
                SlowRequests.THRESHOLD_DEFAULT,
                GRPC_CONNECTION_AGE_DEFAULT,
                CACHE_BYTES_DEFAULT,
                false,
                DynamoDbConfig.DEFAULT,
                SecurityConfig.OFF,
                JobsConfig.NONE,
                TracingConfig.OFF);
    }

    public static RouterConfig from(Settings settings) {
        String mapCache = settings.text("map-cache", "");
        return new RouterConfig(
                settings.text("id", "router"),
                settings.text("host", "127.0.0.1"),
                settings.port("grpc-port", GRPC_PORT_DEFAULT),
                settings.port("http-port", HTTP_PORT_DEFAULT),
                settings.port("dynamodb-port", DYNAMODB_PORT_DEFAULT),
                settings.list("control-planes", List.of("127.0.0.1:7500")),
                mapCache.isEmpty() ? Optional.empty() : Optional.of(Path.of(mapCache)),
                settings.text("zone", ""),
                settings.duration(
                        "request-timeout",
                        REQUEST_TIMEOUT_DEFAULT,
                        Duration.ofMillis(1),
                        CallDispatcher.DEADLINE_MAX),
                settings.integer("requests-max", REQUESTS_MAX_DEFAULT, 1, REQUESTS_MAX_MAX),
                settings.duration(
                        "queue-delay-max",
                        QUEUE_DELAY_MAX_DEFAULT,
                        Duration.ZERO,
                        CallDispatcher.DEADLINE_MAX),
                ClusterSetting.SLOW_REQUEST.duration(settings, SlowRequests.THRESHOLD_DEFAULT),
                settings.duration(
                        "grpc-connection-age",
                        GRPC_CONNECTION_AGE_DEFAULT,
                        Duration.ZERO,
                        GRPC_CONNECTION_AGE_MAX),
                cacheBytes(settings),
                ClusterSetting.STRONG_INDEX_READS.flag(settings, false),
                DynamoDbConfig.from(settings),
                SecurityConfig.from(settings),
                JobsConfig.from(settings),
                TracingConfig.forRouter(settings));
    }

    private static long cacheBytes(Settings settings) {
        // The default is at most a quarter of the heap, so that a small heap has space for
        // requests.
        long half = Runtime.getRuntime().maxMemory() / 2;
        long bytes = settings.bytes("cache-size", Math.min(CACHE_BYTES_DEFAULT, half / 2));
        if (bytes != 0 && (bytes < ReplyCache.BYTES_MIN || bytes > half)) {
            throw new SettingsException(
                    "cache-size is "
                            + bytes
                            + " bytes; it must be 0, or from "
                            + ReplyCache.BYTES_MIN
                            + " to "
                            + half
                            + ", which is half of the heap");
        }
        return bytes;
    }

    public Exposure exposure() {
        return new Exposure(host, Role.ROUTER, security.tls(), !security.hasUsers());
    }

    public RouterConfig withPorts(int grpc, int http, int dynamodbEndpoint) {
        return new RouterConfig(
                name,
                host,
                grpc,
                http,
                dynamodbEndpoint,
                controlPlanes,
                mapCache,
                zone,
                requestTimeout,
                requestsMax,
                queueDelayMax,
                slowRequest,
                grpcConnectionAge,
                cacheBytes,
                strongIndexReads,
                dynamodb,
                security,
                jobs,
                tracing);
    }
}
