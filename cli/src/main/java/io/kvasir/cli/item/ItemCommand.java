package io.kvasir.cli.item;

import io.kvasir.cli.option.CapacityOption;
import io.kvasir.cli.option.Conditions;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.ConsistencyOptions;
import io.kvasir.cli.option.KeyText;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.option.PlaceholderOptions;
import io.kvasir.cli.option.PlaceholderOptions.Definitions;
import io.kvasir.cli.option.ValueTypes;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.DeleteItem;
import io.kvasir.client.GetItem;
import io.kvasir.client.GetResult;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.ReturnValues;
import io.kvasir.client.TableDescription;
import io.kvasir.client.WriteRequest;
import io.kvasir.client.WriteResult;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `item` command, which reads and writes items.
@Command(
        name = "item",
        description =
                "Read and write items: put, get, delete, update, query, scan, search, batch,"
                        + " transact.",
        subcommands = {
            UpdateCommand.class,
            QueryCommand.class,
            ScanCommand.class,
            SearchCommand.class,
            BatchCommand.class,
            TransactCommand.class
        },
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class ItemCommand {
    /// The exit status of `get` if the item does not exist.
    private static final int STATUS_NO_ITEM = 1;

    private static final String STANDARD_INPUT = "-";

    private final Screen screen;

    public ItemCommand(Screen screen) {
        this.screen = screen;
    }

    @Command(
            name = "put",
            description = "Create or replace an item.",
            mixinStandardHelpOptions = true)
    int put(
            @Mixin Connection connection,
            @Mixin Output output,
            @Mixin Conditions conditions,
            @Mixin PlaceholderOptions placeholders,
            @Mixin CapacityOption consumption,
            @Option(names = "--return-old", description = "Print the previous item.")
                    boolean returnOld,
            @Parameters(index = "0", paramLabel = "TABLE") String table,
            @Parameters(
                            index = "1..*",
                            arity = "1..*",
                            paramLabel = "ITEM",
                            description =
                                    "One JSON document (plain or DynamoDB JSON),"
                                            + " NAME=VALUE pairs, or - for a document on standard"
                                            + " input. Quote JSON for the shell:"
                                            + " 'Tags=[\"a\",\"b\"]'.")
                    List<String> words)
            throws IOException {
        try (KvasirClient client = connection.open()) {
            TableDescription description = client.describeTable(table);
            KeySchema schema = description.keySchema();
            Item given =
                    new KeyText(schema, screen)
                            .item(
                                    orInput(words),
                                    ValueTypes.of(screen, Optional.of(description))::assigned);
            ValueTypes types = conditions.types(client, description, given);
            PutItem item = PutItem.into(table, given);
            item = consumption.isWanted() ? item.exactCapacity() : item;
            Definitions defined = conditions.placeholders(placeholders, types, List.of());
            PutItem put = returningOld(conditions.apply(item, schema, types, defined), returnOld);
            print(output, consumption, conditions.write(screen, output, () -> client.put(put)));
            conditions.session().printToken(screen);
        }
        return 0;
    }

    @Command(
            name = "get",
            description = "Get an item by its key; exit status 1 if it does not exist.",
            mixinStandardHelpOptions = true)
    int get(
            @Mixin Connection connection,
            @Mixin Output output,
            @Mixin ConsistencyOptions reading,
            @Mixin PlaceholderOptions placeholders,
            @Mixin CapacityOption consumption,
            @Option(
                            names = "--projection",
                            paramLabel = "EXPRESSION",
                            description = "Show only these document paths, such as \"a.b, l[0]\".")
                    @Nullable String projection,
            @Option(
                            names = "--attributes",
                            split = ",",
                            paramLabel = "NAME",
                            description = "Show only these attributes.")
                    @Nullable List<String> attributes,
            @Parameters(index = "0", paramLabel = "TABLE") String table,
            @Parameters(
                            index = "1..*",
                            arity = "1..*",
                            paramLabel = "KEY",
                            description =
                                    "NAME=VALUE pairs, the key's bare values, or one"
                                            + " JSON document.")
                    List<String> key) {
        try (KvasirClient client = connection.open()) {
            KeySchema schema = client.describeTable(table).keySchema();
            GetItem get = reading.apply(GetItem.from(table, new KeyText(schema, screen).key(key)));
            if (attributes != null) {
                get = get.attributes(attributes.toArray(String[]::new));
            }
            if (projection != null) {
                get = get.projection(placeholders.namesOnly().in(projection));
            }
            GetResult result = client.get(get);
            consumption.print(screen, result.info());
            reading.session().printToken(screen);
            if (result.item().isEmpty()) {
                screen.err().println("no such item" + Output.staleness(result.info()));
                return STATUS_NO_ITEM;
            }
            output.item(screen, result.item().get());
        }
        return 0;
    }

    @Command(
            name = "delete",
            description = "Delete an item; succeeds even if it does not exist.",
            mixinStandardHelpOptions = true)
    int delete(
            @Mixin Connection connection,
            @Mixin Output output,
            @Mixin Conditions conditions,
            @Mixin PlaceholderOptions placeholders,
            @Mixin CapacityOption consumption,
            @Option(names = "--return-old", description = "Print the previous item.")
                    boolean returnOld,
            @Parameters(index = "0", paramLabel = "TABLE") String table,
            @Parameters(index = "1..*", arity = "1..*", paramLabel = "KEY") List<String> key) {
        try (KvasirClient client = connection.open()) {
            TableDescription description = client.describeTable(table);
            KeySchema schema = description.keySchema();
            Item given = new KeyText(schema, screen).key(key);
            ValueTypes types = conditions.types(client, description, given);
            DeleteItem item = DeleteItem.from(table, given);
            item = consumption.isWanted() ? item.exactCapacity() : item;
            Definitions defined = conditions.placeholders(placeholders, types, List.of());
            DeleteItem delete =
                    returningOld(conditions.apply(item, schema, types, defined), returnOld);
            print(
                    output,
                    consumption,
                    conditions.write(screen, output, () -> client.delete(delete)));
            conditions.session().printToken(screen);
        }
        return 0;
    }

    private static <T extends WriteRequest<T>> T returningOld(T request, boolean returnOld) {
        return returnOld ? request.returning(ReturnValues.ALL_OLD) : request;
    }

    private void print(Output output, CapacityOption consumption, WriteResult result) {
        consumption.print(screen, result.info());
        result.attributes().ifPresent(item -> output.item(screen, item));
    }

    private static List<String> orInput(List<String> words) throws IOException {
        return words.equals(List.of(STANDARD_INPUT))
                ? List.of(TextInput.read(STANDARD_INPUT))
                : words;
    }
}
