package io.kvasir.cli.option;

import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.InvalidRequestException;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.Scan;
import io.kvasir.client.TableNotFoundException;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.Operand;
import io.kvasir.model.expression.Path;
import io.kvasir.model.expression.UpdateAction;
import io.kvasir.model.expression.partiql.Statement;
import io.kvasir.model.item.AttributeValue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/// A parser of the values for the `?` placeholders of PartiQL statements, typed by [ValueTypes].
public final class StatementParameters {
    private final Screen screen;
    private final KvasirClient client;
    private final ConsistencyOptions reading;
    private final Map<String, ValueTypes> tables = new HashMap<>();

    public StatementParameters(Screen screen, KvasirClient client, ConsistencyOptions reading) {
        this.screen = screen;
        this.client = client;
        this.reading = reading;
    }

    /// An invalid statement or an unknown table is left for the server to report, because in a
    /// batch it fails only that statement.
    public List<AttributeValue> of(String statement, List<String> texts) {
        if (texts.isEmpty()) {
            return List.of();
        }
        // Parse the statement with a marker in place of each parameter, to find the attributes that
        // it is used with. No literal can equal a marker, because an argument cannot contain NUL.
        List<AttributeValue> markers =
                IntStream.range(0, texts.size())
                        .<AttributeValue>mapToObj(i -> AttributeValue.of("\0" + i))
                        .toList();
        ValueUses uses = new ValueUses(Map.of());
        ValueTypes types = typesIn(statement, markers, uses);
        return IntStream.range(0, texts.size())
                .mapToObj(i ->
                        types.value(
                                "--param",
                                texts.get(i),
                                uses.of(new Operand.Constant(markers.get(i)))))
                .toList();
    }

    /// Adds the statement's uses of the markers, and returns the types of its table.
    private ValueTypes typesIn(String text, List<AttributeValue> markers, ValueUses uses) {
        try {
            Statement statement = Statement.parseUnchecked(text, markers);
            add(statement, uses);
            return tables.computeIfAbsent(statement.table(), this::typesOf);
        } catch (InvalidArgumentException | InvalidRequestException | TableNotFoundException e) {
            return ValueTypes.of(screen, Optional.empty());
        }
    }

    private ValueTypes typesOf(String table) {
        return ValueTypes.of(screen, ValueTypes.describeIfAllowed(client, table))
                .checkedAgainst(
                        Sample.of(client, reading.apply(Scan.of(table)), Sample.ITEMS_USUAL));
    }

    private static void add(Statement statement, ValueUses uses) {
        switch (statement) {
            case Statement.Select select -> select.where().ifPresent(uses::add);
            case Statement.Exists exists -> add(exists.select(), uses);
            case Statement.Delete delete -> delete.where().ifPresent(uses::add);
            case Statement.Update update -> {
                update.actions().forEach(uses::add);
                update.where().ifPresent(uses::add);
            }
            case Statement.Insert insert ->
                    insert.item()
                            .attributes()
                            .forEach((name, value) ->
                                    uses.add(
                                            new UpdateAction.Set(
                                                    Path.of(name), new Operand.Constant(value))));
        }
    }
}
