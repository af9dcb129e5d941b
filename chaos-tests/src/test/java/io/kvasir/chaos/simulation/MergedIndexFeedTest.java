package io.kvasir.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.simulation.cluster.ClusterScenario;
import io.kvasir.chaos.simulation.cluster.ReplicaComparison;
import io.kvasir.chaos.simulation.cluster.ScriptedControlPlane;
import io.kvasir.chaos.simulation.cluster.SimulatedIndexPartitions;
import io.kvasir.chaos.simulation.cluster.SimulatedIndexPartitions.Pace;
import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexProjection;
import io.kvasir.model.table.StreamView;
import io.kvasir.node.feed.IndexBarriers.Requirement;
import io.kvasir.node.feed.IndexFeeder;
import io.kvasir.node.feed.IndexPartitions;
import io.kvasir.node.partition.FeedProgress;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.TableStreams;
import io.kvasir.node.partition.TtlRule;
import io.kvasir.node.partition.command.FeedStep;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.partition.stream.StreamRule;
import io.kvasir.node.proposer.ProposerClock;
import io.kvasir.node.replica.MergeSteps;
import io.kvasir.node.replica.MergeTask;
import io.kvasir.node.replica.MergeWork;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.ReplicaExport;
import io.kvasir.node.replica.SealedSource;
import io.kvasir.node.replica.Seals;
import io.kvasir.node.replica.SnapshotSource.ChunkReader;
import io.kvasir.node.store.Space;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ReplicaChunk;
import io.kvasir.replication.Member;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.simulation.Simulation;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Merges the two partitions of a table with a global index, and checks that the index receives
/// every change, and none that it received long ago.
class MergedIndexFeedTest {
    private static final KeyspaceId TABLE = KeyspaceId.ofCounter(1);
    private static final KeyspaceId INDEX = KeyspaceId.ofCounter(2);
    private static final Bytes MIDDLE =
            GlobalKey.keyspaceRange(TABLE).start().concat(Bytes.ofHex("80"));
    private static final Duration SETTLED = Duration.ofSeconds(10);
    private static final Duration SKEW = Duration.ofHours(1);

    private final Simulation simulation = new Simulation(new Seed(1));
    private final SimulatedNodes nodes =
            new SimulatedNodes(
                    simulation,
                    SimulatedNodes.ROUGH.withAppendShares(0, 0, 0),
                    true,
                    _ -> new ProposerClock(simulation::nanoTime, this::nowMs, () -> 0),
                    "a",
                    "b",
                    "c");
    private final ScriptedControlPlane controlPlane = new ScriptedControlPlane(nodes, 2);

    /// Completes when the merge may seal the right partition.
    private final CompletableFuture<Void> maySeal = new CompletableFuture<>();

    private Duration clockOffset = Duration.ZERO;
    private Pace pace = Pace.USUAL;
    private IndexProjection projection = IndexProjection.ALL;
    private final SequencedMap<String, IndexFeeder> feeders = new LinkedHashMap<>();
    private int names;
    private int written;
    private int sentEntries;

    enum Side {
        LEFT,
        RIGHT;

        Side other() {
            return this == LEFT ? RIGHT : LEFT;
        }
    }

    @AfterEach
    void noNodeHasFailed() {
        simulation.stopThreads();
        assertThat(nodes.errors).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deliversWritesMadeWhileLaterChangesAreCopied(boolean abandoned) {
        createTable(true);
        clockOffset = SKEW;
        put(Side.RIGHT, 5);
        clockOffset = Duration.ZERO;

        startMerge();
        put(Side.LEFT, 5);
        assertPositionIsWithinVersion();
        if (abandoned) {
            controlPlane.abortMerges();
            simulation.runFor(SETTLED);
        } else {
            finishMerge();
        }
        put(Side.LEFT, 5);

        assertPositionIsWithinVersion();
        assertThat(indexEntries()).isEqualTo(written);
    }

    @ParameterizedTest
    @EnumSource
    void sendsNothingAgainWhenOneSideIsIdle(Side idle) {
        createTable(true);
        put(idle.other(), 20);
        sentEntries = 0;

        startMerge();
        finishMerge();
        put(idle, 1);

        assertThat(sentEntries).isOne();
        assertThat(indexEntries()).isEqualTo(written);
    }

    @ParameterizedTest
    @EnumSource
    void resumesAtTheFirstUndeliveredChange(Side lagging) {
        createTable(true);
        put(lagging.other(), 20);
        pace = Pace.SILENT;
        put(lagging, 3);

        startMerge();
        finishMerge();
        sentEntries = 0;
        pace = Pace.USUAL;
        simulation.runFor(SETTLED);

        assertThat(indexEntries()).isEqualTo(written);
        assertThat(sentEntries).isEqualTo(3);
    }

    /// The right side's undelivered change moves the position back, over records that only the left
    /// side's leader has deleted.
    @Test
    void replicasAreEqualAfterThePositionMovedBack() {
        createTable(false);
        clockOffset = SKEW;
        put(Side.LEFT, 5);
        clockOffset = Duration.ZERO;
        nodes.replicas(leaderNode()).orElseThrow().sweeps().sweepChanges();
        pace = Pace.SILENT;
        put(Side.RIGHT, 1);

        startMerge();
        finishMerge();
        pace = Pace.USUAL;
        simulation.runFor(SETTLED);

        assertThat(indexEntries()).isEqualTo(written);
        assertThat(nodes.names.stream().map(this::checksumParts).distinct()).hasSize(1);
    }

    @Test
    void newLeaderRewindsAPositionThatAnEarlierReleaseStoredTooFarAhead() {
        createTable(false);
        pace = Pace.SILENT;
        put(Side.LEFT, 3);
        Bytes ahead =
                ChangeRecord.position(HybridTime.ofMillis(nowMs() + SKEW.toMillis()), Bytes.EMPTY);
        List<FeedProgress> feeds = List.of(new FeedProgress(INDEX, ahead, Optional.empty()));
        Replica left = leader(Side.LEFT);
        var stored =
                left.proposer()
                        .submit((_, _, view) ->
                                List.of(TableRules.of(TABLE, view).with(feeds).mutation(TABLE)));
        assertThat(simulation.await(stored, SETTLED)).isTrue();
        String follower = leaderNode().equals("a") ? "b" : "a";
        simulation.runFor(Duration.ofMillis(100));
        assertThat(nodes.elect(left.partition(), follower)).isTrue();
        simulation.runFor(SETTLED);

        pace = Pace.USUAL;
        put(Side.LEFT, 3);

        assertPositionIsWithinVersion();
        assertThat(indexEntries()).isEqualTo(written);
    }

    @Test
    void idleIndexGetsTheTtlAttributeOnceTheLevelAllowsIt() {
        nodes.setLevel(Level.MINIMUM);
        projection = IndexProjection.KEYS_ONLY;
        createTable(false);
        setTtl("until", Side.values());
        simulation.runFor(SETTLED);
        assertThat(ttlCopies()).containsExactly(Set.of(), Set.of());

        nodes.setLevel(Level.INDEXED_TTL);
        feeders.values().forEach(IndexFeeder::sweep);
        simulation.runFor(SETTLED);

        assertThat(ttlCopies()).containsExactly(Set.of("until"), Set.of("until"));
    }

    @ParameterizedTest
    @EnumSource
    void copiesTheTtlAttributeThatOnlyOneSideHadLearned(Side informed) {
        projection = IndexProjection.KEYS_ONLY;
        createTable(false);
        setTtl("until", Side.values());
        simulation.runFor(SETTLED);
        setTtl("ends", informed);
        simulation.runFor(SETTLED);

        startMerge();
        finishMerge();

        assertThat(ttlCopies()).containsExactly(Set.of("ends"), Set.of("ends"));
    }

    @Test
    void strongReadsDoNotWaitForTheCopiesOfTheTtlAttribute() {
        projection = IndexProjection.KEYS_ONLY;
        createTable(false);
        put(Side.LEFT, 2_100);
        setTtl("until", Side.LEFT);
        await(() -> ttlCopies().contains(Set.of("until")));

        Replica left = leader(Side.LEFT);
        var wanted = new Requirement(TABLE, INDEX, left.state().epoch(), left.state().hybridTime());
        var passed = feeders.get(leaderNode()).pass(left, wanted, SETTLED.toNanos());

        assertThat(simulation.await(passed, SETTLED)).isTrue();
        assertThat(ttlCopies()).filteredOn(Set::isEmpty).hasSizeGreaterThan(1);
    }

    private void setTtl(String attribute, Side... sides) {
        for (Side side : sides) {
            Replica leader = leader(side);
            TableRules known = leader.state().tables().rules(TABLE).orElseThrow();
            long version = known.version() + 1;
            var ttl = new TtlRule(Bytes.utf8(attribute), version, false, Optional.empty());
            ScriptedControlPlane.proposeRules(
                    leader,
                    TABLE,
                    new TableRules(version, Optional.of(ttl), known.indexes(), List.of("k")));
        }
    }

    /// For each index entry, the attributes that it holds beside the projected ones.
    private List<Set<String>> ttlCopies() {
        var entries = GlobalKey.keyspaceRange(INDEX);
        Replica leader = controlPlane.leader(entries.start()).orElseThrow();
        return ClusterScenario.records(leader, Space.ITEM.range(entries)).entrySet().stream()
                .map(entry -> StoredItem.decode(entry.getKey(), entry.getValue()).ttl())
                .<Set<String>>map(
                        ttl -> ItemCodec.fromBytes(ItemCodec.toWire(ttl)).attributes().keySet())
                .toList();
    }

    private Object checksumParts(String node) {
        Replica replica = nodes.replica(node, leader(Side.LEFT).partition()).orElseThrow();
        return ReplicaComparison.checksum(node, replica).parts();
    }

    private String leaderNode() {
        return nodes.leader(leader(Side.LEFT).partition()).orElseThrow();
    }

    private void assertPositionIsWithinVersion() {
        Replica left = leader(Side.LEFT);
        FeedProgress stored =
                left.state()
                        .tables()
                        .rules(TABLE)
                        .flatMap(rules -> rules.feed(INDEX))
                        .orElseThrow();
        assertThat(stored.changes())
                .isLessThan(ChangeRecord.position(left.state().hybridTime() + 1, Bytes.EMPTY));
    }

    /// Creates a table with one delivered item in each of two partitions.
    private void createTable(boolean hasStream) {
        nodes.settle();
        nodes.names.forEach(this::startFeeder);
        Index index =
                new Index(
                        "by-k",
                        Index.Scope.GLOBAL,
                        1,
                        INDEX,
                        List.of(new KeyAttribute("k", KeyType.S)),
                        List.of(),
                        projection,
                        Capacity.OnDemand.UNLIMITED,
                        Index.State.CREATING);
        StreamRule stream = new StreamRule(1, StreamView.KEYS_ONLY, 24, false, List.of());
        ScriptedControlPlane.proposeRules(
                leader(Side.LEFT),
                TABLE,
                new TableRules(1, Optional.empty(), List.of(index), List.of("k"))
                        .with(
                                hasStream
                                        ? new TableStreams(List.of(stream), 0)
                                        : TableStreams.NONE));
        simulation.runFor(SETTLED);
        // The index gets a partition of its own, so that its entries raise neither side's version.
        split(GlobalKey.keyspaceRange(TABLE).start());
        split(MIDDLE);
        put(Side.LEFT, 1);
        put(Side.RIGHT, 1);
    }

    private void split(Bytes at) {
        int before = controlPlane.serving().size();
        controlPlane.split(at);
        simulation.runFor(SETTLED);
        assertThat(controlPlane.serving()).hasSize(before + 1);
    }

    private void startFeeder(String name) {
        IndexPartitions network = new SimulatedIndexPartitions(nodes, name, () -> false, _ -> pace);
        IndexPartitions counting =
                new IndexPartitions() {
                    @Override
                    public Optional<Partition> at(Bytes key) {
                        return network.at(key);
                    }

                    @Override
                    public CompletableFuture<StepResult> send(Partition to, FeedStep step) {
                        return network.send(to, step)
                                .thenApply(result -> {
                                    sentEntries +=
                                            result == StepResult.ACCEPTED ? step.puts().size() : 0;
                                    return result;
                                });
                    }
                };
        var feeder =
                new IndexFeeder(
                        nodes.replicas(name).orElseThrow(),
                        counting,
                        nodes.cluster.server(name).executor("feeds", Duration.ofMillis(1)),
                        simulation::nanoTime,
                        () -> 0,
                        Duration.ZERO);
        feeders.put(name, feeder);
    }

    /// Runs a merge until it has copied the right partition, which still serves.
    private void startMerge() {
        Replica left = leader(Side.LEFT);
        Replica right = leader(Side.RIGHT);
        Partition neighbour =
                new Partition(
                        right.partition(),
                        right.state().epoch(),
                        right.state().range(),
                        right.status().members().stream().map(Member::replica).toList(),
                        right.leadership().leader().map(ReplicaId::node));
        MergeWork work =
                new MergeWork(
                        (_, request, reader) -> export(right, request, reader),
                        MergeSteps.NONE,
                        new CompositeMeterRegistry(),
                        simulation.random("merge"));
        MergeTask task = new MergeTask(left.state().epoch(), neighbour, Long.MAX_VALUE);
        simulation.startThread(() -> work.run(left, task));
        simulation.runFor(SETTLED);
        assertThat(left.state().merging()).isPresent();
    }

    private void export(Replica right, SealedSource.Request request, ChunkReader reader)
            throws IOException {
        try {
            if (!request.ahead()) {
                simulation.block(maySeal, Duration.ofDays(1));
                Seals.seal(right, request);
            }
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
        List<ReplicaChunk> chunks = new ArrayList<>();
        ReplicaExport.run(right.store(), 0, chunks::add);
        for (ReplicaChunk chunk : chunks) {
            reader.accept(chunk);
        }
    }

    private void finishMerge() {
        maySeal.complete(null);
        await(() -> leader(Side.LEFT).state().range().contains(MIDDLE));
        simulation.runFor(SETTLED);
    }

    /// Writes new items, and gives the feeds time to deliver them and to store their positions.
    private void put(Side side, int items) {
        for (int i = 0; i < items; i++) {
            String name = nextName(side);
            Item item =
                    Item.of("k", AttributeValue.of(name))
                            .with("until", AttributeValue.of(1))
                            .with("ends", AttributeValue.of(2));
            var write = ClusterScenario.plainWrite(key(name), ClusterScenario.put(item));
            var reply =
                    leader(side)
                            .proposer()
                            .submit(List.of(write), simulation.nanoTime() + SETTLED.toNanos());
            assertThat(simulation.await(reply, SETTLED).outcomes().getFirst())
                    .isInstanceOf(WriteOutcome.Done.class);
            written++;
        }
        simulation.runFor(SETTLED);
    }

    private String nextName(Side side) {
        String name;
        do {
            name = "item" + names++;
        } while ((key(name).compareTo(MIDDLE) < 0) != (side == Side.LEFT));
        return name;
    }

    private Replica leader(Side side) {
        Bytes key = side == Side.LEFT ? GlobalKey.keyspaceRange(TABLE).start() : MIDDLE;
        return controlPlane.leader(key).orElseThrow();
    }

    private int indexEntries() {
        var entries = GlobalKey.keyspaceRange(INDEX);
        Replica leader = controlPlane.leader(entries.start()).orElseThrow();
        return ClusterScenario.records(leader, Space.ITEM.range(entries)).size();
    }

    private void await(BooleanSupplier condition) {
        assertThat(simulation.runUntil(condition, SimulatedNodes.SOON)).isTrue();
    }

    private long nowMs() {
        return simulation.clock().instant().plus(clockOffset).toEpochMilli();
    }

    private static Bytes key(String name) {
        return GlobalKey.of(TABLE, Bytes.utf8(name), Bytes.EMPTY);
    }
}
