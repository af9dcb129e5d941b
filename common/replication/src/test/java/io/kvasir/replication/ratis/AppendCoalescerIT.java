package io.kvasir.replication.ratis;

import static io.kvasir.replication.ratis.TestCluster.bytes;
import static io.kvasir.replication.ratis.TestCluster.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.model.batch.BatchScope;
import io.kvasir.replication.AppendResult;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.ReplicatedLog;
import io.kvasir.replication.ReplicationMetrics;
import io.kvasir.replication.ratis.transport.AppendCoalescer;
import io.kvasir.replication.ratis.transport.AppendService;
import io.kvasir.replication.ratis.transport.PeerChannels;
import io.kvasir.replication.ratis.transport.TestChannels;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AppendCoalescerIT {
    @TempDir Path root;

    /// The number of coalesced requests, and the most in one message.
    private final AtomicInteger coalesced = new AtomicInteger();

    private final AtomicInteger most = new AtomicInteger();
    private final ReplicationMetrics metrics =
            new ReplicationMetrics() {
                @Override
                public void appendsSent(int requests) {
                    coalesced.addAndGet(requests);
                    most.accumulateAndGet(requests, Math::max);
                }
            };

    @AutoClose("shutdownNow")
    private final ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();

    @Test
    void entriesOfSeveralGroupsShareAMessage() {
        try (TestCluster cluster = TestCluster.of(2, root, config -> config, metrics)) {
            List<ReplicatedLog> logs = new ArrayList<>();
            // One of the two servers leads at least two groups.
            for (int group = 100; group < 103; group++) {
                for (TestCluster.Node node : cluster.nodes.values()) {
                    logs.add(
                            node.server.create(
                                    new GroupId(group),
                                    cluster.members(),
                                    new RecordingStateMachine(
                                            new RecordingStateMachine.Disk(), _ -> null)));
                }
            }
            await().atMost(TestCluster.LONG)
                    .until(() -> {
                        appendInOneScope(logs, "entry");
                        return most.get() > 1;
                    });
        }
    }

    private static List<AppendResult> appendInOneScope(List<ReplicatedLog> logs, String text) {
        List<CompletableFuture<AppendResult>> appends = new ArrayList<>();
        BatchScope.run(() -> logs.forEach(log -> appends.add(log.append(bytes(text)))));
        return appends.stream().map(TestCluster::result).toList();
    }

    /// With two members no entry is committed without the follower.
    @Test
    void resendsDeclinedRequestOnGroupStreamThenCoalescesAgain() {
        try (TestCluster cluster =
                TestCluster.of(2, root, TestCluster::longElectionTimeouts, metrics)) {
            awaitCoalesced(cluster);
            List<AppendEntriesRequestProto> tried = new CopyOnWriteArrayList<>();
            cluster.lose(request ->
                    request.getEntriesCount() > 0 && tried.add(request) && tried.size() == 1);

            ReplicatedLog log = cluster.leader().log;
            assertThat(appendInOneScope(List.of(log, log, log), "again"))
                    .allMatch(AppendResult.Committed.class::isInstance);
            assertThat(tried)
                    .filteredOn(
                            request -> request.getEntries(0).equals(tried.getFirst().getEntries(0)))
                    .hasSizeGreaterThan(1);
            awaitCoalesced(cluster);
            cluster.awaitConverged();
        }
    }

    private void awaitCoalesced(TestCluster cluster) {
        int before = coalesced.get();
        await().atMost(TestCluster.LONG)
                .until(() -> {
                    cluster.write("small");
                    return coalesced.get() > before;
                });
    }

    @Test
    void keepsOrderOfAlternatingLargeAndSmallEntries() {
        try (TestCluster cluster =
                TestCluster.of(2, root, TestCluster::longElectionTimeouts, metrics)) {
            awaitCoalesced(cluster);
            ReplicatedLog log = cluster.leader().log;
            List<String> texts = new ArrayList<>(cluster.leader().state.texts());
            List<CompletableFuture<AppendResult>> appends = new ArrayList<>();
            for (int i = 0; i < 60; i++) {
                String text = i + "-".repeat(i % 3 == 2 ? AppendCoalescer.REQUEST_BYTES_MAX : 1);
                texts.add(text);
                appends.add(log.append(bytes(text)));
                if (i % 4 == 3) {
                    result(appends.getLast());
                }
            }
            cluster.nodes.values().forEach(node -> cluster.awaitTexts(node, texts));
        }
    }

    /// The writer sees a scope's entries only when the scope ends, and a log's queue holds 8 MB.
    @Test
    void scopeThatFillsLogDoesNotDeadlock() {
        try (TestCluster cluster = TestCluster.of(1, root)) {
            List<ReplicatedLog> log = Collections.nCopies(12, cluster.leader().log);
            var appends =
                    CompletableFuture.supplyAsync(
                            () -> appendInOneScope(log, "-".repeat(1_000_000)));
            assertThat(result(appends)).allMatch(AppendResult.Committed.class::isInstance);
        }
    }

    @Test
    void notifiesCallbacksAndRejectsOffersAfterStreamEnds() throws Exception {
        Server server =
                receiving((_, caller) -> caller.onError(Status.UNAVAILABLE.asRuntimeException()));
        PeerChannels channels = TestChannels.plain();
        ManagedChannel channel = channels.open("127.0.0.1:" + server.getPort());
        try {
            AppendCoalescer appends =
                    new AppendCoalescer(channel, timers, System::nanoTime, metrics);
            CompletableFuture<Boolean> responded = new CompletableFuture<>();
            AppendCoalescer.Callback asker =
                    new AppendCoalescer.Callback() {
                        @Override
                        public void onResponse(AppendEntriesReplyProto reply) {
                            responded.complete(true);
                        }

                        @Override
                        public void failPending() {
                            responded.complete(false);
                        }
                    };
            AppendEntriesRequestProto request = AppendEntriesRequestProto.getDefaultInstance();
            await().atMost(TestCluster.LONG).until(() -> appends.offer(request, asker));

            assertThat(result(responded)).isFalse();
            assertThat(appends.offer(request, asker)).isFalse();
        } finally {
            channel.shutdownNow();
            server.shutdownNow().awaitTermination();
            channels.close();
        }
    }

    @Test
    void noticesShareTheNextAppendOnlyWhileAppendsAreFrequent() throws Exception {
        BlockingQueue<Integer> sizes = new LinkedBlockingQueue<>();
        Server server = receiving((message, _) -> sizes.add(message.size()));
        PeerChannels channels = TestChannels.plain();
        ManagedChannel channel = channels.open("127.0.0.1:" + server.getPort());
        try {
            AtomicLong now = new AtomicLong();
            AppendCoalescer appends = new AppendCoalescer(channel, timers, now::get, metrics);
            AppendEntriesRequestProto request = AppendEntriesRequestProto.getDefaultInstance();
            Callable<Integer> next =
                    () -> sizes.poll(TestCluster.LONG.toSeconds(), TimeUnit.SECONDS);
            await().atMost(TestCluster.LONG).until(() -> appends.offer(request, new Ignoring()));
            assertThat(next.call()).isOne();
            appends.offerNotice(request);
            assertThat(next.call()).as("a notice after a lone append").isOne();

            appends.offer(request, new Ignoring());
            assertThat(next.call()).isOne();
            appends.offerNotice(request);
            timers.submit(() -> {}).get();
            appends.offer(request, new Ignoring());
            assertThat(next.call()).as("a notice and the next append").isEqualTo(2);

            appends.offerNotice(request);
            now.addAndGet(AppendCoalescer.LINGER_NANOS);
            assertThat(next.call()).as("the notice of the last append").isOne();
        } finally {
            channel.shutdownNow();
            server.shutdownNow().awaitTermination();
            channels.close();
        }
    }

    private static final class Ignoring implements AppendCoalescer.Callback {
        @Override
        public void onResponse(AppendEntriesReplyProto reply) {}

        @Override
        public void failPending() {}
    }

    private static Server receiving(BiConsumer<List<?>, StreamObserver<?>> receiver)
            throws IOException {
        return NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(
                        ServerServiceDefinition.builder(AppendService.NAME)
                                .addMethod(
                                        AppendService.METHOD,
                                        ServerCalls.asyncBidiStreamingCall(caller ->
                                                observer(message ->
                                                        receiver.accept(message, caller))))
                                .build())
                .build()
                .start();
    }

    private static <Q> StreamObserver<Q> observer(Consumer<Q> receiver) {
        return new StreamObserver<>() {
            @Override
            public void onNext(Q message) {
                receiver.accept(message);
            }

            @Override
            public void onError(Throwable error) {}

            @Override
            public void onCompleted() {}
        };
    }
}
