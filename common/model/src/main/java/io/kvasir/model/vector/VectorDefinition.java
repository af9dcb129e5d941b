package io.kvasir.model.vector;

import io.kvasir.model.Limits;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import java.util.List;
import java.util.stream.Stream;

/// The part of an index definition that makes it a vector index.
///
/// @param attribute holds each item's vector, as a list of numbers
/// @param filters the attributes that a search condition may use besides the index's partition key
public record VectorDefinition(
        String attribute, int dimensions, DistanceFunction distance, List<KeyAttribute> filters) {
    private static final int NAME_CHARS_MAX = 255;

    public VectorDefinition {
        filters = List.copyOf(filters);
        require("the length of the vector attribute's name", attribute.length(), 1, NAME_CHARS_MAX);
        require("the number of dimensions", dimensions, 1, Limits.VECTOR_DIMENSIONS_MAX);
        require("the number of filter attributes", filters.size(), 0, Limits.VECTOR_FILTERS_MAX);
    }

    /// Returns the names of the vector attribute and the filter attributes.
    public List<String> attributes() {
        return Stream.concat(Stream.of(attribute), filters.stream().map(KeyAttribute::name))
                .toList();
    }

    private static void require(String what, int value, int min, int max) {
        if (value < min || value > max) {
            throw new InvalidArgumentException(
                    "%s is %d; a vector index allows %d to %d".formatted(what, value, min, max));
        }
    }
}
