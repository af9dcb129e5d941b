package io.kvasir.chaos.cluster;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicLong;

/// An OTLP/HTTP endpoint that counts the exports with a span of a Raft commit. Such a span shows
/// that a trace was passed from a router to a node's log.
public final class TraceCollector implements AutoCloseable {
    private static final int EXPORT_BYTES_MAX = 4 << 20;

    private final EventLoopGroup network =
            new MultiThreadIoEventLoopGroup(
                    1, new DefaultThreadFactory("traces", true), NioIoHandler.newFactory());
    private final AtomicLong commits = new AtomicLong();
    private final String url;

    public TraceCollector(String host) {
        Channel bound =
                new ServerBootstrap()
                        .group(network)
                        .channel(NioServerSocketChannel.class)
                        .childHandler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        channel.pipeline()
                                                .addLast(
                                                        new HttpServerCodec(),
                                                        new HttpObjectAggregator(EXPORT_BYTES_MAX),
                                                        new Exports());
                                    }
                                })
                        .bind(host, 0)
                        .syncUninterruptibly()
                        .channel();
        url = "http://" + host + ":" + ((InetSocketAddress) bound.localAddress()).getPort();
    }

    public String url() {
        return url;
    }

    public long commits() {
        return commits.get();
    }

    @Override
    public void close() {
        var _ = network.shutdownGracefully();
    }

    private final class Exports extends SimpleChannelInboundHandler<FullHttpRequest> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
            if (request.content().toString(StandardCharsets.ISO_8859_1).contains("raft.commit")) {
                commits.incrementAndGet();
            }
            HttpResponse response =
                    new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
            HttpUtil.setContentLength(response, 0);
            var _ = context.writeAndFlush(response);
        }

        /// Faults break connections.
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var _ = context.close();
        }
    }
}
