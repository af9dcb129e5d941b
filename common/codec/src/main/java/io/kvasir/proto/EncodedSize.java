package io.kvasir.proto;

import com.google.protobuf.InvalidProtocolBufferException;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.ItemSize;
import java.util.Set;

/// The sizes of [ItemSize], measured on stored items without decoding them. A stored item was
/// encoded from a decoded one, so none of its maps has a name twice.
public final class EncodedSize {
    private EncodedSize() {}

    /// @throws InvalidArgumentException if the item is malformed
    public static int of(Bytes item) {
        return ItemReader.read(item, in -> ofElements(in, 0));
    }

    /// Returns the size of those of the named attributes that the item has.
    ///
    /// @throws InvalidArgumentException if the item is malformed
    public static int of(Bytes item, Set<String> names) {
        return ItemReader.read(
                item,
                in -> {
                    int bytes = 0;
                    for (String name : names) {
                        ItemReader found = in.find(Bytes.utf8(name));
                        bytes += found == null ? 0 : found.nameLength() + ofValue(found);
                    }
                    return bytes;
                });
    }

    private static int ofElements(ItemReader in, int overheadBytes)
            throws InvalidProtocolBufferException {
        int bytes = 0;
        while (in.next()) {
            bytes += overheadBytes + in.nameLength() + ofValue(in);
        }
        return bytes;
    }

    static int ofValue(ItemReader in) throws InvalidProtocolBufferException {
        return switch (in.type()) {
            case S, B -> in.length();
            case N -> ofNumber(in);
            case BOOL, NULL -> 1;
            case L, M ->
                    ItemSize.CONTAINER_BYTES + ofElements(in.elements(), ItemSize.ELEMENT_BYTES);
            case SS, NS, BS -> ofElements(in.elements(), 0);
        };
    }

    /// Digits pair up around the decimal point. A number takes a byte for each pair from its first
    /// significant digit to its last, one more byte, and another if it is negative.
    private static int ofNumber(ItemReader in) throws InvalidProtocolBufferException {
        byte[] text = in.array();
        int end = in.offset() + in.length();
        int sign = 0;
        int point = end;
        int first = -1;
        int last = -1;
        for (int i = in.offset(); i < end; i++) {
            if (text[i] >= '1' && text[i] <= '9') {
                first = first < 0 ? i : first;
                last = i;
            } else if (text[i] == '.') {
                point = i;
            } else if (text[i] == '-') {
                sign = 1;
            } else if (text[i] != '0') {
                return ItemSize.of(in.number());
            }
        }
        return first < 0 ? 1 : pair(first, point) - pair(last, point) + 2 + sign;
    }

    /// Returns the power of 100 to which a digit belongs.
    private static int pair(int digit, int point) {
        return Math.floorDiv(digit < point ? point - digit - 1 : point - digit, 2);
    }
}
