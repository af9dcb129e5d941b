package io.kvasir.sdk.reference;

import io.kvasir.model.item.AttributeValue;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// The placeholders of one request, allocated as its expressions are rendered. Each name has one
/// placeholder.
public final class Substitutions {
    private final SequencedMap<String, String> placeholderByName = new LinkedHashMap<>();
    private final SequencedMap<String, AttributeValue> values = new LinkedHashMap<>();

    String name(String name) {
        return placeholderByName.computeIfAbsent(name, ignored -> "#n" + placeholderByName.size());
    }

    String value(AttributeValue value) {
        String placeholder = ":v" + values.size();
        values.put(placeholder, value);
        return placeholder;
    }

    /// Returns the `ExpressionAttributeNames` of the request.
    public SequencedMap<String, String> names() {
        SequencedMap<String, String> names = new LinkedHashMap<>();
        placeholderByName.forEach((name, placeholder) -> names.put(placeholder, name));
        return names;
    }

    /// Returns the `ExpressionAttributeValues` of the request.
    public SequencedMap<String, AttributeValue> values() {
        return Collections.unmodifiableSequencedMap(values);
    }
}
