package io.kvasir.router.dynamodb.legacy;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.Grammar;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.ItemValidator;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.routing.request.Substitutions;
import java.util.LinkedHashMap;
import java.util.Map;

/// An allocator of placeholders for a translated request, in addition to the request's own.
final class PlaceholderAllocator {
    private final Map<String, String> names;
    private final Map<String, AttributeValue> values;
    private final Map<String, String> placeholderByName = new LinkedHashMap<>();

    PlaceholderAllocator(Substitutions given) {
        names = new LinkedHashMap<>(given.names());
        values = new LinkedHashMap<>(given.values());
    }

    /// Returns the placeholder for an attribute name.
    String name(String attribute) {
        try {
            ItemValidator.requireNameLength(attribute);
        } catch (InvalidArgumentException e) {
            throw DynamoDbException.validation(String.valueOf(e.getMessage()));
        }
        return placeholderByName.computeIfAbsent(
                attribute,
                name -> {
                    String placeholder = unused("#l", names);
                    names.put(placeholder, name);
                    return placeholder;
                });
    }

    /// Returns a new placeholder for the value.
    String value(AttributeValue value) {
        String placeholder = unused(":l", values);
        values.put(placeholder, value);
        return placeholder;
    }

    Substitutions substitutions() {
        return new Substitutions(
                names,
                values,
                placeholderByName.isEmpty() ? Grammar.PARAMETER : Grammar.TRANSLATED);
    }

    private static String unused(String prefix, Map<String, ?> taken) {
        int number = taken.size();
        while (taken.containsKey(prefix + number)) {
            number++;
        }
        return prefix + number;
    }
}
