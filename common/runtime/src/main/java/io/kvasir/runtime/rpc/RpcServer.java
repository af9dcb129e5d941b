package io.kvasir.runtime.rpc;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.kvasir.proto.MessageLimits;
import io.kvasir.runtime.tls.PortTls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/// A gRPC server with health and reflection. Calls run on virtual threads, and may block.
public final class RpcServer implements AutoCloseable {
    /// One item and its indexes, or one page with its overhead, stay well below.
    public static final int MESSAGE_BYTES_MAX = MessageLimits.REQUEST_BYTES_MAX;

    /// gRPC rejects a longer message with the same status as throttling. Slightly oversized
    /// messages are therefore let through, so that services can return a clear error.
    static final int RECEIVED_BYTES_MAX = 2 * MESSAGE_BYTES_MAX;

    private static final int CONCURRENT_CALLS_PER_CONNECTION_MAX = 4096;
    private static final long CLOSE_SECONDS_MAX = 5;
    private static final long KEEPALIVE_MIN_SECONDS = 1;

    private final Server server;
    private final HealthStatusManager health;
    private final ExecutorService calls;

    private RpcServer(Server server, HealthStatusManager health, ExecutorService calls) {
        this.server = server;
        this.health = health;
        this.calls = calls;
    }

    /// @param port 0 for any free port
    /// @throws UncheckedIOException if the address cannot be bound
    public static RpcServer start(
            String host,
            int port,
            List<BindableService> services,
            List<ServerInterceptor> interceptors) {
        return start(host, port, services, interceptors, Set.of(), PortTls.OFF);
    }

    /// @param neverBlocking the full names of methods that run on the network threads
    public static RpcServer start(
            String host,
            int port,
            List<BindableService> services,
            List<ServerInterceptor> interceptors,
            Set<String> neverBlocking,
            PortTls tls) {
        return start(
                NettyServerBuilder.forAddress(new InetSocketAddress(host, port)),
                services,
                interceptors,
                neverBlocking,
                tls);
    }

    /// Starts a server on shared network threads, which must outlive it.
    ///
    /// @param connectionAge the age, plus or minus a tenth, at which clients are told to reconnect;
    ///   zero means never. In-flight calls finish on the old connection, however long they take
    public static RpcServer start(
            NetworkThreads threads,
            String host,
            int port,
            List<BindableService> services,
            List<ServerInterceptor> interceptors,
            Set<String> neverBlocking,
            Duration connectionAge,
            PortTls tls) {
        NettyServerBuilder builder =
                threads.serve(NettyServerBuilder.forAddress(new InetSocketAddress(host, port)));
        if (connectionAge.isPositive()) {
            builder.maxConnectionAge(connectionAge.toNanos(), TimeUnit.NANOSECONDS);
        }
        return start(builder, services, interceptors, neverBlocking, tls);
    }

    private static RpcServer start(
            NettyServerBuilder builder,
            List<BindableService> services,
            List<ServerInterceptor> interceptors,
            Set<String> neverBlocking,
            PortTls tls) {
        HealthStatusManager health = new HealthStatusManager();
        ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor();
        builder.directExecutor()
                .maxInboundMessageSize(RECEIVED_BYTES_MAX)
                .maxConcurrentCallsPerConnection(CONCURRENT_CALLS_PER_CONNECTION_MAX)
                .permitKeepAliveTime(KEEPALIVE_MIN_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .addService(health.getHealthService())
                .addService(ProtoReflectionServiceV1.newInstance());
        services.forEach(builder::addService);
        interceptors.forEach(builder::intercept);
        builder.intercept(new CallThreads(calls, neverBlocking));
        // The last interceptor runs first, so roles are checked before anything else.
        tls.install(builder);
        try {
            return new RpcServer(builder.build().start(), health, calls);
        } catch (IOException e) {
            calls.close();
            throw new UncheckedIOException("cannot listen: " + e.getMessage(), e);
        }
    }

    public int port() {
        return server.getPort();
    }

    /// Sets the health service's status for the whole server.
    public void setServing(boolean serving) {
        health.setStatus(
                HealthStatusManager.SERVICE_NAME_ALL_SERVICES,
                serving ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
    }

    /// Rejects new calls, and gives in-flight calls a few seconds to finish.
    @Override
    public void close() {
        health.enterTerminalState();
        server.shutdown();
        try {
            if (!server.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
                server.shutdownNow();
                // The calls' threads must outlive the connections: a stream that cannot report its
                // end keeps its connection open.
                server.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
            }
        } catch (InterruptedException e) {
            server.shutdownNow();
            Thread.currentThread().interrupt();
        }
        calls.shutdownNow();
    }
}
