package io.kvasir.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.router.app.Router;
import io.kvasir.router.app.RouterConfig;
import io.kvasir.testkit.cluster.FakeCluster;
import io.kvasir.testkit.cluster.FakeControlPlane;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests with a frozen router, whose host still accepts connections.
@Timeout(120)
class SilentRouterTest {
    private static final Item KEY =
            Item.of("pk", AttributeValue.of("a")).with("sk", AttributeValue.of(1));

    /// Otherwise every second request would go there and wait for its deadline.
    @Test
    void skipsUnresponsiveRouter() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                FakeCluster cluster = new FakeCluster(3);
                FakeControlPlane controlPlane = new FakeControlPlane(cluster.update(1));
                Router router =
                        Router.start(
                                RouterConfig.of(List.of(controlPlane.address()))
                                        .withPorts(0, 0, 0))) {
            await().atMost(Duration.ofSeconds(60)).until(() -> router.notReady().isEmpty());
            String address = "127.0.0.1:" + silent.getLocalPort();
            try (KvasirClient client =
                    KvasirClient.builder()
                            .endpoints(List.of(address, router.grpcAddress()))
                            .build()) {
                GetItem get = GetItem.from(FakeCluster.TABLE.name().value(), KEY);
                assertThatThrownBy(() -> client.get(get.timeout(Duration.ofMillis(1500))))
                        .isInstanceOf(KvasirException.class);
                for (int i = 0; i < 10; i++) {
                    assertThat(client.get(get).item()).isEmpty();
                }
            }
        }
    }
}
