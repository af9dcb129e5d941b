package io.kvasir.proto;

import com.google.protobuf.WireFormat;
import java.util.Arrays;

/// A cursor over the fields of an encoded item. It expects only length-delimited fields; at
/// anything else it sets `isOdd` and stops.
final class ItemFields {
    /// The tag of an item's entries, and of the name within an entry.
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

    /// Advances to the next field before `limit`, if there is one.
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

    /// Whether the field is an item's entry, or the name within one.
    boolean isName() {
        return tag == NAME_TAG;
    }

    boolean is(byte[] text) {
        return Arrays.equals(bytes, at, end, text, 0, text.length);
    }
}
