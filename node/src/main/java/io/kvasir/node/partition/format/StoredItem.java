package io.kvasir.node.partition.format;

import io.kvasir.model.Bytes;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.CorruptionException;
import java.nio.ByteBuffer;

/// The stored form of an item: checksum (4 B), format (1), flags (1), origin region (2), version
/// (8), size (4), attributes (a serialized `kvasir.v1.Item`). With the flag `HAS_TTL`, `ttl` and
/// its length (4) follow.
///
/// @param version the hybrid time of the write
/// @param sizeBytes the size by DynamoDB's rules
/// @param origin the number of the region that accepted the write; 0 for this cluster
/// @param ttl in the entry of a global index that does not project the TTL attribute, a serialized
///   item with only that attribute; otherwise empty
public record StoredItem(long version, int sizeBytes, Bytes attributes, int origin, Bytes ttl) {
    static final int FORMAT = 1;
    private static final int NO_FLAGS = 0;
    static final int HAS_TTL = 1;

    public static final int HEADER_BYTES = Checksum.BYTES + 1 + 1 + 2 + Long.BYTES + Integer.BYTES;

    /// Creates an item that was written in this cluster.
    public StoredItem(long version, int sizeBytes, Bytes attributes) {
        this(version, sizeBytes, attributes, Stamp.LOCAL);
    }

    /// Creates an item of a table.
    public StoredItem(long version, int sizeBytes, Bytes attributes, int origin) {
        this(version, sizeBytes, attributes, origin, Bytes.EMPTY);
    }

    public StoredItem withAttributes(Bytes other) {
        return new StoredItem(version, sizeBytes, other, origin, ttl);
    }

    public Stamp stamp() {
        return new Stamp(version, origin, false);
    }

    /// @param key the store key of the value, which the checksum covers
    public Bytes encode(Bytes key) {
        int ttlBytes = ttl.isEmpty() ? 0 : ttl.length() + Integer.BYTES;
        ByteWriter value =
                new ByteWriter(HEADER_BYTES + attributes.length() + ttlBytes)
                        .skip(Checksum.BYTES)
                        .octet(FORMAT)
                        .octet(ttl.isEmpty() ? NO_FLAGS : HAS_TTL)
                        .octet(origin >> 8)
                        .octet(origin)
                        .fixed64(version)
                        .octet(sizeBytes >> 24)
                        .octet(sizeBytes >> 16)
                        .octet(sizeBytes >> 8)
                        .octet(sizeBytes)
                        .raw(attributes);
        if (!ttl.isEmpty()) {
            byte[] length = ByteBuffer.allocate(Integer.BYTES).putInt(ttl.length()).array();
            value.raw(ttl).raw(Bytes.ofOwned(length));
        }
        return Checksum.seal(key, value.toArray());
    }

    /// Reads the size from a value's header without verifying the checksum.
    public static int sizeBytes(Bytes value) {
        return value.intAt(HEADER_BYTES - Integer.BYTES);
    }

    /// @throws CorruptionException if the value is corrupt
    public static StoredItem decode(Bytes key, Bytes value) {
        return new StoredValue(key, value).get();
    }
}
