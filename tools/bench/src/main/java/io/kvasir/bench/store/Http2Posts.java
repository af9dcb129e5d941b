package io.kvasir.bench.store;

import io.kvasir.model.Bytes;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.HttpConversionUtil.ExtensionHeaderNames;
import io.netty.handler.codec.http2.HttpToHttp2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.InboundHttp2ToHttpAdapterBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/// An HTTP/2 client with one connection for all callers. Concurrent requests share one write.
final class Http2Posts implements HttpPosts {
    private static final int REPLY_BYTES_MAX = 16 * 1024 * 1024;
    private static final int TIMEOUT_SECONDS = 30;

    private final URI url;
    private final EventLoopGroup network =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Channel connection;

    /// Pending requests by stream id. Only the connection's thread uses this and the next fields.
    private final Map<Integer, CompletableFuture<Reply>> requested = new HashMap<>();

    private int streams;
    private boolean flushes;

    Http2Posts(HttpEndpoint endpoint) {
        url = endpoint.url();
        connection =
                new Bootstrap()
                        .group(network)
                        .channel(NioSocketChannel.class)
                        .option(ChannelOption.TCP_NODELAY, true)
                        .handler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        endpoint.tls().ifPresent(tls -> encrypt(channel, tls));
                                        speak(channel);
                                    }
                                })
                        .connect(url.getHost(), url.getPort())
                        .syncUninterruptibly()
                        .channel();
    }

    private void encrypt(Channel channel, SSLContext tls) {
        SSLEngine engine = tls.createSSLEngine(url.getHost(), url.getPort());
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"h2"});
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        channel.pipeline().addLast(new SslHandler(engine));
    }

    private void speak(Channel channel) {
        Http2Connection client = new DefaultHttp2Connection(false);
        channel.pipeline()
                .addLast(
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
                caller.complete(
                        new Reply(
                                reply.status().code(),
                                Bytes.ofOwned(ByteBufUtil.getBytes(reply.content()))));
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

    private static IOException closed() {
        return new IOException(
                "the server closed the connection, or it timed out after "
                        + TIMEOUT_SECONDS
                        + " s without a reply");
    }

    @Override
    public Reply post(Map<String, String> headers, byte[] body) throws IOException {
        FullHttpRequest request =
                new DefaultFullHttpRequest(
                        HttpVersion.HTTP_1_1, HttpMethod.POST, "/", Unpooled.wrappedBuffer(body));
        headers.forEach(request.headers()::set);
        request.headers()
                .set(HttpHeaderNames.HOST, url.getAuthority())
                .set(ExtensionHeaderNames.SCHEME.text(), url.getScheme());
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        connection.eventLoop().execute(() -> write(request, reply));
        try {
            return reply.get();
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }

    private void write(FullHttpRequest request, CompletableFuture<Reply> reply) {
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

    @Override
    public void close() {
        connection.close().awaitUninterruptibly();
        network.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
