package io.kvasir.cache;

import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemSize;
import java.util.Map;

/// Estimates of the memory that decoded items take, which is far more than their stored size if
/// they have many small values.
public final class HeapSize {
    private static final int VALUE_BYTES = 64;
    private static final int ENTRY_BYTES = 80;

    private HeapSize() {}

    public static long of(Item item) {
        return of(item.attributes());
    }

    public static long of(Map<String, AttributeValue> values) {
        long bytes = 2L * VALUE_BYTES;
        for (Map.Entry<String, AttributeValue> each : values.entrySet()) {
            bytes += ENTRY_BYTES + each.getKey().length() + of(each.getValue());
        }
        return bytes;
    }

    /// The size of an expression, or of several concatenated ones.
    public static long of(
            String text, Map<String, String> names, Map<String, AttributeValue> values) {
        long bytes = text.length() + (values.isEmpty() ? 0 : of(values));
        for (Map.Entry<String, String> each : names.entrySet()) {
            bytes += ENTRY_BYTES + each.getKey().length() + each.getValue().length();
        }
        return bytes;
    }

    private static long of(AttributeValue value) {
        return VALUE_BYTES
                + switch (value) {
                    case AttributeValue.MapValue map -> of(map.entries());
                    case AttributeValue.ListValue list ->
                            list.elements().stream().mapToLong(HeapSize::of).sum();
                    case AttributeValue.StringSet set -> ofSet(set, set.elements().size());
                    case AttributeValue.NumberSet set -> ofSet(set, set.elements().size());
                    case AttributeValue.BinarySet set -> ofSet(set, set.elements().size());
                    default -> ItemSize.of(value);
                };
    }

    private static long ofSet(AttributeValue set, int elements) {
        return ItemSize.of(set) + (long) ENTRY_BYTES * elements;
    }
}
