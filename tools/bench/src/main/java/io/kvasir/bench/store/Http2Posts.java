package io.kvasir.bench.store;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.HttpConversionUtil.ExtensionHeaderNames;
import io.netty.handler.codec.http2.HttpToHttp2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.InboundHttp2ToHttpAdapterBuilder;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// An HTTP/2 client with one connection for all callers. Concurrent requests share one write.
final class Http2Posts extends HttpPosts {
    private final Channel connection;

    /// Pending requests by stream id. Only the connection's thread uses this and the next fields.
    private final Map<Integer, CompletableFuture<Reply>> requested = new HashMap<>();

    private int streams;
    private boolean flushes;

    Http2Posts(HttpEndpoint endpoint, EventLoop loop) {
        super(endpoint, loop);
        connection = connect("h2", this::speak).syncUninterruptibly().channel();
    }

    private void speak(ChannelPipeline pipeline) {
        Http2Connection client = new DefaultHttp2Connection(false);
        pipeline.addLast(
                new IdleStateHandler(TIMEOUT_SECONDS, 0, 0),
                new HttpToHttp2ConnectionHandlerBuilder()
                        .connection(client)
                        .frameListener(
                                new InboundHttp2ToHttpAdapterBuilder(client)
                                        .maxContentLength(REPLY_BYTES_MAX)
                                        .build())
                        .build(),
                new Replies());
    }

    private final class Replies extends SimpleChannelInboundHandler<FullHttpResponse> {
        @Override
        protected void channelRead0(ChannelHandlerContext on, FullHttpResponse reply) {
            CompletableFuture<Reply> caller =
                    requested.remove(reply.headers().getInt(ExtensionHeaderNames.STREAM_ID.text()));
            if (caller != null) {
                caller.complete(Reply.of(reply));
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext on, Object event) {
            if (event instanceof IdleStateEvent && !requested.isEmpty()) {
                var _ = on.close();
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext on) {
            requested.values().forEach(caller -> caller.completeExceptionally(closed()));
            requested.clear();
        }
    }

    @Override
    void write(FullHttpRequest request, CompletableFuture<Reply> reply) {
        request.headers().set(ExtensionHeaderNames.SCHEME.text(), url.getScheme());
        int stream = 2 * streams++ + 1;
        request.headers().setInt(ExtensionHeaderNames.STREAM_ID.text(), stream);
        requested.put(stream, reply);
        connection
                .write(request)
                .addListener(written -> {
                    if (!written.isSuccess()) {
                        requested.remove(stream);
                        reply.completeExceptionally(written.cause());
                    }
                });
        if (!flushes) {
            flushes = true;
            connection
                    .eventLoop()
                    .execute(() -> {
                        flushes = false;
                        connection.flush();
                    });
        }
    }
}
