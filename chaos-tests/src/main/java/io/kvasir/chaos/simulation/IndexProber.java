package io.kvasir.chaos.simulation;

import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.table.Index;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.RangeRead;
import io.kvasir.proto.internal.v1.ReadResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A client that writes its own items and reads an index with strong consistency after each write.
/// The index must show the current state of all these items. An item whose write has an unknown
/// outcome is no longer used.
final class IndexProber {
    private static final Duration PAUSE_MAX = Duration.ofMillis(30);
    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    private static final int ITEMS = 6;
    private static final int PAGE_MAX = 30;

    private final GlobalIndexRun run;
    private final SimulatedNodes nodes;
    private final String name;
    private final boolean strong;
    private final Consumer<List<String>> wrong;
    private final Consumer<List<String>> misranked;
    private final RandomGenerator random;
    private final LaggingRouter router;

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
        this.router = new LaggingRouter(nodes, random);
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
                        ? new VectorProbe(
                                        index, written, router, random, this::searched, this::start)
                                ::step
                        : new Reading(index)::step;
        if (strong) {
            new LaggingReadIndex(
                            nodes,
                            router,
                            GlobalKey.keyspaceRange(GlobalIndexRun.TABLE),
                            index.keyspace(),
                            reading,
                            this::start)
                    .next();
        } else {
            reading.run();
        }
    }

    private void searched(List<String> differences) {
        searches++;
        misranked.accept(differences);
        start();
    }

    /// One read of a whole index.
    private final class Reading {
        private final Index index;
        private final Map<String, List<Item>> found = new TreeMap<>();
        private @Nullable KeyRange rest;

        Reading(Index index) {
            this.index = index;
            this.rest = GlobalKey.keyspaceRange(index.keyspace());
        }

        void step() {
            KeyRange range = rest;
            if (range == null) {
                judge();
            } else {
                router.read(range, false, true, this::read, this::take, IndexProber.this::start);
            }
        }

        private RangeRead.Builder read(KeyRange part) {
            RangeRead.Builder read =
                    RangeRead.newBuilder()
                            .setStart(ItemCodec.toWire(part.start()))
                            .setLimit(1 + random.nextInt(PAGE_MAX));
            return part.end() == null ? read : read.setEnd(ItemCodec.toWire(part.end()));
        }

        private void take(KeyRange part, ReadResponse response) {
            response.getItemsList()
                    .forEach(stored -> {
                        Item item = ItemCodec.fromBytes(stored.getItem());
                        if (item.get("k") instanceof AttributeValue.StringValue(String key)) {
                            found.computeIfAbsent(key, _ -> new ArrayList<>()).add(item);
                        }
                    });
            Bytes last =
                    response.getLastKey().isEmpty()
                            ? part.end()
                            : ItemCodec.fromWire(response.getLastKey()).successor();
            Bytes end = GlobalKey.keyspaceRange(index.keyspace()).end();
            rest = last == null || last.equals(end) ? null : new KeyRange(last, end);
            step();
        }

        private void judge() {
            readings++;
            List<String> differences = new ArrayList<>();
            written.forEach((key, item) -> {
                List<Item> expected = run.shown(index, key, item);
                List<Item> shown = found.getOrDefault(key, List.of());
                if (!shown.equals(expected)) {
                    differences.add(
                            index.name()
                                    + " shows "
                                    + shown
                                    + " of "
                                    + key
                                    + " and not "
                                    + expected);
                }
            });
            nodes.simulation.trace(name + "read " + found);
            if (!differences.isEmpty()) {
                wrong.accept(differences);
            }
            start();
        }
    }
}
