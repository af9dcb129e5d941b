package io.kvasir.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvasir.chaos.simulation.cluster.ClusterScenario;
import io.kvasir.chaos.simulation.cluster.FaultPlan;
import io.kvasir.chaos.simulation.cluster.ShardReader;
import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.StreamView;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.TableStreams;
import io.kvasir.node.partition.format.TokenKey;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.partition.maintenance.StrayEntries;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.partition.stream.StreamRule;
import io.kvasir.node.partition.transaction.LockedKey;
import io.kvasir.node.partition.transaction.TransactionId;
import io.kvasir.node.partition.transaction.TransactionRecord;
import io.kvasir.node.proposer.SystemCommand;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.proto.ItemCodec;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.Seeds;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class LeftoverSimulationTest {
    @Test
    void replicasEndWithEverythingOfTheirRangeAndNothingElse() {
        Seeds.each(12, seed -> assertThat(new Run(seed).run().failures()).isEmpty());
    }

    /// Tables with streams are written while partitions split and merge, nodes crash and the
    /// cluster is upgraded. One table is dropped while it holds the record of a committed
    /// transaction.
    private static final class Run extends ClusterScenario {
        private static final List<KeyspaceId> TABLES =
                IntStream.rangeClosed(1, 4).mapToObj(KeyspaceId::ofCounter).toList();
        private static final KeyspaceId DROPPED = TABLES.getFirst();
        private static final List<KeyspaceId> KEPT = TABLES.subList(1, TABLES.size());
        private static final int STEPS = 40;
        private static final TransactionId TRANSACTION =
                new TransactionId(key(DROPPED, 0), Bytes.utf8("name"), 1, Bytes.utf8("attempt"));
        private static final Bytes RECORD =
                TokenKey.ofTransaction(TRANSACTION.home(), Bytes.utf8("name"));

        private boolean dropping;
        private Bytes decision;

        Run(Seed seed) {
            super(new SimulatedNodes(new Simulation(seed)), "leftovers", 12);
        }

        private static Bytes key(KeyspaceId table, int number) {
            return GlobalKey.of(table, Bytes.utf8("item" + number), Bytes.EMPTY);
        }

        private Bytes anyKey() {
            return key(TABLES.get(random.nextInt(TABLES.size())), random.nextInt(10));
        }

        @Override
        protected FaultPlan faults() {
            return new FaultPlan(nodes.names, 1, STEPS)
                    .add(3, _ -> controlPlane.split(anyKey()))
                    .add(1, _ -> controlPlane.split(anyKey().first(1 + random.nextInt(5))))
                    .add(4, _ -> controlPlane.merge())
                    .add(2, this::crashOrRestart)
                    .add(1, nodes.cluster::isolate)
                    .add(2, this::elect)
                    .add(1, _ -> dropping = true)
                    .add(3, _ -> nodes.heal());
        }

        @Override
        protected void start() {

            StreamRule stream =
                    new StreamRule(
                            ShardReader.STREAM,
                            StreamView.NEW_AND_OLD_IMAGES,
                            24,
                            false,
                            List.of());
            TableRules rules =
                    new TableRules(1, Optional.empty(), List.of(), List.of("k"))
                            .with(new TableStreams(List.of(stream), 0));
            TABLES.forEach(table -> awaitRules(table, rules));
            commit();
            every(Duration.ofSeconds(1), this::assign);
            repeat(Duration.ofMillis(60), () -> true, this::sweep);
            repeat(
                    Duration.ofMillis(60),
                    this::isFaulty,
                    () -> {
                        Item item = Item.of("k", AttributeValue.of(random.nextInt()));
                        submit(plainWrite(anyKey(), put(item)), _ -> {});
                    });
        }

        private void commit() {
            List<LockedKey> locks = List.of(new LockedKey(key(KEPT.getFirst(), 0), 1));
            decision =
                    TransactionRecord.aborted(TRANSACTION, 0, 0, locks)
                            .withState(TransactionRecord.State.COMMITTED)
                            .withFinished(false)
                            .encode(RECORD);
            await(
                    () -> {
                        nodes.leaders()
                                .forEach(leader ->
                                        propose(
                                                leader,
                                                (_, _, view) ->
                                                        view.apply(RECORD) == null
                                                                ? List.of(
                                                                        new Mutation.Put(
                                                                                RECORD, decision))
                                                                : List.of()));
                        return nodes.leaders().stream()
                                .anyMatch(leader ->
                                        records(leader, Space.TOKEN.all()).containsKey(RECORD));
                    },
                    "the transaction was not committed");
        }

        private static void propose(Replica leader, SystemCommand command) {
            var _ = leader.proposer().submit(SystemCommand.exclusive(command));
        }

        /// Each partition learns of the drop at its own time.
        private void assign() {
            controlPlane.abortMerges();
            for (Replica leader : controlPlane.serving()) {
                if (dropping && random.nextBoolean()) {
                    propose(
                            leader,
                            (state, _, _) ->
                                    state.overlaps(DROPPED) && !state.isDropped(DROPPED)
                                            ? Maintenance.dropKeyspace(state, DROPPED)
                                            : List.of());
                }
            }
        }

        /// The first node deletes no strays during the faults, like one of an earlier release.
        private void sweep() {
            int node = random.nextInt(nodes.names.size());
            nodes.replicas(nodes.names.get(node))
                    .ifPresent(replicas -> {
                        if (node > 0 || !isFaulty()) {
                            replicas.sweeps().sweepStrays();
                        }
                        replicas.sweeps().sweepRetention();
                        replicas.sweeps().sweepChanges();
                    });
        }

        @Override
        protected void afterFault(int step) {
            pause(600);
        }

        @Override
        protected void settle() {

            dropping = true;
            simulation.runFor(TIMEOUT);
            await(
                    () -> controlPlane.isWhole() && replicas().allMatch(Run::isSwept),
                    "the sweeps did not end");
        }

        private Stream<Replica> replicas() {
            return controlPlane.serving().stream()
                    .flatMap(leader ->
                            nodes.names.stream()
                                    .flatMap(name ->
                                            nodes.replica(name, leader.partition()).stream()));
        }

        private static boolean isSwept(Replica replica) {
            PartitionState state = replica.state();
            return StrayEntries.isClean(replica.store(), state)
                    && state.isDropped(DROPPED) == state.overlaps(DROPPED)
                    && TABLES.stream()
                            .allMatch(table ->
                                    state.tables().rules(table).isPresent()
                                            == (KEPT.contains(table) && state.overlaps(table)));
        }

        @Override
        protected void check(Map<String, Verdict> verdicts) {
            KEPT.forEach(this::readFromTheStart);
            checkReplicas(verdicts);
            replicas()
                    .forEach(replica -> {
                        KeyRange range = replica.state().range();
                        assertThat(records(replica, Space.CHANGE.all()).keySet())
                                .allMatch(key -> ChangeRecord.isOf(range, key));
                        assertThat(records(replica, ChangeRecord.ofTable(DROPPED))).isEmpty();
                        assertThat(records(replica, Space.TOKEN.all()).get(RECORD))
                                .isEqualTo(range.contains(TRANSACTION.home()) ? decision : null);
                    });
        }

        private void readFromTheStart(KeyspaceId table) {
            Map<Bytes, ByteString> items = new TreeMap<>();
            storedItems(GlobalKey.keyspaceRange(table))
                    .forEach((key, item) -> items.put(key, ItemCodec.toWire(item.attributes())));
            ShardReader reader = new ShardReader(nodes, table, controlPlane::serving, random);
            reader.start();
            await(() -> reader.items().equals(items), "the stream does not match the items");
            assertThat(reader.wrong()).isEmpty();
        }
    }
}
