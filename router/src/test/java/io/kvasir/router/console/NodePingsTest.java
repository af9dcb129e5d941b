package io.kvasir.router.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.proto.internal.v1.SelfCheck;
import io.kvasir.routing.RoutingConfig;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.events.RoutingEvents;
import io.kvasir.runtime.rpc.RpcServer;
import io.kvasir.testkit.cluster.FakeCluster;
import io.kvasir.testkit.cluster.FakeControlPlane;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodePingsTest {
    @Test
    void reportsANodeWithoutAnyRequestUntilItRespondsAgain() {
        try (FakeCluster cluster = new FakeCluster(3);
                FakeControlPlane control = new FakeControlPlane(cluster.update(1));
                RoutingCore core =
                        RoutingCore.start(
                                RoutingConfig.of(List.of(control.address())), RoutingEvents.NONE)) {
            NodePings pings = new NodePings(core.execution().calls()::connections);
            String address = cluster.node(1).node().storageAddress();

            cluster.node(1).close();
            awaitUnreachable(pings, List.of(cluster.node(1).id().value()));

            int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
            try (RpcServer _ = RpcServer.start("127.0.0.1", port, List.of(), List.of())) {
                awaitUnreachable(pings, List.of());
            }
        }
    }

    private static void awaitUnreachable(NodePings pings, List<String> nodes) {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> {
                    SelfCheck.Builder check = SelfCheck.newBuilder();
                    pings.check(check);
                    assertThat(List.copyOf(check.getUnreachableNodesList())).isEqualTo(nodes);
                });
    }
}
