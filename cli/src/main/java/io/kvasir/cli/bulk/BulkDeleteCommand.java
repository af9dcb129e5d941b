package io.kvasir.cli.bulk;

import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.BulkDelete;
import io.kvasir.client.KvasirClient;
import io.kvasir.proto.v1.BulkOperation;
import java.util.Optional;
import picocli.CommandLine.Command;

/// The `bulk delete` command.
@Command(
        name = "delete",
        description = {
            "Delete a partition key, a range of its sort keys, the items that match a filter, or all items.",
            "The cluster does the work, and continues if this command ends."
        },
        mixinStandardHelpOptions = true)
public final class BulkDeleteCommand extends SelectingCommand {
    public BulkDeleteCommand(Screen screen) {
        super(screen, "delete");
    }

    @Override
    Optional<String> update() {
        return Optional.empty();
    }

    @Override
    BulkOperation start(KvasirClient client, Request request) {
        BulkDelete selected =
                request.query()
                        .map(BulkDelete::of)
                        .orElseGet(() ->
                                request.filter().isEmpty()
                                        ? BulkDelete.allItems(request.table())
                                        : BulkDelete.matching(request.table(), request.filter()));
        BulkDelete job = selected.index(request.index()).maxWriteUnits(request.maxWriteUnits());
        return client.bulk().delete(request.dryRun() ? job.dryRun() : job);
    }
}
