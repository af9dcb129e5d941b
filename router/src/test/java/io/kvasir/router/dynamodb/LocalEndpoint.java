package io.kvasir.router.dynamodb;

import io.kvasir.archive.store.Archives;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.MemoryJobStore;
import io.kvasir.jobs.bulk.BulkContext;
import io.kvasir.jobs.bulk.BulkJobs;
import io.kvasir.jobs.transfer.Transfers;
import io.kvasir.router.access.AccessControl;
import io.kvasir.router.auth.Authenticator;
import io.kvasir.router.dynamodb.operation.ArnScope;
import io.kvasir.router.dynamodb.operation.Emulation;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.http.HttpServer;
import io.kvasir.router.http.NettyHttpServer;
import io.kvasir.router.limit.RequestLimit;
import io.kvasir.router.limit.UnsentResponses;
import io.kvasir.routing.TableAdmin;
import io.kvasir.runtime.limit.MemoryLimit;
import io.kvasir.runtime.rpc.NetworkThreads;
import io.kvasir.runtime.tls.PortTls;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Function;

/// A test fixture: the endpoint over an in-memory cluster on a real socket, with a JSON client.
final class LocalEndpoint implements AutoCloseable {
    static final int UNSENT_BYTES_MAX = 1 << 30;

    /// Those of a router without archives or global tables, which do not use its routing core.
    static final Features FEATURES =
            new Features(
                    Optional.empty(),
                    new Transfers(
                            null,
                            new Jobs(new MemoryJobStore(), InstantSource.system()),
                            Archives.NONE,
                            null,
                            _ -> 1),
                    new BulkJobs(
                            new BulkContext(
                                    new Jobs(new MemoryJobStore(), InstantSource.system()),
                                    null,
                                    null,
                                    null,
                                    null,
                                    Archives.NONE,
                                    null,
                                    null)),
                    null,
                    null);

    private static final Executor THREADS = Executors.newVirtualThreadPerTaskExecutor();
    private static final NetworkThreads NETWORK = NetworkThreads.start();

    private static final String AUTHORIZATION =
            "AWS4-HMAC-SHA256 Credential=KEY/20260101/REGION/dynamodb/aws4_request,"
                    + " SignedHeaders=host, Signature=c";

    private final HttpClient client = HttpClient.newHttpClient();
    private final MemoryCluster cluster = new MemoryCluster();
    private final MemoryLimit memory = MemoryLimit.ofHeap(DynamoDbEndpoint.BODY_BYTES_MAX);
    private final UnsentResponses unsent = new UnsentResponses(UNSENT_BYTES_MAX, () -> 0);
    private volatile Duration later = Duration.ZERO;
    private volatile boolean encryptedVolumes;
    private String accessKeyId = "a";
    private String region = "us-east-1";
    private final HttpServer server;

    LocalEndpoint() {
        this(_ -> Optional.empty());
    }

    LocalEndpoint(Function<TableAdmin, Optional<AccessControl>> accessControl) {
        this(accessControl, Emulation.NONE, new UnknownMembers(_ -> {}));
    }

    LocalEndpoint(Emulation emulation) {
        this(_ -> Optional.empty(), emulation, new UnknownMembers(_ -> {}));
    }

    LocalEndpoint(
            Function<TableAdmin, Optional<AccessControl>> accessControl,
            Emulation emulation,
            UnknownMembers unknown) {
        this(
                accessControl,
                emulation,
                unknown,
                new ArnScope(TableArn.DEFAULT, Set.of(), Set::of, false));
    }

    LocalEndpoint(ArnScope scope) {
        this(_ -> Optional.empty(), Emulation.NONE, new UnknownMembers(_ -> {}), scope);
    }

    private LocalEndpoint(
            Function<TableAdmin, Optional<AccessControl>> accessControl,
            Emulation emulation,
            UnknownMembers unknown,
            ArnScope scope) {
        Optional<AccessControl> access = accessControl.apply(cluster);
        server =
                NettyHttpServer.start(
                        NETWORK,
                        "127.0.0.1",
                        0,
                        DynamoDbEndpoint.BODY_BYTES_MAX,
                        memory,
                        unsent,
                        new DynamoDbEndpoint(
                                ApiOperations.of(
                                        access.map(_ -> AccessControl.guard(cluster))
                                                .orElse(cluster),
                                        cluster,
                                        cluster.streams(),
                                        FEATURES,
                                        scope,
                                        Duration.ofSeconds(10),
                                        () -> Instant.now().plus(later),
                                        emulation,
                                        () -> encryptedVolumes,
                                        unknown),
                                Authenticator.accepting(Clock.systemUTC()),
                                access,
                                TableArn.DEFAULT,
                                new RequestLimit(100),
                                (operation, outcome, nanos) -> {},
                                memory,
                                unsent,
                                THREADS),
                        PortTls.OFF);
    }

    /// Sends later requests with this key. Signatures are not verified.
    void signAs(String key) {
        accessKeyId = key;
    }

    void encryptVolumes(boolean declared) {
        encryptedVolumes = declared;
    }

    void signFor(String other) {
        region = other;
    }

    UnsentResponses unsent() {
        return unsent;
    }

    MemoryCluster cluster() {
        return cluster;
    }

    /// Advances the clock that shard iterators use.
    void pass(Duration time) {
        later = later.plus(time);
    }

    URI uri() {
        return URI.create("http://127.0.0.1:" + server.port());
    }

    /// Returns the response body, regardless of the status.
    String call(String operation, String body) {
        return response(operation, body).body();
    }

    HttpResponse<String> response(String operation, String body) {
        boolean isScaling = operation.matches(".*(Scalable|ScalingPolic|TagsForResource).*");
        return send(
                (isScaling ? "AnyScaleFrontendService." : "DynamoDB_20120810.") + operation, body);
    }

    /// Returns the response body of a Streams operation.
    String callStreams(String operation, String body) {
        return send("DynamoDBStreams_20120810." + operation, body).body();
    }

    private HttpResponse<String> send(String target, String body) {
        HttpRequest request =
                HttpRequest.newBuilder(uri().resolve("/"))
                        .header("content-type", "application/x-amz-json-1.0")
                        .header(
                                "authorization",
                                AUTHORIZATION.replace("REGION", region).replace("KEY", accessKeyId))
                        .header("x-amz-date", "20260101T000000Z")
                        .header("x-amz-target", target)
                        .POST(BodyPublishers.ofString(body))
                        .build();
        try {
            return client.send(request, BodyHandlers.ofString());
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        server.close();
        client.close();
    }
}
