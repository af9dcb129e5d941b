package io.kvasir.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TcpProxyTest {
    private static final InetAddress HOST = InetAddress.getLoopbackAddress();

    @Test
    void cutsHealsAndDelays() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, HOST);
                TcpProxy proxy =
                        TcpProxy.open(
                                new InetSocketAddress(HOST, 0),
                                new InetSocketAddress(HOST, server.getLocalPort()))) {
            try (Socket client = new Socket(HOST, proxy.port());
                    Socket _ = server.accept()) {
                proxy.cut(true);
                assertThat(client.getInputStream().read()).isEqualTo(-1);
            }
            try (Socket rejected = new Socket(HOST, proxy.port())) {
                assertThat(rejected.getInputStream().read()).isEqualTo(-1);
            }

            proxy.cut(false);
            proxy.delay(Duration.ofMillis(50));
            try (Socket client = new Socket(HOST, proxy.port());
                    Socket accepted = server.accept()) {
                long start = System.nanoTime();
                for (int i = 1; i <= 3; i++) {
                    client.getOutputStream().write(i);
                }
                client.shutdownOutput();
                assertThat(accepted.getInputStream().readAllBytes()).containsExactly(1, 2, 3);
                assertThat(Duration.ofNanos(System.nanoTime() - start))
                        .isGreaterThanOrEqualTo(Duration.ofMillis(50));
            }
        }
    }
}
