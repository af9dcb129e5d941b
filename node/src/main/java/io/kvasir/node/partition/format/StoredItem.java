package io.kvasir.node.partition.format;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.CorruptionException;
import java.nio.ByteBuffer;

/// The stored form of an item: checksum (4 B), format (1), flags (1), origin region (2), version
/// (8), size (4), attributes (a serialized `kvasir.v1.Item`).
///
/// @param version the hybrid time of the write
/// @param sizeBytes the size by DynamoDB's rules
/// @param origin the number of the region that accepted the write; 0 for this cluster
public record StoredItem(long version, int sizeBytes, Bytes attributes, int origin) {
    private static final int FORMAT = 1;
    private static final int NO_FLAGS = 0;

    public static final int HEADER_BYTES = Checksum.BYTES + 1 + 1 + 2 + Long.BYTES + Integer.BYTES;

    /// Creates an item that was written in this cluster.
    public StoredItem(long version, int sizeBytes, Bytes attributes) {
        this(version, sizeBytes, attributes, Stamp.LOCAL);
    }

    public Stamp stamp() {
        return new Stamp(version, origin, false);
    }

    /// @param key the store key of the value, which the checksum covers
    public Bytes encode(Bytes key) {
        byte[] value =
                new ByteWriter(HEADER_BYTES + attributes.length())
                        .skip(Checksum.BYTES)
                        .octet(FORMAT)
                        .octet(NO_FLAGS)
                        .octet(origin >> 8)
                        .octet(origin)
                        .fixed64(version)
                        .octet(sizeBytes >> 24)
                        .octet(sizeBytes >> 16)
                        .octet(sizeBytes >> 8)
                        .octet(sizeBytes)
                        .raw(attributes)
                        .toArray();
        return Checksum.seal(key, value);
    }

    /// Reads the size from a value's header without verifying the checksum.
    public static int sizeBytes(Bytes value) {
        return ByteBuffer.wrap(value.array()).getInt(HEADER_BYTES - Integer.BYTES);
    }

    /// @throws CorruptionException if the value is corrupt
    public static StoredItem decode(Bytes key, Bytes value) {
        ByteReader reader = new ByteReader(Checksum.verified(key, value)).skip(Checksum.BYTES);
        int format = reader.octet();
        if (format != FORMAT) {
            throw new CorruptionException(
                    "the item under " + GlobalKey.shown(key) + " has the unknown format " + format);
        }
        reader.skip(1);
        int origin = reader.octet() << 8 | reader.octet();
        long version = reader.fixed64();
        int size =
                reader.octet() << 24 | reader.octet() << 16 | reader.octet() << 8 | reader.octet();
        return new StoredItem(version, size, reader.rest(), origin);
    }
}
