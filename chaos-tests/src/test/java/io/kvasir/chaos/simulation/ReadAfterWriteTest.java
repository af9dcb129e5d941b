package io.kvasir.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.simulation.cluster.ClusterScenario;
import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemSize;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.service.StorageService;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.KeysRead;
import io.kvasir.proto.internal.v1.LockedKey;
import io.kvasir.proto.internal.v1.PartitionRef;
import io.kvasir.proto.internal.v1.Put;
import io.kvasir.proto.internal.v1.RangeRead;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.StoredItem;
import io.kvasir.proto.internal.v1.TransactAction;
import io.kvasir.proto.internal.v1.TransactPrepare;
import io.kvasir.proto.internal.v1.TransactRequest;
import io.kvasir.proto.internal.v1.TransactResolve;
import io.kvasir.proto.internal.v1.TransactResponse;
import io.kvasir.proto.internal.v1.TransactionId;
import io.kvasir.proto.internal.v1.WriteOperation;
import io.kvasir.proto.v1.Consistency;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.simulation.ClusterOptions;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests of eventual reads on a follower that directly follow a write, in virtual time.
class ReadAfterWriteTest {
    private static final KeyspaceId TABLE = new KeyspaceId(0x80000001);
    private static final Item ITEM = Item.of("k", AttributeValue.of("v"));
    private static final PartitionRef PARTITION =
            PartitionRef.newBuilder().setId(SimulatedNodes.PARTITION.value()).setEpoch(1).build();
    private static final Duration WAIT_MAX = Duration.ofMillis(50);

    enum Kind {
        GET,
        QUERY
    }

    private final Simulation simulation = new Simulation(new Seed(1));
    private final SimulatedNodes nodes =
            new SimulatedNodes(
                    simulation,
                    ClusterOptions.DEFAULT.calm().withMessageDelayMax(Duration.ofNanos(1000)));
    private String leader;
    private String follower;

    @BeforeEach
    void start() {
        nodes.settle();
        simulation.runFor(Duration.ofSeconds(1));
        leader = nodes.leader().orElseThrow();
        follower =
                nodes.names.stream().filter(name -> !name.equals(leader)).findFirst().orElseThrow();
        nodes.cluster.delayApplying(follower, WAIT_MAX.dividedBy(5));
        // The first read runs a ReadIndex, which would show it any write.
        assertThat(isFound(read(Kind.GET, "first"))).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void seesAnAcknowledgedWriteThatTheFollowerHasNotApplied(Kind kind) {
        writeUnapplied("a");

        assertThat(isFound(read(kind, "a"))).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void doesNotWaitForWritesOfOtherItems(Kind kind) {
        writeUnapplied("a");

        for (String other : List.of("b", "c", "d", "e")) {
            assertThat(read(kind, other)).isDone();
        }
    }

    @ParameterizedTest
    @EnumSource
    void waitsOnlyBrieflyForAnEntryThatDoesNotCommitAndDoesNotReturnIt(Kind kind) {
        nodes.names.forEach(name -> nodes.cluster.block(name, leader));
        var write = write("a");
        simulation.runFor(Duration.ofMillis(10));

        var read = read(kind, "a");
        assertThat(read).isNotDone();
        simulation.runFor(WAIT_MAX.plusMillis(1));

        assertThat(write).isNotDone();
        assertThat(read).isDone();
        assertThat(isFound(read)).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void seesATransactionWhoseLockIsAboutToBeResolved(Kind kind) {
        long version = prepare("a");

        var read = read(kind, "a");
        var lock = LockedKey.newBuilder().setKey(ItemCodec.toWire(key("a"))).setVersion(version);
        var resolve =
                TransactResolve.newBuilder().setCommit(true).setVersion(version + 1).addLocks(lock);
        transact(step().setResolve(resolve));

        assertThat(isFound(read)).isTrue();
    }

    @Test
    void waitsOnlyBrieflyForALockAndNotAtAllForAnAbandonedOne() {
        prepare("a");

        var read = read(Kind.GET, "a");
        simulation.runFor(WAIT_MAX.plusMillis(1));
        assertThat(read).isDone();
        assertThat(isFound(read)).isFalse();

        simulation.runFor(Duration.ofSeconds(2));
        assertThat(isFound(read(Kind.GET, "renews the staleness bound"))).isFalse();
        assertThat(read(Kind.GET, "a")).isDone();
    }

    private void writeUnapplied(String name) {
        await(write(name));
        assertThat(replica(follower).state().applied())
                .isLessThan(replica(leader).state().applied());
    }

    private CompletableFuture<?> write(String name) {
        return replica(leader)
                .proposer()
                .submit(
                        List.of(ClusterScenario.plainWrite(key(name), ClusterScenario.put(ITEM))),
                        simulation.nanoTime() + SimulatedNodes.SOON.toNanos());
    }

    /// @return the lock's version
    private long prepare(String name) {
        var put =
                Put.newBuilder()
                        .setItem(ItemCodec.toBytes(ITEM))
                        .setSizeBytes((int) ItemSize.of(ITEM));
        var operation = WriteOperation.newBuilder().setKey(ItemCodec.toWire(key(name))).setPut(put);
        transact(
                step().setPrepare(
                                TransactPrepare.newBuilder()
                                        .addActions(
                                                TransactAction.newBuilder()
                                                        .setOperation(operation))));
        return replica(leader).state().hybridTime();
    }

    private static TransactRequest.Builder step() {
        return TransactRequest.newBuilder()
                .setPartition(PARTITION)
                .setTransaction(
                        TransactionId.newBuilder()
                                .setHome(ItemCodec.toWire(key("home")))
                                .setName(ItemCodec.toWire(Bytes.utf8("name")))
                                .setNumber(1)
                                .setAttempt(ItemCodec.toWire(Bytes.utf8("0123456789abcdef"))));
    }

    private void transact(TransactRequest.Builder step) {
        TransactResponse response =
                await(
                        SimulatedNodes.<TransactRequest, TransactResponse>invoke(
                                service(leader)::transact, step.build()));
        assertThat(response.getAccepted()).as("%s", response).isTrue();
    }

    private CompletableFuture<ReadResponse> read(Kind kind, String name) {
        var request =
                ReadRequest.newBuilder()
                        .setPartition(PARTITION)
                        .setConsistency(Consistency.EVENTUAL);
        Bytes collection = GlobalKey.itemCollection(TABLE, Bytes.utf8(name));
        switch (kind) {
            case GET -> request.setKeys(KeysRead.newBuilder().addKeys(ItemCodec.toWire(key(name))));
            case QUERY ->
                    request.setRange(
                            RangeRead.newBuilder()
                                    .setStart(ItemCodec.toWire(collection))
                                    .setEnd(ItemCodec.toWire(collection.prefixEnd())));
        }
        return SimulatedNodes.invoke(service(follower)::read, request.build());
    }

    private boolean isFound(CompletableFuture<ReadResponse> read) {
        ReadResponse response = await(read);
        assertThat(response.hasError()).as("%s", response).isFalse();
        return response.getItemsList().stream()
                .map(StoredItem::getItem)
                .anyMatch(ItemCodec.toBytes(ITEM)::equals);
    }

    private <T> T await(CompletableFuture<T> future) {
        assertThat(simulation.runUntil(future::isDone, SimulatedNodes.SOON)).isTrue();
        return future.join();
    }

    private static Bytes key(String name) {
        return GlobalKey.of(TABLE, Bytes.utf8(name), Bytes.utf8("sort"));
    }

    private Replica replica(String node) {
        return nodes.replica(node).orElseThrow();
    }

    private StorageService service(String node) {
        return nodes.service(node).orElseThrow();
    }
}
