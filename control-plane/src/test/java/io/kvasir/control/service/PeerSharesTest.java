package io.kvasir.control.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.v1.Node;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerSharesTest {
    private static final List<Node> PEERS = List.of(node("a"), node("b"), node("c"));

    private final PeerShares shares = new PeerShares();

    private static Node node(String id) {
        return Node.newBuilder().setId(id).build();
    }

    private double exchange(String node, double share, long nowNanos) {
        var heartbeat = HeartbeatRequest.newBuilder().setNode(node(node));
        heartbeat.getDelaysBuilder().setBackgroundShare(share);
        return shares.exchange(heartbeat.build(), PEERS, nowNanos);
    }

    @Test
    void returnsTheLowestShareOfTheOtherPeers() {
        assertThat(exchange("stranger", 0.1, 0)).isZero();
        assertThat(exchange("a", 0.25, 0)).isZero();
        assertThat(exchange("b", 1, 0)).isEqualTo(0.25);
        assertThat(exchange("c", 0, 0)).isEqualTo(0.25);
        assertThat(exchange("a", 0.25, 0)).isOne();
    }

    @Test
    void forgetsANodeThatIsIdleOrSilent() {
        exchange("a", 0.25, 0);
        exchange("b", 0.5, 0);
        exchange("a", 0, 0);

        assertThat(exchange("c", 0, 0)).isEqualTo(0.5);
        assertThat(exchange("c", 0, PeerShares.VALID_NANOS)).isZero();
    }
}
