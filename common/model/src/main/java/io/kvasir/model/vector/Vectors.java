package io.kvasir.model.vector;

import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Decimal;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The conversion of the lists of numbers that items hold to vectors of 32-bit floats.
public final class Vectors {
    private Vectors() {}

    /// Rounds a list of numbers to floats.
    ///
    /// @return empty unless the value is a list of numbers in the range of floats
    public static Optional<float[]> fromValue(@Nullable AttributeValue value) {
        if (!(value instanceof AttributeValue.ListValue(List<AttributeValue> elements))) {
            return Optional.empty();
        }
        float[] vector = new float[elements.size()];
        for (int i = 0; i < vector.length; i++) {
            if (!(elements.get(i) instanceof AttributeValue.NumberValue(Decimal number))) {
                return Optional.empty();
            }
            vector[i] = number.value().floatValue();
            if (!Float.isFinite(vector[i])) {
                return Optional.empty();
            }
        }
        return Optional.of(vector);
    }
}
