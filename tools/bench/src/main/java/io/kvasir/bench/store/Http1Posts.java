package io.kvasir.bench.store;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// An HTTP/1.1 client with one connection per request in flight.
final class Http1Posts extends HttpPosts {
    /// Most recently used first. Only the event loop uses this and the next field.
    private final Deque<Channel> idle = new ArrayDeque<>();

    private final Map<Channel, CompletableFuture<Reply>> busy = new HashMap<>();

    Http1Posts(HttpEndpoint endpoint, EventLoop loop) {
        super(endpoint, loop);
    }

    @Override
    void write(FullHttpRequest request, CompletableFuture<Reply> reply) {
        Channel connection = idle.pollFirst();
        if (connection != null) {
            send(connection, request, reply);
            return;
        }
        ChannelFuture opening =
                connect(
                        "http/1.1",
                        pipeline ->
                                pipeline.addLast(
                                        new IdleStateHandler(0, 0, TIMEOUT_SECONDS),
                                        new HttpClientCodec(),
                                        new HttpObjectAggregator(REPLY_BYTES_MAX),
                                        new Replies()));
        opening.addListener(opened -> {
            if (opened.isSuccess()) {
                send(opening.channel(), request, reply);
            } else {
                reply.completeExceptionally(opened.cause());
            }
        });
    }

    private void send(Channel connection, FullHttpRequest request, CompletableFuture<Reply> reply) {
        busy.put(connection, reply);
        var _ = connection.writeAndFlush(request, connection.voidPromise());
    }

    private final class Replies extends SimpleChannelInboundHandler<FullHttpResponse> {
        @Override
        protected void channelRead0(ChannelHandlerContext on, FullHttpResponse response) {
            CompletableFuture<Reply> caller = busy.remove(on.channel());
            if (HttpUtil.isKeepAlive(response)) {
                idle.addFirst(on.channel());
            } else {
                var _ = on.close();
            }
            if (caller != null) {
                caller.complete(Reply.of(response));
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext on, Object event) {
            if (event instanceof IdleStateEvent) {
                exceptionCaught(on, closed());
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext on) {
            exceptionCaught(on, closed());
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext on, Throwable cause) {
            idle.remove(on.channel());
            CompletableFuture<Reply> caller = busy.remove(on.channel());
            if (caller != null) {
                caller.completeExceptionally(cause);
            }
            var _ = on.close();
        }
    }
}
