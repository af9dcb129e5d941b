package io.kvasir.engines.fill;

import io.kvasir.client.BatchWrite;
import io.kvasir.client.BatchWriteResult.Unprocessed;
import io.kvasir.client.KvasirClient;
import io.kvasir.model.item.Item;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/// A loader that fills a table with concurrent batch writes.
///
/// @param item creates the item with a given number
/// @param patience for how long unprocessed writes are repeated; zero to fail at the first
public record ItemBatches(
        KvasirClient client, String table, LongFunction<Item> item, Duration patience) {
    private static final int BATCH = 25;
    private static final int WRITERS = 16;

    /// A cluster that has only just started can take this long for a batch.
    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(1);

    /// A loader that waits while the cluster throttles it.
    public ItemBatches(KvasirClient client, String table, LongFunction<Item> item) {
        this(client, table, item, Duration.ofMinutes(5));
    }

    /// Returns when all items are written.
    ///
    /// @param items the number of items, numbered from 0
    public void put(long items) throws InterruptedException {
        writeAll(items, number -> new BatchWrite.Put(table, item.apply(number)));
    }

    /// Deletes the first items, which must have only key attributes.
    public void delete(long items) throws InterruptedException {
        writeAll(items, number -> new BatchWrite.Delete(table, item.apply(number)));
    }

    private void writeAll(long items, LongFunction<BatchWrite.Write> write)
            throws InterruptedException {
        try {
            Writers.each(
                    0,
                    Math.ceilDiv(items, BATCH),
                    WRITERS,
                    batch ->
                            writeBatch(batch * BATCH, Math.min(items, (batch + 1) * BATCH), write));
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause
                    ? cause
                    : new IllegalStateException(e);
        }
    }

    private void writeBatch(long from, long to, LongFunction<BatchWrite.Write> write) {
        List<BatchWrite.Write> left = LongStream.range(from, to).mapToObj(write).toList();
        long start = System.nanoTime();
        while (!left.isEmpty()) {
            List<Unprocessed> unprocessed =
                    client.batchWrite(BatchWrite.of(left).timeout(CALL_TIMEOUT)).unprocessed();
            if (!unprocessed.isEmpty() && System.nanoTime() - start >= patience.toNanos()) {
                throw unprocessed.getFirst().reason();
            }
            left = unprocessed.stream().map(Unprocessed::write).toList();
        }
    }
}
