package io.kvasir.node.partition;

import io.kvasir.model.Bytes;
import io.kvasir.node.partition.format.ByteReader;
import io.kvasir.node.partition.format.ByteWriter;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.Mutation;
import org.jspecify.annotations.Nullable;

/// The progress of a partition's TTL deletion, in the time steps of `TtlKey`. It lets a sweep skip
/// deleted index entries; without it, a sweep starts from the beginning.
///
/// @param done no index entries remain at or before this step
/// @param open the last step being swept; new index entries go after it
public record TtlSweep(long done, long open) {
    public static final int STEP_SECONDS = 16;
    public static final long STEP_MAX = (1L << Integer.SIZE) - 1;

    /// Items with a later expiry time never expire.
    static final long SECONDS_MAX = STEP_MAX * STEP_SECONDS;

    public static final Bytes KEY = PartitionState.meta("expiry-sweep");
    static final TtlSweep NONE = new TtlSweep(-1, -1);
    private static final int BYTES_EXPECTED = 16;

    public boolean isInProgress() {
        return open > done;
    }

    public Mutation mutation() {
        byte[] value =
                new ByteWriter(BYTES_EXPECTED)
                        .skip(Checksum.BYTES)
                        .varint(done + 1)
                        .varint(open + 1)
                        .toArray();
        return new Mutation.Put(KEY, Checksum.seal(KEY, value));
    }

    static TtlSweep decode(@Nullable Bytes stored) {
        if (stored == null) {
            return NONE;
        }
        ByteReader reader = new ByteReader(Checksum.verified(KEY, stored)).skip(Checksum.BYTES);
        return new TtlSweep(reader.varint() - 1, reader.varint() - 1);
    }
}
