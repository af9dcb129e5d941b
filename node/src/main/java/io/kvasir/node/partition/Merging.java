package io.kvasir.node.partition;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.format.ByteReader;
import io.kvasir.node.partition.format.ByteWriter;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.Mutation;

/// A partition's role in a merge that is in progress.
public sealed interface Merging {
    int FORMAT = 1;
    int SEALED = 1;
    int RECEIVING = 2;
    int BYTES_EXPECTED = 64;

    /// The right partition, frozen for the merge. It serves no requests and accepts no entry except
    /// the one that unseals it.
    ///
    /// @param intoEpoch the left partition's epoch before the merge; in any later epoch the merge
    ///   has either committed or never will
    record Sealed(PartitionId into, Epoch intoEpoch) implements Merging {}

    /// The left partition, which copies in its neighbour's data. That data lies outside its range
    /// and is not yet visible.
    ///
    /// @param range the neighbour's range
    /// @param attempt this leader's attempt; batches of earlier attempts have no effect
    /// @param records,bytes the amount copied so far
    record Receiving(PartitionId right, KeyRange range, long attempt, long records, long bytes)
            implements Merging {
        public Receiving with(long moreRecords, long moreBytes) {
            return new Receiving(right, range, attempt, records + moreRecords, bytes + moreBytes);
        }
    }

    /// Returns the mutation that stores this role.
    default Mutation mutation() {
        ByteWriter value = new ByteWriter(BYTES_EXPECTED).skip(Checksum.BYTES).octet(FORMAT);
        switch (this) {
            case Sealed(PartitionId into, Epoch intoEpoch) ->
                    value.octet(SEALED).varint(into.value()).varint(intoEpoch.value());
            case Receiving receiving -> {
                Bytes end = receiving.range().end();
                value.octet(RECEIVING)
                        .varint(receiving.right().value())
                        .varint(receiving.attempt())
                        .varint(receiving.records())
                        .varint(receiving.bytes())
                        .bytes(receiving.range().start())
                        .octet(end == null ? 0 : 1);
                if (end != null) {
                    value.bytes(end);
                }
            }
        }
        Bytes key = PartitionState.MERGE;
        return new Mutation.Put(key, Checksum.seal(key, value.toArray()));
    }

    /// @throws io.kvasir.node.store.CorruptionException if the value is corrupt
    static Merging decode(Bytes stored) {
        ByteReader reader =
                new ByteReader(Checksum.verified(PartitionState.MERGE, stored))
                        .skip(Checksum.BYTES + 1);
        int kind = reader.octet();
        return switch (kind) {
            case SEALED -> new Sealed(new PartitionId(reader.varint()), new Epoch(reader.varint()));
            case RECEIVING -> {
                PartitionId right = new PartitionId(reader.varint());
                long attempt = reader.varint();
                long records = reader.varint();
                long bytes = reader.varint();
                Bytes start = reader.bytes();
                yield new Receiving(
                        right,
                        new KeyRange(start, reader.octet() == 1 ? reader.bytes() : null),
                        attempt,
                        records,
                        bytes);
            }
            default -> throw new IllegalStateException("unknown merge role " + kind);
        };
    }
}
