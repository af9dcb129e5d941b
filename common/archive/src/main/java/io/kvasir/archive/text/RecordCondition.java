package io.kvasir.archive.text;

import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.AttributeValue.MapValue;
import io.kvasir.model.item.AttributeValue.NullValue;
import io.kvasir.model.item.AttributeValue.StringValue;
import io.kvasir.model.item.Item;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The condition that a record has beside its item, in the members of a `PutItem` request.
public record RecordCondition(
        String expression, Map<String, String> names, Map<String, AttributeValue> values) {
    private static final String EXPRESSION = "ConditionExpression";
    private static final String NAMES = "ExpressionAttributeNames";
    private static final String VALUES = "ExpressionAttributeValues";
    public static final List<String> MEMBERS = List.of(EXPRESSION, NAMES, VALUES);

    /// Reads the members; the write validates the expression itself.
    ///
    /// @param members the record's members, parsed as plain JSON
    /// @param format the format of the values
    /// @throws InvalidArgumentException if the record has a condition that cannot be applied
    public static Optional<RecordCondition> in(
            Map<String, AttributeValue> members, JsonFormat format) {
        if (!object(members, "Expected").entries().isEmpty()) {
            throw new InvalidArgumentException(
                    "the legacy parameter Expected is not supported; use " + EXPRESSION);
        }
        Map<String, String> names = new LinkedHashMap<>();
        object(members, NAMES)
                .entries()
                .forEach((key, name) -> names.put(key, text(NAMES + "/" + key, name)));
        var values = JsonItems.item(object(members, VALUES), format).attributes();
        String expression = text(EXPRESSION, members.getOrDefault(EXPRESSION, new NullValue()));
        if (!expression.isEmpty()) {
            return Optional.of(new RecordCondition(expression, names, values));
        }
        if (members.get(EXPRESSION) instanceof StringValue) {
            throw new InvalidArgumentException(EXPRESSION + " must not be empty");
        }
        if (!names.isEmpty() || !values.isEmpty()) {
            throw new InvalidArgumentException("the record has placeholders, but no " + EXPRESSION);
        }
        return Optional.empty();
    }

    /// The record as one line of DynamoDB JSON.
    public String written(Item item) {
        return JsonItems.written(json -> {
            json.writeStartObject();
            json.writeFieldName("Item");
            JsonItems.writeItem(json, item, JsonFormat.DYNAMODB);
            json.writeStringField(EXPRESSION, expression);
            if (!names.isEmpty()) {
                json.writeObjectFieldStart(NAMES);
                for (var name : names.entrySet()) {
                    json.writeStringField(name.getKey(), name.getValue());
                }
                json.writeEndObject();
            }
            if (!values.isEmpty()) {
                json.writeFieldName(VALUES);
                JsonItems.writeItem(
                        json, new Item(new LinkedHashMap<>(values)), JsonFormat.DYNAMODB);
            }
            json.writeEndObject();
        });
    }

    private static MapValue object(Map<String, AttributeValue> members, String name) {
        return switch (members.getOrDefault(name, new NullValue())) {
            case MapValue map -> map;
            case NullValue _ -> new MapValue(new LinkedHashMap<>());
            default -> throw new InvalidArgumentException(name + " must be an object");
        };
    }

    private static String text(String name, AttributeValue value) {
        return switch (value) {
            case StringValue(String text) -> text;
            case NullValue _ -> "";
            default -> throw new InvalidArgumentException(name + " must be a string");
        };
    }
}
