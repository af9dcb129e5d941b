package io.kvasir.archive.json;

import static java.util.Map.entry;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.AttributeValue.ListValue;
import io.kvasir.model.item.AttributeValue.MapValue;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A reader for the exports of AWS Data Pipeline and Amazon EMR. They are DynamoDB JSON whose type
/// descriptors start with a small letter, such as `s` and `bOOL`.
public final class DataPipelineJson {
    /// Hive exports end a name with ETX, and separate attributes with STX.
    private static final char NAME_END = 3;

    private static final String ATTRIBUTE_END = "\2";

    private static final Map<String, String> TYPES =
            Map.ofEntries(
                    entry("s", "S"),
                    entry("n", "N"),
                    entry("b", "B"),
                    entry("sS", "SS"),
                    entry("nS", "NS"),
                    entry("bS", "BS"),
                    entry("m", "M"),
                    entry("l", "L"),
                    entry("bOOL", "BOOL"),
                    entry("nULL", "NULL"),
                    entry("nULLValue", "NULL"));

    private DataPipelineJson() {}

    /// Whether a text starts like a line of a Hive export. JSON cannot contain a raw ETX.
    public static boolean isHiveLine(String text) {
        int end = text.indexOf(NAME_END);
        return end > 0 && text.startsWith("{", end + 1) && text.lastIndexOf('\n', end) < 0;
    }

    /// Parses a JSON document or a line of a Hive export.
    ///
    /// @throws InvalidArgumentException if it is malformed
    public static AttributeValue readValue(String text) {
        if (!isHiveLine(text)) {
            return JsonItems.readValue(text);
        }
        LinkedHashMap<String, AttributeValue> attributes = new LinkedHashMap<>();
        for (String attribute : text.split(ATTRIBUTE_END, -1)) {
            int end = attribute.indexOf(NAME_END);
            if (end < 0
                    || attributes.put(
                                    attribute.substring(0, end),
                                    JsonItems.readValue(attribute.substring(end + 1)))
                            != null) {
                throw new InvalidArgumentException(
                        "each attribute of an EMR export must be a distinct name, ETX and a value");
            }
        }
        return new MapValue(attributes);
    }

    /// Returns the item in DynamoDB JSON, or empty unless all its attributes have such descriptors.
    public static Optional<MapValue> converted(MapValue item) {
        boolean matches =
                !item.entries().isEmpty()
                        && item.entries().values().stream().allMatch(value -> type(value) != null);
        return matches ? Optional.of(members(item)) : Optional.empty();
    }

    private static @Nullable String type(AttributeValue value) {
        return value instanceof MapValue typed && typed.entries().size() == 1
                ? TYPES.get(typed.entries().firstEntry().getKey())
                : null;
    }

    private static MapValue members(MapValue map) {
        LinkedHashMap<String, AttributeValue> members = new LinkedHashMap<>(map.entries());
        members.replaceAll((name, value) -> value(value));
        return new MapValue(members);
    }

    /// Leaves a malformed value to the reader of DynamoDB JSON, which reports its path.
    private static AttributeValue value(AttributeValue typed) {
        @Nullable String type = type(typed);
        if (type == null) {
            return typed;
        }
        AttributeValue content = ((MapValue) typed).entries().firstEntry().getValue();
        if (type.equals("M") && content instanceof MapValue map) {
            content = members(map);
        } else if (type.equals("L") && content instanceof ListValue list) {
            content = new ListValue(list.elements().stream().map(DataPipelineJson::value).toList());
        }
        return new MapValue(new LinkedHashMap<>(Map.of(type, content)));
    }
}
