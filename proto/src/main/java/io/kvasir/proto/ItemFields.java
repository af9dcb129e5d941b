package io.kvasir.proto;

import com.google.protobuf.WireFormat;
import java.util.Arrays;

/// A place in the bytes of an item, which goes through its fields one after the other. All are
/// strings or messages; whatever else stands there makes the rest odd, and it stops.
final class ItemFields {
    /// Of an item's entries, and of the name in each.
    private static final int NAME_TAG = 1 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    private static final int VALUE_TAG = 2 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int VARINT_BITS = 7;
    private static final int VARINT_MASK = 0x7F;

    private final byte[] bytes;
    private int tag;
    int at;
    int end;
    boolean isOdd;

    ItemFields(byte[] bytes) {
        this.bytes = bytes;
    }

    /// Comes to the next field before `limit`, where there is one.
    boolean next(int limit) {
        if (at >= limit || isOdd) {
            return false;
        }
        tag = varint(limit);
        int length = varint(limit);
        end = at + length;
        isOdd |= (tag != NAME_TAG && tag != VALUE_TAG) || length < 0 || length > limit - at;
        return !isOdd;
    }

    private int varint(int limit) {
        int value = 0;
        for (int shift = 0; shift < Integer.SIZE && at < limit; shift += VARINT_BITS) {
            byte next = bytes[at++];
            value |= (next & VARINT_MASK) << shift;
            if (next >= 0) {
                return value;
            }
        }
        isOdd = true;
        return 0;
    }

    /// Whether the field is an item's entry, or the name in one.
    boolean isName() {
        return tag == NAME_TAG;
    }

    boolean is(byte[] text) {
        return Arrays.equals(bytes, at, end, text, 0, text.length);
    }
}
