package io.kvasir.sdk.reference;

import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A secondary index that projects all attributes and has one attribute per key.
///
/// @param isGlobal false for a local index, whose `partition` is the table's partition key
public record ReferenceIndex(
        String name, boolean isGlobal, KeyAttribute partition, KeyAttribute sort) {
    static final String UNSUPPORTED =
            "The update expression attempted to update the secondary index key to unsupported type";

    /// @param values looks up an attribute by name, returning null if it is absent
    /// @throws ReferenceFailure if a value's type does not match an index key; the error names the
    ///   first such index in name order
    static void requireFit(
            List<ReferenceIndex> indexes, Function<String, @Nullable AttributeValue> values) {
        indexes.stream()
                .sorted(Comparator.comparing(ReferenceIndex::name))
                .forEach(index -> {
                    index.requireFit(index.partition, values);
                    index.requireFit(index.sort, values);
                });
    }

    private void requireFit(KeyAttribute key, Function<String, @Nullable AttributeValue> values) {
        AttributeValue value = values.apply(key.name());
        if (value != null && !value.typeName().equals(key.type().name())) {
            throw ReferenceFailure.validation(
                    "One or more parameter values were invalid: Type mismatch for Index Key "
                            + key.name()
                            + " Expected: "
                            + key.type()
                            + " Actual: "
                            + value.typeName()
                            + " IndexName: "
                            + name);
        }
    }

    /// Validates the result of an update, for which a mismatch has a different error message.
    static void requireResultFits(List<ReferenceIndex> indexes, Item item) {
        try {
            requireFit(indexes, item::get);
        } catch (ReferenceFailure failure) {
            throw ReferenceFailure.validation(UNSUPPORTED);
        }
    }
}
