package io.kvasir.chaos.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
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
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.util.function.Function;

/// An HTTP server of the run. Its handler gets one request at a time, and may block.
public final class HttpEndpoint implements AutoCloseable {
    private static final int REQUEST_BYTES_MAX = 64 << 20;

    private final EventLoopGroup network =
            new MultiThreadIoEventLoopGroup(
                    1, new DefaultThreadFactory("http", true), NioIoHandler.newFactory());
    private final Function<FullHttpRequest, FullHttpResponse> handler;
    private final String url;

    public HttpEndpoint(String host, Function<FullHttpRequest, FullHttpResponse> handler) {
        this.handler = handler;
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
                                                        new HttpServerKeepAliveHandler(),
                                                        new HttpObjectAggregator(REQUEST_BYTES_MAX),
                                                        new Requests());
                                    }
                                })
                        .bind(host, 0)
                        .syncUninterruptibly()
                        .channel();
        url = "http://" + host + ":" + ((InetSocketAddress) bound.localAddress()).getPort();
    }

    public static FullHttpResponse response(HttpResponseStatus status, String body) {
        return response(status, body.getBytes(UTF_8));
    }

    static FullHttpResponse response(HttpResponseStatus status, byte[] body) {
        var response =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(body));
        HttpUtil.setContentLength(response, body.length);
        return response;
    }

    public String url() {
        return url;
    }

    @Override
    public void close() {
        var _ = network.shutdownGracefully();
    }

    private final class Requests extends SimpleChannelInboundHandler<FullHttpRequest> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
            // The body of a request whose connection broke is incomplete.
            if (request.decoderResult().isSuccess()) {
                var _ = context.writeAndFlush(handler.apply(request));
            }
        }

        /// Faults break connections.
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var _ = context.close();
        }
    }
}
