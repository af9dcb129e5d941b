package io.kvasir.bench.application;

import java.util.List;
import java.util.stream.LongStream;

/// A small map of about 50 bytes.
///
/// @param added microseconds since the epoch
public record CartLine(String sku, long quantity, long added) {
    private static final int SKU_CHARS = 16;
    private static final long LOADED_MICROS = 1_700_000_000_000_001L;

    static CartLine addedAt(long micros) {
        return new CartLine(Applications.text(micros, SKU_CHARS), 1 + micros % 9, micros);
    }

    /// Returns the lines that a cart is loaded with.
    public static List<CartLine> of(long cart, int count) {
        return LongStream.range(0, count)
                .mapToObj(i -> addedAt(LOADED_MICROS + cart * count + i))
                .toList();
    }
}
