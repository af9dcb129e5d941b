package io.kvasir.bench.store;

import io.kvasir.model.Bytes;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/// A thread-safe client that sends DynamoDB requests to one server, from one event loop.
abstract sealed class HttpPosts permits Http1Posts, Http2Posts {
    static final int REPLY_BYTES_MAX = 16 * 1024 * 1024;
    static final int TIMEOUT_SECONDS = 30;

    final URI url;
    private final EventLoop loop;
    private final RequestSigner signer;
    private final HttpEndpoint endpoint;

    /// @param status 200 on success
    record Reply(int status, Bytes body) {
        static Reply of(FullHttpResponse response) {
            return new Reply(
                    response.status().code(),
                    Bytes.ofOwned(ByteBufUtil.getBytes(response.content())));
        }
    }

    /// @param loop closes the connections when it shuts down
    HttpPosts(HttpEndpoint endpoint, EventLoop loop) {
        this.loop = loop;
        this.signer = new RequestSigner(endpoint);
        this.endpoint = endpoint;
        this.url = endpoint.url();
    }

    static EventLoop newLoop() {
        return new MultiThreadIoEventLoopGroup(
                        1,
                        Epoll.isAvailable()
                                ? EpollIoHandler.newFactory()
                                : NioIoHandler.newFactory())
                .next();
    }

    final CompletableFuture<Reply> post(String operation, byte[] body) {
        FullHttpRequest request =
                new DefaultFullHttpRequest(
                        HttpVersion.HTTP_1_1, HttpMethod.POST, "/", Unpooled.wrappedBuffer(body));
        signer.headers(operation, body, Instant.now()).forEach(request.headers()::set);
        request.headers()
                .set(HttpHeaderNames.HOST, url.getAuthority())
                .setInt(HttpHeaderNames.CONTENT_LENGTH, body.length);
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        loop.execute(() -> write(request, reply));
        return reply;
    }

    /// Sends a request. Runs on the event loop.
    abstract void write(FullHttpRequest request, CompletableFuture<Reply> reply);

    /// Opens a connection.
    ///
    /// @param protocol the name that TLS negotiates
    final ChannelFuture connect(String protocol, Consumer<ChannelPipeline> handlers) {
        return new Bootstrap()
                .group(loop)
                .channel(Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class)
                .option(ChannelOption.TCP_NODELAY, true)
                .handler(
                        new ChannelInitializer<>() {
                            @Override
                            protected void initChannel(Channel channel) {
                                ChannelPipeline pipeline = channel.pipeline();
                                endpoint.tls()
                                        .ifPresent(tls -> pipeline.addLast(encrypt(tls, protocol)));
                                handlers.accept(pipeline);
                            }
                        })
                .connect(url.getHost(), url.getPort());
    }

    private SslHandler encrypt(SSLContext tls, String protocol) {
        SSLEngine engine = tls.createSSLEngine(url.getHost(), url.getPort());
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {protocol});
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        return new SslHandler(engine);
    }

    static IOException closed() {
        return new IOException(
                "the server closed the connection, or it timed out after "
                        + TIMEOUT_SECONDS
                        + " s without a reply");
    }
}
