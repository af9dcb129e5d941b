package io.kvasir.cli.bulk;

import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.BulkUpdate;
import io.kvasir.client.KvasirClient;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.BulkOperation;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The `bulk update` command.
@Command(
        name = "update",
        description = {
            "Update the items of a partition key, those that match a filter, or all items, each exactly once.",
            "The cluster does the work, and continues if this command ends. It creates no item."
        },
        mixinStandardHelpOptions = true)
public final class BulkUpdateCommand extends SelectingCommand {
    @Option(
            names = "--update",
            required = true,
            paramLabel = "EXPRESSION",
            description = "The update expression, such as 'SET currency = :c'.")
    private String update;

    public BulkUpdateCommand(Screen screen) {
        super(screen, "update");
    }

    @Override
    Optional<String> update() {
        if (update.isBlank()) {
            throw new InvalidArgumentException("--update must not be empty");
        }
        return Optional.of(update);
    }

    @Override
    BulkOperation start(KvasirClient client, Request request) {
        BulkUpdate selected =
                request.query()
                        .map(query -> BulkUpdate.of(query, request.update()))
                        .orElseGet(() ->
                                request.filter().isEmpty()
                                        ? BulkUpdate.allItems(request.table(), request.update())
                                        : BulkUpdate.matching(
                                                request.table(),
                                                request.filter(),
                                                request.update()));
        BulkUpdate job = selected.index(request.index()).maxWriteUnits(request.maxWriteUnits());
        return client.bulk().update(request.dryRun() ? job.dryRun() : job);
    }
}
