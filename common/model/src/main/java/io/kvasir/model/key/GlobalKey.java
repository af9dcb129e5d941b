package io.kvasir.model.key;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// The codec of the global key space: `keyspace id (4 B) ‖ hash of partition key (8 B) ‖ partition
/// key ‖ sort key`. The partition key is escaped and terminated (00 becomes 00 FF, and 00 01 ends
/// it), so it cannot run into the sort key. The sort key's order-preserving bytes follow unescaped.
/// The layout and the hash (xxh3_64) must never change.
public final class GlobalKey {
    public static final int KEYSPACE_BYTES = 4;
    public static final int HASH_BYTES = 8;
    static final byte ESCAPE = 0x00;
    static final byte ESCAPED_ZERO = (byte) 0xFF;
    static final byte END = 0x01;
    private static final int END_BYTES = 2;
    private static final int REDACTED_BYTES = KEYSPACE_BYTES + 2;
    private static final Hasher64 HASH = Hashing.xxh3_64();

    private GlobalKey() {}

    /// Returns an item's global key. `sortKey` is in order-preserving form, and empty if the table
    /// has no sort key.
    public static Bytes of(KeyspaceId keyspace, Bytes partitionKey, Bytes sortKey) {
        int prefix = KEYSPACE_BYTES + HASH_BYTES;
        byte[] key = closed(partitionKey, prefix, sortKey.length());
        ByteBuffer.wrap(key)
                .putInt(keyspace.value())
                .putLong(HASH.hashBytesToLong(partitionKey.array()));
        System.arraycopy(sortKey.array(), 0, key, key.length - sortKey.length(), sortKey.length());
        return Bytes.ofOwned(key);
    }

    /// Returns the key prefix of an item collection.
    public static Bytes itemCollection(KeyspaceId keyspace, Bytes partitionKey) {
        return of(keyspace, partitionKey, Bytes.EMPTY);
    }

    /// Escapes and terminates bytes, preserving their order: 00 becomes 00 FF, and 00 01 is the
    /// terminator.
    public static Bytes closed(Bytes plain) {
        return Bytes.ofOwned(closed(plain, 0, 0));
    }

    /// Leaves the given numbers of bytes free before and after the result.
    private static byte[] closed(Bytes plain, int before, int after) {
        byte[] raw = plain.array();
        int zeros = 0;
        for (byte b : raw) {
            zeros += b == ESCAPE ? 1 : 0;
        }
        byte[] closed = new byte[before + raw.length + zeros + END_BYTES + after];
        int at = before;
        for (byte b : raw) {
            closed[at++] = b;
            if (b == ESCAPE) {
                closed[at++] = ESCAPED_ZERO;
            }
        }
        closed[at] = ESCAPE;
        closed[at + 1] = END;
        return closed;
    }

    /// Returns the offset after the terminator of the escaped value that starts at `from`.
    public static int closedEnd(Bytes key, int from) {
        byte[] raw = key.array();
        int at = from;
        while (raw[at] != ESCAPE || raw[at + 1] != END) {
            at += raw[at] == ESCAPE ? 2 : 1;
        }
        return at + END_BYTES;
    }

    /// Unescapes the terminated value that starts at `from`.
    public static Bytes opened(Bytes key, int from) {
        byte[] raw = key.array();
        int end = closedEnd(key, from) - END_BYTES;
        byte[] plain = new byte[end - from];
        int length = 0;
        for (int at = from; at < end; at++) {
            plain[length++] = raw[at];
            if (raw[at] == ESCAPE) {
                at++;
            }
        }
        return Bytes.ofOwned(Arrays.copyOf(plain, length));
    }

    /// Returns the range of all keys of a keyspace.
    public static KeyRange keyspaceRange(KeyspaceId keyspace) {
        return KeyRange.ofPrefix(
                Bytes.ofOwned(
                        ByteBuffer.allocate(KEYSPACE_BYTES).putInt(keyspace.value()).array()));
    }

    /// Returns the range of one parallel scan segment: an equal slice of the keyspace's hashes.
    ///
    /// @param segment from 0 to `segments` - 1
    /// @param segments 1 to 1,000,000
    public static KeyRange segmentRange(KeyspaceId keyspace, int segment, int segments) {
        if (segments < 1
                || segments > Limits.SCAN_SEGMENTS_MAX
                || segment < 0
                || segment >= segments) {
            throw new InvalidArgumentException(
                    "segment "
                            + segment
                            + " of "
                            + segments
                            + ": it must be from 0 to totalSegments - 1, and "
                            + "totalSegments from 1 to "
                            + Limits.SCAN_SEGMENTS_MAX);
        }
        KeyRange all = keyspaceRange(keyspace);
        Bytes start = segment == 0 ? all.start() : hashStart(keyspace, segment, segments);
        Bytes end =
                segment == segments - 1 ? all.end() : hashStart(keyspace, segment + 1, segments);
        return new KeyRange(start, end);
    }

    private static Bytes hashStart(KeyspaceId keyspace, int segment, int segments) {
        long hash =
                java.math.BigInteger.ONE
                        .shiftLeft(64)
                        .multiply(java.math.BigInteger.valueOf(segment))
                        .divide(java.math.BigInteger.valueOf(segments))
                        .longValue();
        return Bytes.ofOwned(
                ByteBuffer.allocate(KEYSPACE_BYTES + HASH_BYTES)
                        .putInt(keyspace.value())
                        .putLong(hash)
                        .array());
    }

    /// Returns the part of a key or range bound that may be shown to those who cannot read the
    /// item: its keyspace and the start of its hash. The whole hash would give away a short key.
    public static Bytes redacted(Bytes key) {
        return Bytes.ofOwned(Arrays.copyOf(key.array(), Math.min(key.length(), REDACTED_BYTES)));
    }

    /// Returns [#redacted] in hexadecimal, for logs, errors and the console.
    public static String shown(Bytes key) {
        return redacted(key) + (key.length() > REDACTED_BYTES ? "…" : "");
    }

    public static KeyspaceId keyspaceOf(Bytes key) {
        return new KeyspaceId(key.intAt(0));
    }

    /// Returns the keyspace number of a key or range bound, or 0 if it is too short to have one.
    public static int keyspaceNumber(ByteBuffer key) {
        return key.remaining() < KEYSPACE_BYTES ? 0 : key.getInt(key.position());
    }

    /// Returns the length of the item collection's prefix in a key or range bound, or 0 if it does
    /// not contain a whole partition key.
    public static int itemCollectionBytes(ByteBuffer key) {
        int start = key.position();
        for (int at = start + KEYSPACE_BYTES + HASH_BYTES; at + 1 < key.limit(); at++) {
            if (key.get(at) == ESCAPE && key.get(at + 1) == END) {
                return at + END_BYTES - start;
            }
        }
        return 0;
    }

    /// Returns the offset of the sort key, after the partition key's terminator.
    public static int sortKeyOffset(Bytes key) {
        return closedEnd(key, KEYSPACE_BYTES + HASH_BYTES);
    }

    /// Extracts the order-preserving bytes of the partition key.
    public static Bytes partitionKeyOf(Bytes key) {
        return opened(key, KEYSPACE_BYTES + HASH_BYTES);
    }

    /// Extracts the order-preserving bytes of the sort key; empty if there is none.
    public static Bytes sortKeyOf(Bytes key) {
        return Bytes.ofOwned(Arrays.copyOfRange(key.array(), sortKeyOffset(key), key.length()));
    }

    /// Encodes a key attribute as order-preserving bytes: UTF-8, an [OrderedDecimal], or the binary
    /// itself. The length is not checked.
    ///
    /// @throws InvalidArgumentException if the value has another type
    public static Bytes ordered(String attribute, KeyType type, AttributeValue value) {
        return switch (value) {
            case AttributeValue.StringValue text when type == KeyType.S -> Bytes.utf8(text.value());
            case AttributeValue.NumberValue number when type == KeyType.N ->
                    Bytes.ofOwned(OrderedDecimal.encode(number.value()));
            case AttributeValue.BinaryValue binary when type == KeyType.B -> binary.value();
            default ->
                    throw new InvalidArgumentException(
                            AttributeValue.INVALID
                                    + "Type mismatch for key "
                                    + attribute
                                    + " expected: "
                                    + type
                                    + " actual: "
                                    + value.typeName());
        };
    }

    /// The inverse of [#ordered].
    public static AttributeValue value(KeyType type, Bytes ordered) {
        return switch (type) {
            case S ->
                    AttributeValue.of(
                            new String(ordered.array(), java.nio.charset.StandardCharsets.UTF_8));
            case N -> AttributeValue.of(OrderedDecimal.decode(ordered.array()));
            case B -> AttributeValue.of(ordered);
        };
    }
}
