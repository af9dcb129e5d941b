package io.kvasir.chaos.simulation;

import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.chaos.simulation.cluster.SimulatedRouter;
import io.kvasir.chaos.workload.Recorder.PageRead;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.routing.request.ReadOptions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// A client that repeatedly reads an item collection, page by page, through a router with a stale
/// map.
final class PageReader {
    private static final Duration PAUSE_MAX = Duration.ofMillis(60);

    /// The slack that the bound does not cover: message latency and rounding.
    private static final long IN_FLIGHT_MS = 5;

    private final SimulatedNodes nodes;
    private final RandomGenerator random;
    private final Consumer<PageRead> record;
    private final SimulatedRouter router;
    private boolean stopped;

    PageReader(int id, SimulatedNodes nodes, SimulatedRouter router, Consumer<PageRead> record) {
        this.nodes = nodes;
        this.random = nodes.simulation.random("page reader " + id);
        this.record = record;
        this.router = router;
    }

    void start() {
        nodes.simulation.scheduleNanos(
                random.nextLong(PAUSE_MAX.toNanos()),
                () -> {
                    if (!stopped) {
                        read();
                    }
                });
    }

    void stop() {
        stopped = true;
    }

    private void read() {
        boolean strong = random.nextInt(3) == 0;
        boolean backward = random.nextInt(3) == 0;
        long invoked = nodes.simulation.nanoTime();
        router.read(
                new SimulatedRouter.Read(
                        PageRun.RANGE,
                        backward,
                        strong ? ReadOptions.STRONG : ReadOptions.EVENTUAL,
                        Optional.empty()),
                found -> {
                    List<Long> keys = found.items().stream().map(PageReader::number).toList();
                    PageRead reading =
                            new PageRead(
                                    PageRun.COLLECTION,
                                    strong ? "strong query" : "eventual query",
                                    invoked,
                                    nodes.simulation.nanoTime(),
                                    strong ? 0 : found.stalenessMs() + IN_FLIGHT_MS,
                                    backward ? keys.reversed() : keys);
                    nodes.simulation.trace(reading.toString());
                    record.accept(reading);
                    start();
                },
                this::start);
    }

    private static long number(Item item) {
        return switch (item.get(PageRun.ATTRIBUTE)) {
            case AttributeValue.NumberValue(var number) -> number.value().longValueExact();
            case null, default ->
                    throw new IllegalStateException("found an item that was never written");
        };
    }
}
