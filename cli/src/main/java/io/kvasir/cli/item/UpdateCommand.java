package io.kvasir.cli.item;

import io.kvasir.cli.option.CapacityOption;
import io.kvasir.cli.option.Conditions;
import io.kvasir.cli.option.Connection;
import io.kvasir.cli.option.KeyText;
import io.kvasir.cli.option.Output;
import io.kvasir.cli.option.PlaceholderOptions;
import io.kvasir.cli.option.PlaceholderOptions.Definitions;
import io.kvasir.cli.option.ValueText;
import io.kvasir.cli.option.ValueTypes;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.ReturnValues;
import io.kvasir.client.TableDescription;
import io.kvasir.client.UpdateItem;
import io.kvasir.client.UpdateItem.Clause;
import io.kvasir.client.WriteResult;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `item update` command.
@Command(
        name = "update",
        description = "Update an item, or create it if it does not exist.",
        mixinStandardHelpOptions = true)
public final class UpdateCommand implements Callable<Integer> {
    private final Screen screen;
    @Mixin private Connection connection;
    @Mixin private Output output;
    @Mixin private Conditions conditions;
    @Mixin private PlaceholderOptions placeholders;
    @Mixin private CapacityOption consumption;

    @Option(
            names = "--set",
            paramLabel = "ATTRIBUTE=VALUE",
            description = "Set a whole attribute: JSON, or bare text.")
    private List<String> set = List.of();

    @Option(names = "--remove", paramLabel = "ATTRIBUTE", description = "Remove an attribute.")
    private List<String> remove = List.of();

    @Option(
            names = "--add",
            paramLabel = "ATTRIBUTE=NUMBER",
            description =
                    "Add to a number (an absent one counts as 0), or add elements to a"
                            + " set: a JSON list, or a set in DynamoDB JSON.")
    private List<String> add = List.of();

    @Option(
            names = "--delete",
            paramLabel = "ATTRIBUTE=SET",
            description = "Delete elements from a set: a JSON list, or a set in DynamoDB JSON.")
    private List<String> delete = List.of();

    @Option(
            names = "--set-expression",
            paramLabel = "ACTIONS",
            description =
                    "SET actions of an update expression, without the keyword, such as"
                            + " \"n = if_not_exists(n, :z) + :one\".")
    private List<String> setExpressions = List.of();

    @Option(
            names = "--return",
            paramLabel = "VALUES",
            defaultValue = "NONE",
            description = "Print attributes: ${COMPLETION-CANDIDATES} (default: NONE).")
    private ReturnValues returnValues;

    @Parameters(index = "0", paramLabel = "TABLE")
    private String table;

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "KEY")
    private List<String> key;

    public UpdateCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() {
        try (KvasirClient client = connection.open()) {
            TableDescription description = client.describeTable(table);
            KeySchema schema = description.keySchema();
            Item given = new KeyText(schema, screen).key(key);
            ValueTypes types = conditions.types(client, description, given);
            Definitions defined = conditions.placeholders(placeholders, types, setExpressions);
            UpdateItem update = UpdateItem.in(table, given);
            ValueText parser = new ValueText(screen);
            for (var each : parser.assignments(set).entrySet()) {
                update = update.set(each.getKey(), types.assigned(each.getKey(), each.getValue()));
            }
            for (String actions : setExpressions) {
                update = update.with(Clause.SET, defined.in(actions));
            }
            for (String attribute : remove) {
                update = update.remove(attribute);
            }
            for (var each : parser.assignments(add).entrySet()) {
                update =
                        update.add(
                                each.getKey(),
                                SetText.orValue(parser.value(each.getKey(), each.getValue())));
            }
            for (var each : parser.assignments(delete).entrySet()) {
                update =
                        update.deleteElements(
                                each.getKey(),
                                SetText.orValue(parser.value(each.getKey(), each.getValue())));
            }
            update = consumption.isWanted() ? update.exactCapacity() : update;
            UpdateItem whole =
                    conditions.apply(update, schema, types, defined).returning(returnValues);
            WriteResult written = conditions.write(screen, output, () -> client.update(whole));
            consumption.print(screen, written.info());
            written.attributes().ifPresent(item -> output.item(screen, item));
            conditions.session().printToken(screen);
        }
        return 0;
    }
}
