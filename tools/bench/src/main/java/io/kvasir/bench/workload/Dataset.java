package io.kvasir.bench.workload;

/// The data that is loaded into a store before it is measured.
///
/// @param items the number of items, with keys from 0
/// @param valueBytes the size of each item, excluding its key
/// @param collections the number of collections, each of `placesEach` items
public record Dataset(long items, int valueBytes, long collections, int placesEach) {
    private static final int VALUE_BYTES_MAX = 300_000;

    public Dataset withItems(long changed) {
        return new Dataset(changed, valueBytes, collections, placesEach);
    }

    /// Carts are ten times as large as sessions, so there are a tenth as many.
    public long carts() {
        return Math.ceilDiv(items, 10);
    }

    public Dataset {
        if (items < 2) {
            throw new IllegalArgumentException("items is " + items + "; at least 2 are needed");
        }
        if (valueBytes < 1 || valueBytes > VALUE_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "value-bytes is " + valueBytes + "; it must be 1 to " + VALUE_BYTES_MAX);
        }
    }
}
