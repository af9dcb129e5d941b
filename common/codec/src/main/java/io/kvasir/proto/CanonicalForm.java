package io.kvasir.proto;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import com.google.protobuf.InvalidProtocolBufferException;
import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.item.ItemSize;
import java.util.Arrays;

/// A test of whether a received item can be stored without being decoded: all its names and values
/// are valid, and [ItemWriter] would encode them to the same bytes.
///
/// The test may reject such an item, such as one with a very long number. The caller then decodes
/// it, so the decoder and `ItemValidator` alone define what is invalid, and the error messages.
public final class CanonicalForm {
    private static final Hasher64 HASH = Hashing.xxh3_64();

    /// A stack of the hashes of the names and set elements in the open containers.
    private long[] hashes = new long[8];

    private int count;

    private CanonicalForm() {}

    /// Returns the item's size by DynamoDB's rules, or -1 if the item must be decoded.
    public static int sizeOf(Bytes item) {
        try {
            return new CanonicalForm().elements(ItemReader.of(item), ValueType.M, 0);
        } catch (InvalidProtocolBufferException irregular) {
            return -1;
        }
    }

    /// Whether a text is a valid number, short, and written as `Decimal` writes it.
    public static boolean isNumber(byte[] text, int from, int to) {
        int first = from < to && text[from] == '-' ? from + 1 : from;
        int point = digitsEnd(text, first, to);
        if (point == first || to - first > Limits.NUMBER_DIGITS_MAX) {
            return false;
        }
        if (point == to) {
            return text[first] != '0' || to - from == 1;
        }
        return (text[first] != '0' || point == first + 1)
                && text[point] == '.'
                && digitsEnd(text, point + 1, to) == to
                && text[to - 1] > '0';
    }

    private static int digitsEnd(byte[] text, int from, int to) {
        int at = from;
        while (at < to && text[at] >= '0' && text[at] <= '9') {
            at++;
        }
        return at;
    }

    private int elements(ItemReader in, ValueType container, int overheadBytes)
            throws InvalidProtocolBufferException {
        int first = count;
        int bytes = 0;
        while (in.next()) {
            ItemReader.require(in.isFramedLikeWriter(), "unusual framing");
            if (container == ValueType.M) {
                ItemReader.require(in.hasValidName(), "invalid name");
                push(in.hashName(HASH));
            } else if (container != ValueType.L) {
                push(in.hashValue(HASH));
            }
            bytes += overheadBytes + in.nameLength() + value(in);
        }
        Arrays.sort(hashes, first, count);
        for (int i = first + 1; i < count; i++) {
            ItemReader.require(hashes[i] != hashes[i - 1], "possible duplicate");
        }
        count = first;
        return bytes;
    }

    private int value(ItemReader in) throws InvalidProtocolBufferException {
        byte[] bytes = in.array();
        int from = in.offset();
        int to = from + in.length();
        boolean isValid =
                switch (in.type()) {
                    case S -> Utf8.validEnd(bytes, from, to) == to;
                    case N -> isNumber(bytes, from, to);
                    case BOOL -> bytes[from] <= 1;
                    case NULL -> bytes[from] == 1;
                    case SS, NS, BS -> from < to;
                    case B, L, M -> true;
                };
        ItemReader.require(isValid, "unusual value");
        return switch (in.type()) {
            case S, N, B, BOOL, NULL -> EncodedSize.ofValue(in);
            case L, M ->
                    ItemSize.CONTAINER_BYTES
                            + elements(in.elements(), in.type(), ItemSize.ELEMENT_BYTES);
            case SS, NS, BS -> elements(in.elements(), in.type(), 0);
        };
    }

    private void push(long hash) {
        if (count == hashes.length) {
            hashes = Arrays.copyOf(hashes, 4 * count);
        }
        hashes[count++] = hash;
    }
}
