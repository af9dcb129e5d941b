package io.kvasir.runtime.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.kvasir.proto.v1.DataGrpc;
import io.kvasir.proto.v1.ExchangeReplies;
import io.kvasir.proto.v1.ExchangeReply;
import io.kvasir.proto.v1.ExchangeRequest;
import io.kvasir.proto.v1.ExchangeRequests;
import io.kvasir.proto.v1.ListTablesRequest;
import io.kvasir.proto.v1.ListTablesResponse;
import io.kvasir.proto.v1.TablesGrpc;
import io.kvasir.runtime.tls.PortTls;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CallThreadsTest {
    private static final String WAITS = "waits";
    private static final String FAILS = "fails";

    private final CountDownLatch released = new CountDownLatch(1);
    private final Exchanges exchanges = new Exchanges();
    private final RpcServer server = start(Set.of());
    private final ManagedChannel channel = connect(server);

    private RpcServer start(Set<String> neverBlocking) {
        return RpcServer.start(
                "127.0.0.1",
                0,
                List.of(new Tables(), exchanges),
                List.of(),
                neverBlocking,
                PortTls.OFF);
    }

    private static ManagedChannel connect(RpcServer to) {
        return NettyChannelBuilder.forAddress("127.0.0.1", to.port()).usePlaintext().build();
    }

    private final class Tables extends TablesGrpc.TablesImplBase {
        @Override
        public void listTables(
                ListTablesRequest request, StreamObserver<ListTablesResponse> observer) {
            if (request.getExclusiveStartTable().equals(FAILS)) {
                throw new IllegalStateException("a bug");
            }
            if (request.getExclusiveStartTable().equals(WAITS)) {
                awaitReleased();
            }
            observer.onNext(ListTablesResponse.getDefaultInstance());
            observer.onCompleted();
        }
    }

    private void awaitReleased() {
        try {
            released.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /// A service that responds to each request with its id, and blocks the first until released.
    private final class Exchanges extends DataGrpc.DataImplBase {
        final List<Thread> threads = new CopyOnWriteArrayList<>();

        @Override
        public StreamObserver<ExchangeRequests> exchange(StreamObserver<ExchangeReplies> replies) {
            return new StreamObserver<>() {
                @Override
                public void onNext(ExchangeRequests requests) {
                    long id = requests.getRequests(0).getId();
                    threads.add(Thread.currentThread());
                    if (id == 0) {
                        awaitReleased();
                    }
                    replies.onNext(
                            ExchangeReplies.newBuilder()
                                    .addReplies(ExchangeReply.newBuilder().setId(id))
                                    .build());
                }

                @Override
                public void onError(Throwable thrown) {}

                @Override
                public void onCompleted() {
                    replies.onCompleted();
                }
            };
        }
    }

    @AfterEach
    void close() {
        released.countDown();
        channel.shutdownNow();
        server.close();
    }

    private static ListTablesRequest request(String kind) {
        return ListTablesRequest.newBuilder().setExclusiveStartTable(kind).build();
    }

    @Test
    void blockedCallDoesNotDelayItsConnection() throws Exception {
        var waiting = TablesGrpc.newFutureStub(channel).listTables(request(WAITS));
        var tables = TablesGrpc.newBlockingStub(channel);
        for (int i = 0; i < 100; i++) {
            assertThat(tables.listTables(request(""))).isNotNull();
        }
        assertThat(waiting.isDone()).isFalse();
        released.countDown();
        assertThat(waiting.get()).isNotNull();
    }

    @Test
    void serviceExceptionEndsCall() {
        assertThatThrownBy(() -> TablesGrpc.newBlockingStub(channel).listTables(request(FAILS)))
                .hasMessageContaining("UNKNOWN: internal error: java.lang.IllegalStateException");
    }

    @Test
    void keepsStreamOrderWhileOneMessageBlocks() {
        List<Long> responded = exchange(channel, 50);
        released.countDown();
        awaitAll(responded, 50);
    }

    @Test
    void runsNonBlockingMethodsOnNetworkThreads() {
        released.countDown();
        RpcServer direct = start(Set.of(DataGrpc.getExchangeMethod().getFullMethodName()));
        ManagedChannel to = connect(direct);
        try {
            awaitAll(exchange(to, 5), 5);
            assertThat(exchanges.threads).hasSize(5).noneMatch(Thread::isVirtual);
        } finally {
            to.shutdownNow();
            direct.close();
        }
    }

    private static void awaitAll(List<Long> responded, int count) {
        List<Long> expected = LongStream.range(0, count).boxed().toList();
        await().untilAsserted(() -> assertThat(responded).isEqualTo(expected));
    }

    /// @return the ids of the responses, in arrival order
    private static List<Long> exchange(ManagedChannel over, int count) {
        List<Long> responded = new CopyOnWriteArrayList<>();
        StreamObserver<ExchangeRequests> requests =
                DataGrpc.newStub(over)
                        .exchange(
                                new StreamObserver<>() {
                                    @Override
                                    public void onNext(ExchangeReplies replies) {
                                        responded.add(replies.getReplies(0).getId());
                                    }

                                    @Override
                                    public void onError(Throwable thrown) {}

                                    @Override
                                    public void onCompleted() {}
                                });
        for (long id = 0; id < count; id++) {
            requests.onNext(
                    ExchangeRequests.newBuilder()
                            .addRequests(ExchangeRequest.newBuilder().setId(id))
                            .build());
        }
        return responded;
    }
}
