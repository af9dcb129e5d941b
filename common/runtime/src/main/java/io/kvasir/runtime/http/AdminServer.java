package io.kvasir.runtime.http;

import io.kvasir.runtime.tls.PortTls;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/// The HTTP server for `/metrics` in Prometheus' text format, `/healthz` (liveness), `/readyz`
/// (readiness: 200, or 503 with the reason) and the component's own pages.
///
/// It has its own network thread, so probes do not queue behind data traffic.
public final class AdminServer implements AutoCloseable {
    private static final int CONNECTIONS_MAX = 1024;

    /// Longer than the usual scrape intervals, so that Prometheus keeps its connection.
    private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(90);

    private static final int HEADER_BYTES_MAX = 16 << 10;
    private static final long CLOSE_SECONDS_MAX = 5;
    private static final Page OK = Page.text(200, "ok\n");

    private final EventLoopGroup network =
            new MultiThreadIoEventLoopGroup(
                    1, new DefaultThreadFactory("admin-http", true), NioIoHandler.newFactory());
    private final ExecutorService connections = Executors.newVirtualThreadPerTaskExecutor();
    private final Semaphore permits;
    private final int port;

    AdminServer(
            String host,
            int port,
            Function<Page.Request, Optional<Page>> pages,
            int connectionsMax,
            Duration timeout,
            PortTls tls) {
        permits = new Semaphore(connectionsMax);
        ChannelFuture bound =
                new ServerBootstrap()
                        .group(network)
                        .channel(NioServerSocketChannel.class)
                        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                        .childHandler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        tls.install(channel);
                                        accept(channel, pages, timeout);
                                    }
                                })
                        .bind(new InetSocketAddress(host, port))
                        .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            close();
            throw new UncheckedIOException(
                    "cannot listen on " + host + ":" + port, new IOException(bound.cause()));
        }
        this.port = ((InetSocketAddress) bound.channel().localAddress()).getPort();
    }

    /// @param port 0 for any free port
    /// @param notReady the reason why the process is not ready; empty if it is
    /// @throws UncheckedIOException if the address cannot be bound
    public static AdminServer start(
            String host,
            int port,
            PrometheusMeterRegistry registry,
            Supplier<Optional<String>> notReady) {
        return start(host, port, registry, notReady, Page.Source.NONE);
    }

    /// @param pages the source for all other paths
    public static AdminServer start(
            String host,
            int port,
            PrometheusMeterRegistry registry,
            Supplier<Optional<String>> notReady,
            Page.Source pages) {
        return start(host, port, registry, notReady, pages, PortTls.OFF);
    }

    public static AdminServer start(
            String host,
            int port,
            PrometheusMeterRegistry registry,
            Supplier<Optional<String>> notReady,
            Page.Source pages,
            PortTls tls) {
        return new AdminServer(
                host,
                port,
                withProbes(registry, notReady, pages),
                CONNECTIONS_MAX,
                CLIENT_TIMEOUT,
                tls);
    }

    /// Starts a server whose pages include the probes and the metrics.
    public static AdminServer start(
            String host, int port, Function<Page.Request, Optional<Page>> pages, PortTls tls) {
        return new AdminServer(host, port, pages, CONNECTIONS_MAX, CLIENT_TIMEOUT, tls);
    }

    public int port() {
        return port;
    }

    /// Closes all connections, then waits a few seconds for pages that still read the component.
    @Override
    public void close() {
        network.shutdownGracefully(0, 1, TimeUnit.SECONDS)
                .awaitUninterruptibly(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
        connections.shutdown();
        try {
            if (!connections.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
                connections.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// A permit is held until the connection's thread ends, so blocked pages count too.
    private void accept(
            Channel channel, Function<Page.Request, Optional<Page>> pages, Duration timeout) {
        if (!permits.tryAcquire()) {
            var _ = channel.close();
            return;
        }
        AdminConnection connection = new AdminConnection(channel, pages, timeout);
        HttpDecoderConfig limits = new HttpDecoderConfig().setMaxHeaderSize(HEADER_BYTES_MAX);
        channel.pipeline().addLast(new HttpServerCodec(limits), connection);
        connections.execute(() -> {
            try {
                connection.serve();
            } finally {
                permits.release();
            }
        });
    }

    private static Function<Page.Request, Optional<Page>> withProbes(
            PrometheusMeterRegistry registry,
            Supplier<Optional<String>> notReady,
            Page.Source pages) {
        return request ->
                switch (request.path()) {
                    case "/metrics" -> Optional.of(Page.text(200, registry.scrape()));
                    case "/healthz" -> Optional.of(OK);
                    case "/readyz" -> Optional.of(readiness(notReady.get()));
                    default -> pages.get(request);
                };
    }

    private static Page readiness(Optional<String> notReady) {
        return notReady.map(why -> Page.text(503, why + "\n")).orElse(OK);
    }
}
