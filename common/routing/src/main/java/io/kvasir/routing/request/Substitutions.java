package io.kvasir.routing.request;

import io.kvasir.model.collection.FrozenMap;
import io.kvasir.model.expression.Grammar;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.ItemValidator;
import java.util.Map;

/// The placeholder values for all expressions of one request.
///
/// @param names `#placeholder` to attribute name
/// @param values `:placeholder` to value; one that is nested too deeply causes an
///   `InvalidArgumentException`
/// @param grammar the grammar of the expressions
public record Substitutions(
        Map<String, String> names, Map<String, AttributeValue> values, Grammar grammar) {
    public static final Substitutions NONE = new Substitutions(Map.of(), Map.of());

    public Substitutions {
        names = FrozenMap.copyOf(names);
        values = FrozenMap.copyOf(values);
        // A node could not parse a value that is nested too deeply, which would fail a whole batch.
        values.forEach((name, value) -> ItemValidator.requireValue(value));
    }

    public Substitutions(Map<String, String> names, Map<String, AttributeValue> values) {
        this(names, values, Grammar.PARAMETER);
    }
}
