package io.kvasir.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.router.app.Router;
import io.kvasir.router.app.RouterConfig;
import io.kvasir.runtime.port.LoopbackPorts;
import io.kvasir.testkit.cluster.FakeCluster;
import io.kvasir.testkit.cluster.FakeControlPlane;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests with endpoints that are not a router's gRPC port. The clients' timeout exceeds the tests',
/// so a request that waits for its deadline fails the test.
@Timeout(120)
class WrongEndpointTest {
    private static final String TABLE = FakeCluster.TABLE.name().value();
    private static final Item KEY =
            Item.of("pk", AttributeValue.of("a")).with("sk", AttributeValue.of(1));

    private static FakeCluster cluster;
    private static FakeControlPlane controlPlane;
    private static Router router;

    @BeforeAll
    static void start() {
        cluster = new FakeCluster(3);
        controlPlane = new FakeControlPlane(cluster.update(1));
        router = startRouter(0);
    }

    @AfterAll
    static void stop() {
        router.close();
        controlPlane.close();
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://", "https://", "grpc://"})
    void rejectsUrl(String scheme) {
        String url = scheme + router.grpcAddress();
        assertThatExceptionOfType(InvalidArgumentException.class)
                .isThrownBy(() -> KvasirClient.connect(url))
                .withMessageContainingAll(url, "must be HOST:PORT", "not a URL");
    }

    @ParameterizedTest
    @CsvSource({"true,false", "true,true", "false,false", "false,true"})
    void failsEveryKindOfRequestAtAnHttpPort(boolean dynamoDb, boolean direct) {
        String endpoint = dynamoDb ? dynamoDbAddress() : adminAddress();
        KvasirClient.Builder builder = builder(endpoint).withoutTokens();
        try (KvasirClient client = (direct ? builder.direct() : builder).build()) {
            List<ThrowingCallable> requests =
                    List.of(
                            () -> client.put(PutItem.into(TABLE, KEY)),
                            () -> client.get(GetItem.from(TABLE, KEY)),
                            () -> client.deleteTable(TABLE),
                            client::listTables,
                            () -> client.changes(TABLE));
            for (ThrowingCallable request : requests) {
                assertThatExceptionOfType(KvasirException.class)
                        .isThrownBy(request)
                        .withMessageContainingAll(
                                endpoint,
                                dynamoDb ? "is a DynamoDB port" : "admin port",
                                "the gRPC port of a router")
                        .extracting(KvasirException::code)
                        .isEqualTo(ErrorCode.UNSUPPORTED);
            }
        }
    }

    @Test
    void usesTheRouterAmongWrongEndpoints() {
        try (KvasirClient client = builder(adminAddress(), router.grpcAddress()).build()) {
            assertThat(client.get(GetItem.from(TABLE, KEY)).item()).isEmpty();
        }
    }

    @Test
    void connectsBeforeTheRouterIsUp() {
        int port = new LoopbackPorts(new Random()).next();
        try (KvasirClient client = builder("127.0.0.1:" + port).build()) {
            var early = client.async().get(GetItem.from(TABLE, KEY));
            try (Router _ = startRouter(port)) {
                assertThat(early.join().item()).isEmpty();
            }
        }
    }

    private static Router startRouter(int grpcPort) {
        Router started =
                Router.start(
                        RouterConfig.of(List.of(controlPlane.address())).withPorts(grpcPort, 0, 0));
        await().atMost(Duration.ofSeconds(60)).until(() -> started.notReady().isEmpty());
        return started;
    }

    private static KvasirClient.Builder builder(String... endpoints) {
        return KvasirClient.builder().endpoints(List.of(endpoints)).timeout(Duration.ofMinutes(10));
    }

    private static String dynamoDbAddress() {
        return "127.0.0.1:" + router.dynamodbPort();
    }

    private static String adminAddress() {
        return "127.0.0.1:" + router.httpPort();
    }
}
