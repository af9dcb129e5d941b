package io.kvasir.cli.dev;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ConnectException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class Ipv6LoopbackTest {
    private static final int BYTES = 5_000_000;

    private final List<String> warnings = new ArrayList<>();

    @BeforeEach
    void requireIpv6() throws IOException {
        Assumptions.assumeTrue(Ipv6Loopback.isThere(), "SKIPPED: this machine has no ::1");
    }

    /// Reads the whole request, then responds with as many bytes.
    private static void respond(ServerSocket server) {
        Thread.ofVirtual()
                .start(() -> {
                    try (Socket client = server.accept()) {
                        byte[] all = client.getInputStream().readAllBytes();
                        client.getOutputStream().write(all);
                    } catch (IOException e) {
                        throw new IllegalStateException(e);
                    }
                });
    }

    @Test
    void forwardsIpv6ConnectionsToIpv4() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 10, Ipv6Loopback.IPV4)) {
            int port = server.getLocalPort();
            Ipv6Loopback loopback = Ipv6Loopback.open(List.of(port), warnings::add);
            assertThat(warnings).isEmpty();
            respond(server);
            byte[] sent = "0123456789".repeat(BYTES / 10).getBytes(UTF_8);
            try (Socket client = new Socket(Ipv6Loopback.IPV6, port)) {
                Thread writing =
                        Thread.ofVirtual()
                                .start(() -> {
                                    try {
                                        client.getOutputStream().write(sent);
                                        client.shutdownOutput();
                                    } catch (IOException e) {
                                        throw new IllegalStateException(e);
                                    }
                                });
                assertThat(client.getInputStream().readAllBytes()).isEqualTo(sent);
                writing.join();
            }
            loopback.close();
            assertThatThrownBy(() -> new Socket(Ipv6Loopback.IPV6, port).close())
                    .isInstanceOf(ConnectException.class);
        }
    }

    @Test
    void warnsOfAPortInUse() throws Exception {
        try (ServerSocket other = new ServerSocket(0, 10, Ipv6Loopback.IPV6);
                Ipv6Loopback loopback =
                        Ipv6Loopback.open(List.of(other.getLocalPort()), warnings::add)) {
            assertThat(loopback).isNotNull();
            assertThat(warnings)
                    .singleElement()
                    .asString()
                    .contains("port " + other.getLocalPort() + " on ::1");
        }
    }
}
