package io.kvasir.bench.store;

import io.kvasir.client.BatchWrite;
import io.kvasir.client.KvasirClient;
import io.kvasir.model.item.Item;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/// A loader that fills a Kvasir table with concurrent batch writes.
public final class ItemBatches {
    private static final int BATCH = 25;
    private static final int WRITERS = 16;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final KvasirClient client;
    private final String table;
    private final LongFunction<Item> item;

    /// @param item creates the item with a given number
    public ItemBatches(KvasirClient client, String table, LongFunction<Item> item) {
        this.client = client;
        this.table = table;
        this.item = item;
    }

    /// Returns when all items are written.
    ///
    /// @param items the number of items, numbered from 0
    public void put(long items) throws Exception {
        writeAll(items, number -> new BatchWrite.Put(table, item.apply(number)));
    }

    /// Deletes the first items, which must have only key attributes.
    public void delete(long items) throws Exception {
        writeAll(items, number -> new BatchWrite.Delete(table, item.apply(number)));
    }

    private void writeAll(long items, LongFunction<BatchWrite.Write> write) throws Exception {
        Writers.each(
                0,
                Math.ceilDiv(items, BATCH),
                WRITERS,
                batch -> writeBatch(batch * BATCH, Math.min(items, (batch + 1) * BATCH), write));
    }

    private void writeBatch(long from, long to, LongFunction<BatchWrite.Write> write) {
        List<BatchWrite.Write> left = new ArrayList<>();
        for (long number = from; number < to; number++) {
            left.add(write.apply(number));
        }
        long start = System.nanoTime();
        while (!left.isEmpty()) {
            if (System.nanoTime() - start > TIMEOUT.toNanos()) {
                throw new IllegalStateException(
                        "%d items of table %s are still unprocessed after %s"
                                .formatted(left.size(), table, TIMEOUT));
            }
            List<BatchWrite.Write> again = new ArrayList<>();
            client.batchWrite(BatchWrite.of(left))
                    .unprocessed()
                    .forEach(each -> again.add(each.write()));
            left = again;
        }
    }
}
