package io.kvasir.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.simulation.cluster.ClusterScenario;
import io.kvasir.chaos.simulation.cluster.ScriptedControlPlane;
import io.kvasir.chaos.simulation.cluster.SimulatedIndexPartitions;
import io.kvasir.chaos.simulation.cluster.SimulatedIndexPartitions.Pace;
import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexProjection;
import io.kvasir.node.feed.IndexFeeder;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.TtlRule;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.index.IndexFeeds;
import io.kvasir.node.proposer.ProposerClock;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Sweeps;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Counts the background work for tables with a GSI and TTL, and checks that none is forgotten.
class IdleTablesTest {
    private static final int TABLES = 12;
    private static final long DAY_SECONDS = 86_400;
    private static final Duration SETTLED = Duration.ofSeconds(20);

    private final Simulation simulation = new Simulation(new Seed(1));
    private final SimulatedNodes nodes =
            new SimulatedNodes(
                    simulation,
                    // A reordered append is rejected, and a sweep then repeats it seconds later.
                    SimulatedNodes.ROUGH
                            .withAppendShares(0, 0, 0)
                            .withSubmitDelayMax(Duration.ZERO),
                    true,
                    _ -> new ProposerClock(simulation::nanoTime, this::nowMs, this::ttlSeconds),
                    "a",
                    "b",
                    "c");
    private final ScriptedControlPlane controlPlane = new ScriptedControlPlane(nodes, 1);
    private final Map<String, IndexFeeder> feeders = new TreeMap<>();
    private final List<KeyRange> scans = new ArrayList<>();
    private final List<Mutation> writes = new ArrayList<>();
    private Pace pace = Pace.USUAL;
    private long clockOffsetSeconds;
    private int feedTasks;

    /// The items predate their rules, as in a restored table.
    @BeforeEach
    void createTables() {
        nodes.settle();
        nodes.names.forEach(this::startFeeder);
        sweepEverySecond();
        for (int i = 0; i < TABLES; i++) {
            put(i, "old", DAY_SECONDS);
            setRules(i, 1, true);
        }
        simulation.runFor(SETTLED);
        assertThat(indexEntries()).isEqualTo(TABLES);
        nodes.observeScans(scans::add);
        nodes.observeWrites(writes::add);
        feedTasks = 0;
    }

    @AfterEach
    void noNodeHasFailed() {
        simulation.stopThreads();
        assertThat(nodes.errors).isEmpty();
    }

    @Test
    void idleTablesCauseNoWork() {
        simulation.runFor(Duration.ofMinutes(2));

        assertThat(scans).isEmpty();
        assertThat(writes).isEmpty();
        assertThat(feedTasks).isZero();
    }

    @Test
    void writeAndItsExpiryReadOnlyTheirOwnTable() {
        put(3, "new", 5);
        simulation.runFor(Duration.ofMinutes(1));

        assertThat(scans)
                .isNotEmpty()
                .extracting(range -> GlobalKey.keyspaceOf(Space.inner(range.start())))
                .isSubsetOf(table(3), index(3));
        assertThat(items(table(3))).isOne();
    }

    @Test
    void storesCheckpointAfterLastWrite() {
        put(3, "first", DAY_SECONDS);
        simulation.runFor(Duration.ofMillis(300));
        put(3, "last", DAY_SECONDS);
        simulation.runFor(SETTLED);

        Replica leader = controlPlane.serving().getFirst();
        assertThat(IndexFeeds.unconsumed(leader.state()))
                .allSatisfy(range -> assertThat(ClusterScenario.records(leader, range)).isEmpty());
    }

    @Test
    void newLeaderOpensNoSessionForIdleIndexes() {
        elect(follower());
        simulation.runFor(SETTLED);

        assertThat(writes)
                .noneMatch(each ->
                        each instanceof Mutation.Put put && put.key().equals(IndexFeeds.OPENED));
    }

    enum Event {
        NONE,
        NEW_LEADER,
        LEADER_RETURNS,
        RESTART,
        SNAPSHOT,
        SPLIT,
        MERGE,
        NEW_RULES,
        CLOCK_SET_BACK
    }

    @ParameterizedTest
    @EnumSource
    void finishesPendingWorkWithoutFurtherWrites(Event event) {
        if (event == Event.MERGE) {
            cause(Event.SPLIT);
        }
        pace = Pace.SILENT;
        IntStream.range(0, TABLES).forEach(i -> put(i, "new", 2 * DAY_SECONDS));
        cause(event);
        assertThat(indexEntries()).isLessThan(2 * TABLES);

        pace = Pace.USUAL;
        simulation.runFor(SETTLED);
        assertThat(indexEntries()).isEqualTo(2 * TABLES);
        assertThat(feeders.values()).extracting(IndexFeeder::behindSinceMs).containsOnly(0L);

        for (int day = 1; day <= 2; day++) {
            clockOffsetSeconds = day * DAY_SECONDS;
            simulation.runFor(SETTLED);
            assertThat(indexEntries()).isEqualTo((2 - day) * TABLES);
        }
    }

    private void cause(Event event) {
        String leader = nodes.leader().orElseThrow();
        String follower = follower();
        switch (event) {
            case NONE -> {}
            case NEW_LEADER -> elect(follower);
            case LEADER_RETURNS -> List.of(follower, leader).forEach(this::elect);
            case RESTART -> {
                nodes.names.forEach(nodes::crash);
                nodes.heal();
                nodes.names.forEach(this::startFeeder);
            }
            case SNAPSHOT -> {
                nodes.crash(follower);
                nodes.restartWiped(follower);
                startFeeder(follower);
                nodes.settle();
                assertThat(nodes.copies()).isPositive();
                elect(follower);
            }
            case SPLIT -> {
                controlPlane.split(key(1, "new"));
                await(() -> controlPlane.serving().size() == 2);
            }
            case MERGE -> {
                controlPlane.merge();
                await(() -> controlPlane.merges() == 1);
            }
            case NEW_RULES -> {
                setRules(3, 2, false);
                simulation.runFor(SETTLED);
                setRules(3, 3, true);
            }
            case CLOCK_SET_BACK -> clockOffsetSeconds = -DAY_SECONDS;
        }
        simulation.runFor(SETTLED);
    }

    private String follower() {
        return nodes.leader().orElseThrow().equals("a") ? "b" : "a";
    }

    private void elect(String name) {
        nodes.settle();
        // It cannot win while an entry of a sweep has reached only the others.
        await(() -> nodes.elect(SimulatedNodes.PARTITION, name));
        nodes.settle();
    }

    private void await(BooleanSupplier condition) {
        assertThat(simulation.runUntil(condition, SimulatedNodes.SOON)).isTrue();
    }

    /// The feeder's sweep never runs, so that it cannot make up for a missed wake-up.
    private void startFeeder(String name) {
        Executor threads = nodes.cluster.server(name).executor("feeds", Duration.ofMillis(1));
        feeders.put(
                name,
                new IndexFeeder(
                        nodes.replicas(name).orElseThrow(),
                        new SimulatedIndexPartitions(nodes, name, () -> false, _ -> pace),
                        task -> {
                            feedTasks++;
                            threads.execute(task);
                        },
                        simulation::nanoTime,
                        () -> 0,
                        Duration.ZERO));
    }

    private void sweepEverySecond() {
        nodes.sweep(Sweeps::sweepExpired);
        nodes.sweep(Sweeps::sweepCounts);
        simulation.schedule(Duration.ofSeconds(1), this::sweepEverySecond);
    }

    private void setRules(int number, int version, boolean enabled) {
        Index index =
                new Index(
                        "by-k",
                        Index.Scope.GLOBAL,
                        1,
                        index(number),
                        List.of(new KeyAttribute("k", KeyType.S)),
                        List.of(),
                        IndexProjection.ALL,
                        Capacity.OnDemand.UNLIMITED,
                        Index.State.CREATING);
        TtlRule ttl = new TtlRule(Bytes.utf8("until"), version, false, Optional.empty());
        ScriptedControlPlane.proposeRules(
                controlPlane.serving().getFirst(),
                table(number),
                enabled
                        ? new TableRules(version, Optional.of(ttl), List.of(index), List.of("k"))
                        : new TableRules(version, Optional.empty()));
    }

    private void put(int table, String name, long lifeSeconds) {
        Item item =
                Item.of("k", AttributeValue.of(name))
                        .with("until", AttributeValue.of(ttlSeconds() + lifeSeconds));
        var write = ClusterScenario.plainWrite(key(table, name), ClusterScenario.put(item));
        var reply =
                controlPlane
                        .leader(write.key())
                        .orElseThrow()
                        .proposer()
                        .submit(List.of(write), simulation.nanoTime() + SETTLED.toNanos());
        assertThat(simulation.await(reply, SETTLED).outcomes().getFirst())
                .isInstanceOf(WriteOutcome.Done.class);
    }

    private int indexEntries() {
        return IntStream.range(0, TABLES).map(i -> items(index(i))).sum();
    }

    private int items(KeyspaceId keyspace) {
        KeyRange keys = Space.ITEM.range(GlobalKey.keyspaceRange(keyspace));
        return controlPlane.serving().stream()
                .mapToInt(leader -> ClusterScenario.records(leader, keys).size())
                .sum();
    }

    private long nowMs() {
        return simulation.clock().instant().toEpochMilli();
    }

    private long ttlSeconds() {
        return nowMs() / 1000 + clockOffsetSeconds;
    }

    private static Bytes key(int table, String name) {
        return GlobalKey.of(table(table), Bytes.utf8(name), Bytes.EMPTY);
    }

    private static KeyspaceId table(int number) {
        return KeyspaceId.ofCounter(1 + number);
    }

    private static KeyspaceId index(int number) {
        return table(TABLES + number);
    }
}
