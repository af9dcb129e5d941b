package io.kvasir.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.replication.ratis.read.TermClient;
import io.kvasir.replication.ratis.read.TermService;
import io.kvasir.replication.ratis.transport.PeerChannels;
import io.kvasir.replication.ratis.transport.TestChannels;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class TermClientIT {
    private static final RaftGroupId GROUP = RaftGroupId.randomId();

    private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
    private final PeerChannels channels = TestChannels.plain();
    private final TermClient queries = new TermClient(channels, clock, TimeUnit.SECONDS.toNanos(3));
    private final List<Long> responses = new CopyOnWriteArrayList<>();
    private final AtomicInteger late = new AtomicInteger();
    private volatile boolean silent;
    private final Server server = serve();
    private final String address = "127.0.0.1:" + server.getPort();

    /// A fake service that responds to each query with the next number, or not at all.
    private Server serve() {
        AtomicInteger requested = new AtomicInteger();
        try {
            return NettyServerBuilder.forPort(0)
                    .addService(
                            ServerServiceDefinition.builder(TermService.NAME)
                                    .addMethod(
                                            TermService.METHOD,
                                            ServerCalls.asyncBidiStreamingCall(
                                                    replies -> counting(requested, replies)))
                                    .build())
                    .build()
                    .start();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private StreamObserver<TermService.TermQuery> counting(
            AtomicInteger requested, StreamObserver<Long> replies) {
        return new StreamObserver<>() {
            @Override
            public void onNext(TermService.TermQuery query) {
                assertThat(query.group()).isEqualTo(GROUP);
                assertThat(query.follower().toStringUtf8()).isEqualTo("n1.a");
                if (!silent) {
                    replies.onNext((long) requested.incrementAndGet());
                }
            }

            @Override
            public void onError(Throwable gone) {}

            @Override
            public void onCompleted() {}
        };
    }

    @AfterEach
    void close() {
        queries.close();
        channels.close();
        server.shutdownNow();
        clock.shutdownNow();
    }

    private boolean query() {
        return queries.query(
                RaftPeer.newBuilder().setId("n1.a").setAddress(address).build(),
                GROUP,
                null,
                new TermClient.Callback() {
                    @Override
                    public void onResponse(long term) {
                        responses.add(term);
                    }

                    @Override
                    public void late() {
                        late.incrementAndGet();
                    }
                });
    }

    @Test
    void deliversResponsesInRequestOrder() {
        for (int i = 0; i < 5; i++) {
            assertThat(query()).isTrue();
        }
        await().atMost(TestCluster.LONG)
                .untilAsserted(() -> assertThat(responses).containsExactly(1L, 2L, 3L, 4L, 5L));
    }

    @Test
    void reportsSilentServerThenBacksOff() {
        silent = true;
        assertThat(query()).isTrue();
        await().atMost(TestCluster.LONG).untilAsserted(() -> assertThat(late).hasValue(1));
        await().atMost(TestCluster.LONG)
                .untilAsserted(() -> assertThat(responses).containsExactly(TermService.UNKNOWN));
        assertThat(query()).isFalse();
        silent = false;
        await().atMost(TestCluster.LONG).until(this::query);
        await().atMost(TestCluster.LONG).untilAsserted(() -> assertThat(responses).endsWith(1L));
        assertThat(late.get()).isLessThanOrEqualTo(2);
    }

    /// The end of the stream is not reported until the network threads are free.
    @Test
    void abandonsSilentServerWhileNetworkThreadsAreBusy() {
        silent = true;
        assertThat(query()).isTrue();
        await().atMost(TestCluster.LONG).untilAsserted(() -> assertThat(late).hasValue(1));
        CompletableFuture<Void> free = new CompletableFuture<>();
        try {
            for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
                channels.execute(free::join);
            }
            await().atMost(TestCluster.LONG)
                    .untilAsserted(
                            () -> assertThat(responses).containsExactly(TermService.UNKNOWN));
            assertThat(query()).isFalse();
        } finally {
            free.complete(null);
        }
    }

    /// If the connection is refused while the stream starts, no query is sent and the caller is
    /// told.
    @Test
    void reportsUnknownTermWhenConnectionIsRefused() throws InterruptedException {
        server.shutdownNow().awaitTermination();
        if (query()) {
            await().atMost(TestCluster.LONG)
                    .untilAsserted(
                            () -> assertThat(responses).containsExactly(TermService.UNKNOWN));
        } else {
            assertThat(responses).isEmpty();
        }
    }
}
