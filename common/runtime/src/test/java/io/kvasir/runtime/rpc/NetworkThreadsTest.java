package io.kvasir.runtime.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class NetworkThreadsTest {
    @Test
    void runsDelayedTaskOnCallingNetworkThread() throws Exception {
        try (NetworkThreads network = NetworkThreads.start()) {
            assertStays(network, then -> network.after(1_000, then));
        }
    }

    @Test
    void resumesOnOriginalNetworkThread() throws Exception {
        try (NetworkThreads network = NetworkThreads.start()) {
            assertStays(
                    network,
                    then -> {
                        Executor here = network.here();
                        Thread.startVirtualThread(() -> here.execute(then));
                    });
        }
    }

    @Test
    void eachThreadUsesItsOwnConnection() throws Exception {
        try (NetworkThreads network = NetworkThreads.start()) {
            Server server = network.serve(NettyServerBuilder.forPort(0)).build().start();
            ManagedChannel channel =
                    network.connect(() ->
                            NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
                                    .usePlaintext()
                                    .directExecutor());
            try {
                assertStays(network, then -> request(channel, then));
            } finally {
                assertThat(channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS)).isTrue();
                server.shutdownNow().awaitTermination();
            }
        }
    }

    @Test
    void spreadsOtherThreadsOverAllConnections() throws Exception {
        try (NetworkThreads network = NetworkThreads.start()) {
            Set<Integer> used = ConcurrentHashMap.newKeySet();
            for (int i = 0; i < 200; i++) {
                Thread.startVirtualThread(() -> used.add(network.connection())).join();
            }

            assertThat(used).hasSize(network.connections());
        }
    }

    /// Checks that the continuation of `work` runs on the network thread that started it.
    private static void assertStays(NetworkThreads network, Consumer<Runnable> work)
            throws Exception {
        for (int i = 0; i < 2 * Runtime.getRuntime().availableProcessors(); i++) {
            CompletableFuture<Thread> began = new CompletableFuture<>();
            CompletableFuture<Thread> ended = new CompletableFuture<>();
            network.after(
                    0,
                    () -> {
                        began.complete(Thread.currentThread());
                        work.accept(() -> ended.complete(Thread.currentThread()));
                    });

            assertThat(ended.get(10, TimeUnit.SECONDS))
                    .isSameAs(began.get(10, TimeUnit.SECONDS))
                    .isNotSameAs(Thread.currentThread());
        }
    }

    /// Calls something unknown to the server; the error is a response too.
    private static void request(ManagedChannel channel, Runnable then) {
        ClientCall<HealthCheckRequest, HealthCheckResponse> call =
                channel.newCall(HealthGrpc.getCheckMethod(), CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        assertThat(status.getCode()).isEqualTo(Status.Code.UNIMPLEMENTED);
                        then.run();
                    }
                },
                new Metadata());
        call.sendMessage(HealthCheckRequest.getDefaultInstance());
        call.halfClose();
    }
}
