package io.kvasir.proto;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// Validation of UTF-8 without decoding it.
public final class Utf8 {
    private static final long HIGH_BITS = 0x8080808080808080L;
    private static final VarHandle WORDS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private Utf8() {}

    /// Returns eight bytes, with the first in the lowest bits, for testing them all at once.
    public static long word(byte[] bytes, int at) {
        return (long) WORDS.get(bytes, at);
    }

    /// Returns the offset of the first invalid sequence, or `to` if there is none.
    public static int validEnd(byte[] bytes, int from, int to) {
        int at = from;
        while (at < to) {
            int length =
                    bytes[at] < 0
                            ? sequence(bytes, at, to)
                            : to - at >= Long.BYTES && (word(bytes, at) & HIGH_BITS) == 0
                                    ? Long.BYTES
                                    : 1;
            if (length == 0) {
                break;
            }
            at += length;
        }
        return at;
    }

    /// Returns the length of a multi-byte sequence, or 0 if it is invalid.
    private static int sequence(byte[] bytes, int at, int to) {
        int first = bytes[at] & 0xFF;
        int length = first >= 0xF0 ? 4 : first >= 0xE0 ? 3 : 2;
        if (first < 0xC2 || first > 0xF4 || at + length > to) {
            return 0;
        }
        for (int i = at + 1; i < at + length; i++) {
            if ((bytes[i] & 0xC0) != 0x80) {
                return 0;
            }
        }
        int second = bytes[at + 1] & 0xFF;
        boolean shortest =
                switch (first) {
                    case 0xE0 -> second >= 0xA0;
                    case 0xED -> second < 0xA0; // Excludes surrogates.
                    case 0xF0 -> second >= 0x90;
                    case 0xF4 -> second < 0x90;
                    default -> true;
                };
        return shortest ? length : 0;
    }
}
