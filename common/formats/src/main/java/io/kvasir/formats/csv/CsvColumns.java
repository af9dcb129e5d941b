package io.kvasir.formats.csv;

import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The columns of a CSV export: the key, then all other attributes by name. Every item is passed to
/// `add` first, which picks the simplest type that holds each column's values exactly.
public final class CsvColumns {
    /// Excel's limit.
    private static final int COLUMNS_MAX = 16_384;

    /// With quotes and type suffixes, the header has to fit in the first MiB that import inspects.
    private static final int NAME_BYTES_MAX = 256 * 1024;

    private final char separator;
    private final List<KeyAttribute> indexKeys;
    private final Map<String, Column> keys = new LinkedHashMap<>();
    private final Map<String, Column> others = new TreeMap<>();
    private long nameBytes;

    private static final class Column {
        private final String name;
        private ColumnType type;

        /// Whether the header declares the type. Import unescapes only such columns.
        private boolean isDeclared;

        Column(String name, ColumnType type) {
            this.name = name;
            this.type = type;
        }
    }

    /// @param indexKeys the key attributes of the table's indexes, whose types import would assume
    public CsvColumns(KeySchema schema, Collection<KeyAttribute> indexKeys, char separator) {
        this.separator = separator;
        this.indexKeys = List.copyOf(indexKeys);
        addKey(schema.partitionKey());
        schema.sortKey().ifPresent(this::addKey);
    }

    private void addKey(KeyAttribute key) {
        keys.put(key.name(), column(key.name(), ColumnType.valueOf(key.type().name())));
    }

    /// @throws InvalidArgumentException if the items have too many distinct attribute names
    public void add(Item item) {
        item.attributes()
                .forEach((name, value) -> {
                    ColumnType type = typeOf(value);
                    @Nullable Column key = keys.get(name);
                    Column column =
                            key != null
                                    ? key
                                    : others.computeIfAbsent(name, _ -> column(name, type));
                    if (column.type != type) {
                        boolean isPlain = isPlainJson(column.type) && isPlainJson(type);
                        column.type = isPlain ? ColumnType.JSON : ColumnType.DYNAMODB;
                    }
                    column.isDeclared |=
                            !(value instanceof AttributeValue.StringValue(String text))
                                    || text.isEmpty()
                                    || ConsoleCells.hasTypedMember(text)
                                    || needsEscape(text);
                });
    }

    private Column column(String name, ColumnType type) {
        nameBytes += name.getBytes(StandardCharsets.UTF_8).length;
        if (keys.size() + others.size() >= COLUMNS_MAX || nameBytes > NAME_BYTES_MAX) {
            throw new InvalidArgumentException(
                    "the table has too many attribute names for CSV: the limit is %d names of %d bytes in all; export to a .jsonl file"
                            .formatted(COLUMNS_MAX, NAME_BYTES_MAX));
        }
        Column column = new Column(name, type);
        column.isDeclared =
                type != ColumnType.S
                        || needsEscape(name)
                        || Cells.isPadded(name)
                        || ColumnType.declaredBy(name).isPresent()
                        || indexKeys.stream()
                                .anyMatch(key ->
                                        key.name().equals(name)
                                                && !key.type().name().equals(type.name()));
        return column;
    }

    private boolean needsEscape(String text) {
        return !Cells.escaped(text, separator).equals(text);
    }

    private static ColumnType typeOf(AttributeValue value) {
        return switch (value) {
            case AttributeValue.StringValue _ -> ColumnType.S;
            case AttributeValue.NumberValue _ -> ColumnType.N;
            case AttributeValue.BinaryValue _ -> ColumnType.B;
            case AttributeValue.BoolValue _, AttributeValue.NullValue _ -> ColumnType.JSON;
            case AttributeValue.ListValue list -> typeOfDocument(list.elements());
            case AttributeValue.MapValue map -> typeOfDocument(map.entries().values());
            case AttributeValue.StringSet _,
                    AttributeValue.NumberSet _,
                    AttributeValue.BinarySet _ ->
                    ColumnType.DYNAMODB;
        };
    }

    private static ColumnType typeOfDocument(Collection<AttributeValue> members) {
        return members.stream().allMatch(member -> isPlainJson(typeOf(member)))
                ? ColumnType.JSON
                : ColumnType.DYNAMODB;
    }

    private static boolean isPlainJson(ColumnType type) {
        return type != ColumnType.B && type != ColumnType.DYNAMODB;
    }

    /// The header row, with its line break.
    public String header() {
        StringJoiner row = newRow();
        for (Column column : columns()) {
            row.add(cell(column.name + (column.isDeclared ? column.type.suffix() : "")));
        }
        return row.toString();
    }

    /// The row of an item that was added, with its line break. An absent attribute is an empty
    /// cell.
    public String row(Item item) {
        StringJoiner row = newRow();
        for (Column column : columns()) {
            @Nullable AttributeValue value = item.get(column.name);
            row.add(value == null ? "" : cell(column.type, value));
        }
        return row.toString();
    }

    private StringJoiner newRow() {
        return new StringJoiner(String.valueOf(separator), "", "\r\n");
    }

    private List<Column> columns() {
        List<Column> columns = new ArrayList<>(keys.values());
        columns.addAll(others.values());
        return columns;
    }

    private String cell(ColumnType type, AttributeValue value) {
        if (type == ColumnType.DYNAMODB) {
            return cell(json(value, JsonFormat.DYNAMODB));
        }
        return switch (value) {
            // A negative number is a constant, not a formula.
            case AttributeValue.NumberValue number -> number.value().toString();
            case AttributeValue.BinaryValue binary ->
                    cell(Base64.getEncoder().encodeToString(binary.value().array()));
            case AttributeValue.StringValue text when type == ColumnType.S -> cell(text.value());
            default -> cell(json(value, JsonFormat.PLAIN));
        };
    }

    private String cell(String text) {
        // A file of one column has no separator in it, so import reads it as comma-separated.
        String escaped = Cells.escaped(text, keys.size() + others.size() == 1 ? ',' : separator);
        return Cells.needsQuotes(escaped) ? Cells.quoted(escaped) : escaped;
    }

    private static String json(AttributeValue value, JsonFormat format) {
        return JsonItems.written(json -> JsonItems.writeValue(json, value, format));
    }
}
