package io.kvasir.chaos.simulation;

import io.kvasir.chaos.judge.PageCompleteness;
import io.kvasir.chaos.simulation.cluster.ClusterScenario;
import io.kvasir.chaos.simulation.cluster.FaultPlan;
import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.chaos.workload.Recorder.Insert;
import io.kvasir.chaos.workload.Recorder.PageRead;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.history.Operation;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// A simulation of paginated reads of an item collection. Items are put while the partition splits,
/// nodes crash and the network is partitioned, and routers with stale maps read the whole
/// collection, part by part.
final class PageRun extends ClusterScenario {
    static final String COLLECTION = "collection";
    static final String ATTRIBUTE = "n";
    private static final KeyspaceId KEYSPACE = KeyspaceId.ofCounter(1);

    /// All keys of the collection.
    static final KeyRange RANGE =
            KeyRange.ofPrefix(GlobalKey.itemCollection(KEYSPACE, Bytes.utf8(COLLECTION)));

    private static final int KEYS = 1_000_000;
    private static final int WRITERS = 3;
    private static final int READERS = 3;
    private static final int CHILDREN_MAX = 5;
    private static final int STEPS = 12;
    private static final int STEP_MS_MAX = 500;
    private static final Duration PAUSE_MAX = Duration.ofMillis(40);

    private final List<Insert> inserts = new ArrayList<>();
    private final List<PageRead> readings = new ArrayList<>();
    private final Set<Long> used = new HashSet<>();
    private final List<PageReader> readers = new ArrayList<>();

    PageRun(Seed seed) {
        super(new SimulatedNodes(new Simulation(seed)), "pages", CHILDREN_MAX);
    }

    @Override
    protected FaultPlan faults() {
        return new FaultPlan(nodes.names, 1, STEPS)
                .add(5, _ -> controlPlane.split(key(random.nextInt(KEYS))))
                .add(1, this::crashOrRestart)
                .add(1, nodes.cluster::isolate)
                .add(1, this::elect)
                .add(2, _ -> nodes.cluster.heal());
    }

    @Override
    protected void start() {
        for (int i = 0; i < READERS; i++) {
            readers.add(new PageReader(i, nodes, controlPlane.staleRouter(), readings::add));
        }
        for (int i = 0; i < WRITERS; i++) {
            nextInsert();
        }
        readers.forEach(PageReader::start);
    }

    @Override
    protected void afterFault(int step) {
        pause(STEP_MS_MAX);
    }

    @Override
    protected void settle() {
        long healed = simulation.nanoTime();
        simulation.runFor(TIMEOUT);
        await(
                () -> readings.stream().anyMatch(each -> each.invokedNanos() > healed),
                "no read of the collection completed after recovery");
        readers.forEach(PageReader::stop);
    }

    @Override
    protected void check(Map<String, Verdict> verdicts) {
        verdicts.put("page-completeness", PageCompleteness.check(inserts, readings));
    }

    private static Bytes key(long number) {
        return GlobalKey.of(KEYSPACE, Bytes.utf8(COLLECTION), Bytes.utf8("%07d".formatted(number)));
    }

    private void nextInsert() {
        simulation.scheduleNanos(random.nextLong(PAUSE_MAX.toNanos()), this::insert);
    }

    private void insert() {
        long number = random.nextInt(KEYS);
        Bytes key = key(number);
        if (controlPlane.leader(key).isEmpty() || !used.add(number)) {
            nextInsert();
            return;
        }
        long invoked = simulation.nanoTime();
        WriteCommand command = plainWrite(key, put(Item.of(ATTRIBUTE, AttributeValue.of(number))));
        boolean[] over = {false};
        simulation.schedule(TIMEOUT, () -> record(over, number, invoked, Operation.OPEN));
        submit(command, outcome -> completed(over, outcome, number, invoked));
    }

    private void completed(boolean[] over, WriteOutcome outcome, long number, long invoked) {
        switch (outcome) {
            case WriteOutcome.Done _ -> record(over, number, invoked, simulation.nanoTime());
            case WriteOutcome.Failed failed
                    when failed.code().effect() == ErrorCode.Effect.UNKNOWN ->
                    record(over, number, invoked, Operation.OPEN);
            case WriteOutcome.Failed _, WriteOutcome.Conflicted _ -> {
                // Rejected: the write had no effect.
                over[0] = true;
                nextInsert();
            }
        }
    }

    private void record(boolean[] over, long number, long invoked, long completed) {
        if (!over[0]) {
            over[0] = true;
            Insert insert = new Insert(COLLECTION, number, invoked, completed);
            simulation.trace(insert.toString());
            inserts.add(insert);
            nextInsert();
        }
    }
}
