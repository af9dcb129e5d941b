package io.kvasir.bench.store;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import java.nio.ByteBuffer;
import java.util.stream.LongStream;

/// The key format of all stores: 16 characters that sort in numeric order.
final class Keys {
    private static final int DIGITS = 12;
    private static final int CANDIDATES = 100;
    private static final String ZEROS = "0".repeat(DIGITS);

    private Keys() {}

    static String text(long key) {
        String digits = Long.toString(key);
        return "user" + ZEROS.substring(Math.min(DIGITS, digits.length())) + digits;
    }

    /// Returns consecutive keys in the order in which Kvasir stores them, that of their hashes.
    static long[] inHashOrder(long from, int count) {
        return LongStream.range(0, count)
                .map(i -> ((hash(from + i) >>> (Integer.SIZE + 1)) << Integer.SIZE) | i)
                .sorted()
                .map(packed -> from + (int) packed)
                .toArray();
    }

    /// Returns a distinct text whose hash is in the lower half of the range if the key is even, and
    /// otherwise in the upper half.
    static String inHalfByParity(long key) {
        long candidate = key * CANDIDATES;
        while (hash(candidate) >>> (Long.SIZE - 1) != key % 2) {
            candidate++;
        }
        return text(candidate);
    }

    private static long hash(long key) {
        Bytes global = GlobalKey.itemCollection(new KeyspaceId(0), Bytes.utf8(text(key)));
        return ByteBuffer.wrap(global.array()).getLong(GlobalKey.KEYSPACE_BYTES);
    }
}
