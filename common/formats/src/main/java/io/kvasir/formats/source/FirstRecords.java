package io.kvasir.formats.source;

import io.kvasir.archive.text.SourceRecord;
import io.kvasir.formats.source.FormatDetector.Detected;
import io.kvasir.formats.source.TableLayout.Column;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// The first records of an import source, which show the key that a new table needs.
public final class FirstRecords {
    static final FirstRecords NONE = new FirstRecords(List.of(), List.of(), Optional.empty());

    private static final int RECORDS_MAX = 1000;

    private final List<Column> columns;
    private final List<Item> items;

    /// Why the first invalid record is invalid.
    private final Optional<String> fault;

    private FirstRecords(List<Column> columns, List<Item> items, Optional<String> fault) {
        this.columns = columns;
        this.items = items;
        this.fault = fault;
    }

    /// @param head the records at the start of the input
    /// @param isWhole whether that is the entire input; otherwise its last record may be cut
    static FirstRecords of(Detected head, boolean isWhole) {
        List<SourceRecord> records = new ArrayList<>();
        List<String> faults = new ArrayList<>();
        try {
            for (var next = head.records().next();
                    next.isPresent() && records.size() < RECORDS_MAX;
                    next = head.records().next()) {
                records.add(next.get());
            }
            if (!isWhole && !records.isEmpty()) {
                records.removeLast();
            }
        } catch (IOException e) {
            if (isWhole) {
                faults.add(String.valueOf(e.getMessage()));
            }
        }
        List<Item> items = new ArrayList<>();
        for (SourceRecord record : records) {
            switch (record) {
                case SourceRecord.Good good -> items.add(good.item());
                case SourceRecord.Bad bad -> faults.add("line " + bad.line() + ": " + bad.reason());
            }
        }
        return new FirstRecords(head.columns(), items, faults.stream().findFirst());
    }

    boolean hasItem() {
        return !items.isEmpty();
    }

    /// The type of an attribute's column, or else the key type that most of its values have. S if
    /// the input does not tell.
    public KeyType keyType(String attribute) {
        List<String> declared =
                columns.stream()
                        .filter(column -> column.name().equals(attribute))
                        .map(column -> column.type().name())
                        .toList();
        List<String> found = types(attribute);
        // Of equal elements, `max` keeps the first.
        return Stream.of(KeyType.S, KeyType.N, KeyType.B)
                .max(
                        Comparator.<KeyType, Boolean>comparing(
                                        type -> declared.contains(type.name()))
                                .thenComparingInt(
                                        type -> Collections.frequency(found, type.name())))
                .orElseThrow();
    }

    /// Says why a table with these keys would reject all of the records, or all that have an
    /// index's key. Empty if it would not, or if there are no records.
    public Optional<String> whyUnfit(KeySchema schema, List<IndexDefinition> indexes) {
        if (items.isEmpty()) {
            return fault.map(reason -> "the input starts with no valid record (" + reason + ")");
        }
        List<KeyAttribute> keys = new ArrayList<>(List.of(schema.partitionKey()));
        schema.sortKey().ifPresent(keys::add);
        for (KeyAttribute key : keys) {
            if (types(key.name()).isEmpty()) {
                return Optional.of(
                        "the first records lack the key %s; the first has: %s"
                                .formatted(
                                        key.name(),
                                        Warnings.shown(
                                                String.join(
                                                        ", ",
                                                        items.getFirst().attributes().keySet()))));
            }
        }
        for (IndexDefinition index : indexes) {
            keys.addAll(index.partitionKey());
            keys.addAll(index.sortKey());
        }
        for (KeyAttribute key : keys) {
            List<String> found = types(key.name());
            // An index key is optional, so a null does not show that its type is wrong.
            Optional<String> other =
                    found.stream()
                            .filter(type ->
                                    schema.isKeyAttribute(key.name()) || !type.equals("NULL"))
                            .findFirst();
            if (other.isPresent() && !found.contains(key.type().name())) {
                return Optional.of(
                        "the key %s would have type %s, but it has type %s in the first records"
                                .formatted(key.name(), key.type(), other.get()));
            }
        }
        return Optional.empty();
    }

    private List<String> types(String attribute) {
        return items.stream()
                .map(item -> item.get(attribute))
                .filter(Objects::nonNull)
                .map(AttributeValue::typeName)
                .toList();
    }
}
