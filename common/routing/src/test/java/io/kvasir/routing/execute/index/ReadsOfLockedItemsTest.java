package io.kvasir.routing.execute.index;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.proto.internal.v1.Lock;
import io.kvasir.proto.internal.v1.PassFeedRequest;
import io.kvasir.proto.internal.v1.PassFeedResponse;
import io.kvasir.proto.internal.v1.RangeRead;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.v1.Consistency;
import io.kvasir.routing.RoutingConfig;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.RoutingCoreFixture;
import io.kvasir.routing.events.RoutingEvents;
import io.kvasir.routing.execute.Execution;
import io.kvasir.routing.execute.call.Attempt;
import io.kvasir.routing.execute.call.LockSettler.Settlement;
import io.kvasir.routing.map.MapCache;
import io.kvasir.routing.node.Network;
import io.kvasir.routing.node.StorageNodes;
import io.kvasir.testkit.cluster.FakeCluster;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests of index barriers and range reads that encounter transaction locks.
@Timeout(120)
class ReadsOfLockedItemsTest {
    private static final IndexBarrier BARRIER =
            new IndexBarrier(
                    FakeCluster.INDEX.name(),
                    FakeCluster.INDEX.keyspace(),
                    GlobalKey.keyspaceRange(FakeCluster.TABLE.keyspace()),
                    Optional.empty());

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private FakeCluster cluster;
    private StorageNodes nodes;
    private Execution execution;

    @BeforeEach
    void start() {
        cluster = new FakeCluster(1);
        MapCache cache = new MapCache(RoutingEvents.NONE);
        cache.update(cluster.update(1));
        nodes = new StorageNodes(new Channels(timer), System::nanoTime);
        RoutingConfig config = RoutingCoreFixture.CONFIG;
        execution =
                new Execution(
                        cache,
                        nodes,
                        "",
                        config.backoff(),
                        config.timeouts(),
                        timer,
                        RoutingEvents.NONE,
                        System::nanoTime,
                        () -> ThreadLocalRandom.current().nextLong());
        cluster.node(1)
                .onPassFeed(request ->
                        cluster.node(1).feedBarriers().size() == 1
                                ? PassFeedResponse.newBuilder()
                                        .setVersion(77)
                                        .addLocks(Lock.getDefaultInstance())
                                        .build()
                                : null);
    }

    @AfterEach
    void stop() {
        nodes.close();
        cluster.close();
        timer.shutdownNow();
    }

    private record Channels(ScheduledExecutorService timer) implements Network {
        @Override
        public ManagedChannel connect(String address) {
            return RoutingCore.channel(address).build();
        }

        @Override
        public void after(long nanos, Runnable task) {
            var _ = timer.schedule(task, nanos, TimeUnit.NANOSECONDS);
        }
    }

    @Test
    void locksTakenAfterTheBarrierBeganDoNotDelayIt() {
        var locked = PassFeedResponse.newBuilder().addLocks(Lock.getDefaultInstance());
        cluster.node(1)
                .onPassFeed(request ->
                        request.getVersion() == 0
                                ? locked.setVersion(cluster.node(1).feedBarriers().size()).build()
                                : null);
        pass(Settlement.CARRIED_OUT);
        assertThat(cluster.node(1).feedBarriers().getLast().getVersion()).isEqualTo(2);
    }

    @Test
    void barrierResolvesLocksAgainAfterAFailedRepetition() {
        var node = cluster.node(1);
        var locked =
                PassFeedResponse.newBuilder().setVersion(77).addLocks(Lock.getDefaultInstance());
        var failed = PassFeedResponse.newBuilder();
        failed.getErrorBuilder().setCode(ErrorCode.UNAVAILABLE.number());
        node.onPassFeed(_ ->
                switch (node.feedBarriers().size()) {
                    case 1, 3 -> locked.build();
                    case 2 -> failed.build();
                    default -> null;
                });
        pass(Settlement.CARRIED_OUT);
        assertThat(node.feedBarriers())
                .extracting(PassFeedRequest::getVersion)
                .containsExactly(0L, 0L, 0L, 0L);
    }

    @Test
    void rangeReadIgnoresNewLocksOnKeysThatItHasCovered() {
        assertThat(readLockedPages(_ -> "k")).isInstanceOf(Attempt.Responded.class);
        assertThat(cluster.node(1).reads()).hasSize(2);
    }

    @Test
    void rangeReadResolvesLocksAgainIfItsPageEndsLater() {
        assertThat(readLockedPages(read -> read == 1 ? "k" : ""))
                .isInstanceOf(Attempt.Responded.class);
        assertThat(cluster.node(1).reads()).hasSize(3);
    }

    @Test
    void rangeReadFailsIfEveryRepetitionReachesFurtherLocks() {
        assertThat(readLockedPages(read -> "k" + read)).isInstanceOf(Attempt.Failed.class);
    }

    /// @param lastKey the end of each response's page, by the number of the read
    private Attempt<ReadResponse> readLockedPages(IntFunction<String> lastKey) {
        var node = cluster.node(1);
        node.onRead(_ ->
                ReadResponse.newBuilder()
                        .addLocks(Lock.getDefaultInstance())
                        .setLastKey(ByteString.copyFromUtf8(lastKey.apply(node.reads().size())))
                        .build());
        execution.settleLocksWith(
                (_, _) -> CompletableFuture.completedFuture(Settlement.CARRIED_OUT));
        ReadRequest request =
                ReadRequest.newBuilder()
                        .setConsistency(Consistency.STRONG)
                        .setRange(RangeRead.getDefaultInstance())
                        .build();
        var partition = execution.cache().map().partitions().getFirst();
        return execution
                .calls()
                .read(partition, request, Deadline.after(60, TimeUnit.SECONDS), 0)
                .join();
    }

    private void pass(Settlement settlement) {
        execution.settleLocksWith(
                (locks, deadline) -> CompletableFuture.completedFuture(settlement));
        new BarrierRun(execution, BARRIER, Deadline.after(60, TimeUnit.SECONDS)).run().join();
    }

    @Test
    void waitsForACommittedTransactionAfterApplyingIt() {
        pass(Settlement.CARRIED_OUT);
        assertThat(cluster.node(1).feedBarriers())
                .extracting(PassFeedRequest::getVersion)
                .containsExactly(0L, 0L);
    }

    @Test
    void undecidedTransactionDoesNotBlockTheBarrier() {
        pass(Settlement.HIDE_NOTHING);
        assertThat(cluster.node(1).feedBarriers())
                .extracting(PassFeedRequest::getVersion)
                .containsExactly(0L, 77L);
    }

    @Test
    void retriesAfterAnUnresolvableLock() {
        pass(Settlement.NOT_KNOWN);
        assertThat(cluster.node(1).feedBarriers()).hasSizeGreaterThan(1);
    }
}
