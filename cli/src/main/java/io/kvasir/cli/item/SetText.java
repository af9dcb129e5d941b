package io.kvasir.cli.item;

import io.kvasir.archive.json.JsonItems;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.AttributeValue.ListValue;
import io.kvasir.model.item.AttributeValue.MapValue;
import io.kvasir.model.item.AttributeValue.NumberValue;
import io.kvasir.model.item.AttributeValue.StringValue;
import io.kvasir.model.item.Decimal;
import java.util.ArrayList;
import java.util.List;

/// A parser of set arguments. JSON has no sets, so a list stands for one where only a set is valid.
final class SetText {
    private SetText() {}

    /// Converts a list, or a set in DynamoDB JSON, to a set. Returns any other value unchanged.
    ///
    /// @throws InvalidArgumentException if a list is not a valid set
    static AttributeValue orValue(AttributeValue value) {
        if (value instanceof ListValue(List<AttributeValue> elements)) {
            return set(elements);
        }
        return value instanceof MapValue ? JsonItems.typedValue(value) : value;
    }

    private static AttributeValue set(List<AttributeValue> elements) {
        List<String> texts = new ArrayList<>();
        List<Decimal> numbers = new ArrayList<>();
        for (AttributeValue element : elements) {
            if (element instanceof StringValue(String text)) {
                texts.add(text);
            } else if (element instanceof NumberValue(Decimal number)) {
                numbers.add(number);
            }
        }
        if (elements.isEmpty()
                || (!texts.isEmpty() && !numbers.isEmpty())
                || texts.size() + numbers.size() < elements.size()) {
            throw new InvalidArgumentException(
                    "a list used as a set must be non-empty and contain only strings or"
                            + " only numbers");
        }
        return numbers.isEmpty()
                ? AttributeValue.setOfStrings(texts)
                : AttributeValue.setOfNumbers(numbers);
    }
}
