package io.kvasir.chaos.simulation.feature;

import io.kvasir.chaos.simulation.cluster.ClusterScenario;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.command.WriteCommand.Change;
import io.kvasir.node.partition.command.WriteCommand.ReturnedAttributes;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.count.TableCount;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.replica.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/// The puts and deletes that every table gets, and the checkers of their versions and of the
/// table's counts.
final class ItemWorkload implements FeatureWorkload {
    private static final List<Integer> KEY_COUNTS = List.of(20, 80, 300);
    private static final int PAUSE_MS_MIN = 20;
    private static final int PAUSE_MS_MAX = 200;
    private static final int SKEWED_SHARE = 8;
    private static final long VERSION_OFF_MS_MAX = 1_000;

    private final FeatureRun run;
    private final SimulatedTable table;
    private final RandomGenerator random;

    /// In key order.
    private final List<String> names;

    private List<String> written;

    ItemWorkload(FeatureRun run, SimulatedTable table) {
        this.run = run;
        this.table = table;
        this.random = run.simulation().random("items of " + table.number);
        this.names =
                IntStream.range(0, run.any(KEY_COUNTS))
                        .mapToObj(i -> "item" + i)
                        .sorted(Comparator.comparing(table::key))
                        .toList();
        this.written = names;
    }

    @Override
    public void start() {
        run.whileFaulty(Duration.ofMillis(random.nextInt(PAUSE_MS_MIN, PAUSE_MS_MAX)), this::write);
    }

    @Override
    public void startRound() {
        if (table.has(Feature.SKEWED_KEYS)) {
            int count = names.size() / SKEWED_SHARE;
            int first = random.nextInt(names.size() - count + 1);
            written = names.subList(first, first + count);
        }
    }

    /// Half of the writes are blind, which leaves the counts unsure until a sweep corrects them.
    private void write() {
        String name = written.get(random.nextInt(written.size()));
        Change change =
                random.nextInt(4) == 0
                        ? new Change.Delete()
                        : ClusterScenario.put(SimulatedTable.item(name, random));
        long begunMs = run.nowMs();
        run.submit(
                new WriteCommand(
                        table.key(name),
                        Optional.empty(),
                        change,
                        Optional.empty(),
                        ReturnedAttributes.NONE,
                        false,
                        random.nextBoolean()),
                outcome -> {
                    if (outcome instanceof WriteOutcome.Done done
                            && change instanceof Change.Put
                            && !run.mix.has(SimulatedFault.WRONG_CLUSTER_TIME)) {
                        checkVersion(name, begunMs, HybridTime.millis(done.version()));
                    }
                });
    }

    private void checkVersion(String name, long begunMs, long datedMs) {
        boolean isOff =
                datedMs < begunMs - VERSION_OFF_MS_MAX
                        || datedMs > run.nowMs() + VERSION_OFF_MS_MAX;
        run.findings.add(
                "version-times",
                "a version is over a second off",
                isOff ? List.of(name + " at " + begunMs + " has the time " + datedMs) : List.of());
    }

    @Override
    public void checkAtRest() {
        var _ = run.becomesTrue(() -> miscounts().isEmpty());
        run.findings.add("counts", "the leaders' counts do not match their items", miscounts());
    }

    private List<String> miscounts() {
        List<String> wrong = new ArrayList<>();
        for (Replica leader : run.controlPlane().serving()) {
            TableCount counted = leader.counts().get(table.keyspace.value());
            KeyRange owned = leader.state().range().intersection(table.range);
            Collection<StoredItem> items =
                    owned == null ? List.of() : run.storedItems(owned).values();
            long bytes = items.stream().mapToLong(StoredItem::sizeBytes).sum();
            boolean right =
                    counted == null
                            ? items.isEmpty()
                            : counted.unsure() == 0
                                    && counted.items() == items.size()
                                    && counted.bytes() == bytes;
            if (!right) {
                wrong.add(
                        "%s has counted %s where there are %d items of %d bytes"
                                .formatted(leader.partition(), counted, items.size(), bytes));
            }
        }
        return wrong;
    }
}
