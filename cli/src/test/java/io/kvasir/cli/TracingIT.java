package io.kvasir.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.kvasir.control.app.ControlPlane;
import io.kvasir.control.app.ControlPlaneConfig;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.node.app.NodeConfig;
import io.kvasir.node.app.StorageNode;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.v1.DataGrpc;
import io.kvasir.proto.v1.PutItemRequest;
import io.kvasir.router.app.Router;
import io.kvasir.router.app.RouterConfig;
import io.kvasir.routing.RoutingCore;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.lifecycle.ProcessEnd;
import io.kvasir.runtime.settings.Settings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Traces of a router and a node, as an OTLP collector receives them.
class TracingIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String CALLER = "00f067aa0ba902b7";
    private static final String STORAGE = "kvasir.internal.v1.Storage/";
    private static final String PUT = "{'TableName':'traced','Item':{'id':{'S':'private'}}}";

    private static final Closing PARTS = new Closing();
    private static final Map<String, Span> SPANS = new ConcurrentHashMap<>();
    private static final AtomicBoolean HAS_KEY = new AtomicBoolean();
    private static HttpClient http;
    private static Router router;

    private record Span(String trace, String parent, String name) {
        String path() {
            Span above = SPANS.get(parent);
            return (above == null ? parent : above.path()) + " > " + name;
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        HttpServer collector =
                HttpServer.create(
                        new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0),
                        0,
                        "/v1/traces",
                        TracingIT::collect);
        collector.start();
        PARTS.add(() -> collector.stop(0));
        ControlPlane control =
                PARTS.add(
                        ControlPlane.start(
                                ControlPlaneConfig.from(
                                        settings(
                                                Map.of(
                                                        "data",
                                                        directory.resolve("control").toString(),
                                                        "replication-factor",
                                                        "1")))));
        Settings traced =
                settings(
                        Map.of(
                                "data",
                                directory.resolve("node").toString(),
                                "heartbeat",
                                "100ms",
                                "control-planes",
                                control.grpcAddress(),
                                "tracing-sample-one-in",
                                "1",
                                "tracing-endpoint",
                                "http://127.0.0.1:" + collector.getAddress().getPort()));
        PARTS.add(StorageNode.start(NodeConfig.from(traced), ProcessEnd::inDoubt));
        router = PARTS.add(Router.start(RouterConfig.from(traced)));
        http = PARTS.add(HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build());
        String table =
                "{'TableName':'traced','BillingMode':'PAY_PER_REQUEST',"
                        + "'KeySchema':[{'AttributeName':'id','KeyType':'HASH'}],"
                        + "'AttributeDefinitions':[{'AttributeName':'id','AttributeType':'S'}]}";
        await().atMost(TIMEOUT)
                .until(() -> {
                    post("CreateTable", table, traceparent(1, false));
                    return post("PutItem", PUT, traceparent(1, false)) == 200;
                });
    }

    @AfterAll
    static void stop() {
        PARTS.close();
        assertThat(paths(traceId(1))).as("the caller did not sample these").isEmpty();
        assertThat(HAS_KEY).as("a span contains an item's key").isFalse();
    }

    private static Settings settings(Map<String, String> values) {
        Map<String, String> all = new HashMap<>(values);
        List.of("grpc", "raft", "http", "storage", "dynamodb")
                .forEach(port -> all.put(port + "-port", "0"));
        return Settings.load(Optional.empty(), Map.of(), all);
    }

    /// Decodes an ExportTraceServiceRequest by its field numbers.
    private static void collect(HttpExchange exchange) throws IOException {
        for (ByteString resource : field(ByteString.readFrom(exchange.getRequestBody()), 1)) {
            for (ByteString scope : field(resource, 2)) {
                for (ByteString span : field(scope, 2)) {
                    HAS_KEY.compareAndSet(false, span.toStringUtf8().contains("private"));
                    SPANS.put(
                            hex(span, 2),
                            new Span(
                                    hex(span, 1),
                                    hex(span, 4),
                                    field(span, 5).getFirst().toStringUtf8()));
                }
            }
        }
        exchange.sendResponseHeaders(200, -1);
        exchange.close();
    }

    private static List<ByteString> field(ByteString message, int number) throws IOException {
        return UnknownFieldSet.parseFrom(message).getField(number).getLengthDelimitedList();
    }

    private static String hex(ByteString message, int number) throws IOException {
        return HexFormat.of().formatHex(ByteString.copyFrom(field(message, number)).toByteArray());
    }

    private static String traceId(int trace) {
        return "%032x".formatted(trace);
    }

    private static String traceparent(int trace, boolean sampled) {
        return "00-" + traceId(trace) + "-" + CALLER + (sampled ? "-01" : "-00");
    }

    private static List<String> paths(String tracePrefix) {
        return SPANS.values().stream()
                .filter(span -> span.trace.startsWith(tracePrefix))
                .map(Span::path)
                .toList();
    }

    private static int post(String operation, String body, String traceparent)
            throws IOException, InterruptedException {
        String now =
                DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'")
                        .format(Instant.now().atOffset(ZoneOffset.UTC));
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + router.dynamodbPort()))
                        .header("Content-Type", "application/x-amz-json-1.0")
                        .header("X-Amz-Target", "DynamoDB_20120810." + operation)
                        .header("X-Amz-Date", now)
                        .header(
                                "Authorization",
                                "AWS4-HMAC-SHA256 Credential=any/"
                                        + now.substring(0, 8)
                                        + "/local/dynamodb/aws4_request, SignedHeaders=host, Signature=0")
                        .header("traceparent", traceparent)
                        .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                        .build();
        return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    /// Repeats a request until its trace has this chain of spans.
    private static void assertTraced(Callable<?> request, String tracePrefix, String... spans) {
        await().atMost(TIMEOUT)
                .ignoreException(StatusRuntimeException.class)
                .untilAsserted(() -> {
                    request.call();
                    assertThat(paths(tracePrefix)).contains(String.join(" > ", spans));
                });
    }

    @Test
    void followsGrpcWriteToRaftCommit() {
        ManagedChannel channel = RoutingCore.channel(router.grpcAddress()).build();
        PARTS.add(channel::shutdownNow);
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER),
                traceparent(2, true));
        var data =
                DataGrpc.newBlockingStub(channel)
                        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
        var put =
                PutItemRequest.newBuilder()
                        .setTable("traced")
                        .setItem(ItemCodec.toWire(Item.of("id", AttributeValue.of("b"))))
                        .build();
        assertTraced(
                () -> data.putItem(put),
                traceId(2),
                CALLER,
                "PutItem",
                STORAGE + "Write",
                "write",
                "raft.commit");
    }

    @Test
    void followsDynamoDbTransactionAcrossThreads() {
        assertTraced(
                () ->
                        post(
                                "TransactWriteItems",
                                "{'TransactItems':[{'Put':" + PUT + "}]}",
                                traceparent(3, true)),
                traceId(3),
                CALLER,
                "DynamoDB.TransactWriteItems",
                STORAGE + "Transact",
                "transact",
                "raft.commit");
    }

    @Test
    void startsNewTraceIfHeaderIsMalformed() {
        assertTraced(
                () ->
                        post(
                                "ExecuteStatement",
                                "{'Statement':'SELECT * FROM traced','ConsistentRead':true}",
                                "00-junk"),
                "",
                "",
                "DynamoDB.ExecuteStatement",
                STORAGE + "Read",
                "read_strong",
                "raft.read_index");
    }
}
