package io.kvasir.cli.option;

import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.formats.csv.Cells;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Decimal;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/// A parser of keys and items in command-line arguments. Key attributes take their types from the
/// table's schema, so `id=7` needs no quotes if `id` is a string.
public final class KeyText {
    private final KeySchema schema;
    private final Screen screen;
    private final ValueText parser;

    public KeyText(KeySchema schema, Screen screen) {
        this.schema = schema;
        this.screen = screen;
        this.parser = new ValueText(screen);
    }

    /// Parses an item or key: one JSON document, or `name=value` pairs whose non-key values are
    /// JSON or bare text.
    ///
    /// @throws InvalidArgumentException if the arguments are in neither form, or lack a key
    ///   attribute
    public Item item(List<String> words) {
        return item(words, parser::value);
    }

    /// @param others parses the value of a non-key attribute, given its name and text
    public Item item(List<String> words, BiFunction<String, String, AttributeValue> others) {
        if (words.size() == 1 && words.getFirst().stripLeading().startsWith("{")) {
            return requireKey(JsonItems.read(words.getFirst(), JsonFormat.AUTO));
        }
        LinkedHashMap<String, AttributeValue> attributes = new LinkedHashMap<>();
        parser.assignments(words)
                .forEach((name, text) ->
                        attributes.put(
                                name,
                                schema.isKeyAttribute(name)
                                        ? keyValue(name, text)
                                        : others.apply(name, text)));
        return requireKey(new Item(attributes));
    }

    /// Checks that an item has all key attributes. The server would check too, but with DynamoDB's
    /// error text, which does not name the table's key.
    private Item requireKey(Item item) {
        List<String> key =
                Stream.concat(Stream.of(schema.partitionKey()), schema.sortKey().stream())
                        .map(KeyAttribute::name)
                        .toList();
        for (String name : key) {
            if (item.get(name) == null) {
                String hint =
                        item.attributes().keySet().stream()
                                .filter(name::equalsIgnoreCase)
                                .findFirst()
                                .map(given -> " (found '" + given + "'; names are case-sensitive)")
                                .orElse("");
                throw new InvalidArgumentException(
                        "the key attribute %s is missing%s; the table's key is %s"
                                .formatted(name, hint, String.join(" and ", key)));
            }
        }
        return item;
    }

    /// A key: as for `item`, or the bare values of the partition key and the sort key, in that
    /// order.
    ///
    /// @throws InvalidArgumentException if the arguments are in none of these forms
    public Item key(List<String> words) {
        boolean isBare =
                words.size() == (schema.sortKey().isPresent() ? 2 : 1)
                        && words.stream()
                                .noneMatch(word ->
                                        word.contains("=") || word.stripLeading().startsWith("{"));
        if (!isBare) {
            return item(words);
        }
        Item key = Item.of(schema.partitionKey().name(), partitionKey(words.getFirst()));
        return schema.sortKey()
                .map(sort -> key.with(sort.name(), sortKey(words.getLast())))
                .orElse(key);
    }

    /// The partition key's value, given bare or as `name=value`.
    public AttributeValue partitionKey(String word) {
        KeyAttribute attribute = schema.partitionKey();
        String prefix = attribute.name() + "=";
        if (word.startsWith(prefix)) {
            return ofType(attribute, word.substring(prefix.length()));
        }
        if (word.regionMatches(true, 0, prefix, 0, prefix.length())) {
            // Only a warning, because this is also a valid bare value.
            screen.warn(
                    "all of '%s' is taken as the value; the partition key is %s (case-sensitive)"
                            .formatted(word, attribute.name()));
        }
        return ofType(attribute, word);
    }

    /// A value of the sort key.
    ///
    /// @throws InvalidArgumentException if the table has no sort key
    public AttributeValue sortKey(String text) {
        return ofType(sortKeyAttribute(), text);
    }

    public KeyAttribute sortKeyAttribute() {
        return schema.sortKey()
                .orElseThrow(() -> new InvalidArgumentException("the table has no sort key"));
    }

    private AttributeValue keyValue(String name, String text) {
        return schema.partitionKey().name().equals(name)
                ? ofType(schema.partitionKey(), text)
                : sortKey(text);
    }

    private AttributeValue ofType(KeyAttribute attribute, String text) {
        AttributeValue value = ofType(attribute.name(), attribute.type(), text);
        parser.warnIfNormalized(attribute.name(), text, value);
        return value;
    }

    /// Parses text as a key type; binary values are Base64.
    ///
    /// @throws InvalidArgumentException if the text is not a valid number, or not Base64
    public static AttributeValue ofType(String name, KeyType type, String text) {
        return switch (type) {
            case S -> AttributeValue.of(text);
            case N -> AttributeValue.of(Decimal.parse(text.strip()));
            case B -> Cells.base64(name, text);
        };
    }
}
