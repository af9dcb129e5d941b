package io.kvasir.cli.bulk;

import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.client.BulkOperations;
import io.kvasir.client.KvasirClient;
import io.kvasir.proto.v1.BulkOperation;
import io.kvasir.runtime.json.Json;
import io.kvasir.runtime.json.JsonObject;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// The `bulk` command, which manages bulk updates, deletes and puts.
@Command(
        name = "bulk",
        description = "Change many items on the server: update, delete, list, describe, cancel.",
        subcommands = {BulkUpdateCommand.class, BulkDeleteCommand.class},
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class BulkCommand {
    private final Screen screen;

    public BulkCommand(Screen screen) {
        this.screen = screen;
    }

    @Command(
            name = "list",
            description = "List bulk updates, deletes and puts, newest first.",
            mixinStandardHelpOptions = true)
    int list(@Mixin Connection connection, @Mixin Output output) {
        return show(connection, output, BulkOperations::list);
    }

    @Command(
            name = "describe",
            description = "Show the state and progress of an operation.",
            mixinStandardHelpOptions = true)
    int describe(
            @Mixin Connection connection,
            @Mixin Output output,
            @Parameters(paramLabel = "ID") String id) {
        try (KvasirClient client = connection.open()) {
            printOne(screen, output, client.bulk().describe(id));
        }
        return 0;
    }

    @Command(
            name = "cancel",
            description = "Stop an operation after its current batch. Nothing is undone.",
            mixinStandardHelpOptions = true)
    int cancel(
            @Mixin Connection connection,
            @Mixin Output output,
            @Parameters(paramLabel = "ID") String id) {
        return show(connection, output, bulk -> List.of(bulk.cancel(id)));
    }

    private int show(
            Connection connection,
            Output output,
            Function<BulkOperations, List<BulkOperation>> call) {
        try (KvasirClient client = connection.open()) {
            print(screen, output, call.apply(client.bulk()));
        }
        return 0;
    }

    static void printOne(Screen screen, Output output, BulkOperation operation) {
        print(screen, output, List.of(operation));
        if (operation.hasRewind() && !output.isJson()) {
            RewindOutput.print(screen, operation);
        }
    }

    static void print(Screen screen, Output output, List<BulkOperation> operations) {
        if (output.isJson()) {
            operations.forEach(each -> screen.out().println(json(each, output).text()));
            return;
        }
        TextTable table =
                new TextTable(
                        List.of(
                                "id", "kind", "table", "state", "read", "changed", "skipped",
                                "failed"));
        for (BulkOperation each : operations) {
            table.row(
                    Stream.of(
                                    each.getId(),
                                    each.getDryRun()
                                            ? "dry run"
                                            : each.getKind()
                                                    .name()
                                                    .toLowerCase(Locale.ROOT)
                                                    .replace('_', ' '),
                                    each.getTable(),
                                    each.getState(),
                                    each.getReadItems(),
                                    each.getChangedItems(),
                                    each.getSkippedItems(),
                                    each.getFailedItems())
                            .map(Object::toString)
                            .toList());
        }
        // An id must stay whole, to be copied.
        screen.out().print(table.rendered(Integer.MAX_VALUE));
        operations.stream()
                .filter(each -> !each.getError().isEmpty())
                .forEach(each -> screen.warn(each.getId() + ": " + each.getError()));
        operations.stream()
                .filter(each -> !each.getFirstFailure().isEmpty())
                .forEach(each ->
                        screen.warn(
                                each.getId()
                                        + ": the first item that failed: "
                                        + each.getFirstFailure()));
    }

    private static Json json(BulkOperation operation, Output output) {
        JsonObject json =
                Json.object()
                        .put("id", operation.getId())
                        .put("kind", operation.getKind().name())
                        .put("table", operation.getTable())
                        .put("state", operation.getState().name())
                        .put("dryRun", operation.getDryRun())
                        .put("readItems", operation.getReadItems())
                        .put("changedItems", operation.getChangedItems())
                        .put("skippedItems", operation.getSkippedItems())
                        .put("failedItems", operation.getFailedItems())
                        .put("fraction", operation.getFraction())
                        .put("startTimeMs", operation.getStartTimeMs())
                        .put("endTimeMs", operation.getEndTimeMs())
                        .putIf(
                                operation.hasRewind(),
                                "rewind",
                                RewindOutput.json(operation.getRewind(), output))
                        .put("error", operation.getError());
        return operation.getKind() == BulkOperation.Kind.UPDATE
                ? json.put("firstFailure", operation.getFirstFailure())
                : json;
    }
}
