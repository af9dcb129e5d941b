package io.kvasir.bench.compare;

import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.DeleteItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.Query;
import io.kvasir.engines.fill.ItemBatches;
import io.kvasir.launcher.LocalRegions;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The `bench queue` command.
@Command(
        name = "queue",
        description = {
            "Compares queries at the deleted head of an item collection with those at its tail.",
            "It sends strong queries for one item, first to an idle queue and then to one that is"
                    + " filled and consumed."
        },
        mixinStandardHelpOptions = true)
public final class QueueBenchmark extends ClusterBenchmark {
    private static final String QUEUE = "Queue";
    private static final int LENGTH = 1000;
    private static final Query HEAD = Query.of(QUEUE, "k", AttributeValue.of(0)).limit(1).strong();
    private static final Query TAIL = HEAD.descending();

    @Option(
            names = "--deletes",
            paramLabel = "N",
            description = "Items deleted at the head beforehand (default: 100000).")
    private int deletes = 100_000;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "The length of each of the two measurements (default: 15).")
    private int seconds = 15;

    /// The sort key of the oldest item.
    private long head;

    public QueueBenchmark(Screen screen) {
        super(screen, 1);
    }

    @Override
    void validate() {
        BackgroundCommand.require("deletes", deletes, 100_000_000);
        BackgroundCommand.require("seconds", seconds, 3600);
    }

    @Override
    void measure(LocalRegions regions, KvasirClient client, Map<String, Double> figures)
            throws Exception {
        client.createTable(QUEUE, KeySchema.of("k", KeyType.N, "n", KeyType.N));
        screen.err().println("writing and deleting " + deletes + " items");
        ItemBatches batches = new ItemBatches(client, QUEUE, QueueBenchmark::message);
        batches.put((long) deletes + LENGTH);
        batches.delete(deletes);
        head = deletes;
        // Loads the classes of a query, so that the next figure shows the tombstones alone.
        var _ = nanos(client, TAIL, head + LENGTH - 1);
        figures.put("first_head_ms", nanos(client, HEAD, head) / 1e6);
        compare("idle", client, () -> {}, figures);
        compare(
                "consumed",
                client,
                () -> {
                    client.put(PutItem.into(QUEUE, message(head + LENGTH)));
                    client.delete(DeleteItem.from(QUEUE, message(head++)));
                },
                figures);
    }

    private void compare(
            String phase, KvasirClient client, Runnable change, Map<String, Double> figures) {
        screen.err().println("querying the " + phase + " queue for " + seconds + " s");
        Histogram atHead = new Histogram(3);
        Histogram atTail = new Histogram(3);
        long start = System.nanoTime();
        do {
            // Each query follows a change, which followers may still be applying.
            change.run();
            atHead.recordValue(nanos(client, HEAD, head));
            change.run();
            atTail.recordValue(nanos(client, TAIL, head + LENGTH - 1));
        } while (secondsSince(start) < seconds);
        double headMs = atHead.getValueAtPercentile(50) / 1e6;
        double tailMs = atTail.getValueAtPercentile(50) / 1e6;
        figures.put(phase + "_head_p50_ms", headMs);
        figures.put(phase + "_tail_p50_ms", tailMs);
        figures.put(phase + "_head_ratio", headMs / tailMs);
    }

    private static long nanos(KvasirClient client, Query query, long expected) {
        long start = System.nanoTime();
        List<Item> items = client.query(query).items();
        long nanos = System.nanoTime() - start;
        if (!items.equals(List.of(message(expected)))) {
            throw new IllegalStateException(
                    "the query returned " + items + " instead of item " + expected);
        }
        return nanos;
    }

    private static Item message(long number) {
        return key(0).with("n", AttributeValue.of(number));
    }
}
