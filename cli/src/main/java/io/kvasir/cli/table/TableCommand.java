package io.kvasir.cli.table;

import io.kvasir.cli.backup.RecoveryCommand;
import io.kvasir.cli.bulk.RewindCommand;
import io.kvasir.cli.option.Confirmation;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.client.Expiry;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.TableDescription;
import io.kvasir.client.TableIndex;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.StreamChange;
import io.kvasir.model.table.StreamSettings;
import io.kvasir.model.table.StreamView;
import io.kvasir.model.table.TableChange;
import io.kvasir.runtime.json.Json;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `table` command, which creates, describes, updates and deletes tables.
@Command(
        name = "table",
        description =
                "Manage tables: create, describe, list, count, update, ttl, stream,"
                        + " recovery, rewind, replica, autoscale, hot-keys, truncate, delete.",
        subcommands = {
            RecoveryCommand.class,
            RewindCommand.class,
            ReplicaCommand.class,
            AutoscaleCommand.class,
            HotKeysCommand.class,
            CountCommand.class,
            TruncateCommand.class
        },
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class TableCommand {
    private static final Expiry NO_EXPIRY =
            new Expiry(Expiry.Status.DISABLED, Optional.empty(), false);

    private final Screen screen;

    public TableCommand(Screen screen) {
        this.screen = screen;
    }

    @Command(
            name = "create",
            description = "Create a table and wait until it is active.",
            mixinStandardHelpOptions = true)
    int create(
            @Mixin Connection connection,
            @Mixin Output output,
            @Parameters(paramLabel = "TABLE") String table,
            @Option(
                            names = {"-p", "--partition-key"},
                            required = true,
                            paramLabel = "NAME[:S|N|B]",
                            description = "The partition key and its type (default: S).")
                    String partitionKey,
            @Option(
                            names = {"-s", "--sort-key"},
                            paramLabel = "NAME[:S|N|B]",
                            description = "The sort key and its type (default: S).")
                    @Nullable String sortKey,
            @Option(
                            names = {"-i", "--index"},
                            paramLabel = "NAME=KEY[/KEY]",
                            description = {
                                "A global secondary index (GSI), such as by-mail=mail"
                                        + " or by-day=city/day:N. Separate the attributes of a"
                                        + " multi-attribute key with commas.",
                                "Without a partition key, as in by-day=/day:N, it is a"
                                        + " local secondary index (LSI)."
                            })
                    @Nullable List<String> indexes,
            @Option(
                            names = "--stream",
                            paramLabel = "VIEW",
                            description =
                                    "Enable a stream with this view type, as for `table"
                                            + " stream`.")
                    @Nullable StreamView view,
            @Option(
                            names = "--stream-retention",
                            paramLabel = "HOURS",
                            description = "How long the stream retains changes (default: 24).")
                    @Nullable Integer retentionHours) {
        Optional<StreamSettings> stream = StreamOptions.settings(view, retentionHours);
        List<TableIndex> wanted =
                indexes == null ? List.of() : indexes.stream().map(IndexArgument::parse).toList();
        KeySchema schema =
                new KeySchema(
                        KeyArgument.parse(partitionKey),
                        Optional.ofNullable(sortKey).map(KeyArgument::parse));
        try (KvasirClient client = connection.open()) {
            print(output, client.createTable(table, schema, wanted, stream));
        }
        return 0;
    }

    @Command(
            name = "describe",
            description =
                    "Show a table's key, state, indexes, streams, settings, tags, recovery and replicas.",
            mixinStandardHelpOptions = true)
    int describe(
            @Mixin Connection connection,
            @Mixin Output output,
            @Parameters(paramLabel = "TABLE") String table) {
        try (KvasirClient client = connection.open()) {
            printInFull(output, client, client.describeTable(table));
        }
        return 0;
    }

    @Command(
            name = "ttl",
            description = {
                "Enable or disable time to live (TTL) for a table.",
                "An item expires at the time in its TTL attribute, and is deleted"
                        + " within a minute."
            },
            mixinStandardHelpOptions = true)
    int expire(
            @Mixin Connection connection,
            @Mixin Output output,
            @Parameters(paramLabel = "TABLE") String table,
            @Parameters(
                            arity = "0..1",
                            paramLabel = "ATTRIBUTE",
                            description =
                                    "The attribute with the expiration time, in Unix"
                                            + " epoch seconds. Omit it to disable TTL.")
                    @Nullable String attribute,
            @Option(
                            names = "--return-expired",
                            description = "Return expired items until they are deleted.")
                    boolean returnsExpired) {
        try (KvasirClient client = connection.open()) {
            Expiry expiry =
                    client.updateExpiry(table, Optional.ofNullable(attribute), returnsExpired);
            print(output, client.describeTable(table), expiry, TableStatus.NONE, false);
        }
        return 0;
    }

    @Command(
            name = "stream",
            description = {
                "Enable or disable a table's change stream, which is ordered per item.",
                "Read it with `kvasir stream`, or through the DynamoDB Streams API (aws"
                        + " dynamodbstreams, Kinesis Client Library)."
            },
            mixinStandardHelpOptions = true)
    int stream(
            @Mixin Connection connection,
            @Mixin Output output,
            @Parameters(paramLabel = "TABLE") String table,
            @Parameters(
                            arity = "0..1",
                            paramLabel = "VIEW",
                            description =
                                    "The stream view type: ${COMPLETION-CANDIDATES}."
                                            + " Omit it to disable the stream.")
                    @Nullable StreamView view,
            @Option(
                            names = "--retention",
                            paramLabel = "HOURS",
                            description =
                                    "How long the stream retains changes, 1 to 720 (default:"
                                            + " 24).")
                    @Nullable Integer retentionHours) {
        try (KvasirClient client = connection.open()) {
            StreamChange change =
                    StreamOptions.change(client.describeTable(table), view, retentionHours);
            print(output, client.updateStream(table, change));
        }
        return 0;
    }

    @Command(
            name = "update",
            description = "Change the given table settings and keep the others.",
            mixinStandardHelpOptions = true)
    int update(
            @Mixin Connection connection,
            @Mixin Output output,
            @Parameters(paramLabel = "TABLE") String table,
            @Option(
                            names = "--deletion-protection",
                            arity = "1",
                            paramLabel = "true|false",
                            description = "Reject deletion of the table while this is true.")
                    @Nullable Boolean deletionProtection,
            @Option(
                            names = "--tag",
                            paramLabel = "KEY=VALUE",
                            description = "Add a tag, or replace the one with this key.")
                    @Nullable Map<String, String> tags,
            @Option(names = "--remove-tag", paramLabel = "KEY", description = "Remove a tag.")
                    @Nullable List<String> removedTags) {
        TableChange.Builder builder = TableChange.builder();
        Optional.ofNullable(deletionProtection).ifPresent(builder::deletionProtection);
        Optional.ofNullable(tags).ifPresent(builder::putTags);
        Optional.ofNullable(removedTags).ifPresent(builder::removeTags);
        TableChange change = builder.build();
        if (change.equals(TableChange.NONE)) {
            throw new InvalidArgumentException(
                    "nothing to change: pass a setting, such as --deletion-protection true");
        }
        try (KvasirClient client = connection.open()) {
            printInFull(output, client, client.updateTable(table, change));
        }
        return 0;
    }

    @Command(name = "list", description = "List all tables.", mixinStandardHelpOptions = true)
    int list(@Mixin Connection connection, @Mixin Output output) {
        try (KvasirClient client = connection.open()) {
            List<String> names = client.listTables();
            if (output.isJson()) {
                screen.out().println(Json.of(names).text());
            } else {
                names.forEach(screen.out()::println);
            }
        }
        return 0;
    }

    @Command(
            name = "delete",
            description = "Delete a table and all its items.",
            mixinStandardHelpOptions = true)
    int delete(
            @Mixin Connection connection,
            @Mixin Output output,
            @Mixin Confirmation confirmation,
            @Parameters(paramLabel = "TABLE") String table)
            throws IOException {
        try (KvasirClient client = connection.open()) {
            if (!confirmation.isGiven(screen, "Delete table " + table + " with all its items?")) {
                return 1;
            }
            print(output, client.deleteTable(table));
        }
        return 0;
    }

    private void printInFull(Output output, KvasirClient client, TableDescription table) {
        print(
                output,
                table,
                client.describeExpiry(table.name()),
                TableStatus.of(client, table, screen),
                true);
    }

    private void print(Output output, TableDescription table) {
        print(output, table, NO_EXPIRY, TableStatus.NONE, false);
    }

    /// @param withSettings whether the text lists all settings; JSON always does
    private void print(
            Output output,
            TableDescription table,
            Expiry expiry,
            TableStatus status,
            boolean withSettings) {
        table.warnings().forEach(screen::warn);
        if (output.isJson()) {
            screen.out().println(TableJson.of(table, expiry, status).text());
            return;
        }
        TextTable rows = new TextTable(List.of("table", table.name()));
        rows.row(List.of("state", table.state().name()));
        rows.row(List.of("partition key", shown(table.keySchema().partitionKey())));
        table.keySchema()
                .sortKey()
                .ifPresent(attribute -> rows.row(List.of("sort key", shown(attribute))));
        expiry.attribute()
                .ifPresent(attribute ->
                        rows.row(
                                List.of(
                                        "expires by",
                                        attribute
                                                + " ("
                                                + expiry.status().name().toLowerCase(Locale.ROOT)
                                                + (expiry.returnsExpired()
                                                        ? ", returned until deleted)"
                                                        : ")"))));
        for (TableIndex index : table.indexes()) {
            rows.row(
                    List.of(
                            "index " + index.name(),
                            IndexArgument.shown(index)
                                    + " ("
                                    + index.scope().name().toLowerCase(Locale.ROOT)
                                    + ", "
                                    + index.state().name().toLowerCase(Locale.ROOT)
                                    + ")"));
        }
        for (ChangeStream stream : table.streams()) {
            rows.row(List.of("stream", StreamOptions.shown(stream)));
        }
        if (withSettings) {
            SettingsOutput.addRows(rows, table);
        }
        status.addRows(rows);
        rows.row(List.of("created", table.createdAt().toString()));
        rows.row(List.of("id", table.id()));
        screen.out().print(rows.rendered(screen.columns()));
    }

    private static String shown(KeyAttribute attribute) {
        return attribute.name() + " (" + attribute.type() + ")";
    }
}
