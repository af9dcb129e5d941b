package io.kvasir.chaos.simulation;

import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.chaos.workload.Recorder.PageRead;
import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.key.KeyRange;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.RangeRead;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.proto.internal.v1.StoredItem;
import io.kvasir.routing.execute.page.RangeScan;
import io.kvasir.routing.request.ReadOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A client that repeatedly reads an item collection, part by part, through a router with a stale
/// map.
final class PageReader {
    private static final Duration PAUSE_MAX = Duration.ofMillis(60);
    private static final int PAGE_MAX = 40;

    /// The slack that the bound does not cover: message latency and rounding.
    private static final long IN_FLIGHT_MS = 5;

    private final SimulatedNodes nodes;
    private final RandomGenerator random;
    private final Consumer<PageRead> record;
    private final LaggingRouter router;
    private boolean stopped;

    PageReader(int id, SimulatedNodes nodes, Consumer<PageRead> record) {
        this.nodes = nodes;
        this.random = nodes.simulation.random("page reader " + id);
        this.record = record;
        this.router = new LaggingRouter(nodes, random);
    }

    void start() {
        nodes.simulation.scheduleNanos(
                random.nextLong(PAUSE_MAX.toNanos()),
                () -> {
                    if (!stopped) {
                        new Reading().step();
                    }
                });
    }

    void stop() {
        stopped = true;
    }

    /// One read of the whole collection.
    private final class Reading {
        private final boolean strong = random.nextInt(3) == 0;
        private final RangeScan scan =
                new RangeScan(
                        PageRun.RANGE,
                        random.nextInt(3) == 0,
                        0,
                        Limits.PAGE_BYTES_MAX,
                        Optional.empty(),
                        Optional.empty(),
                        false,
                        ReadOptions.EVENTUAL);
        private final long invoked = nodes.simulation.nanoTime();
        private final List<Long> keys = new ArrayList<>();
        private @Nullable KeyRange rest = scan.range();
        private long stalenessMs;

        /// Reads the next part according to the map, as a router does.
        void step() {
            KeyRange range = rest;
            if (range == null) {
                end();
                return;
            }
            router.read(
                    range, scan.backward(), strong, this::read, this::take, PageReader.this::start);
        }

        private RangeRead.Builder read(KeyRange part) {
            RangeRead.Builder read =
                    RangeRead.newBuilder()
                            .setStart(ItemCodec.toWire(part.start()))
                            .setBackward(scan.backward())
                            .setLimit(1 + random.nextInt(PAGE_MAX));
            return part.end() == null ? read : read.setEnd(ItemCodec.toWire(part.end()));
        }

        private void take(KeyRange part, ReadResponse response) {
            for (StoredItem item : response.getItemsList()) {
                keys.add(number(item));
            }
            if (!strong) {
                stalenessMs = Math.max(stalenessMs, response.getStalenessMs() + IN_FLIGHT_MS);
            }
            Bytes last =
                    response.getLastKey().isEmpty()
                            ? null
                            : ItemCodec.fromWire(response.getLastKey());
            rest = scan.rest(part, last);
            step();
        }

        private void end() {
            PageRead reading =
                    new PageRead(
                            PageRun.COLLECTION,
                            strong ? "strong query" : "eventual query",
                            invoked,
                            nodes.simulation.nanoTime(),
                            stalenessMs,
                            scan.backward() ? keys.reversed() : keys);
            nodes.simulation.trace(reading.toString());
            record.accept(reading);
            start();
        }
    }

    private static long number(StoredItem item) {
        return switch (ItemCodec.fromBytes(item.getItem()).get(PageRun.ATTRIBUTE)) {
            case AttributeValue.NumberValue(var number) -> number.value().longValueExact();
            case null, default ->
                    throw new IllegalStateException("found an item that was never written");
        };
    }
}
