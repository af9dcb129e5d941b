package io.kvasir.chaos.simulation;

import io.kvasir.chaos.simulation.cluster.ClusterScenario;
import io.kvasir.chaos.simulation.cluster.FaultPlan;
import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.command.WriteCommand.Change;
import io.kvasir.node.partition.command.WriteCommand.ReturnedAttributes;
import io.kvasir.node.partition.count.Counts;
import io.kvasir.node.partition.count.TableCount;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Sweeps;
import io.kvasir.node.store.Mutation;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// A simulation of the item counts of two tables. Items are put without reading the previous value,
/// replaced and deleted, while the partition splits, nodes crash and the network is partitioned.
/// After recovery, the leaders' counts must match the stored items.
final class CountsRun extends ClusterScenario {
    private static final List<KeyspaceId> TABLES =
            List.of(KeyspaceId.ofCounter(1), KeyspaceId.ofCounter(2));
    private static final Duration SWEEPS = Duration.ofSeconds(1);
    private static final Duration PAUSE_MAX = Duration.ofMillis(50);
    private static final Duration QUIET = Duration.ofSeconds(30);
    private static final int KEYS = 300;
    private static final int ITEM_BYTES_MAX = 1_000;
    private static final int STEPS = 30;
    private static final int STEP_MS_MAX = 2_000;
    private static final int CHILDREN_MAX = 3;

    private final boolean keepsCounts;

    CountsRun(Seed seed) {
        this(seed, true);
    }

    /// @param keepsCounts if false, each leader loses its counts, which the checker must detect
    CountsRun(Seed seed, boolean keepsCounts) {
        super(new SimulatedNodes(new Simulation(seed)), "counts", CHILDREN_MAX);
        this.keepsCounts = keepsCounts;
        nodes.haveColdDisks();
    }

    @Override
    protected FaultPlan faults() {
        return new FaultPlan(nodes.names, 1, STEPS)
                .add(3, _ -> controlPlane.split(key()))
                .add(1, this::crashOrRestart)
                .add(1, nodes.cluster::isolate)
                .add(2, this::elect)
                .add(3, _ -> nodes.cluster.heal());
    }

    @Override
    protected void start() {
        every(SWEEPS, () -> nodes.sweep(Sweeps::sweepCounts));
        repeat(PAUSE_MAX, this::isFaulty, this::write);
    }

    @Override
    protected void afterFault(int step) {
        pause(STEP_MS_MAX);
    }

    @Override
    protected void settle() {
        simulation.runFor(QUIET);
        if (!keepsCounts) {
            loseCounts();
        }
    }

    @Override
    protected void check(Map<String, Verdict> verdicts) {
        verdicts.put("counts", compareCounts());
        checkReplicas(verdicts);
    }

    private void loseCounts() {
        for (Replica leader : nodes.leaders()) {
            var _ =
                    leader.proposer()
                            .submit((state, _, _) -> {
                                KeyRange place = Counts.place(state.range());
                                return List.of(
                                        new Mutation.DeleteRange(
                                                place.start(),
                                                Objects.requireNonNull(place.end())));
                            });
        }
        simulation.runFor(TIMEOUT);
    }

    private Bytes key() {
        return GlobalKey.of(
                TABLES.get(random.nextInt(TABLES.size())),
                Bytes.utf8("item" + random.nextInt(KEYS)),
                Bytes.EMPTY);
    }

    private void write() {
        Bytes key = key();

        Change change =
                random.nextInt(4) == 0
                        ? new Change.Delete()
                        : new Change.Put(Bytes.EMPTY, random.nextInt(1, ITEM_BYTES_MAX));
        WriteCommand command =
                new WriteCommand(
                        key,
                        Optional.empty(),
                        change,
                        Optional.empty(),
                        ReturnedAttributes.NONE,
                        false,
                        random.nextBoolean());
        submit(command, _ -> {});
    }

    /// Compares each leader's counts with the items that it stores.
    private Verdict compareCounts() {
        List<String> wrong = new ArrayList<>();
        long checked = 0;
        for (Replica leader : nodes.leaders()) {
            for (KeyspaceId table : TABLES) {
                TableCount counted = leader.counts().get(table.value());
                KeyRange owned =
                        leader.state().range().intersection(GlobalKey.keyspaceRange(table));
                Collection<StoredItem> items =
                        owned == null ? List.of() : storedItems(owned).values();
                long bytes = items.stream().mapToLong(StoredItem::sizeBytes).sum();
                // Zero is a count too.
                checked++;
                boolean right =
                        counted == null
                                ? items.isEmpty()
                                : counted.unsure() == 0
                                        && counted.items() == items.size()
                                        && counted.bytes() == bytes;
                if (!right) {
                    wrong.add(
                            leader.partition()
                                    + " has counted "
                                    + counted
                                    + " where there are "
                                    + items.size()
                                    + " items of "
                                    + bytes
                                    + " bytes");
                }
            }
        }
        if (!wrong.isEmpty()) {
            return new Verdict.Violated("the leaders' counts do not match the stored items", wrong);
        }
        return checked == 0
                ? new Verdict.Undecided("no partition has a leader")
                : new Verdict.Holds(checked);
    }
}
