package io.kvasir.router.http;

import io.kvasir.model.Bytes;
import io.kvasir.router.limit.UnsentResponses;
import io.kvasir.runtime.limit.MemoryLimit;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.util.AttributeKey;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The handler of one HTTP/1.1 connection. It processes requests sequentially, in arrival order.
/// All of its code runs on the connection's event loop.
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);

    private static final HttpReply NO_HOST =
            new HttpReply(
                    400,
                    new LinkedHashMap<>(Map.of("Content-Type", "text/plain")),
                    Bytes.utf8("An HTTP/1.1 request must have exactly one Host header.\n"));

    /// @param isProper whether the request has the Host header that the protocol requires
    private record Waiting(HttpRequest request, boolean keepsAlive, boolean isProper) {}

    /// Pipeline events other than requests.
    enum Event {
        /// The server is closing: finish the current request and accept no more.
        SERVER_CLOSES
    }

    /// The response in progress, if any. Processing continues after the client disconnects.
    static final AttributeKey<CompletableFuture<HttpReply>> RESPONDING =
            AttributeKey.valueOf(HttpConnection.class, "answering");

    private final HttpHandler handler;
    private final int bodyBytesMax;
    private final UnsentResponses unsent;

    /// Pipelined requests. Reading pauses while there are any.
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

    /// The request whose body is being received.
    private io.netty.handler.codec.http.@Nullable HttpRequest head;

    private byte[] body = Bytes.EMPTY.array();
    private int bodyBytes;
    private int bodyBytesExpected;

    private boolean responding;
    private boolean ending;

    /// Whether a request was rejected unread. What follows it is ignored.
    private boolean rejected;

    HttpConnection(HttpHandler handler, int bodyBytesMax, UnsentResponses unsent) {
        this.unsent = unsent;
        this.handler = handler;
        this.bodyBytesMax = bodyBytesMax;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext on, HttpObject message) {
        if (rejected) {
            return;
        }
        if (message.decoderResult().isFailure()) {
            int status = status(message.decoderResult().cause());
            reject(on, new HttpReply(status, new LinkedHashMap<>(), Bytes.EMPTY));
        } else if (message instanceof HttpContent content) {
            append(on, content);
        } else if (message instanceof io.netty.handler.codec.http.HttpRequest request) {
            begin(on, request);
        }
    }

    /// [BodyMemoryHandler] has reserved the memory of a large body. Others grow as they arrive.
    private void begin(ChannelHandlerContext on, io.netty.handler.codec.http.HttpRequest request) {
        long length = HttpUtil.getContentLength(request, 0L);
        if (length > bodyBytesMax) {
            reject(on, handler.rejectTooLong(bodyBytesMax));
        } else {
            head = request;
            bodyBytesExpected = length == 0 ? bodyBytesMax : (int) length;
            body = MemoryLimit.isLarge(length) ? new byte[bodyBytesExpected] : body;
        }
    }

    private void append(ChannelHandlerContext on, HttpContent content) {
        int more = content.content().readableBytes();
        if (bodyBytes + more > bodyBytesMax) {
            reject(on, handler.rejectTooLong(bodyBytesMax));
            return;
        }
        if (bodyBytes + more > body.length) {
            body =
                    Arrays.copyOf(
                            body,
                            Math.clamp(2L * body.length, bodyBytes + more, bodyBytesExpected));
        }
        content.content().readBytes(body, bodyBytes, more);
        bodyBytes += more;
        if (content instanceof LastHttpContent) {
            waiting.add(received(on.channel()));
            forgetBody();
            next(on);
            on.channel().config().setAutoRead(waiting.isEmpty());
        }
    }

    private void forgetBody() {
        head = null;
        body = Bytes.EMPTY.array();
        bodyBytes = 0;
    }

    private static int status(@Nullable Throwable unreadable) {
        return switch (unreadable) {
            case TooLongHttpLineException _ -> HttpResponseStatus.REQUEST_URI_TOO_LONG.code();
            case TooLongHttpHeaderException _ ->
                    HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE.code();
            case null, default -> HttpResponseStatus.BAD_REQUEST.code();
        };
    }

    /// Closes the connection, because the start of the next request cannot be found. Sends no
    /// response while an earlier request is in flight: the client would attribute it to that
    /// request.
    private void reject(ChannelHandlerContext on, HttpReply reply) {
        if (rejected) {
            return;
        }
        rejected = true;
        forgetBody();
        if (responding) {
            var _ = on.close();
            return;
        }
        responding = true;
        on.writeAndFlush(new Http1Reply(reply, false, true))
                .addListener(_ -> LingeringClose.begin(on.channel()));
    }

    private Waiting received(Channel channel) {
        var sent = Objects.requireNonNull(head);
        Map<String, String> headers = HeaderMap.forCount(sent.headers().size());
        int hosts = 0;
        for (var each = sent.headers().iteratorCharSequence(); each.hasNext(); ) {
            Map.Entry<CharSequence, CharSequence> header = each.next();
            String name = header.getKey().toString();
            hosts += name.equals("host") ? 1 : 0;
            headers.merge(name, header.getValue().toString(), (first, more) -> first + "," + more);
        }
        HttpRequest request =
                HttpRequest.of(
                        sent.method().name(),
                        sent.uri(),
                        headers,
                        Bytes.ofOwned(
                                bodyBytes == body.length ? body : Arrays.copyOf(body, bodyBytes)),
                        RemoteEnd.of(channel),
                        () -> !channel.isActive());
        boolean isProper = hosts == 1 || !sent.protocolVersion().equals(HttpVersion.HTTP_1_1);
        boolean keepsAlive =
                headers.containsKey("connection")
                        ? HttpUtil.isKeepAlive(sent)
                        : sent.protocolVersion().isKeepAliveDefault();
        return new Waiting(request, keepsAlive, isProper);
    }

    private void next(ChannelHandlerContext on) {
        if (responding || waiting.isEmpty()) {
            return;
        }
        Waiting next = waiting.remove();
        responding = true;
        CompletableFuture<HttpReply> reply =
                next.isProper()
                        ? Replies.to(next.request(), handler)
                        : CompletableFuture.completedFuture(NO_HOST);
        on.channel().attr(RESPONDING).set(reply);
        var _ =
                reply.whenComplete((done, fault) -> {
                    if (on.executor().inEventLoop()) {
                        respond(on, next, done, fault);
                    } else {
                        on.executor().execute(() -> respond(on, next, done, fault));
                    }
                });
    }

    private void respond(
            ChannelHandlerContext on,
            Waiting responded,
            @Nullable HttpReply reply,
            @Nullable Throwable fault) {
        on.channel().attr(RESPONDING).set(null);
        if (reply == null) {
            LOG.error("a request failed", fault);
            var _ = on.close();
            return;
        }
        boolean keepsAlive = responded.keepsAlive() && !ending;
        UnsentResponses.Reservation memory = Replies.reserve(reply, on.channel(), unsent);
        on.writeAndFlush(new Http1Reply(reply, keepsAlive, responded.request().wantsBody()))
                .addListener(written -> {
                    memory.release();
                    responding = false;
                    if (!keepsAlive || !written.isSuccess()) {
                        var _ = on.close();
                        return;
                    }
                    next(on);
                    on.channel().config().setAutoRead(waiting.isEmpty());
                });
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext on, Object event) throws Exception {
        if (event instanceof IdleStateEvent) {
            // The idle timeout exceeds any request's duration, so the client is idle or not
            // reading.
            var _ = on.close();
        } else if (event == Event.SERVER_CLOSES) {
            ending = true;
            if (!responding) {
                var _ = on.close();
            }
        } else {
            super.userEventTriggered(on, event);
        }
    }

    /// Client disconnects are normal.
    @Override
    public void exceptionCaught(ChannelHandlerContext on, Throwable cause) {
        LOG.debug("a connection broke", cause);
        var _ = on.close();
    }
}
