package io.kvasir.router.dynamodb.json;

import io.kvasir.router.dynamodb.error.DynamoDbException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;

/// A Base64 codec with DynamoDB's error messages for invalid input. Unlike the JDK's, it converts
/// from one buffer straight into another.
final class Base64Text {
    private static final byte[] ALPHABET =
            "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"
                    .getBytes(StandardCharsets.US_ASCII);

    /// The value of each character, or -1.
    private static final int[] VALUES = new int[256];

    private static final String NOT_BASE64 =
            "Invalid last non-pad Base64 character dectected"; // DynamoDB's spelling.

    static {
        Arrays.fill(VALUES, -1);
        for (int i = 0; i < ALPHABET.length; i++) {
            VALUES[ALPHABET[i]] = i;
        }
    }

    private Base64Text() {}

    /// @throws DynamoDbException if the text is not made of groups of four characters
    static int decodedLength(byte[] text, int from, int to) {
        if ((to - from) % 4 != 0) {
            throw invalid(text, from, to);
        }
        int padding = from == to || text[to - 1] != '=' ? 0 : text[to - 2] == '=' ? 2 : 1;
        return (to - from) / 4 * 3 - padding;
    }

    /// Fills `length` bytes of `out`, which is the result of [#decodedLength].
    static void decode(byte[] text, int from, int to, byte[] out, int offset, int length) {
        int in = from;
        int at = offset;
        int faults = 0;
        for (int end = offset + length - 2; at < end; in += 4, at += 3) {
            int bits =
                    value(text[in]) << 18
                            | value(text[in + 1]) << 12
                            | value(text[in + 2]) << 6
                            | value(text[in + 3]);
            faults |= bits;
            out[at] = (byte) (bits >> 16);
            out[at + 1] = (byte) (bits >> 8);
            out[at + 2] = (byte) bits;
        }
        int rest = length % 3;
        if (rest > 0) {
            int bits =
                    value(text[in]) << 18
                            | value(text[in + 1]) << 12
                            | (rest == 2 ? value(text[in + 2]) << 6 : 0);
            // The last character must carry no bits beyond the last byte.
            faults |= bits | -(bits & (rest == 2 ? 0xFF : 0xFFFF));
            for (int i = 0; i < rest; i++) {
                out[at + i] = (byte) (bits >> (16 - 8 * i));
            }
        }
        if (faults < 0) {
            throw invalid(text, from, to);
        }
    }

    private static int value(byte character) {
        return VALUES[character & 0xFF];
    }

    private static DynamoDbException invalid(byte[] text, int from, int to) {
        int chars = new String(text, from, to - from, StandardCharsets.UTF_8).length();
        return DynamoDbException.serialization(
                chars % 4 == 0
                        ? NOT_BASE64
                        : "Base64 encoded length is expected a multiple of 4 bytes but found: "
                                + chars);
    }

    static String encode(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    static int encodedLength(int bytes) {
        return (bytes + 2) / 3 * 4;
    }

    /// @return the offset in `out` after the text
    static int encode(byte[] bytes, int from, int to, byte[] out, int offset) {
        int at = offset;
        for (int in = from; in < to; in += 3, at += 4) {
            int bits =
                    (bytes[in] & 0xFF) << 16
                            | (in + 1 < to ? (bytes[in + 1] & 0xFF) << 8 : 0)
                            | (in + 2 < to ? bytes[in + 2] & 0xFF : 0);
            out[at] = ALPHABET[bits >> 18];
            out[at + 1] = ALPHABET[bits >> 12 & 0x3F];
            out[at + 2] = ALPHABET[bits >> 6 & 0x3F];
            out[at + 3] = ALPHABET[bits & 0x3F];
        }
        Arrays.fill(out, at - Math.floorMod(from - to, 3), at, (byte) '=');
        return at;
    }
}
