package io.kvasir.cli.table;

import io.kvasir.cli.option.Confirmation;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.terminal.ProgressDisplay;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.BatchWrite;
import io.kvasir.client.BatchWrite.Write;
import io.kvasir.client.BatchWriteResult.Unprocessed;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.Scan;
import io.kvasir.model.Plural;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// The `table truncate` command, which deletes all items but keeps the table.
@Command(
        name = "truncate",
        description = {
            "Delete all items of a table, but keep its key, indexes and settings.",
            "Items written concurrently may or may not be deleted."
        },
        mixinStandardHelpOptions = true)
public final class TruncateCommand implements Callable<Integer> {
    private static final int SEGMENTS = 4;
    private static final int ATTEMPTS_MAX = 10;

    private final Screen screen;
    @Mixin private Connection connection;
    @Mixin private Confirmation confirmation;

    @Parameters(paramLabel = "TABLE")
    private String table;

    public TruncateCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        AtomicLong deleted = new AtomicLong();
        long start = System.nanoTime();
        try (KvasirClient client = connection.open()) {
            KeySchema schema = client.describeTable(table).keySchema();
            if (!confirmation.isGiven(screen, "Delete all items of table " + table + "?")) {
                return 1;
            }
            String[] keys =
                    Stream.concat(Stream.of(schema.partitionKey()), schema.sortKey().stream())
                            .map(KeyAttribute::name)
                            .toArray(String[]::new);
            Scan scan = Scan.of(table).attributes(keys).strong();
            ProgressDisplay.during(
                    screen,
                    () -> CountCommand.progress(deleted.get(), start),
                    () -> {
                        client.scan(
                                scan,
                                SEGMENTS,
                                SEGMENTS,
                                page -> {
                                    delete(client, page.items());
                                    deleted.addAndGet(page.items().size());
                                });
                        return deleted;
                    });
        }
        screen.out().println("deleted " + Plural.of(deleted.get(), "item") + " of " + table);
        return 0;
    }

    private void delete(KvasirClient client, List<Item> keys) {
        List<? extends Write> left =
                keys.stream().map(key -> new BatchWrite.Delete(table, key)).toList();
        for (int attempt = 1; !left.isEmpty(); attempt++) {
            List<Unprocessed> unprocessed = client.batchWrite(BatchWrite.of(left)).unprocessed();
            if (!unprocessed.isEmpty() && attempt == ATTEMPTS_MAX) {
                throw unprocessed.getFirst().reason();
            }
            left = unprocessed.stream().map(Unprocessed::write).toList();
        }
    }
}
