package io.kvasir.formats.source;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.AttributeValue.ListValue;
import io.kvasir.model.item.AttributeValue.MapValue;
import io.kvasir.model.item.AttributeValue.StringValue;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.TableName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A table of a NoSQL Workbench model.
///
/// @param indexes its global secondary indexes
/// @param samples the table's sample items and those of its facets
/// @param unapplied the names of settings that an import does not apply
public record WorkbenchTable(
        String name,
        KeySchema schema,
        List<IndexDefinition> indexes,
        List<Sample> samples,
        List<String> unapplied) {
    private static final String KEYS = "KeyAttributes";
    private static final String INDEXES = "GlobalSecondaryIndexes";
    private static final String NON_KEYS = "NonKeyAttributes";

    /// Members that are applied, or that only Workbench's editor uses.
    private static final Set<String> HANDLED =
            Set.of("TableName", KEYS, INDEXES, NON_KEYS, "DataAccess", "SampleDataFormats");

    /// @param text an item in DynamoDB's typed JSON
    public record Sample(long line, String text) {}

    public WorkbenchTable {
        indexes = List.copyOf(indexes);
        samples = List.copyOf(samples);
        unapplied = List.copyOf(unapplied);
    }

    /// @param definition the table's members other than its sample data
    /// @throws InvalidArgumentException if the name, key or an index is missing or malformed
    static WorkbenchTable of(Map<String, AttributeValue> definition, List<Sample> samples) {
        String name = new TableName(text(definition, "TableName")).value();
        Map<String, AttributeValue> keys = object(definition.get(KEYS), KEYS);
        List<KeyAttribute> partition = attributes(keys, "PartitionKey");
        List<KeyAttribute> sort = attributes(keys, "SortKey");
        if (partition.size() != 1 || sort.size() > 1) {
            throw new InvalidArgumentException(
                    "a table needs one PartitionKey and at most one SortKey");
        }
        return new WorkbenchTable(
                name,
                new KeySchema(partition.getFirst(), sort.stream().findFirst()),
                elements(definition.get(INDEXES)).stream()
                        .map(index -> index(object(index, INDEXES)))
                        .toList(),
                samples,
                definition.keySet().stream().filter(member -> !HANDLED.contains(member)).toList());
    }

    private static IndexDefinition index(Map<String, AttributeValue> index) {
        Map<String, AttributeValue> keys = object(index.get(KEYS), KEYS);
        Map<String, AttributeValue> projection =
                index.containsKey("Projection")
                        ? object(index.get("Projection"), "Projection")
                        : Map.of("ProjectionType", AttributeValue.of("ALL"));
        String type = text(projection, "ProjectionType");
        if (!List.of("ALL", "KEYS_ONLY", "INCLUDE").contains(type)) {
            throw new InvalidArgumentException(
                    "ProjectionType is "
                            + Warnings.shown(type)
                            + "; it must be ALL, KEYS_ONLY or INCLUDE");
        }
        return new IndexDefinition(
                text(index, "IndexName"),
                attributes(keys, "PartitionKey"),
                attributes(keys, "SortKey"),
                type.equals("ALL"),
                type.equals("INCLUDE")
                        ? elements(projection.get(NON_KEYS)).stream()
                                .map(each -> text(Map.of(NON_KEYS, each), NON_KEYS))
                                .toList()
                        : List.of());
    }

    private static List<KeyAttribute> attributes(Map<String, AttributeValue> keys, String role) {
        for (String member : keys.keySet()) {
            if (!member.equals("PartitionKey") && !member.equals("SortKey")) {
                throw new InvalidArgumentException(
                        KEYS + " has the unknown member " + Warnings.shown(member));
            }
        }
        List<KeyAttribute> attributes = new ArrayList<>();
        for (AttributeValue each : elements(keys.get(role))) {
            Map<String, AttributeValue> key = object(each, role);
            String name = text(key, "AttributeName");
            String type = text(key, "AttributeType");
            if (!List.of("S", "N", "B").contains(type)) {
                throw new InvalidArgumentException(
                        "the type of key %s is %s; it must be S, N or B"
                                .formatted(name, Warnings.shown(type)));
            }
            attributes.add(new KeyAttribute(name, KeyType.valueOf(type)));
        }
        return attributes;
    }

    /// A single value counts as a list of one.
    private static List<AttributeValue> elements(@Nullable AttributeValue value) {
        return switch (value) {
            case null -> List.of();
            case AttributeValue.NullValue _ -> List.of();
            case ListValue list -> list.elements();
            default -> List.of(value);
        };
    }

    private static Map<String, AttributeValue> object(@Nullable AttributeValue value, String name) {
        if (value instanceof MapValue map) {
            return map.entries();
        }
        throw new InvalidArgumentException(name + " is missing or not an object");
    }

    private static String text(Map<String, AttributeValue> object, String name) {
        if (object.get(name) instanceof StringValue(String text)) {
            return text;
        }
        throw new InvalidArgumentException(name + " is missing or not a string");
    }
}
