package io.kvasir.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.ttl.TtlKey;
import io.kvasir.node.replica.MergeSteps;
import io.kvasir.node.replica.MergeSteps.Step;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.SplitSteps;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Tier;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Merges of two partitions with different replica sets, on four nodes with real logs and stores.
/// The test acts as the control plane and decides from the leaders' reports.
class MergeIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final Duration FORGOTTEN = Duration.ofSeconds(3);
    private static final int KEYS = 60;
    private static final boolean ALL_CRASHES = Boolean.getBoolean("kvasir.crashes.all");

    @TempDir Path directory;
    private TestNodes nodes;
    private CounterWorld counters;
    private MergeOrders orders;

    @BeforeEach
    void prepare() {
        nodes = new TestNodes(directory);
        counters = new CounterWorld(nodes, KEYS, MergeOrders.LEFT, MergeOrders.RIGHT);
        orders = new MergeOrders(nodes, counters.cut());
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private void startAll(MergeSteps steps) {
        for (String name : MergeOrders.ALL) {
            nodes.start(name, hooks(SplitSteps.NONE, steps));
        }
    }

    private void begin() {
        orders.found();
        counters.incrementAll();
        MergeOrders.LEFT_NODES.forEach(name -> nodes.awaitReplicaCaughtUp(MergeOrders.LEFT, name));
    }

    @Test
    void keepsIncrementsExactAndReadsFreshDuringMerge() throws InterruptedException {
        startAll(MergeSteps.NONE);
        begin();
        counters.start();
        int before = counters.reads();
        await().atMost(TIMEOUT).until(() -> counters.reads() > before + KEYS);
        Replica merged = nodes.replicaOf(MergeOrders.RIGHT_NODES.getFirst(), MergeOrders.RIGHT);
        orders.merge();
        orders.untilMerged();
        int after = counters.reads();
        await().atMost(TIMEOUT).until(() -> counters.reads() > after + KEYS);
        counters.stop();
        requireOne();
        // The reply to a last write may ask a removed replica, whose store closes after its log.
        orders.until(() -> merged.collectionBytes(counters.keys().getLast()) == 0);
    }

    @Test
    void servesDuringSnapshotAndDeduplicatesRetriesAfterMerge() {
        MergePoint point = new MergePoint(Step.COPIED);
        startAll(point);
        begin();
        orders.merge();
        orders.until(point::isReached);
        Replica leader = nodes.replicaOf(nodes.leader(MergeOrders.LEFT), MergeOrders.LEFT);
        assertThat(items(leader)).hasSize(KEYS);
        counters.incrementAll();
        point.goOn();
        orders.untilMerged();
        counters.repeat(0);
        counters.repeat(1);
        requireOne();
    }

    /// At some steps all nodes crash; at the others only the acting node, which leaves the same
    /// logs. `-Dkvasir.crashes.all=true` runs both at every step.
    private static Stream<Step> steps(Step... chosen) {
        return ALL_CRASHES
                ? Stream.of(Step.values())
                        .filter(step -> step != Step.ABANDONED && step != Step.UNSEALED)
                : Stream.of(chosen);
    }

    static Stream<Step> stepsOfAll() {
        return steps(Step.BEGUN, Step.ABSORBING, Step.MERGED, Step.RELEASED);
    }

    static Stream<Step> stepsOfOne() {
        return steps(Step.SEALED, Step.ABSORBED).filter(step -> step != Step.RELEASED);
    }

    @ParameterizedTest
    @MethodSource("stepsOfAll")
    void losesNothingWhenAllNodesCrashAtStep(Step step) {
        MergePoint point = new MergePoint(step);
        startAll(point);
        begin();
        orders.merge();
        orders.until(point::isReached);
        crashAll(point);
        startAll(MergeSteps.NONE);
        orders.untilMerged();
        requireOne();
    }

    @ParameterizedTest
    @MethodSource("stepsOfOne")
    void losesNothingWhenActingNodeCrashesAtStep(Step step) throws InterruptedException {
        MergePoint point = new MergePoint(step);
        startAll(point);
        begin();
        counters.start();
        orders.merge();
        orders.until(point::isReached);
        String injected = nodes.leader(step == Step.SEALED ? MergeOrders.RIGHT : MergeOrders.LEFT);
        nodes.expectCrash(injected);
        point.crashFirst();
        nodes.stop(injected);
        // The sealed partition's clients must not wait for that node.
        orders.untilMerged();
        nodes.start(injected, hooks(SplitSteps.NONE, MergeSteps.NONE));
        counters.stop();
        requireOne();
    }

    @ParameterizedTest
    @EnumSource(
            value = Step.class,
            names = {"BEGUN", "SEALED", "ABSORBING", "ABSORBED"})
    void bothPartitionsResumeWhenMergeIsAbortedAtStep(Step step) throws InterruptedException {
        MergePoint point = new MergePoint(step);
        startAll(point);
        begin();
        counters.start();
        orders.merge();
        orders.until(point::isReached);
        orders.abandon();
        orders.untilAbandoned();
        // The attempt's result now arrives too late.
        point.goOn();
        int reads = counters.reads();
        orders.until(() -> counters.reads() > reads + 2 * KEYS);
        counters.stop();
        requireTwo();
    }

    @ParameterizedTest
    @EnumSource(
            value = Step.class,
            names = {"ABANDONED", "UNSEALED"})
    void bothPartitionsResumeWhenAllNodesCrashDuringAbort(Step step) {
        MergePoint held = new MergePoint(Step.ABSORBED);
        MergePoint point = new MergePoint(step);
        startAll((reached, partition) -> {
            held.reached(reached, partition);
            point.reached(reached, partition);
        });
        begin();
        orders.merge();
        orders.until(held::isReached);
        orders.abandon();
        orders.until(point::isReached);
        held.crash();
        crashAll(point);
        startAll(MergeSteps.NONE);
        orders.untilAbandoned();
        requireTwo();
    }

    @Test
    void abortAfterCompletedMergeHasNoEffect() {
        MergePoint point = new MergePoint(Step.MERGED);
        startAll(point);
        begin();
        orders.merge();
        orders.until(point::isReached);
        orders.abandon();
        point.goOn();
        orders.untilMerged();
        requireOne();
    }

    /// The merged partition's leftover replica is removed a minute later.
    @Test
    void nodeIsReadyAtOnceWhenItsPartitionWasMergedWhileDown() {
        MergePoint point = new MergePoint(Step.BEGUN);
        startAll(point);
        begin();
        // A merge begins only while all members respond, so the node stops after that.
        orders.merge();
        orders.until(point::isReached);
        String away = nodes.leader(MergeOrders.LEFT).equals("n3") ? "n2" : "n3";
        nodes.stop(away);
        point.goOn();
        orders.untilMerged();
        // Otherwise they would still notify it of the merge.
        orders.until(() ->
                nodes.running().stream()
                        .allMatch(name -> nodes.replica(name, MergeOrders.RIGHT).isEmpty()));
        nodes.start(away);
        orders.until(() -> isBack(away));
        assertThat(nodes.replica(away, MergeOrders.RIGHT)).isPresent();
    }

    private boolean isBack(String name) {
        URI page = URI.create("http://" + nodes.node(name).adminAddress() + CatchUpProbe.PATH);
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(HttpRequest.newBuilder(page).build(), BodyHandlers.discarding())
                            .statusCode()
                    == 200;
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Finishing an old split must not touch keys that have since been merged back.
    @ParameterizedTest
    @EnumSource(
            value = SplitSteps.Step.class,
            names = {"COPIED", "SEEDED", "FOUNDED"})
    void losesNothingWhenChildIsMergedWhileStillBeingCreated(SplitSteps.Step step) {
        Map<String, HeldSplit> splits = new TreeMap<>();
        for (String name : MergeOrders.LEFT_NODES) {
            splits.put(name, new HeldSplit(step));
            nodes.start(name, hooks(splits.get(name), MergeSteps.NONE));
        }
        String[] three = MergeOrders.LEFT_NODES.toArray(String[]::new);
        nodes.bootstrap(MergeOrders.LEFT, three);
        counters.incrementAll();
        MergeOrders.LEFT_NODES.forEach(name -> nodes.awaitReplicaCaughtUp(MergeOrders.LEFT, name));
        String slow = nodes.follower(MergeOrders.LEFT);
        HeldSplit actual = splits.get(slow);
        actual.hold();
        nodes.split(MergeOrders.LEFT, MergeOrders.RIGHT, counters.cut(), three);
        actual.awaitReached();
        counters.incrementAll();
        orders.onThree();
        orders.merge();
        orders.untilMerged();
        counters.incrementAll();
        nodes.awaitReplicaCaughtUp(MergeOrders.LEFT, slow);
        actual.goOn();
        requireOne();
    }

    /// Shortens the time until a leaderless replica of the merged partition is removed.
    private static StorageNode.Hooks hooks(SplitSteps splits, MergeSteps merges) {
        return StorageNode.Hooks.NONE
                .withSplitSteps(splits)
                .withMergeSteps(merges)
                .withLosesMemory(true)
                .withForgotten(FORGOTTEN);
    }

    @Test
    void rejectsMergeIntoPartitionWithManyTtlRecords() {
        startAll(MergeSteps.NONE);
        begin();
        // RocksDB estimates sizes in whole blocks, so it can miss a single large record.
        List<Mutation> records = new ArrayList<>();
        Random random = new Random(1);
        for (int step = 1; step <= 512; step++) {
            byte[] value = new byte[4 << 10];
            random.nextBytes(value);
            records.add(
                    new Mutation.Put(
                            TtlKey.indexEntry(step, counters.keys().getFirst()).key(),
                            Bytes.ofOwned(value)));
        }
        for (String name : MergeOrders.LEFT_NODES) {
            PartitionStore store = nodes.replicaOf(name, MergeOrders.LEFT).store();
            store.write(records);
            store.flush().join();
        }
        orders.mergeUpTo(1 << 20);
        orders.untilAbandoned();
        requireTwo();
    }

    private void crashAll(MergePoint point) {
        MergeOrders.ALL.forEach(nodes::expectCrash);
        point.crash();
        nodes.stop(nodes.running());
    }

    /// The left partition has all data, its replicas agree, and the right one is gone.
    private void requireOne() {
        counters.requireRight();
        for (String name : MergeOrders.LEFT_NODES) {
            nodes.awaitReplicaCaughtUp(MergeOrders.LEFT, name);
        }
        orders.until(() ->
                MergeOrders.ALL.stream()
                        .allMatch(name -> nodes.replica(name, MergeOrders.RIGHT).isEmpty()));
        requireAlike(MergeOrders.LEFT, MergeOrders.LEFT_NODES, KeyRange.ALL);
    }

    /// Each partition has only its own keys.
    private void requireTwo() {
        counters.requireRight();
        for (String name : MergeOrders.LEFT_NODES) {
            nodes.awaitReplicaCaughtUp(MergeOrders.LEFT, name);
        }
        for (String name : MergeOrders.RIGHT_NODES) {
            nodes.awaitReplicaCaughtUp(MergeOrders.RIGHT, name);
        }
        requireAlike(
                MergeOrders.LEFT,
                MergeOrders.LEFT_NODES,
                new KeyRange(Bytes.EMPTY, counters.cut()));
        requireAlike(
                MergeOrders.RIGHT, MergeOrders.RIGHT_NODES, new KeyRange(counters.cut(), null));
    }

    private void requireAlike(PartitionId partition, List<String> names, KeyRange range) {
        List<Bytes> keys =
                counters.keys().stream().filter(range::contains).map(Space.ITEM::key).toList();
        Optional<Map<Bytes, Bytes>> first = Optional.empty();
        for (String name : names) {
            Replica replica = nodes.replicaOf(name, partition);
            assertThat(replica.state().range()).isEqualTo(range);
            assertThat(replica.state().merging()).isEmpty();
            Map<Bytes, Bytes> items = items(replica);
            assertThat(items.keySet()).as("%s on %s", partition, name).hasSameElementsAs(keys);
            first.ifPresent(other -> assertThat(items).isEqualTo(other));
            first = Optional.of(items);
        }
    }

    private static Map<Bytes, Bytes> items(Replica replica) {
        Map<Bytes, Bytes> items = new TreeMap<>();
        replica.store()
                .scan(
                        Space.ITEM.all(),
                        Direction.FORWARD,
                        Tier.DISK,
                        (key, value) -> {
                            items.put(key, value);
                            return true;
                        });
        return items;
    }
}
