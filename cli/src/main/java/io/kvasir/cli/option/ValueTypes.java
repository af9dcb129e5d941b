package io.kvasir.cli.option;

import io.kvasir.archive.json.JsonItems;
import io.kvasir.cli.option.ValueUses.Role;
import io.kvasir.cli.option.ValueUses.Use;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.AccessDeniedException;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.TableDescription;
import io.kvasir.client.TableIndex;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.Path;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.AttributeValue.ListValue;
import io.kvasir.model.item.AttributeValue.MapValue;
import io.kvasir.model.item.AttributeValue.NullValue;
import io.kvasir.model.item.AttributeValue.StringValue;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// A parser of the values that a command compares with a table's attributes, or assigns to them.
///
/// An argument has no type, and a wrong guess is dangerous: the number 10001 differs from every
/// string, so `id <> :keep` would select the item "10001" too. A value for a key of the table or of
/// an index therefore takes the key's type. Any other value is JSON or bare text, and draws a
/// warning if a sample of items has another type for the attribute.
public final class ValueTypes {
    private final Screen screen;
    private final Optional<TableDescription> table;
    private final StoredTypeCheck check;

    private ValueTypes(Screen screen, Optional<TableDescription> table, StoredTypeCheck check) {
        this.screen = screen;
        this.table = table;
        this.check = check;
    }

    /// @param table empty if its keys are unknown
    public static ValueTypes of(Screen screen, Optional<TableDescription> table) {
        return new ValueTypes(
                screen, table, new StoredTypeCheck(screen::warn, Sample.of(List.of()), false));
    }

    /// Empty if the user may not describe the table, which the command itself does not require.
    public static Optional<TableDescription> describeIfAllowed(KvasirClient client, String table) {
        try {
            return Optional.of(client.describeTable(table));
        } catch (AccessDeniedException e) {
            return Optional.empty();
        }
    }

    public ValueTypes checkedAgainst(Sample sample) {
        return new ValueTypes(screen, table, new StoredTypeCheck(screen::warn, sample, false));
    }

    /// Like [#checkedAgainst], and also warns if the sample cannot tell a type.
    public ValueTypes checkedBeforeDeleting(Sample sample, Consumer<String> warnings) {
        return new ValueTypes(screen, table, new StoredTypeCheck(warnings, sample, true));
    }

    /// The new value of a top-level attribute.
    public AttributeValue assigned(String attribute, String text) {
        return value(attribute, text, List.of(new Use(Path.of(attribute), Role.ASSIGNED)));
    }

    /// @param label the value's placeholder or option, for messages
    /// @throws InvalidArgumentException if the value cannot have the type of its key
    AttributeValue value(String label, String text, List<Use> uses) {
        List<AttributeValue> asKeys =
                uses.stream()
                        .flatMap(use ->
                                key(use.path())
                                        .map(key -> forKey(label, text, key, use.role()))
                                        .stream())
                        .distinct()
                        .toList();
        if (asKeys.size() > 1) {
            throw new InvalidArgumentException(
                    label + " is used with keys of different types; define one value for each");
        }
        ValueText parser = new ValueText(screen);
        AttributeValue value = asKeys.isEmpty() ? parser.value(label, text) : asKeys.getFirst();
        if (!asKeys.isEmpty() && jsonOrBare(text) instanceof AttributeValue.NumberValue) {
            parser.warnIfNormalized(label, text, value);
        }
        // Check index keys against the sample too. An item that was written before the index was
        // created can have another type for the attribute.
        uses.stream()
                .filter(use -> !isTableKey(use.path()))
                .forEach(use -> check.warnIfDifferent(label, text, value, use));
        return value;
    }

    private boolean isTableKey(Path path) {
        return !path.isNested()
                && table.filter(known -> known.keySchema().isKeyAttribute(path.head())).isPresent();
    }

    private Optional<KeyAttribute> key(Path path) {
        if (path.isNested() || table.isEmpty()) {
            return Optional.empty();
        }
        List<KeyAttribute> keys = new ArrayList<>(List.of(table.get().keySchema().partitionKey()));
        table.get().keySchema().sortKey().ifPresent(keys::add);
        for (TableIndex index : table.get().indexes()) {
            keys.addAll(index.partitionKey());
            keys.addAll(index.sortKey());
            index.vector().ifPresent(vector -> keys.addAll(vector.filters()));
        }
        return keys.stream().filter(key -> key.name().equals(path.head())).findFirst();
    }

    private AttributeValue forKey(String label, String text, KeyAttribute key, Role role) {
        try {
            return switch (jsonOrBare(text)) {
                case StringValue(String content) -> KeyText.ofType(key.name(), key.type(), content);
                case ListValue list when role == Role.CONTAINER ->
                        requireElements(list, key.type());
                case MapValue map when isTypedScalar(map) -> typed(map, key);
                case ListValue _, MapValue _ ->
                        throw new InvalidArgumentException(
                                "a key is never a list or a map; for this text, write a JSON string");
                // Pass null on, although the server rejects it for a key. That is better than
                // storing the text "null".
                case NullValue none when role == Role.ASSIGNED -> none;
                default -> KeyText.ofType(key.name(), key.type(), text);
            };
        } catch (InvalidArgumentException e) {
            throw new InvalidArgumentException(
                    "%s is '%s', but the key %s has type %s: %s"
                            .formatted(label, text, key.name(), key.type(), e.getMessage()));
        }
    }

    private static AttributeValue jsonOrBare(String text) {
        try {
            return JsonItems.readValue(text);
        } catch (InvalidArgumentException e) {
            return AttributeValue.of(text);
        }
    }

    private static boolean isTypedScalar(MapValue map) {
        return map.entries().size() == 1
                && List.of("S", "N", "B").contains(map.entries().firstEntry().getKey());
    }

    /// Parses a key's value in DynamoDB JSON, which states its own type. For a table's key that
    /// must be the declared type. For an index key it may differ, so that a command can select the
    /// items whose value is not a valid index key.
    private AttributeValue typed(MapValue map, KeyAttribute key) {
        AttributeValue value = JsonItems.typedValue(map);
        if (isTableKey(Path.of(key.name())) && !value.typeName().equals(key.type().name())) {
            throw new InvalidArgumentException("values of different types are never equal");
        }
        return value;
    }

    private static ListValue requireElements(ListValue list, KeyType type) {
        if (!list.elements().stream().allMatch(each -> each.typeName().equals(type.name()))) {
            throw new InvalidArgumentException("all elements of the list must have that type");
        }
        return list;
    }
}
