package io.kvasir.router.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests of HTTP clients that do not read a response that is larger than the socket's buffers.
class SlowReaderTest {
    private static final Duration WAIT = Duration.ofSeconds(60);
    private static final int RESPONSE_BYTES = ManualServer.UNSENT_BYTES_MAX + 1;

    enum Protocol {
        HTTP_1("GET / HTTP/1.1\r\nHost: a\r\n\r\n", ""),
        /// The preface, an empty SETTINGS frame, and a HEADERS frame for `GET /`.
        HTTP_2(
                "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n",
                "000000040000000000" + "000003010500000001828684");

        private final String text;
        private final String frames;

        Protocol(String text, String frames) {
            this.text = text;
            this.frames = frames;
        }
    }

    private final ManualServer server = new ManualServer();

    @AfterEach
    void close() {
        server.close();
    }

    @ParameterizedTest
    @EnumSource
    void oldestClientIsDisconnectedAtTwiceTheBudget(Protocol protocol) throws Exception {
        try (Socket first = requestWithoutReading(protocol)) {
            await().atMost(WAIT).until(() -> server.unsent.bytes() == RESPONSE_BYTES);
            try (Socket second = requestWithoutReading(protocol)) {
                await().atMost(WAIT).until(() -> server.unsent.dropped() == 1);
                // The count precedes the disconnection, but an HTTP/1 response follows it.
                assertThat(second.getInputStream().read()).isNotNegative();
                assertThat(first.getInputStream().transferTo(OutputStream.nullOutputStream()))
                        .isLessThan(RESPONSE_BYTES);
                assertThat(server.unsent.bytes()).isEqualTo(RESPONSE_BYTES);
            }
        }
        await().atMost(WAIT).until(() -> server.unsent.bytes() == 0);
    }

    private Socket requestWithoutReading(Protocol protocol)
            throws IOException, InterruptedException {
        Socket client = new Socket();
        client.setReceiveBufferSize(4096);
        client.setSoTimeout((int) WAIT.toMillis());
        client.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()));
        client.getOutputStream().write(protocol.text.getBytes(StandardCharsets.US_ASCII));
        client.getOutputStream().write(HexFormat.of().parseHex(protocol.frames));
        server.next().respond("x".repeat(RESPONSE_BYTES));
        return client;
    }
}
