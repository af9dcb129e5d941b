package io.kvasir.node.partition.format;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.CorruptionException;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// An encoded [StoredItem] whose checksum has been verified. It copies the attributes only on
/// demand, because most reads just pass them on. Not thread-safe.
public final class StoredValue implements Supplier<StoredItem> {
    private static final int FORMAT_AT = Checksum.BYTES;
    private static final int FLAGS_AT = FORMAT_AT + 1;
    private static final int ORIGIN_AT = FLAGS_AT + 1;
    private static final int VERSION_AT = ORIGIN_AT + Short.BYTES;
    private static final int SIZE_AT = VERSION_AT + Long.BYTES;

    private final byte[] value;
    private @Nullable StoredItem item;

    /// @param key the store key of the value
    /// @throws CorruptionException if the value is corrupt
    public StoredValue(Bytes key, Bytes value) {
        this.value = Checksum.verified(key, value).array();
        long format = number(FORMAT_AT, 1);
        if (format != StoredItem.FORMAT) {
            throw new CorruptionException(
                    "the item under " + GlobalKey.shown(key) + " has the unknown format " + format);
        }
    }

    public long version() {
        return number(VERSION_AT, Long.BYTES);
    }

    public int sizeBytes() {
        return (int) number(SIZE_AT, Integer.BYTES);
    }

    /// The whole value, in which the attributes start at [StoredItem#HEADER_BYTES]. Do not modify
    /// it.
    public byte[] array() {
        return value;
    }

    public int attributeBytes() {
        int ttlEnd = value.length - Integer.BYTES;
        return (hasTtl() ? ttlEnd - (int) number(ttlEnd, Integer.BYTES) : value.length)
                - StoredItem.HEADER_BYTES;
    }

    @Override
    public StoredItem get() {
        if (item == null) {
            int end = StoredItem.HEADER_BYTES + attributeBytes();
            item =
                    new StoredItem(
                            version(),
                            sizeBytes(),
                            copy(StoredItem.HEADER_BYTES, end),
                            (int) number(ORIGIN_AT, Short.BYTES),
                            hasTtl() ? copy(end, value.length - Integer.BYTES) : Bytes.EMPTY);
        }
        return item;
    }

    private boolean hasTtl() {
        return (value[FLAGS_AT] & StoredItem.HAS_TTL) != 0;
    }

    private Bytes copy(int from, int to) {
        return Bytes.ofOwned(Arrays.copyOfRange(value, from, to));
    }

    private long number(int at, int bytes) {
        long number = 0;
        for (int i = at; i < at + bytes; i++) {
            number = number << Byte.SIZE | (value[i] & 0xFF);
        }
        return number;
    }
}
