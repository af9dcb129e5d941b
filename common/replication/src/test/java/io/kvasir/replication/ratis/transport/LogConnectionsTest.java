package io.kvasir.replication.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvasir.replication.ReplicationMetrics;
import io.kvasir.replication.ratis.transport.LogConnections.Connection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class LogConnectionsTest {
    /// Nothing connects before the first call.
    private static final String ADDRESS = "127.0.0.1:1";

    private final LogConnections connections =
            new LogConnections(TestChannels.plain(), ReplicationMetrics.NONE);

    @AfterEach
    void close() {
        connections.close();
    }

    @Test
    void logsToOneServerShareAConnectionUntilItIsBroken() {
        Connection first = connections.take(ADDRESS);
        Connection second = connections.take(ADDRESS);
        assertThat(second).isSameAs(first);

        connections.broken(first);
        Connection other = connections.take(ADDRESS);
        assertThat(other).isNotSameAs(first);

        connections.giveBack(first, 0);
        assertThat(first.channel().isShutdown()).as("while another log uses it").isFalse();
        connections.giveBack(second, 0);
        assertThat(first.channel().isShutdown()).isTrue();
        assertThat(other.channel().isShutdown()).isFalse();
    }

    @Test
    void doesNotReuseFailedConnection() {
        Connection rejected = connections.take(ADDRESS);
        await().until(() ->
                rejected.channel().getState(true) == ConnectivityState.TRANSIENT_FAILURE);
        connections.giveBack(rejected, 0);
        assertThat(rejected.channel().isShutdown()).isTrue();
        assertThat(connections.take(ADDRESS)).isNotSameAs(rejected);
    }

    @Test
    void waitsLongerForAHandshakeThanForLaterResponses() throws IOException {
        long second = TimeUnit.SECONDS.toNanos(1);
        try (ServerSocket slow = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            Liveness liveness = connections.take("127.0.0.1:" + slow.getLocalPort()).liveness();

            liveness.ping(0);
            assertThat(liveness.isSilent(9 * second, second)).isFalse();
            assertThat(liveness.isSilent(11 * second, second)).isTrue();

            liveness.responded();
            liveness.ping(20 * second);
            assertThat(liveness.isSilent(22 * second, second)).isTrue();
        }
    }

    /// On Linux, a full accept queue drops packets, as a network partition does.
    @EnabledOnOs(OS.LINUX)
    @Test
    void givesUpOnAnUnreachableServerBeforeNettysThirtySeconds() throws IOException {
        try (ServerSocket full = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
                Socket _ = new Socket(full.getInetAddress(), full.getLocalPort());
                SocketChannel beyondBacklog = SocketChannel.open()) {
            // Linux queues one connection more than the backlog.
            beyondBacklog.configureBlocking(false);
            beyondBacklog.connect(full.getLocalSocketAddress());

            Connection lost = connections.take("127.0.0.1:" + full.getLocalPort());

            await().atMost(Duration.ofSeconds(20))
                    .until(() ->
                            lost.channel().getState(true) == ConnectivityState.TRANSIENT_FAILURE);
        }
    }

    @Test
    void closesIdleConnection() {
        Connection used = connections.take(ADDRESS);
        Connection unused = connections.take("127.0.0.1:2");
        connections.giveBack(unused, 0);

        connections.closeUnused(TimeUnit.SECONDS.toNanos(59));
        assertThat(unused.channel().isShutdown()).isFalse();
        connections.closeUnused(TimeUnit.SECONDS.toNanos(61));
        assertThat(unused.channel().isShutdown()).isTrue();
        assertThat(used.channel().isShutdown()).isFalse();
    }

    @Test
    void opensNoConnectionAfterClose() {
        Connection open = connections.take(ADDRESS);
        connections.close();
        assertThat(open.channel().isShutdown()).isTrue();
        assertThatThrownBy(() -> connections.take(ADDRESS))
                .isInstanceOf(IllegalStateException.class);
        connections.giveBack(open, 0);
    }
}
