package io.kvasir.model.table;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.vector.VectorDefinition;
import io.kvasir.model.vector.Vectors;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Validation of an item's vector and filter attributes. The error messages are DynamoDB's.
public final class VectorValues {
    private VectorValues() {}

    /// Returns an item's vector; empty if it is missing or invalid.
    public static Optional<float[]> vector(
            Index index, Function<String, @Nullable AttributeValue> item) {
        VectorDefinition definition = index.vector().orElseThrow();
        return Vectors.fromValue(item.apply(definition.attribute()))
                .filter(vector -> vector.length == definition.dimensions());
    }

    /// @throws InvalidArgumentException if an attribute is present and invalid
    static void require(
            IndexValues.Source source,
            Index index,
            Function<String, @Nullable AttributeValue> item) {
        VectorDefinition definition = index.vector().orElseThrow();
        for (KeyAttribute filter : definition.filters()) {
            @Nullable AttributeValue value = item.apply(filter.name());
            if (value != null && !value.typeName().equals(filter.type().name())) {
                throw new InvalidArgumentException(
                        IndexValues.wrongType(source, index, filter, value));
            }
        }
        @Nullable AttributeValue value = item.apply(definition.attribute());
        if (value != null && vector(index, name -> value).isEmpty()) {
            throw new InvalidArgumentException(
                    "One or more parameter values were invalid. "
                            + fault(definition, value)
                            + " IndexName: "
                            + index.name());
        }
    }

    private static String fault(VectorDefinition definition, AttributeValue value) {
        String name = definition.attribute();
        if (!(value instanceof AttributeValue.ListValue(List<AttributeValue> elements))) {
            return "Invalid type for parameter %s, Expected: 32-bit floating point number list"
                    .formatted(name);
        }
        for (int i = 0; i < elements.size(); i++) {
            if (Vectors.fromValue(new AttributeValue.ListValue(List.of(elements.get(i))))
                    .isEmpty()) {
                return "Invalid type for parameter %s[%d], Expected: 32-bit floating point number, Actual: %s."
                        .formatted(name, i, elements.get(i).typeName());
            }
        }
        return "Invalid size for parameter %s, Expected: %d, Actual: %d"
                .formatted(name, definition.dimensions(), elements.size());
    }
}
