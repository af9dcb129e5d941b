package io.kvasir.engines.trigger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.engines.trigger.Target.Delivery;
import io.kvasir.engines.trigger.Target.Event;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(300)
class HttpTargetTest {
    private static final Duration LONG = Duration.ofMinutes(2);

    /// Also limits connecting, so it must outlast a pause of a busy machine.
    private static final Duration SHORT = Duration.ofSeconds(4);

    private static final Event EVENT = new Event("{}".getBytes(UTF_8), List.of("11", "12"));
    private static final String OK = "HTTP/1.1 200 OK\r\n";
    private static final String PARTIAL_BODY = OK + "Content-Length: 100\r\n\r\n{";

    /// The server's side of one connection.
    private interface Receiver {
        void serve(Socket socket) throws IOException;
    }

    /// Also waits for the receiver to return, so a test hangs if a connection is left open.
    private static Delivery deliver(String scheme, Duration timeLimit, Receiver receiver)
            throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                HttpTarget target =
                        new HttpTarget(
                                scheme + "://127.0.0.1:" + server.getLocalPort(), timeLimit)) {
            Thread serving =
                    Thread.ofVirtual()
                            .start(() -> {
                                try (Socket socket = server.accept()) {
                                    receiver.serve(socket);
                                } catch (IOException e) {
                                    // The client closed the connection.
                                }
                            });
            Delivery delivery = target.deliver(EVENT);
            serving.join();
            return delivery;
        }
    }

    private static void respond(Socket socket, String response) throws IOException {
        int next;
        do {
            next = socket.getInputStream().read();
        } while (next != '}' && next >= 0);
        socket.getOutputStream().write(response.getBytes(UTF_8));
    }

    private static void stall(Socket socket) throws IOException {
        socket.getInputStream().transferTo(OutputStream.nullOutputStream());
    }

    private static Delivery withResponse(String response) throws Exception {
        return deliver("http", LONG, socket -> respond(socket, response));
    }

    private static void assertRejected(Delivery delivery, String reason) {
        assertThat(delivery)
                .isInstanceOfSatisfying(
                        Delivery.Rejected.class,
                        rejected -> assertThat(rejected.reason()).contains(reason));
    }

    @Test
    void acceptsAnArbitraryBodyOfAnyLength() throws Exception {
        assertThat(withResponse(OK + "\r\n" + "thanks ".repeat(1_000_000))).isEqualTo(Target.DONE);
    }

    @Test
    void honoursLambdasFailureResponses() throws Exception {
        assertRejected(withResponse(OK + "x-amz-function-error: Unhandled\r\n\r\n{}"), "Unhandled");
        assertRejected(withResponse(OK + "\r\n{\"errorType\":\"KeyError\"}"), "KeyError");
        assertRejected(
                withResponse(OK + "\r\n{\"batchItemFailures\":[{\"itemIdentifier\":\"12\"}]}"),
                "sequence number 12");
        assertRejected(withResponse("HTTP/1.1 500 Oops\r\n\r\n"), "status 500");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", PARTIAL_BODY})
    void timeLimitEndsAStalledResponse(String start) throws Exception {
        assertRejected(
                deliver(
                        "http",
                        SHORT,
                        socket -> {
                            respond(socket, start);
                            stall(socket);
                        }),
                "time limit");
    }

    @Test
    void timeLimitEndsAnEndlessBody() throws Exception {
        assertRejected(
                deliver(
                        "http",
                        SHORT,
                        socket -> {
                            respond(socket, OK + "\r\n");
                            while (true) {
                                socket.getOutputStream().write(new byte[8192]);
                            }
                        }),
                "time limit");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "SSH-2.0\r\n\r\n", PARTIAL_BODY, "HTTP/1.1 408 Timeout\r\n\r\n"})
    void blamesNoChangeForABrokenExchange(String response) throws Exception {
        assertThat(withResponse(response)).isInstanceOf(Delivery.Unreachable.class);
    }

    @Test
    void blamesNoChangeForAReset() throws Exception {
        assertThat(
                        deliver(
                                "http",
                                LONG,
                                socket -> {
                                    respond(socket, "");
                                    socket.setSoLinger(true, 0);
                                }))
                .isInstanceOf(Delivery.Unreachable.class);
    }

    @Test
    void blamesNoChangeForAFailedOrStalledTlsHandshake() throws Exception {
        assertThat(
                        deliver(
                                "https",
                                LONG,
                                socket -> socket.getOutputStream().write(OK.getBytes(UTF_8))))
                .isInstanceOf(Delivery.Unreachable.class);
        assertThat(deliver("https", SHORT, HttpTargetTest::stall))
                .isInstanceOf(Delivery.Unreachable.class);
    }
}
