package io.kvasir.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.simulation.cluster.ScriptedControlPlane;
import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.chaos.simulation.cluster.SimulatedRouter;
import io.kvasir.model.Bytes;
import io.kvasir.model.batch.BatchScope;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemSize;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.bulk.Cuts;
import io.kvasir.node.proposer.SystemCommand;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.Put;
import io.kvasir.proto.internal.v1.WriteOperation;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.routing.events.RoutingEvents;
import io.kvasir.routing.execute.KeyWrite;
import io.kvasir.routing.execute.KeyWriteOutcome;
import io.kvasir.routing.node.NodeConnection;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.simulation.ClusterOptions;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests of the deadlines of writes that share calls, with a real routing core and real proposers.
class WriteDeadlinesTest {
    private static final KeyspaceId TABLE = new KeyspaceId(0x80000001);
    private static final Duration LONG = Duration.ofSeconds(10);

    private final Simulation simulation = new Simulation(new Seed(1));
    private final SimulatedNodes nodes =
            new SimulatedNodes(simulation, ClusterOptions.DEFAULT.calm());
    private final List<WriteRequest> calls = new ArrayList<>();
    private final List<ErrorCode> retries = new ArrayList<>();
    private final Set<Bytes> stored = new HashSet<>();
    private final SimulatedRouter router =
            new ScriptedControlPlane(nodes, 0)
                    .router(
                            new RoutingEvents() {
                                @Override
                                public void called(
                                        NodeId node,
                                        PartitionId partition,
                                        Object request,
                                        long nanos) {
                                    calls.add((WriteRequest) request);
                                }

                                @Override
                                public void retried(ErrorCode reason) {
                                    retries.add(reason);
                                }
                            });

    @ParameterizedTest
    @ValueSource(ints = {11, 12})
    void writeThatExpiresInTheLeadersQueueIsNotAppliedWithTheOthers(int level) {
        start(new Level(level));
        String leader = leader();
        nodes.cluster.isolate(leader);
        var _ =
                nodes.leaders()
                        .getFirst()
                        .proposer()
                        .submit(SystemCommand.exclusive((_, _, _) -> Cuts.ENTRY));

        var writes = together(put("hurried", ""), Duration.ofMillis(100), put("patient", ""));
        simulation.runFor(Duration.ofMillis(200));
        assertThat(writes.getFirst().resultNow()).isInstanceOf(KeyWriteOutcome.Failed.class);
        nodes.cluster.heal();

        assertThat(await(writes.getLast())).isInstanceOf(KeyWriteOutcome.Done.class);
        assertThat(stored).contains(storeKey("patient")).doesNotContain(storeKey("hurried"));
        assertThat(calls)
                .as("nodes of 0.6.0 know one deadline per call")
                .hasSize(level == 11 ? 2 : 1);
    }

    @Test
    void retryMatchesTheTokenOfAWriteThatSharedACall() {
        start(Level.OF_BUILD);
        var first = await(together(put("a", "token"), LONG, put("b", "")).getFirst());
        assertThat(calls.getFirst().getOperations(0).getDeadlineEarlierMicros()).isPositive();

        var again = await(write(put("a", "token"), LONG));

        assertThat(version(again)).isEqualTo(version(first));
    }

    /// The call's own deadline is 10 s away when the write's first attempt ends.
    @Test
    void writeThatTimesOutBeforeItsCallAvoidsTheSilentNode() {
        start(Level.OF_BUILD);
        String leader = leader();
        nodes.cluster.delayApplying(leader, Duration.ofHours(1));

        together(put("a", "token"), LONG, put("b", ""));
        simulation.runUntil(() -> !retries.isEmpty(), Duration.ofMillis(1_600));

        assertThat(calls).as("calls that have ended").isEmpty();
        assertThat(retries).containsExactly(ErrorCode.OUTCOME_UNKNOWN);
        assertThat(router.core.execution().calls().connections())
                .filteredOn(NodeConnection::isAvoided)
                .extracting(each -> each.node().id().value())
                .containsExactly(leader);
    }

    @Test
    void attemptsOutlastSlowCommits() {
        start(Level.OF_BUILD);
        List<CompletableFuture<KeyWriteOutcome>> writes = new ArrayList<>();
        nodes.cluster.delayApplying(leader(), Duration.ofSeconds(2));
        int needlessRetries = 0;

        long lastNanos = 0;
        for (int i = 0; i < 100; i++) {
            long start = simulation.nanoTime();
            retries.clear();
            writes.add(write(put("k" + i, "token" + i), LONG));
            await(writes.getLast());
            needlessRetries +=
                    lastNanos > 500_000_000 && lastNanos < 1_500_000_000 ? retries.size() : 0;
            lastNanos = simulation.nanoTime() - start;
        }

        assertThat(writes).allMatch(each -> each.resultNow() instanceof KeyWriteOutcome.Done);
        assertThat(needlessRetries).as("retries after a slow write").isZero();
    }

    private void start(Level level) {
        nodes.setLevel(level);
        nodes.observeWrites(mutation -> {
            if (mutation instanceof Mutation.Put put) {
                stored.add(put.key());
            }
        });
        simulation.runUntil(() -> router.core.map().isComplete(), SimulatedNodes.SOON);
        assertThat(await(write(put("first", ""), LONG))).isInstanceOf(KeyWriteOutcome.Done.class);
        simulation.runFor(Duration.ofSeconds(1));
        calls.clear();
        retries.clear();
    }

    private String leader() {
        return router.core.cache().leader(SimulatedNodes.PARTITION).orElseThrow().value();
    }

    /// @param second gets a long timeout
    private List<CompletableFuture<KeyWriteOutcome>> together(
            KeyWrite first, Duration timeout, KeyWrite second) {
        List<CompletableFuture<KeyWriteOutcome>> writes = new ArrayList<>();
        BatchScope.run(() -> writes.addAll(List.of(write(first, timeout), write(second, LONG))));
        return writes;
    }

    private CompletableFuture<KeyWriteOutcome> write(KeyWrite write, Duration timeout) {
        return router.core
                .execution()
                .write(List.of(write), router.host.deadline(timeout))
                .thenApply(List::getFirst);
    }

    private KeyWriteOutcome await(CompletableFuture<KeyWriteOutcome> write) {
        return simulation.await(write, SimulatedNodes.SOON);
    }

    private static long version(KeyWriteOutcome outcome) {
        assertThat(outcome).isInstanceOf(KeyWriteOutcome.Done.class);
        return ((KeyWriteOutcome.Done) outcome).result().getVersion();
    }

    private static KeyWrite put(String name, String token) {
        Item item = Item.of("k", AttributeValue.of(name));
        return new KeyWrite(
                key(name),
                WriteOperation.newBuilder()
                        .setKey(ItemCodec.toWire(key(name)))
                        .setClientRequestToken(token)
                        .setPut(
                                Put.newBuilder()
                                        .setItem(ItemCodec.toBytes(item))
                                        .setSizeBytes((int) ItemSize.of(item)))
                        .build());
    }

    private static Bytes key(String name) {
        return GlobalKey.of(TABLE, Bytes.utf8(name), Bytes.EMPTY);
    }

    private static Bytes storeKey(String name) {
        return Space.ITEM.key(key(name));
    }
}
