package io.kvasir.router.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.error.Throttling;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.Errors;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.v1.DataGrpc;
import io.kvasir.proto.v1.PutItemRequest;
import io.kvasir.runtime.trace.TracingConfig;
import io.kvasir.testkit.cluster.FakeCluster;
import io.kvasir.testkit.cluster.FakeControlPlane;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class LeaderlessPartitionTest {
    private static final Duration WAIT = Duration.ofSeconds(60);
    private static final int REQUESTS_MAX = 8;
    private static final Table STALLED = FakeCluster.TABLE;
    private static final Table HEALTHY =
            new Table(
                    new TableName("healthy"),
                    "t2",
                    KeyspaceId.ofCounter(4),
                    STALLED.keySchema(),
                    Table.State.ACTIVE,
                    Instant.EPOCH);

    private final FakeCluster cluster = new FakeCluster(1);
    private final HttpClient http = HttpClient.newHttpClient();
    private FakeControlPlane controlPlane;
    private Router router;
    private ManagedChannel channel;

    @BeforeEach
    void start() {
        cluster.split(GlobalKey.keyspaceRange(STALLED.keyspace()).start(), 2);
        controlPlane =
                new FakeControlPlane(
                        cluster.update(1).toBuilder()
                                .addTables(ClusterCodec.toWire(HEALTHY))
                                .build());
        cluster.lead(new PartitionId(2), null);
        router =
                Router.start(
                        new RouterConfig(
                                "router",
                                "127.0.0.1",
                                0,
                                0,
                                0,
                                List.of(controlPlane.address()),
                                Optional.empty(),
                                "",
                                WAIT,
                                REQUESTS_MAX,
                                RouterConfig.QUEUE_DELAY_MAX_DEFAULT,
                                Duration.ZERO,
                                Duration.ZERO,
                                0,
                                false,
                                DynamoDbConfig.DEFAULT,
                                SecurityConfig.OFF,
                                JobsConfig.NONE,
                                TracingConfig.OFF));
        channel =
                NettyChannelBuilder.forAddress("127.0.0.1", router.grpcPort())
                        .usePlaintext()
                        .build();
        await().atMost(WAIT).until(() -> router.notReady().isEmpty());
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        http.close();
        router.close();
        controlPlane.close();
        cluster.close();
    }

    @Test
    void doesNotFillTheRouterForOtherTables() throws Exception {
        for (int i = 0; i < REQUESTS_MAX; i++) {
            assertThat(put(STALLED, i)).isNotDone();
        }
        await().atMost(WAIT).until(() -> keysSeenByNode() == REQUESTS_MAX);

        Future<?> excess = put(STALLED, REQUESTS_MAX);
        await().atMost(WAIT).until(excess::isDone);
        RequestFailure failure = Errors.fromStatus(excess.exceptionNow()).orElseThrow();
        assertThat(failure.throttling().map(Throttling::cause))
                .contains(Throttling.Cause.ROUTER_REQUESTS);
        assertThat(failure.throttling().map(Throttling::table)).contains(STALLED.name().value());
        assertThat(putOverHttp(STALLED).body()).contains("#ThrottlingException");

        assertThat(put(HEALTHY, 0).get()).isNotNull();
        assertThat(putOverHttp(HEALTHY).statusCode()).isEqualTo(200);
    }

    private long keysSeenByNode() {
        return cluster.node(1).writes().stream()
                .flatMap(request -> request.getOperationsList().stream())
                .map(operation -> operation.getKey())
                .distinct()
                .count();
    }

    private Future<?> put(Table table, int number) {
        Item item = Item.of("pk", AttributeValue.of("a")).with("sk", AttributeValue.of(number));
        return DataGrpc.newFutureStub(channel)
                .putItem(
                        PutItemRequest.newBuilder()
                                .setTable(table.name().value())
                                .setItem(ItemCodec.toWire(item))
                                .build());
    }

    private HttpResponse<String> putOverHttp(Table table) throws IOException, InterruptedException {
        String body =
                "{\"TableName\":\"%s\",\"Item\":{\"pk\":{\"S\":\"b\"},\"sk\":{\"N\":\"1\"}}}"
                        .formatted(table.name().value());
        return http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + router.dynamodbPort()))
                        .header("content-type", "application/x-amz-json-1.0")
                        .header(
                                "authorization",
                                "AWS4-HMAC-SHA256 Credential=id/20260101/us-east-1/dynamodb/aws4_request,"
                                        + " SignedHeaders=host, Signature=0")
                        .header("x-amz-date", "20260101T000000Z")
                        .header("x-amz-target", "DynamoDB_20120810.PutItem")
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
