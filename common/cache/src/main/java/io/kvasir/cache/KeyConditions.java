package io.kvasir.cache;

import io.kvasir.model.expression.KeyCondition;
import io.kvasir.model.expression.Substitutions;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.proto.ExpressionCache;
import java.util.Map;

/// The binding of a query's key condition, which determines the item collection that it reads.
public final class KeyConditions {
    private KeyConditions() {}

    /// @throws InvalidArgumentException if the expression is invalid
    public static KeyCondition bind(
            ExpressionCache expressions,
            String text,
            Map<String, String> names,
            Map<String, AttributeValue> values) {
        return expressions
                .keyCondition(text)
                .bind(
                        Substitutions.of(
                                names.isEmpty() ? null : names, values.isEmpty() ? null : values))
                .keyCondition();
    }
}
