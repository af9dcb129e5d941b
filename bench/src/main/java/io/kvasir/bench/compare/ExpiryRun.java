package io.kvasir.bench.compare;

import io.kvasir.bench.load.Load;
import io.kvasir.bench.load.OpenLoop;
import io.kvasir.bench.load.Window;
import io.kvasir.bench.store.ItemBatches;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.TableSize;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator.SplittableGenerator;

/// One measurement of expiry, on a new cluster whose tables share a partition. The time counts from
/// when expiry was turned on, so the leader also has to find the items that it is to delete.
final class ExpiryRun {
    private static final String EXPIRING = "BenchExpiring";
    private static final String LASTING = "BenchLasting";
    private static final String KEY = "k";
    private static final String UNTIL = "until";
    private static final String VALUE = "v";
    private static final String FILLING = "x".repeat(200);
    private static final int UNDER_WAY_MAX = 1000;
    private static final int LASTING_ITEMS = 10_000;
    private static final Duration OVERDUE = Duration.ofMinutes(1);
    private static final Duration LOOK_EVERY = Duration.ofMillis(500);
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    private final int items;
    private final int rate;
    private final Duration before;
    private final SplittableGenerator dice;
    private final Consumer<String> told;

    /// @param before how writes went before anything expired
    record Result(double deletedPerSecond, Window before, Window meanwhile) {}

    /// @param items that expire
    /// @param rate of writes to another table
    /// @param before how long these are measured before anything expires
    ExpiryRun(
            int items, int rate, Duration before, SplittableGenerator dice, Consumer<String> told) {
        this.items = items;
        this.rate = rate;
        this.before = before;
        this.dice = dice;
        this.told = told;
    }

    Result measure(List<String> routers) throws Exception {
        try (KvasirClient client = KvasirClient.builder().endpoints(routers).build()) {
            client.createTable(EXPIRING, KeySchema.of(KEY, KeyType.S));
            client.createTable(LASTING, KeySchema.of(KEY, KeyType.S));
            fill(client);
            told.accept("%,d items are there".formatted(items));
            try (Load writes =
                    OpenLoop.start(
                            own -> write(client, own.nextInt(LASTING_ITEMS)),
                            rate,
                            UNDER_WAY_MAX,
                            dice)) {
                Window quiet = Window.measure(writes, before, () -> Duration.ZERO);
                long start = System.nanoTime();
                client.updateExpiry(EXPIRING, Optional.of(UNTIL));
                Window meanwhile = look(writes);
                while (left(client) > 0) {
                    requirePatience(start, "%d items are left".formatted(left(client)));
                    meanwhile = meanwhile.plus(look(writes));
                }
                double seconds = (System.nanoTime() - start) / 1e9;
                // A busy machine can delete a few items before it answers any write.
                while (meanwhile.operations() == 0) {
                    requirePatience(start, "no write was answered");
                    meanwhile = meanwhile.plus(look(writes));
                }
                return new Result(items / seconds, quiet, meanwhile);
            }
        }
    }

    private static Window look(Load writes) throws InterruptedException {
        return Window.measure(writes, LOOK_EVERY, () -> Duration.ZERO);
    }

    private static void requirePatience(long start, String problem) {
        if (System.nanoTime() - start > PATIENCE.toNanos()) {
            throw new IllegalStateException(problem + " after " + PATIENCE);
        }
    }

    /// What is not known is not gone.
    private long left(KvasirClient client) {
        return client.tableSize(EXPIRING).map(TableSize::items).orElse((long) items);
    }

    private void fill(KvasirClient client) throws Exception {
        AttributeValue until = AttributeValue.of(Instant.now().minus(OVERDUE).getEpochSecond());
        new ItemBatches(client, EXPIRING, number -> item(number).with(UNTIL, until)).put(items);
    }

    private static void write(KvasirClient client, long number) {
        client.put(PutItem.into(LASTING, item(number)));
    }

    private static Item item(long number) {
        return Item.of(KEY, AttributeValue.of("item-" + number))
                .with(VALUE, AttributeValue.of(FILLING));
    }
}
