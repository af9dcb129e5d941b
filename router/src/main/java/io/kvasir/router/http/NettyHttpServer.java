package io.kvasir.router.http;

import io.kvasir.router.limit.UnsentResponses;
import io.kvasir.runtime.limit.MemoryLimit;
import io.kvasir.runtime.rpc.NetworkThreads;
import io.kvasir.runtime.tls.PortTls;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketException;

/// An HTTP server on Netty. It handles requests that arrive together without waking a thread for
/// each.
public final class NettyHttpServer implements HttpServer {
    static final int HEADERS_BYTES_MAX = 64 * 1024;

    private static final int CONNECTIONS_BACKLOG = 4096;
    private static final int IDLE_SECONDS_MAX = 300;

    /// The time limit for receiving a large body, which holds memory that other requests wait for.
    static final int BODY_SECONDS_MAX = 60;

    private static final long CLOSE_GRACE_MILLIS = 2000;

    private final Channel listening;
    private final ChannelGroup open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);

    /// @param memory the budget for large bodies, shared by all connections
    NettyHttpServer(
            NetworkThreads threads,
            String host,
            int port,
            int bodyBytesMax,
            MemoryLimit memory,
            UnsentResponses unsent,
            HttpHandler handler,
            PortTls tls) {
        ServerBootstrap server =
                threads.serve(new ServerBootstrap())
                        .option(ChannelOption.SO_BACKLOG, CONNECTIONS_BACKLOG)
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childHandler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        connect(channel, bodyBytesMax, memory, unsent, handler);
                                        tls.install(channel);
                                    }
                                });
        var bound = server.bind(new InetSocketAddress(host, port)).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            SocketException reason = new SocketException("cannot listen on " + host + ":" + port);
            reason.initCause(bound.cause());
            throw new UncheckedIOException(reason);
        }
        this.listening = bound.channel();
    }

    private void connect(
            Channel channel,
            int bodyBytesMax,
            MemoryLimit memory,
            UnsentResponses unsent,
            HttpHandler handler) {
        open.add(channel);
        channel.pipeline()
                .addLast(
                        new IdleStateHandler(0, 0, IDLE_SECONDS_MAX),
                        new ProtocolDetector(
                                http1 ->
                                        http1.addLast(
                                                new WriteCoalescer(),
                                                new RequestDecoder(),
                                                // Encodes only interim responses.
                                                new HttpResponseEncoder(),
                                                new BodyMemoryHandler(memory, bodyBytesMax),
                                                new ExpectContinueHandler(bodyBytesMax),
                                                new HttpConnection(handler, bodyBytesMax, unsent)),
                                http2 ->
                                        http2.addLast(
                                                new WriteCoalescer(),
                                                Http2Streams.responding(
                                                        handler,
                                                        bodyBytesMax,
                                                        memory,
                                                        unsent,
                                                        CLOSE_GRACE_MILLIS))));
    }

    /// @param threads must outlive the server
    /// @param port 0 selects a free port
    /// @param bodyBytesMax longer bodies are rejected without being read
    /// @param memory the budget for large bodies, shared by all connections
    /// @throws UncheckedIOException if the address cannot be bound
    public static NettyHttpServer start(
            NetworkThreads threads,
            String host,
            int port,
            int bodyBytesMax,
            MemoryLimit memory,
            UnsentResponses unsent,
            HttpHandler handler,
            PortTls tls) {
        return new NettyHttpServer(threads, host, port, bodyBytesMax, memory, unsent, handler, tls);
    }

    @Override
    public int port() {
        return ((InetSocketAddress) listening.localAddress()).getPort();
    }

    /// Gives requests in flight two seconds to complete.
    @Override
    public void close() {
        listening.close().awaitUninterruptibly();
        open.forEach(channel ->
                channel.pipeline().fireUserEventTriggered(HttpConnection.Event.SERVER_CLOSES));
        open.newCloseFuture().awaitUninterruptibly(CLOSE_GRACE_MILLIS);
        open.close().awaitUninterruptibly();
    }
}
