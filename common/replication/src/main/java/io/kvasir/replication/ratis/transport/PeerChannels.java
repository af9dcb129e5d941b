package io.kvasir.replication.ratis.transport;

import io.kvasir.replication.age.AgeLedger;
import io.kvasir.replication.log.BatchingExecutor;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoop;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.Epoll;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.EpollChannelOption;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.EpollEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.EpollServerSocketChannel;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.EpollSocketChannel;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioServerSocketChannel;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioSocketChannel;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.DefaultThreadFactory;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.jspecify.annotations.Nullable;

/// The connections between servers' Raft ports, and their network threads. There is one thread per
/// two processors, because a few busy threads batch better than many that must be woken.
public final class PeerChannels implements AutoCloseable {
    /// The injection points at which tests add interceptors. The argument is the gRPC builder.
    public static final String SERVING = "PeerChannels.serve";

    public static final String CONNECTING = "PeerChannels.open";

    private static final boolean EPOLL = Epoll.isAvailable();

    /// TCP's own backoff would delay a reconnection after a network partition has healed.
    private static final int CONNECT_TIMEOUT_MILLIS = 3_000;

    /// The HTTP/2 window of an incoming connection, and of each of its streams. It has room for all
    /// that the leaders' own windows let them send (`EntryMemory`). So it does not limit a distant
    /// peer, and the requests that one stalled group leaves unread do not stop the others.
    private static final int WINDOW_BYTES =
            Math.clamp(Runtime.getRuntime().maxMemory() / 16, 4 << 20, 64 << 20);

    /// The limit on unsent bytes in a socket. The socket sends in order, whereas streams take turns
    /// in front of it. A group's heartbeat therefore waits for no more of another group's backlog.
    private static final long UNSENT_BYTES_MAX = 256 << 10;

    private final Optional<PeerNegotiator> incoming;
    private final Optional<PeerNegotiator> outgoing;
    private final Optional<PeerTls.Routes> routes;
    private final EventLoopGroup threads;
    private final Executor tasks;
    private final AgeHeaders ages;

    public PeerChannels(@Nullable PeerTls tls, AgeLedger ages) {
        this.ages = new AgeHeaders(ages);
        this.incoming = Optional.ofNullable(tls).map(PeerNegotiator::new);
        this.outgoing = tls != null && tls.dials() ? incoming : Optional.empty();
        this.routes = Optional.ofNullable(tls).flatMap(PeerTls::routes);
        int count = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        ThreadFactory factory = new DefaultThreadFactory("raft-network", true);
        this.threads =
                EPOLL
                        ? new EpollEventLoopGroup(count, factory)
                        : new NioEventLoopGroup(count, factory);
        this.tasks = new BatchingExecutor(threads);
    }

    public NettyServerBuilder serve(NettyServerBuilder server) {
        incoming.ifPresent(negotiator -> server.protocolNegotiator(negotiator));
        return server.flowControlWindow(WINDOW_BYTES)
                .bossEventLoopGroup(threads)
                .workerEventLoopGroup(threads)
                .channelType(EPOLL ? EpollServerSocketChannel.class : NioServerSocketChannel.class);
    }

    /// The interceptor that must see each incoming call first.
    public ServerInterceptor ageCheck() {
        return ages;
    }

    /// Runs a non-blocking task on a network thread.
    public void execute(Runnable task) {
        tasks.execute(task);
    }

    /// The next network thread, in round-robin order.
    EventLoop thread() {
        return threads.next();
    }

    /// Opens a connection.
    ///
    /// @param address `host:port`
    /// @return a channel whose callbacks run on a network thread and must not block
    public ManagedChannel open(String address) {
        return builder(address, thread()).build();
    }

    /// Opens a connection that is served by the given thread. The caller replaces it if it fails.
    ManagedChannel open(String address, EventLoop thread) {
        return builder(address, thread)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                .build();
    }

    @SuppressWarnings("deprecation") // The alternative is a registry for the whole process.
    private NettyChannelBuilder builder(String address, EventLoop thread) {
        NettyChannelBuilder builder =
                NettyChannelBuilder.forTarget(address)
                        .eventLoopGroup(thread)
                        .channelType(EPOLL ? EpollSocketChannel.class : NioSocketChannel.class)
                        .proxyDetector(_ -> null)
                        .disableRetry()
                        .intercept(ages.to(address))
                        .directExecutor();
        if (EPOLL) {
            builder.withOption(EpollChannelOption.TCP_NOTSENT_LOWAT, UNSENT_BYTES_MAX);
        }
        CodeInjectionForTesting.execute(CONNECTING, this, address, builder);
        routes.ifPresent(book -> builder.nameResolverFactory(new PeerResolver(book, address)));
        return outgoing.map(tls -> builder.sslContext(tls.outgoing(address)))
                .orElseGet(builder::usePlaintext);
    }

    /// Call after all users of the threads are closed.
    @Override
    public void close() {
        var _ = threads.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
