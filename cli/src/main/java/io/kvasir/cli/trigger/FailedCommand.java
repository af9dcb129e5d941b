package io.kvasir.cli.trigger;

import com.fasterxml.jackson.core.JsonGenerator;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.client.KvasirClient;
import io.kvasir.engines.trigger.FailedChange;
import io.kvasir.engines.trigger.FailedChanges;
import io.kvasir.model.Plural;
import io.kvasir.model.error.InvalidArgumentException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `stream failed` command, which lists dead-lettered changes and marks them for retry.
@Command(
        name = "failed",
        description = "List dead-lettered changes, oldest first.",
        mixinStandardHelpOptions = true)
public final class FailedCommand implements Callable<Integer> {
    private static final int SHOWN_MAX = 1000;

    private final Screen screen;
    @Mixin private Connection connection;
    @Mixin private Output output;

    @Parameters(paramLabel = "TABLE")
    private String table;

    @Option(
            names = "--group",
            required = true,
            paramLabel = "NAME",
            description = "An existing group.")
    private String group;

    @Option(
            names = "--retry",
            description = "Make `stream run` deliver them again; processed changes leave the list.")
    private boolean retry;

    public FailedCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() {
        try (KvasirClient client = connection.open()) {
            client.describeTable(table);
            FailedChanges changes = new FailedChanges(client, table, group);
            if (!changes.groupExists()) {
                throw new InvalidArgumentException(
                        "--group is '" + group + "'; table " + table + " has no such group");
            }
            List<FailedChange> first = changes.list(SHOWN_MAX);
            if (retry) {
                first.forEach(changes::markForRetry);
            }
            print(first);
        }
        return 0;
    }

    private void print(List<FailedChange> changes) {
        if (output.isJson()) {
            changes.forEach(
                    change -> screen.out().println(JsonItems.written(json -> write(json, change))));
            return;
        }
        if (!changes.isEmpty()) {
            TextTable rows = new TextTable(List.of("failed at", "change", "key", "reason"));
            changes.forEach(change ->
                    rows.row(
                            List.of(
                                    change.failedAt().toString(),
                                    change.kind(),
                                    JsonItems.write(change.key(), output.format()),
                                    change.reason())));
            screen.out().print(rows.rendered(screen.columns()));
        }
        screen.out()
                .printf(
                        "%s %s%n",
                        Plural.grouped(changes.size(), "change"),
                        retry ? "given back" : "set aside");
        if (changes.size() == SHOWN_MAX) {
            screen.out().println("There may be more.");
        }
    }

    private void write(JsonGenerator json, FailedChange change) throws IOException {
        json.writeStartObject();
        json.writeStringField("id", change.id());
        json.writeStringField("failedAt", change.failedAt().toString());
        json.writeStringField("change", change.kind());
        json.writeFieldName("key");
        JsonItems.writeItem(json, change.key(), output.format());
        json.writeStringField("reason", change.reason());
        json.writeEndObject();
    }
}
