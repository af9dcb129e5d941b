package io.kvasir.chaos.simulation.feature;

import io.kvasir.chaos.simulation.cluster.ClusterScenario;
import io.kvasir.chaos.simulation.cluster.SimulatedRouter;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.table.Index;
import io.kvasir.node.partition.command.WriteCommand.Change;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.routing.execute.index.BarrierRounds;
import io.kvasir.routing.execute.index.IndexBarrier;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/// A client that writes its own items, and reads one of the table's indexes with strong consistency
/// after each write. The index must show the current state of all these items, in its order. An
/// item whose write has an unknown outcome is no longer used.
final class Prober implements FeatureWorkload {
    private static final Duration PAUSE_MAX = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    private static final int ITEMS = 6;

    private final FeatureRun run;
    private final SimulatedTable table;
    private final String name;
    private final RandomGenerator random;
    private final SimulatedRouter router;
    private final BarrierRounds barriers;

    /// The items known to be written, by name; empty means deleted.
    private final Map<String, Optional<Item>> written = new TreeMap<>();

    /// The indexes that the control plane allows reads from: those that every partition has
    /// backfilled.
    private List<Index> readable = List.of();

    private int made;
    private boolean isBusy;

    Prober(FeatureRun run, SimulatedTable table, int id) {
        this.run = run;
        this.table = table;
        this.name = "probe" + id + "-";
        this.random = run.simulation().random(name + table.number);
        this.router = run.controlPlane().staleRouter();
        this.barriers = new BarrierRounds(router.core.execution());
    }

    @Override
    public void start() {
        run.whileFaulty(PAUSE_MAX, this::write);
    }

    private void write() {
        if (isBusy) {
            return;
        }
        List<String> known = List.copyOf(written.keySet());
        String key = known.size() < ITEMS ? name + made++ : known.get(random.nextInt(known.size()));
        Optional<Item> item =
                random.nextInt(6) == 0
                        ? Optional.empty()
                        : Optional.of(SimulatedTable.item(key, random));
        Change change = item.map(ClusterScenario::put).orElseGet(Change.Delete::new);
        CompletableFuture<Boolean> isDone = new CompletableFuture<>();
        if (!run.submit(
                ClusterScenario.plainWrite(table.key(key), change),
                outcome -> isDone.complete(outcome instanceof WriteOutcome.Done))) {
            return;
        }
        isBusy = true;
        written.remove(key);
        run.simulation().schedule(TIMEOUT, () -> isDone.complete(false));
        run.simulation()
                .when(
                        isDone,
                        done -> {
                            if (done) {
                                written.put(key, item);
                                read(table.collection(key));
                            } else {
                                end();
                            }
                        });
    }

    private void end() {
        isBusy = false;
    }

    /// @param collection the item collection to read, if the index is local
    private void read(Bytes collection) {
        List<Index> indexes = table.rules().indexes();
        if (readable.size() < indexes.size() && run.isSettled(table)) {
            readable = indexes;
        }
        if (readable.isEmpty()) {
            end();
            return;
        }
        Index index = readable.get(random.nextInt(readable.size()));
        if (index.isGlobal()) {
            IndexBarrier barrier =
                    new IndexBarrier(index.name(), index.keyspace(), table.range, Optional.empty());
            router.call(
                    deadline -> barriers.pass(barrier, deadline).thenApply(_ -> true),
                    _ -> readGlobal(index),
                    this::end);
        } else {
            read(index, table.readByLocalIndex(collection, random.nextBoolean()));
        }
    }

    private void readGlobal(Index index) {
        if (index.isVector()) {
            new VectorProbe(index, written, random).search(router, this::searched, this::end);
        } else {
            read(index, SimulatedRouter.Read.strong(GlobalKey.keyspaceRange(index.keyspace())));
        }
    }

    private void searched(List<String> differences) {
        run.findings.add("vector-search", "a search differs from the reference", differences);
        end();
    }

    private void read(Index index, SimulatedRouter.Read read) {
        router.read(read, found -> judge(index, read, found.items()), this::end);
    }

    private void judge(Index index, SimulatedRouter.Read read, List<Item> found) {
        Map<Bytes, Item> items = new TreeMap<>();
        written.forEach((key, item) ->
                item.filter(_ -> index.isGlobal() || read.keys().contains(table.key(key)))
                        .ifPresent(present -> items.put(table.key(key), present)));
        List<Item> expected = List.copyOf(table.entries(index, items).values());
        List<AttributeValue> own =
                written.keySet().stream().<AttributeValue>map(AttributeValue::of).toList();
        List<Item> shown =
                (read.backward() ? found.reversed() : found)
                        .stream()
                                .filter(item ->
                                        own.stream()
                                                .anyMatch(each ->
                                                        each.equals(item.get(SimulatedTable.NAME))))
                                .toList();
        run.simulation().trace(name + "read " + shown);
        run.findings.add(
                index.isGlobal() ? "index-reads" : "local-index",
                "a strong read of an index missed a write",
                shown.equals(expected)
                        ? List.of()
                        : List.of(index.name() + " shows " + shown, "and not " + expected));
        end();
    }
}
