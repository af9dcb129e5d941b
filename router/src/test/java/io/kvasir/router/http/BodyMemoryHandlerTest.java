package io.kvasir.router.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.runtime.limit.MemoryLimit;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BodyMemoryHandlerTest {
    private static final int LARGE = 1_000_000;

    private final MemoryLimit memory = new MemoryLimit(2 * LARGE);

    private EmbeddedChannel connection() {
        return new EmbeddedChannel(new BodyMemoryHandler(memory, LARGE));
    }

    private static HttpRequest request(int length) {
        HttpRequest request =
                new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/" + length);
        request.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, length);
        return request;
    }

    @Test
    void readsLargeRequestAfterAnotherReleasesMemory() {
        EmbeddedChannel responded = connection();
        responded.writeInbound(request(LARGE));
        assertThat(memory.take(LARGE)).isTrue();
        EmbeddedChannel waits = connection();
        HttpRequest large = request(LARGE);
        DefaultHttpContent begins = new DefaultHttpContent(Unpooled.EMPTY_BUFFER);
        DefaultLastHttpContent ends = new DefaultLastHttpContent(Unpooled.EMPTY_BUFFER);
        waits.writeInbound(large, begins, ends);
        assertThat(waits.inboundMessages()).isEmpty();
        assertThat(waits.config().isAutoRead()).isFalse();

        responded.writeOutbound(
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
        waits.runPendingTasks();
        assertThat(waits.inboundMessages()).as("it has only been told to go on").isEmpty();
        responded.writeOutbound(
                new Http1Reply(new HttpReply(200, new LinkedHashMap<>(), Bytes.EMPTY), true, true));
        waits.runPendingTasks();

        assertThat(waits.inboundMessages()).containsExactly(large, begins, ends);
        assertThat(waits.config().isAutoRead()).isTrue();
    }

    /// Otherwise a few stalled clients could block all others.
    @Test
    void disconnectsStalledClientThatHoldsMemory() {
        EmbeddedChannel silent = connection();
        silent.freezeTime();
        silent.writeInbound(request(LARGE));
        EmbeddedChannel whole = connection();
        whole.freezeTime();
        whole.writeInbound(request(LARGE), new DefaultLastHttpContent(Unpooled.EMPTY_BUFFER));

        for (EmbeddedChannel each : List.of(silent, whole)) {
            each.advanceTimeBy(2, TimeUnit.MINUTES);
            each.runScheduledPendingTasks();
        }

        assertThat(silent.isOpen()).isFalse();
        assertThat(whole.isOpen()).isTrue();
        assertThat(memory.take(LARGE)).isTrue();
    }

    /// Otherwise clients that disconnect and retry could make a router hold any number of bodies.
    @Test
    void requestInFlightHoldsMemoryAfterDisconnect() {
        EmbeddedChannel gone = connection();
        gone.writeInbound(request(LARGE));
        CompletableFuture<HttpReply> responding = new CompletableFuture<>();
        gone.attr(HttpConnection.RESPONDING).set(responding);

        gone.close().syncUninterruptibly();
        assertThat(memory.take(2 * LARGE)).isFalse();
        responding.complete(new HttpReply(200, new LinkedHashMap<>(), Bytes.EMPTY));

        assertThat(memory.take(2 * LARGE)).isTrue();
    }

    @Test
    void releasesMemoryOfDisconnectedClient() {
        EmbeddedChannel reads = connection();
        reads.writeInbound(request(LARGE), request(LARGE));
        EmbeddedChannel waits = connection();
        waits.writeInbound(request(LARGE));

        waits.close().syncUninterruptibly();
        reads.close().syncUninterruptibly();
        waits.runPendingTasks();

        assertThat(memory.take(2 * LARGE)).isTrue();
    }
}
