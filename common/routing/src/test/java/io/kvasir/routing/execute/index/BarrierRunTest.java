package io.kvasir.routing.execute.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.proto.internal.v1.Lock;
import io.kvasir.proto.internal.v1.PassFeedRequest;
import io.kvasir.proto.internal.v1.PassFeedResponse;
import io.kvasir.routing.RoutingConfig;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.events.RoutingEvents;
import io.kvasir.routing.execute.Execution;
import io.kvasir.routing.execute.call.LockSettler.Settlement;
import io.kvasir.routing.map.MapCache;
import io.kvasir.routing.node.Network;
import io.kvasir.routing.node.StorageNodes;
import io.kvasir.testkit.cluster.FakeCluster;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests of read barriers that encounter transaction locks.
@Timeout(120)
class BarrierRunTest {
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
        RoutingConfig config = RoutingConfig.of(List.of());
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
                        cluster.node(1).fences().size() == 1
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
                                ? locked.setVersion(cluster.node(1).fences().size()).build()
                                : null);
        pass(Settlement.CARRIED_OUT);
        assertThat(cluster.node(1).fences().getLast().getVersion()).isEqualTo(2);
    }

    private void pass(Settlement settlement) {
        execution.settleLocksWith(
                (locks, deadline) -> CompletableFuture.completedFuture(settlement));
        new BarrierRun(execution, BARRIER, Deadline.after(60, TimeUnit.SECONDS)).run().join();
    }

    @Test
    void waitsForACommittedTransactionAfterApplyingIt() {
        pass(Settlement.CARRIED_OUT);
        assertThat(cluster.node(1).fences())
                .extracting(PassFeedRequest::getVersion)
                .containsExactly(0L, 0L);
    }

    @Test
    void undecidedTransactionDoesNotBlockTheBarrier() {
        pass(Settlement.HIDE_NOTHING);
        assertThat(cluster.node(1).fences())
                .extracting(PassFeedRequest::getVersion)
                .containsExactly(0L, 77L);
    }

    @Test
    void retriesAfterAnUnresolvableLock() {
        pass(Settlement.NOT_KNOWN);
        assertThat(cluster.node(1).fences()).hasSizeGreaterThan(1);
    }
}
