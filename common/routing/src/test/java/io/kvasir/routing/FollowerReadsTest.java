package io.kvasir.routing;

import static io.kvasir.routing.RoutingCoreFixture.delete;
import static io.kvasir.routing.RoutingCoreFixture.item;
import static io.kvasir.routing.RoutingCoreFixture.key;
import static io.kvasir.routing.RoutingCoreFixture.put;
import static io.kvasir.routing.RoutingCoreFixture.within;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.kvasir.model.batch.BatchScope;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.proto.internal.v1.ForwardedVote;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.StoredItem;
import io.kvasir.routing.events.RoutingEvents;
import io.kvasir.routing.execute.call.RecentWrites;
import io.kvasir.routing.node.Network;
import io.kvasir.routing.request.BatchGet;
import io.kvasir.routing.request.ByIndex;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.GetItem;
import io.kvasir.routing.request.PageOptions;
import io.kvasir.routing.request.Query;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.Scan;
import io.kvasir.routing.request.Substitutions;
import io.kvasir.routing.request.TransactWrite;
import io.kvasir.routing.session.SessionToken;
import io.kvasir.testkit.cluster.FakeCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Counts the eventual reads that each replica serves. Node 1 leads, and time stands still unless a
/// test advances it.
@Timeout(60)
class FollowerReadsTest {
    private static final int READS = 30;

    private final FakeCluster cluster = new FakeCluster(3);
    private final AtomicLong nanos = new AtomicLong(-5);
    private volatile String localAddress = "";

    /// The term with which the local replica votes; 0 if it does not.
    private volatile long localTerm;

    private RoutingCore core;

    private final class StoppedNetwork implements Network {
        private final Network real =
                RoutingCore.ownNetwork("timer", RoutingCoreFixture.CONFIG.credentials());

        @Override
        public ManagedChannel connect(String address) {
            return real.connect(address);
        }

        @Override
        public boolean isLocal(String address) {
            return address.equals(localAddress);
        }

        @Override
        public ForwardedVote vote(PartitionId partition, NodeId leader) {
            return localTerm == 0 ? null : ForwardedVote.newBuilder().setTerm(localTerm).build();
        }

        @Override
        public void after(long delayNanos, Runnable task) {
            real.after(delayNanos, task);
        }

        @Override
        public ScheduledExecutorService timer() {
            return real.timer();
        }

        @Override
        public RandomGenerator random() {
            return new Random(3);
        }

        @Override
        public long nanoTime() {
            return nanos.get();
        }
    }

    @BeforeEach
    void start() {
        core =
                RoutingCore.start(
                        RoutingCoreFixture.CONFIG, RoutingEvents.NONE, new StoppedNetwork());
        core.cache().update(cluster.update(1));
    }

    @AfterEach
    void stop() {
        core.close();
        cluster.close();
    }

    @Test
    void eachReplicaServesAQuarterOfTheReadsBesideWrites() {
        Random keys = new Random(5);
        for (int i = 0; i < 600; i++) {
            if (i % 50 == 0) {
                write("p" + keys.nextInt(1_000));
            }
            run(get("p" + keys.nextInt(1_000)));
        }
        assertThat(served()).allMatch(reads -> reads >= 600 / 4);
    }

    @Test
    void theLeaderServesWhatAWriteAffectsForTwoSeconds() {
        List<DataRequest<?>> affected =
                List.of(get("a"), batchGet("b", "a"), query("a"), scan(), indexQuery());
        affected.forEach(this::assertSpread);
        write("a");
        nanos.addAndGet(RecentWrites.RECENT_NANOS - 1);
        affected.forEach(this::assertOnLeader);
        List.of(get("b"), batchGet("b", "c"), query("b")).forEach(this::assertSpread);
        nanos.incrementAndGet();
        affected.forEach(this::assertSpread);
    }

    @Test
    void aSessionReadDoesNotWaitOnAFollowerAfterAWriteOfAnotherItem() {
        SessionToken session = SessionToken.of(new PartitionId(1), Epoch.FIRST, 77);
        GetItem read =
                new GetItem(
                        FakeCluster.TABLE.name(),
                        key("b", 1),
                        ReadOptions.EVENTUAL.withSession(session));
        assertSpread(read);
        write("a");
        assertOnLeader(read);
    }

    @Test
    void deletesAndTransactionsAreWrites() {
        run(delete(key("a", 1)));
        run(transaction("b", "c"));
        List.of(get("a"), get("b"), get("c")).forEach(this::assertOnLeader);
    }

    @Test
    void aTransactionAcrossPartitionsIsAWriteToEach() {
        splitBetween("a", "b");
        core.cache().update(cluster.update(2));
        run(transaction("a", "b"));
        await().until(() -> cluster.node(1).steps().stream().anyMatch(step -> step.hasFinish()));
        List.of(get("a"), get("b")).forEach(this::assertOnLeader);
    }

    @Test
    void writesAreFollowedAfterASplitAndAMerge() {
        Item right = splitBetween("a", "b");
        cluster.lead(new PartitionId(2), cluster.node(1));
        write("a");
        write("b");
        List.of(get("a"), get("b")).forEach(this::assertOnLeader);

        cluster.merge(ItemKeys.ofKey(FakeCluster.TABLE, right));
        write("a");
        write("b");
        List.of(get("a"), get("b")).forEach(this::assertOnLeader);
    }

    @Test
    void aBatchOfStrongReadsHasAVoteFromAfterItsLastRead() {
        List<CompletableFuture<?>> reads = new ArrayList<>();
        BatchScope.run(() -> {
            for (String key : List.of("a", "b", "a")) {
                localTerm = reads.size() + 1L;
                var read = new GetItem(FakeCluster.TABLE.name(), key(key, 1), ReadOptions.STRONG);
                reads.add(core.data().get(read, within(30_000)));
            }
        });
        reads.forEach(DataPlane::await);
        assertThat(cluster.node(1).reads())
                .map(read -> read.getVote().getTerm())
                .containsExactly(3L);
    }

    @Test
    void aWrittenKeyDoesNotTakeItsBatchToTheLeader() {
        localAddress = cluster.node(2).node().storageAddress();
        write("a");
        List<CompletableFuture<?>> reads = new ArrayList<>();
        BatchScope.run(() ->
                List.of("b", "a", "c")
                        .forEach(key -> reads.add(core.data().get(get(key), within(30_000)))));
        reads.forEach(DataPlane::await);
        assertThat(cluster.node(1).reads())
                .map(read -> read.getKeys().getKeysCount())
                .containsExactly(1);
        assertThat(cluster.node(2).reads())
                .map(read -> read.getKeys().getKeysCount())
                .containsExactly(2);
    }

    @Test
    void theLocalReplicaServesWhatNoWriteAffects() {
        localAddress = cluster.node(3).node().storageAddress();
        write("a");
        assertOnLeader(get("a"));
        assertThat(serve(get("b")).get(2)).isGreaterThanOrEqualTo(READS - 2);
    }

    @Test
    void theLocalReplicaIsAvoidedWhileItStaysStale() {
        localAddress = cluster.node(3).node().storageAddress();
        respondStale(1_200);
        assertThat(serve(get("a")).get(2)).isGreaterThanOrEqualTo(READS - 2);

        // It was confirmed, and then idle for longer.
        advanceMillis(3_000);
        respondStale(2_990);
        assertThat(serve(get("a")).get(2)).isGreaterThanOrEqualTo(READS - 2);

        advanceMillis(500);
        respondStale(3_490);
        assertThat(serve(get("a")).get(2)).isOne();

        advanceMillis(500);
        respondStale(20);
        assertThat(serve(get("a")).get(2)).isGreaterThanOrEqualTo(READS - 2);
    }

    @Test
    void aReadThatTheLocalReplicaFailsIsRetriedElsewhere() {
        localAddress = cluster.node(3).node().storageAddress();
        cluster.node(3)
                .onRead(_ -> {
                    throw Status.DEADLINE_EXCEEDED.asRuntimeException();
                });
        assertThat(serve(get("a")).get(2)).isOne();
    }

    private void advanceMillis(long millis) {
        nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    private void respondStale(long millis) {
        cluster.node(3)
                .onRead(_ ->
                        ReadResponse.newBuilder()
                                .addItems(StoredItem.getDefaultInstance())
                                .setStalenessMs(millis)
                                .build());
    }

    /// @return the first key of the right partition
    private Item splitBetween(String one, String other) {
        boolean ascending =
                ItemKeys.ofKey(FakeCluster.TABLE, key(one, 0))
                                .compareTo(ItemKeys.ofKey(FakeCluster.TABLE, key(other, 0)))
                        < 0;
        Item right = key(ascending ? other : one, 0);
        cluster.split(ItemKeys.ofKey(FakeCluster.TABLE, right), 2);
        return right;
    }

    private void assertOnLeader(DataRequest<?> read) {
        assertThat(serve(read)).as("%s", read).containsExactly(READS, 0, 0);
    }

    private void assertSpread(DataRequest<?> read) {
        assertThat(serve(read)).as("%s", read).allMatch(reads -> reads > 0);
    }

    /// Repeats a read, and returns how often each node served it.
    private List<Integer> serve(DataRequest<?> read) {
        List<Integer> before = served();
        IntStream.range(0, READS).forEach(_ -> run(read));
        List<Integer> after = served();
        return IntStream.range(0, 3).mapToObj(i -> after.get(i) - before.get(i)).toList();
    }

    private List<Integer> served() {
        return IntStream.rangeClosed(1, 3).mapToObj(i -> cluster.node(i).reads().size()).toList();
    }

    private void run(DataRequest<?> request) {
        DataPlane.await(core.data().execute(request, within(30_000)));
    }

    private void write(String partitionKey) {
        run(put(item(partitionKey, 1, "x"), ""));
    }

    private static TransactWrite transaction(String one, String other) {
        return new TransactWrite(
                List.of(
                        new TransactWrite.Action.Put(put(item(one, 1, "x"), "")),
                        new TransactWrite.Action.Put(put(item(other, 1, "x"), ""))),
                "");
    }

    private static GetItem get(String partitionKey) {
        return new GetItem(FakeCluster.TABLE.name(), key(partitionKey, 1), ReadOptions.EVENTUAL);
    }

    private static BatchGet batchGet(String one, String other) {
        return new BatchGet(
                List.of(
                        new BatchGet.KeysOfTable(
                                FakeCluster.TABLE.name(),
                                List.of(key(one, 1), key(other, 1)),
                                ReadOptions.EVENTUAL)));
    }

    private static Query query(String partitionKey) {
        return new Query(FakeCluster.TABLE.name(), "#k = :v", false, matching("pk", partitionKey));
    }

    private static Query indexQuery() {
        return new Query(
                FakeCluster.TABLE.name(),
                Optional.of(new ByIndex(FakeCluster.INDEX.name(), false)),
                "#k = :v",
                false,
                matching("text", "x"));
    }

    private static Scan scan() {
        return new Scan(FakeCluster.TABLE.name(), PageOptions.DEFAULT);
    }

    private static PageOptions matching(String attribute, String value) {
        return PageOptions.DEFAULT.withSubstitutions(
                new Substitutions(Map.of("#k", attribute), Map.of(":v", AttributeValue.of(value))));
    }
}
