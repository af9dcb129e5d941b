package io.kvasir.chaos.simulation.feature;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.FeedProgress;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.count.Counts;
import io.kvasir.node.partition.format.RangeData;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.proposer.ProposerClock;
import io.kvasir.node.proposer.SystemCommand;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.routing.execute.call.LockSettler.Settlement;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Each test breaks the cluster in one way, which a checker must detect.
@Tag("long")
class FeatureCheckersTest {
    private static final Seed SEED = new Seed(1);
    private static final Mix WITH_LINGERING_LOCKS =
            new Mix(List.of(Set.of(Feature.TRANSACTIONS)), Set.of(SimulatedFault.THROTTLING));

    @Test
    void detectsItemThatTheStreamAndTheLocalIndexMissed() {
        FeatureRun run =
                new FeatureRun(SEED, mix(Feature.STREAM, Feature.LOCAL_INDEX)) {
                    @Override
                    protected void start() {
                        awaitAllKeysServed();
                        for (int i = 0; i < 200; i++) {
                            String name = "early" + i;
                            Item item = tables.getFirst().item(name, random);
                            submit(plainWrite(tables.getFirst().key(name), put(item)), _ -> {});
                            pause(20);
                        }
                        simulation.runFor(TIMEOUT);
                        super.start();
                    }
                };

        assertThat(violated(run)).contains("stream-order", "local-index");
    }

    @Test
    void detectsStrongReadsAndSearchesThatDoNotWaitForTheIndex() {
        Mix mix =
                new Mix(
                        List.of(Set.of(Feature.GLOBAL_INDEXES)),
                        Set.of(SimulatedFault.FAULTY_FEEDS));
        FeatureRun run =
                new FeatureRun(SEED, mix) {
                    @Override
                    protected void startRound(int round) {
                        super.startRound(round);
                        for (String node : nodes.names) {
                            nodes.readIndexBy(
                                    node, (_, _, _) -> CompletableFuture.completedFuture(true));
                        }
                    }
                };

        assertThat(violated(run)).contains("index-reads", "vector-search");
    }

    @Test
    void detectsDeletionOfLockedItem() {
        FeatureRun run =
                new FeatureRun(SEED, WITH_LINGERING_LOCKS) {
                    @Override
                    protected void afterFault(int step) {
                        super.afterFault(step);
                        for (Replica leader : controlPlane.serving()) {
                            List<Mutation> deletions =
                                    records(leader, Space.TXN.range(leader.state().range()))
                                            .keySet()
                                            .stream()
                                            .<Mutation>map(lock ->
                                                    new Mutation.Delete(
                                                            Space.ITEM.key(Space.inner(lock))))
                                            .toList();
                            var _ =
                                    leader.proposer()
                                            .submit(SystemCommand.expiring((_, _, _) -> deletions));
                        }
                    }
                };

        assertThat(run.run().verdicts().get("log-rules").toString())
                .containsAnyOf("a locked item is changed", "a lock outlasts its change");
    }

    @Test
    void detectsStrongReadsThatIgnoreLocks() {
        FeatureRun run =
                new FeatureRun(SEED, WITH_LINGERING_LOCKS) {
                    @Override
                    protected void afterFault(int step) {
                        anyRouter()
                                .core
                                .execution()
                                .settleLocksWith((_, _) ->
                                        CompletableFuture.completedFuture(Settlement.HIDE_NOTHING));
                        super.afterFault(step);
                    }
                };

        assertThat(violated(run)).containsExactlyInAnyOrder("gets", "pages", "snapshots");
    }

    @Test
    void detectsWriteThatNoClientSent() {
        FeatureRun run =
                new FeatureRun(SEED, mix()) {
                    @Override
                    protected void startRound(int round) {
                        super.startRound(round);
                        SimulatedTable table = tables.getFirst();
                        String name = table.anyItem(random);
                        submit(plainWrite(table.key(name), put(table.item(name, random))), _ -> {});
                    }
                };

        assertThat(violated(run)).containsExactly("writes");
    }

    @Test
    void detectsAcknowledgedWriteWithoutEffect() {
        FeatureRun run =
                new FeatureRun(SEED, mix()) {
                    @Override
                    protected void startRound(int round) {
                        super.startRound(round);
                        SimulatedTable table = tables.getFirst();
                        Write lost =
                                Write.random(
                                        this,
                                        table,
                                        table.anyItem(random),
                                        Write.Kind.PUT,
                                        0,
                                        false);
                        clients.writes.add(
                                clients.writes.call(
                                        lost, now(), WriteCheck.Outcome.SUCCEEDED, _ -> true));
                    }
                };

        assertThat(violated(run)).containsExactly("writes");
    }

    @Test
    void detectsIndexPositionThatSkipsChanges() {
        Bytes future = ChangeRecord.position(Long.MAX_VALUE, Bytes.EMPTY);

        assertThat(violated(withPositionsMovedTo(future))).contains("feed-positions");
    }

    @Test
    void detectsIndexPositionThatReplaysTheStream() {
        assertThat(violated(withPositionsMovedTo(Bytes.EMPTY))).containsExactly("feed-replays");
    }

    /// New leaders then resume from that position.
    private static FeatureRun withPositionsMovedTo(Bytes position) {
        return new FeatureRun(SEED, mix(Feature.GLOBAL_INDEXES, Feature.STREAM)) {
            @Override
            protected void startRound(int round) {
                super.startRound(round);
                KeyspaceId table = tables.getFirst().keyspace;
                proposeOnAll(
                        this,
                        (_, _, view) -> {
                            TableRules rules = TableRules.of(table, view);
                            List<FeedProgress> moved =
                                    rules.feeds().stream()
                                            .map(feed ->
                                                    new FeedProgress(
                                                            feed.index(),
                                                            position,
                                                            feed.backfillFrom()))
                                            .toList();
                            return List.of(rules.with(moved).mutation(table));
                        });
                nodes.names.forEach(nodes::crash);
                nodes.heal();
            }
        };
    }

    @Test
    void detectsLeadersThatLoseCounts() {
        FeatureRun run =
                new FeatureRun(SEED, mix()) {
                    @Override
                    protected void heal() {
                        super.heal();
                        simulation.runFor(REST);
                        proposeOnAll(
                                this,
                                (state, _, _) ->
                                        List.of(RangeData.deletion(Counts.place(state.range()))));
                    }
                };

        assertThat(violated(run)).contains("counts");
    }

    @Test
    void detectsNodeThatTrustsAClockOneDayAhead() {
        ClusterClocks trusting =
                new ClusterClocks(new Simulation(SEED)) {
                    @Override
                    public ProposerClock of(String node) {
                        long aheadMs = Duration.ofDays(1).toMillis();
                        return new ProposerClock(this::nanos, () -> now().toEpochMilli() + aheadMs);
                    }
                };

        assertThat(violated(new FeatureRun(trusting, mix(Feature.TTL))))
                .contains("gets", "writes", "version-times");
    }

    private static Mix mix(Feature... features) {
        return new Mix(List.of(Set.of(features)), Set.of());
    }

    private static void proposeOnAll(FeatureRun run, SystemCommand command) {
        for (Replica leader : run.controlPlane().serving()) {
            var _ = leader.proposer().submit(command);
        }
        run.simulation().runFor(Duration.ofMillis(200));
    }

    private static List<String> violated(FeatureRun run) {
        return run.run().verdicts().entrySet().stream()
                .filter(each -> each.getValue() instanceof Verdict.Violated)
                .map(Map.Entry::getKey)
                .toList();
    }
}
