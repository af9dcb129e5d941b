package io.kvasir.bench.compare;

import io.kvasir.bench.load.Call;
import io.kvasir.bench.load.ClosedLoop;
import io.kvasir.bench.load.Load;
import io.kvasir.bench.load.OpenLoop;
import io.kvasir.bench.load.Window;
import io.kvasir.bench.servers.KvasirServers;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.engines.fill.ItemBatches;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator.SplittableGenerator;

/// One measurement of background work under a steady write load, on a new cluster whose tables
/// share a partition.
final class BackgroundRun {
    /// The attribute that holds a timestamp in the past, in seconds.
    static final String UNTIL = "until";

    /// The attribute that holds a string unique to the item.
    static final String GROUP = "g";

    private static final String FILLED = "BenchFilled";
    private static final String OTHER = "BenchOther";
    private static final String KEY = "k";
    private static final String VALUE = "v";
    private static final String FILLING = "x".repeat(200);
    private static final int IN_FLIGHT_MAX = 1000;
    private static final int WARMING_CALLERS = 4;
    private static final int WRITTEN_ITEMS = 10_000;
    private static final Duration OVERDUE = Duration.ofMinutes(1);
    private static final Duration LOOK_EVERY = Duration.ofMillis(500);
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final BackgroundWork work;
    private final int items;
    private final int rate;
    private final Duration before;
    private final SplittableGenerator random;
    private final Consumer<String> progress;
    private final long overdue = Instant.now().minus(OVERDUE).getEpochSecond();

    /// @param before the write statistics before the work began
    record Result(double itemsPerSecond, Window before, Window meanwhile) {}

    /// @param items the number of items that the work processes
    /// @param rate writes per second
    /// @param before how long writes are measured before the work begins
    BackgroundRun(
            BackgroundWork work,
            int items,
            int rate,
            Duration before,
            SplittableGenerator random,
            Consumer<String> progress) {
        this.work = work;
        this.items = items;
        this.rate = rate;
        this.before = before;
        this.random = random;
        this.progress = progress;
    }

    Result measure(List<String> routers) throws Exception {
        try (KvasirClient client = KvasirServers.client(routers).build()) {
            client.createTable(FILLED, KeySchema.of(KEY, KeyType.S));
            client.createTable(OTHER, KeySchema.of(KEY, KeyType.S));
            new ItemBatches(client, FILLED, number -> item(number, 0)).put(items);
            progress.accept("%,d items loaded".formatted(items));
            String written = work.sharesTableWithWriters() ? FILLED : OTHER;
            Call write =
                    own ->
                            client.put(
                                    PutItem.into(
                                            written,
                                            item(own.nextInt(WRITTEN_ITEMS), own.nextInt())));
            try (Load warming = ClosedLoop.start(write, WARMING_CALLERS, random)) {
                Window.measure(warming, before, () -> Duration.ZERO);
            }
            try (Load writes = OpenLoop.start(write, rate, IN_FLIGHT_MAX, random)) {
                return measure(client, writes);
            }
        }
    }

    private Result measure(KvasirClient client, Load writes) throws InterruptedException {
        Window quiet = Window.measure(writes, before, () -> Duration.ZERO);
        long start = System.nanoTime();
        work.begin(client, FILLED);
        do {
            if (System.nanoTime() - start > TIMEOUT.plusMillis(items).toNanos()) {
                throw new IllegalStateException(
                        "not all items are %s after %s"
                                .formatted(work.outcome(), TIMEOUT.plusMillis(items)));
            }
            Thread.sleep(LOOK_EVERY);
        } while (!work.isDone(client, FILLED));
        Duration taken = Duration.ofNanos(System.nanoTime() - start);
        writes.awaitDue(TIMEOUT);
        Window meanwhile = Window.sinceLast(writes, taken);
        return new Result(items * 1e9 / taken.toNanos(), quiet, meanwhile);
    }

    /// @param edition distinguishes the item from the version that it replaces
    private Item item(long number, int edition) {
        return Item.of(KEY, AttributeValue.of("item-" + number))
                .with(GROUP, AttributeValue.of("group-" + number))
                .with(UNTIL, AttributeValue.of(overdue))
                .with(VALUE, AttributeValue.of(FILLING + edition));
    }
}
