package io.kvasir.chaos.simulation;

import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.chaos.simulation.cluster.SimulatedRouter;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.table.Index;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.routing.execute.index.BarrierRounds;
import io.kvasir.routing.execute.index.IndexBarrier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// A client that writes its own items and reads an index with strong consistency after each write.
/// The index must show the current state of all these items. An item whose write has an unknown
/// outcome is no longer used.
final class IndexProber {
    private static final Duration PAUSE_MAX = Duration.ofMillis(30);
    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    private static final int ITEMS = 6;

    private final GlobalIndexRun run;
    private final SimulatedNodes nodes;
    private final String name;
    private final boolean strong;
    private final Consumer<List<String>> wrong;
    private final Consumer<List<String>> misranked;
    private final RandomGenerator random;
    private final SimulatedRouter router;
    private final BarrierRounds barriers;

    /// The items known to be written, by name; empty means deleted.
    private final Map<String, Optional<Item>> written = new TreeMap<>();

    private int made;
    private int readings;
    private int searches;

    /// @param strong if false, reads do not wait for the index, which must be detected
    /// @param wrong receives a description of what an index failed to show
    /// @param misranked receives the differences between a search and the reference
    IndexProber(
            GlobalIndexRun run,
            SimulatedNodes nodes,
            SimulatedRouter router,
            int id,
            boolean strong,
            Consumer<List<String>> wrong,
            Consumer<List<String>> misranked) {
        this.run = run;
        this.nodes = nodes;
        this.name = "probe" + id + "-";
        this.strong = strong;
        this.wrong = wrong;
        this.misranked = misranked;
        this.random = nodes.simulation.random("index prober " + id);
        this.router = router;
        this.barriers = new BarrierRounds(router.core.execution());
    }

    int readings() {
        return readings;
    }

    int searches() {
        return searches;
    }

    void start() {
        nodes.simulation.scheduleNanos(
                random.nextLong(PAUSE_MAX.toNanos()),
                () -> {
                    if (!run.isStopped()) {
                        write();
                    }
                });
    }

    private void write() {
        List<String> known = new ArrayList<>(written.keySet());
        String key = known.size() < ITEMS ? name + made++ : known.get(random.nextInt(known.size()));
        Optional<Item> item =
                random.nextInt(6) == 0 ? Optional.empty() : Optional.of(run.item(key, random));
        written.remove(key);
        boolean[] over = {false};
        nodes.simulation.schedule(TIMEOUT, () -> end(over, this::start));
        run.write(
                key,
                item,
                outcome ->
                        end(
                                over,
                                () -> {
                                    if (outcome instanceof WriteOutcome.Done) {
                                        written.put(key, item);
                                        read();
                                    } else {
                                        start();
                                    }
                                }));
    }

    private static void end(boolean[] over, Runnable next) {
        if (!over[0]) {
            over[0] = true;
            next.run();
        }
    }

    private void read() {
        List<Index> readable = run.readable();
        if (readable.isEmpty()) {
            start();
            return;
        }
        Index index = readable.get(random.nextInt(readable.size()));
        Runnable reading =
                index.isVector()
                        ? () ->
                                new VectorProbe(index, written, random)
                                        .search(router, this::searched, this::start)
                        : () ->
                                router.read(
                                        SimulatedRouter.Read.strong(
                                                GlobalKey.keyspaceRange(index.keyspace())),
                                        found -> judge(index, found.items()),
                                        this::start);
        if (strong) {
            IndexBarrier barrier =
                    new IndexBarrier(
                            index.name(),
                            index.keyspace(),
                            GlobalKey.keyspaceRange(GlobalIndexRun.TABLE),
                            Optional.empty());
            router.call(
                    deadline -> barriers.pass(barrier, deadline).thenApply(_ -> true),
                    _ -> reading.run(),
                    this::start);
        } else {
            reading.run();
        }
    }

    private void searched(List<String> differences) {
        searches++;
        misranked.accept(differences);
        start();
    }

    private void judge(Index index, List<Item> found) {
        readings++;
        List<String> differences = new ArrayList<>();
        written.forEach((key, item) -> {
            List<Item> expected = run.shown(index, key, item);
            List<Item> shown =
                    found.stream()
                            .filter(each -> AttributeValue.of(key).equals(each.get("k")))
                            .toList();
            if (!shown.equals(expected)) {
                differences.add(
                        "%s shows %s of %s and not %s"
                                .formatted(index.name(), shown, key, expected));
            }
        });
        nodes.simulation.trace(name + "read " + found);
        if (!differences.isEmpty()) {
            wrong.accept(differences);
        }
        start();
    }
}
