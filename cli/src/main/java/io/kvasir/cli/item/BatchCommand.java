package io.kvasir.cli.item;

import io.kvasir.cli.option.CapacityOption;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.ConsistencyOptions;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.BatchGetResult;
import io.kvasir.client.BatchWrite;
import io.kvasir.client.BatchWriteResult;
import io.kvasir.client.KvasirClient;
import io.kvasir.model.Plural;
import io.kvasir.model.item.Item;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// The `item batch` command: independent puts and deletes, or gets.
@Command(
        name = "batch",
        description = {
            "Put, delete or get many items. Each action is independent; the batch is not atomic.",
            "The file holds a JSON list, such as",
            "[{\"put\": {\"table\": \"Songs\", \"item\": {\"id\": \"1\"}}},",
            " {\"delete\": {\"table\": \"Songs\", \"key\": {\"id\": \"2\"}}}], or",
            "[{\"get\": {\"table\": \"Songs\", \"key\": {\"id\": \"1\"}}}]"
        },
        mixinStandardHelpOptions = true)
public final class BatchCommand implements Callable<Integer> {
    private static final int STATUS_UNREAD = 1;

    private final Screen screen;
    @Mixin private Connection connection;
    @Mixin private Output output;
    @Mixin private ConsistencyOptions reading;
    @Mixin private CapacityOption consumption;

    @Parameters(
            index = "0",
            paramLabel = "FILE|-",
            description = "The actions, or - for standard input.")
    private String file;

    public BatchCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws IOException {
        TransactionDocument document = TransactionDocument.read(file);
        try (KvasirClient client = connection.open()) {
            int status = document.isRead() ? read(client, document) : write(client, document);
            reading.session().printToken(screen);
            return status;
        }
    }

    private int read(KvasirClient client, TransactionDocument document) {
        BatchGetResult found = client.batchGet(reading.apply(document.batchReads()));
        consumption.print(screen, found.info());
        for (List<Item> items : found.items().values()) {
            items.forEach(item -> output.item(screen, item));
        }
        found.unprocessed()
                .forEach(keys ->
                        screen.err()
                                .println(
                                        "not read: "
                                                + Plural.of(keys.keys().size(), "item")
                                                + " of "
                                                + keys.table()));
        return found.unprocessed().isEmpty() ? 0 : STATUS_UNREAD;
    }

    private int write(KvasirClient client, TransactionDocument document) {
        BatchWrite writes = document.batchWrites();
        BatchWrite batch = consumption.isWanted() ? writes.withExactCapacity() : writes;
        BatchWriteResult done =
                client.batchWrite(reading.session().open().map(batch::in).orElse(batch));
        consumption.print(screen, done.info());
        BatchFailures failures = new BatchFailures(screen);
        done.unprocessed().forEach(each -> failures.add(each.write().toString(), each.reason()));
        return failures.status();
    }
}
