package io.kvasir.runtime.rpc;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ReflectiveChannelFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// The event loops for all connections of a process, whatever their protocol. Forwarding between
/// two connections on the same loop needs no wake-up, and a few busy threads batch better than many
/// idle ones. These threads must never block.
public final class NetworkThreads implements AutoCloseable {
    /// The limit per server. With more threads than this, some share a connection.
    private static final int CONNECTIONS_MAX = 8;

    private final EventLoopGroup threads;
    private final List<EventLoop> each = new ArrayList<>();
    private final List<Executor> executors;
    private final ChannelGroup grpcClients = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private final Class<? extends ServerChannel> listening;
    private final Class<? extends Channel> connected;

    private NetworkThreads(
            EventLoopGroup threads,
            Class<? extends ServerChannel> listening,
            Class<? extends Channel> connected) {
        this.threads = threads;
        threads.forEach(thread -> each.add((EventLoop) thread));
        executors = each.stream().map(NetworkThreads::executor).toList();
        this.listening = listening;
        this.connected = connected;
    }

    /// Starts one thread per processor, with epoll if available. io_uring uses a tenth less CPU,
    /// but containers forbid it by default.
    public static NetworkThreads start() {
        boolean epoll = Epoll.isAvailable();
        EventLoopGroup threads =
                new MultiThreadIoEventLoopGroup(
                        Runtime.getRuntime().availableProcessors(),
                        new DefaultThreadFactory("network", true),
                        epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
        return epoll
                ? new NetworkThreads(
                        threads, EpollServerSocketChannel.class, EpollSocketChannel.class)
                : new NetworkThreads(threads, NioServerSocketChannel.class, NioSocketChannel.class);
    }

    public ServerBootstrap serve(ServerBootstrap server) {
        return server.group(threads).channel(listening);
    }

    public NettyServerBuilder serve(NettyServerBuilder server) {
        return server.bossEventLoopGroup(threads)
                .workerEventLoopGroup(threads)
                .channelFactory(this::listen);
    }

    private ServerChannel listen() {
        ServerChannel server = new ReflectiveChannelFactory<>(listening).newChannel();
        server.pipeline()
                .addLast(
                        new ChannelInboundHandlerAdapter() {
                            @Override
                            public void channelRead(ChannelHandlerContext context, Object client) {
                                grpcClients.add((Channel) client);
                                context.fireChannelRead(client);
                            }
                        });
        return server;
    }

    /// Closes the connection from this address to a gRPC server at once.
    public void disconnect(SocketAddress client) {
        for (Channel channel : grpcClients) {
            if (client.equals(channel.remoteAddress())) {
                disconnect(channel);
            }
        }
    }

    /// Closes a connection and drops its unsent data. Its handlers would wait for that data.
    public static void disconnect(Channel channel) {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        if (first != null) {
            // Never inline: the caller may be in the middle of a write to this connection.
            channel.eventLoop()
                    .execute(() -> {
                        var _ = first.close();
                    });
        }
    }

    /// A channel with one connection per thread, so that a thread's requests and their responses
    /// stay on that thread.
    ///
    /// @param channel supplies a new builder for each connection
    public ManagedChannel connect(Supplier<NettyChannelBuilder> channel) {
        List<ManagedChannel> channels =
                connectionThreads().stream()
                        .map(thread ->
                                channel.get().eventLoopGroup(thread).channelType(connected).build())
                        .toList();
        return new ChannelPerThread(channels, () -> channels.get(connection()));
    }

    /// The thread of each connection of a channel.
    List<EventLoop> connectionThreads() {
        return each.subList(0, connections());
    }

    /// The number of connections of each channel.
    public int connections() {
        return Math.min(each.size(), CONNECTIONS_MAX);
    }

    /// The index of the calling thread's connection in each channel. Other threads are spread over
    /// all connections, or one network thread would carry all background work besides its clients.
    public int connection() {
        int calling = calling();
        long number = calling < 0 ? Thread.currentThread().threadId() : calling;
        return Math.floorMod(number, connections());
    }

    /// The index of the calling thread; -1 if it is not a network thread.
    private int calling() {
        for (int i = 0; i < each.size(); i++) {
            if (each.get(i).inEventLoop()) {
                return i;
            }
        }
        return -1;
    }

    /// An executor that runs a task inline if it is already on that thread.
    private static Executor executor(EventLoop thread) {
        return task -> {
            if (thread.inEventLoop()) {
                task.run();
            } else {
                thread.execute(task);
            }
        };
    }

    /// An executor for the calling network thread, so that a request continues there without waking
    /// another. On any other thread, it returns a direct executor.
    public Executor here() {
        int calling = calling();
        return calling < 0 ? Runnable::run : executors.get(calling);
    }

    /// An executor for the calling network thread that runs a task after the events that the thread
    /// has at hand; empty on any other thread.
    public Optional<Executor> later() {
        int calling = calling();
        return calling < 0 ? Optional.empty() : Optional.of(each.get(calling));
    }

    /// Runs a task after a delay, on the calling thread if that is a network thread, which avoids a
    /// wake-up.
    ///
    /// @throws RejectedExecutionException if this is closed
    public void after(long nanos, Runnable task) {
        int calling = calling();
        EventExecutor thread = calling < 0 ? threads.next() : each.get(calling);
        var _ = thread.schedule(task, nanos, TimeUnit.NANOSECONDS);
    }

    /// Call after all users of the threads are closed.
    @Override
    public void close() {
        threads.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
