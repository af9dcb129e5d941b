package io.kvasir.node.partition;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.format.ByteReader;
import io.kvasir.node.partition.format.ByteWriter;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.Mutation;
import org.jspecify.annotations.Nullable;

/// The identity of a replica's partition: its id, epoch and key range.
public record Descriptor(PartitionId partition, Epoch epoch, KeyRange range) {
    static final Bytes KEY = PartitionState.meta("descriptor");

    private static final int BYTES_EXPECTED = 64;

    Mutation mutation() {
        Bytes end = range.end();
        ByteWriter value =
                new ByteWriter(BYTES_EXPECTED)
                        .skip(Checksum.BYTES)
                        .varint(partition.value())
                        .varint(epoch.value())
                        .bytes(range.start())
                        .octet(end == null ? 0 : 1);
        if (end != null) {
            value.bytes(end);
        }
        return new Mutation.Put(KEY, Checksum.seal(KEY, value.toArray()));
    }

    /// Decodes a store's record; returns null unless it is the descriptor.
    ///
    /// @throws CorruptionException if the value is corrupt
    public static @Nullable Descriptor of(Bytes key, Bytes value) {
        return key.equals(KEY) ? decode(value) : null;
    }

    /// @throws CorruptionException if the value is corrupt
    static Descriptor decode(Bytes value) {
        ByteReader reader = new ByteReader(Checksum.verified(KEY, value)).skip(Checksum.BYTES);
        PartitionId partition = new PartitionId(reader.varint());
        Epoch epoch = new Epoch(reader.varint());
        Bytes start = reader.bytes();
        return new Descriptor(
                partition, epoch, new KeyRange(start, reader.octet() == 1 ? reader.bytes() : null));
    }
}
