package io.kvasir.cli.option;

import io.kvasir.cli.option.PlaceholderOptions.Definitions;
import io.kvasir.cli.option.ValueText.Assignment;
import io.kvasir.cli.option.ValueUses.Role;
import io.kvasir.cli.option.ValueUses.Use;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.ConditionFailedException;
import io.kvasir.client.Expression;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.TableDescription;
import io.kvasir.client.WriteRequest;
import io.kvasir.model.expression.ExpressionKind;
import io.kvasir.model.expression.Path;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Options for a write's condition and client request token.
public final class Conditions {
    @Option(names = "--if-not-exists", description = "Write only if the item does not exist.")
    private boolean ifNotExists;

    @Option(names = "--if-exists", description = "Write only if the item exists.")
    private boolean ifExists;

    @Option(
            names = "--if",
            paramLabel = "ATTRIBUTE=VALUE",
            description = "Write only if the attribute has this value: JSON, or bare text.")
    private List<String> equal = List.of();

    @Option(
            names = "--condition",
            paramLabel = "EXPRESSION",
            description = "Write only if this condition expression is true.")
    private @Nullable String condition;

    @Option(
            names = "--token",
            paramLabel = "TEXT",
            description =
                    "Client request token: repeating the command with the same token"
                            + " within 10 minutes applies it only once.")
    private @Nullable String token;

    @Option(
            names = "--return-on-failure",
            description = "Print the current item if the condition fails.")
    private boolean returnOnFailure;

    @Mixin private SessionOption session;

    private final Screen screen;

    public Conditions(Screen screen) {
        this.screen = screen;
    }

    /// The types for a write's values, checked against the item that it would replace.
    ///
    /// @param item the item or its key
    public ValueTypes types(KvasirClient client, TableDescription table, Item item) {
        LinkedHashMap<String, AttributeValue> key = new LinkedHashMap<>(item.attributes());
        key.keySet().removeIf(name -> !table.keySchema().isKeyAttribute(name));
        return ValueTypes.of(screen, Optional.of(table))
                .checkedAgainst(Sample.ofItem(client, table.name(), new Item(key)));
    }

    /// The placeholders of the condition, and of an update's SET clauses.
    public Definitions placeholders(
            PlaceholderOptions options, ValueTypes types, List<String> setActions) {
        return options.typed(
                types,
                ExpressionKind.CONDITION,
                condition,
                setActions.stream().map(each -> "SET " + each).toList());
    }

    public <T extends WriteRequest<T>> T apply(
            T request, KeySchema schema, ValueTypes types, Definitions placeholders) {
        T write = request;
        String key = schema.partitionKey().name();
        if (ifNotExists) {
            write = write.onlyIfAbsent(key);
        }
        if (ifExists) {
            write = write.onlyIfExists(key);
        }
        for (String each : equal) {
            Assignment assignment = Assignment.parse(each);
            Use use = new Use(Path.of(assignment.name()), Role.COMPARED);
            AttributeValue value =
                    types.value("--if " + assignment.name(), assignment.value(), List.of(use));
            write = write.onlyIf(Expression.equalTo(assignment.name(), value));
        }
        if (condition != null) {
            write = write.onlyIf(placeholders.in(condition));
        }
        if (token != null) {
            write = write.token(token);
        }
        if (returnOnFailure) {
            write = write.returningItemOnConditionFailure();
        }
        return session.open().map(write::in).orElse(write);
    }

    /// Runs the write. If its condition fails, prints the current item returned with the failure.
    public <R> R write(Screen screen, Output output, Supplier<R> call) {
        try {
            return call.get();
        } catch (ConditionFailedException failed) {
            failed.item().ifPresent(item -> output.item(screen, item));
            throw failed;
        }
    }

    public SessionOption session() {
        return session;
    }
}
