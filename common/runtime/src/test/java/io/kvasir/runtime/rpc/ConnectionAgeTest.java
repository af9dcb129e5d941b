package io.kvasir.runtime.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.kvasir.proto.v1.ListTablesRequest;
import io.kvasir.proto.v1.ListTablesResponse;
import io.kvasir.proto.v1.TablesGrpc;
import io.kvasir.runtime.tls.PortTls;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ConnectionAgeTest {
    private static final String WAITS = "waits";

    private final CountDownLatch released = new CountDownLatch(1);
    private final Set<SocketAddress> clients = ConcurrentHashMap.newKeySet();
    private final NetworkThreads threads = NetworkThreads.start();
    private final RpcServer server =
            RpcServer.start(
                    threads,
                    "127.0.0.1",
                    0,
                    List.of(() -> ServerInterceptors.intercept(new Tables(), new Addresses())),
                    List.of(),
                    Set.of(),
                    Duration.ofMillis(100),
                    PortTls.OFF);
    private final ManagedChannel channel =
            NettyChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build();

    private final class Addresses implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            clients.add(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
            return next.startCall(call, headers);
        }
    }

    private final class Tables extends TablesGrpc.TablesImplBase {
        @Override
        public void listTables(
                ListTablesRequest request, StreamObserver<ListTablesResponse> observer) {
            if (request.getExclusiveStartTable().equals(WAITS)) {
                try {
                    released.await();
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            }
            observer.onNext(ListTablesResponse.getDefaultInstance());
            observer.onCompleted();
        }
    }

    @AfterEach
    void close() {
        released.countDown();
        channel.shutdownNow();
        server.close();
        threads.close();
    }

    @Test
    void clientsReconnectWithoutFailingCalls() throws Exception {
        var waiting =
                TablesGrpc.newFutureStub(channel)
                        .listTables(
                                ListTablesRequest.newBuilder()
                                        .setExclusiveStartTable(WAITS)
                                        .build());
        var tables = TablesGrpc.newBlockingStub(channel);
        await().atMost(Duration.ofSeconds(50))
                .until(() -> {
                    assertThat(tables.listTables(ListTablesRequest.getDefaultInstance()))
                            .isNotNull();
                    return clients.size() > 3;
                });
        assertThat(waiting.isDone()).isFalse();
        released.countDown();
        assertThat(waiting.get()).isNotNull();
    }
}
