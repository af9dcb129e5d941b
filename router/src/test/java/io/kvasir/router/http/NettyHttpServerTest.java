package io.kvasir.router.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.model.Bytes;
import io.kvasir.router.http.ManualServer.Requested;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NettyHttpServerTest {
    private final ManualServer server = new ManualServer();
    private Socket client;

    @BeforeEach
    void connect() throws IOException {
        client = new Socket(InetAddress.getLoopbackAddress(), server.port());
        client.setSoTimeout(10_000);
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        server.close();
    }

    private void send(String text) throws IOException {
        client.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    }

    private static String get(String path, String... headers) {
        return "GET " + path + " HTTP/1.1\r\nhost: a\r\n" + String.join("", headers) + "\r\n";
    }

    /// Only the request line and headers.
    private static String tooLong(String... headers) {
        return "POST / HTTP/1.1\r\n"
                + String.join("", headers)
                + "content-length: "
                + (ManualServer.BODY_BYTES_MAX + 1)
                + "\r\n\r\n";
    }

    private String rest() throws IOException {
        return new String(client.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
    }

    @Test
    void requestKnowsThatItsClientHasDisconnected() throws Exception {
        send(get("/"));
        HttpRequest request = server.next().request();
        assertThat(request.isGone().getAsBoolean()).isFalse();
        client.close();
        await().until(request.isGone()::getAsBoolean);
    }

    @Test
    void servesPipelinedRequestsSequentially() throws Exception {
        StringBuilder all = new StringBuilder();
        for (int i = 0; i < 500; i++) {
            all.append(get("/" + i + "."));
        }
        send(all + get("/last", "connection: close\r\n"));
        for (int i = 0; i < 500; i++) {
            Requested each = server.next();
            assertThat(each.path()).isEqualTo("/" + i + ".");
            assertThat(server.hasNone()).isTrue();
            each.respond();
        }
        server.next().respond();
        assertThat(rest()).contains("/0.", "/499.").endsWith("/last");
    }

    /// The client would attribute the rejection to the earlier request, which may have taken
    /// effect.
    @Test
    void closesSilentlyOnMalformedRequestBehindOneInFlight() throws Exception {
        send(get("/first") + tooLong());
        assertThat(server.next().path()).isEqualTo("/first");
        assertThat(rest()).isEmpty();
    }

    @Test
    void rejectsExpectContinueForOversizedBody() throws Exception {
        send(tooLong("expect: 100-continue\r\n"));
        assertThat(rest()).startsWith("HTTP/1.1 413 ");
        assertThat(server.hasNone()).isTrue();
    }

    /// Most clients read the response only after they have sent the whole request.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void rejectsOversizedBodyWithoutResettingTheConnection(boolean isChunked) throws Exception {
        String part = "x".repeat(0x10000);
        int parts = 512;
        send("POST / HTTP/1.1\r\nhost: a\r\n");
        send(isChunked ? "transfer-encoding: chunked" : "content-length: " + parts * part.length());
        send("\r\n\r\n");
        for (int i = 0; i < parts; i++) {
            send(isChunked ? "10000\r\n" + part + "\r\n" : part);
        }
        send((isChunked ? "0\r\n\r\n" : "") + get("/next"));

        assertThat(rest()).startsWith("HTTP/1.1 413 ");
        assertThat(server.hasNone()).isTrue();
    }

    /// An early 100 Continue would be read as part of the first response.
    @Test
    void sendsContinueAfterEarlierResponses() throws Exception {
        send(
                get("/one")
                        + "POST /two HTTP/1.1\r\nhost: a\r\nconnection: close\r\n"
                        + "expect: 100-continue\r\ncontent-length: 4\r\n\r\n");
        server.next().respond();
        byte[] first = client.getInputStream().readNBytes("HTTP/1.1 200 OK".length());
        assertThat(new String(first, StandardCharsets.US_ASCII)).isEqualTo("HTTP/1.1 200 OK");
        StringBuilder reported = new StringBuilder();
        while (!reported.toString().endsWith("/oneHTTP/1.1 100 Continue\r\n\r\n")) {
            int next = client.getInputStream().read();
            assertThat(next).as("after " + reported).isNotNegative();
            reported.append((char) next);
        }

        send("body");
        Requested two = server.next();
        assertThat(two.request().body()).isEqualTo(Bytes.utf8("body"));
        two.respond();
        assertThat(rest()).startsWith("HTTP/1.1 200 OK").endsWith("/two");
    }

    @Test
    void rejectsRequestWithoutHostInOrder() throws Exception {
        send(get("/one") + "GET /two HTTP/1.1\r\n\r\n" + get("/three", "connection: close\r\n"));
        server.next().respond();
        server.next().respond();
        assertThat(rest()).containsSubsequence("/one", "HTTP/1.1 400 Bad Request", "/three");
    }

    @Test
    void acceptsHttp10RequestWithoutHost() throws Exception {
        send("GET /old HTTP/1.0\r\n\r\n");
        server.next().respond();
        assertThat(rest()).endsWith("/old");
    }

    /// Clients that treat the server as a proxy send this form.
    @Test
    void acceptsAbsoluteRequestTarget() throws Exception {
        send(get("http://a:8000/one?b=c") + get("http://a"));
        Requested one = server.next();
        assertThat(one.path()).isEqualTo("/one");
        assertThat(one.request().rawQuery()).isEqualTo("b=c");
        one.respond();
        assertThat(server.next().path()).isEqualTo("/");
    }

    @Test
    void joinsChunksAndRejectsAnInvalidOne() throws Exception {
        String head = "POST / HTTP/1.1\r\nhost: a\r\ntransfer-encoding: chunked\r\n\r\n";
        send(head + "3\r\nabc\r\n1\r\nd\r\n0\r\n\r\n");
        Requested chunked = server.next();
        assertThat(chunked.request().body()).isEqualTo(Bytes.utf8("abcd"));
        chunked.respond();
        assertThat(client.getInputStream().read()).isNotNegative();

        send(head + "1\r\na\r\nno\r\n");

        assertThat(rest()).contains("HTTP/1.1 400 Bad Request");
        assertThat(server.hasNone()).isTrue();
    }

    @Test
    void readsHeaderNamesThatChangeBetweenRequests() throws Exception {
        String many = "X-Many: 1\r\n".repeat(30);
        send(
                get("/", "X-One: 1\r\n")
                        + get("/", "X-Two: 2\r\n", "x-two: 3\r\n", many, "X-Last: 4\r\n"));
        Requested first = server.next();
        first.respond();

        assertThat(first.request().headers()).isEqualTo(Map.of("host", "a", "x-one", "1"));
        assertThat(server.next().request().headers())
                .isEqualTo(
                        Map.of(
                                "host",
                                "a",
                                "x-two",
                                "2,3",
                                "x-many",
                                "1" + ",1".repeat(29),
                                "x-last",
                                "4"));
    }

    @Test
    void formatsDayWithTwoDigits() {
        assertThat(Replies.date(1_767_323_045)).isEqualTo("Fri, 02 Jan 2026 03:04:05 GMT");
    }

    /// The body must not be parsed as the next request.
    @Test
    void ignoresUnknownExpectation() throws Exception {
        String body = "GET /inner HTTP/1.1\r\nhost: a\r\n\r\n";
        send(
                "POST /outer HTTP/1.1\r\nhost: a\r\nexpect: nothing\r\ncontent-length: "
                        + body.length()
                        + "\r\n\r\n"
                        + body);

        ManualServer.Requested requested = server.next();
        assertThat(requested.path()).isEqualTo("/outer");
        assertThat(requested.request().body()).isEqualTo(Bytes.utf8(body));
        assertThat(server.hasNone()).isTrue();
    }

    @Test
    void omitsBodyForHeadRequest() throws Exception {
        send("HEAD /one HTTP/1.1\r\nhost: a\r\n\r\n" + get("/two", "connection: close\r\n"));
        server.next().respond();
        server.next().respond();
        assertThat(rest())
                .contains("content-length: 4\r\nconnection: keep-alive\r\n\r\nHTTP/1.1 200 OK\r\n")
                .endsWith("\r\n\r\n/two");
    }

    @Test
    void sendsLargeResponseCompletely() throws Exception {
        String large = "1".repeat(1_000_000);
        send(get("/", "connection: close\r\n"));
        server.next().respond(large);
        assertThat(rest()).endsWith("\r\n\r\n" + large);
    }

    /// The client would read the second line as another header.
    @Test
    void closesSilentlyOnMultiLineResponseHeader() throws Exception {
        send(get("/"));
        SequencedMap<String, String> headers = new LinkedHashMap<>(Map.of("a", "b\r\nc: d"));
        server.next().reply().complete(new HttpReply(200, headers, Bytes.EMPTY));
        assertThat(rest()).isEmpty();
    }

    /// The HTTP/2 preface starts with the same letter.
    @Test
    void acceptsRequestThatStartsLikeHttp2Preface() throws Exception {
        send("P");
        send("R /proposal HTTP/1.1\r\nhost: a\r\nconnection: close\r\n\r\n");
        server.next().respond();
        assertThat(rest()).endsWith("/proposal");
    }

    @Test
    void closesUnusedConnectionImmediatelyOnShutdown() {
        EmbeddedChannel silent = new EmbeddedChannel(new ProtocolDetector(_ -> {}, _ -> {}));
        silent.pipeline().fireUserEventTriggered(HttpConnection.Event.SERVER_CLOSES);
        assertThat(silent.isOpen()).isFalse();
    }

    @Test
    void completesRequestInFlightOnShutdown() throws Exception {
        send(get("/one"));
        Requested one = server.next();
        Thread closing = Thread.ofVirtual().start(server::stop);
        one.respond();
        assertThat(rest()).endsWith("/one");
        closing.join();
    }
}
