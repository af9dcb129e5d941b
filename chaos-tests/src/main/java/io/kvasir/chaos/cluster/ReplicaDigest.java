package io.kvasir.chaos.cluster;

import com.google.protobuf.ByteString;
import io.kvasir.model.Bytes;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.store.Space;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ReplicaChunk;
import io.kvasir.proto.internal.v1.ReplicaRecords;
import io.kvasir.testkit.history.ReplicaChecksum;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.TreeMap;

/// A hash of the records that all replicas must share, computed from the chunks of a snapshot.
public final class ReplicaDigest {
    private static final int SHOWN_BYTES = Long.BYTES;

    private final TreeMap<String, Part> parts = new TreeMap<>();
    private long index;

    private static final class Part {
        private final MessageDigest digest;
        private long records;

        Part() {
            try {
                digest = MessageDigest.getInstance("SHA-256");
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException("every JDK has SHA-256", e);
            }
        }

        void add(ByteString bytes) {
            digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, bytes.size()));
            digest.update(bytes.asReadOnlyByteBuffer());
        }

        ReplicaChecksum.Part done() {
            return new ReplicaChecksum.Part(
                    records, HexFormat.of().formatHex(digest.digest(), 0, SHOWN_BYTES));
        }
    }

    public void add(ReplicaChunk chunk) {
        switch (chunk.getChunkCase()) {
            case HEADER -> index = chunk.getHeader().getIndex();
            case RECORDS -> add(chunk.getRecords());
            case TRAILER, CHUNK_NOT_SET -> {}
        }
    }

    private void add(ReplicaRecords records) {
        for (int i = 0; i < records.getKeysCount(); i++) {
            ByteString key = records.getKeys(i);
            ByteString value = records.getValues(i);
            if (mayDiffer(ItemCodec.fromWire(key), value)) {
                continue;
            }
            Part part =
                    parts.computeIfAbsent(
                            HexFormat.of().toHexDigits(key.byteAt(0)), _ -> new Part());
            part.add(key);
            part.add(value);
            part.records++;
        }
    }

    /// Whether this is a change record for indexes alone. Each replica deletes those at its own
    /// time once they are delivered. A snapshot omits them only below the feed's position, which a
    /// merge moves back to that of the slower side.
    private static boolean mayDiffer(Bytes key, ByteString value) {
        if (!Space.CHANGE.holds(key)) {
            return false;
        }
        ChangeRecord change = ChangeRecord.decode(key, ItemCodec.fromWire(value));
        return change.streamed().isEmpty() && change.logged().isEmpty();
    }

    /// Finishes the digest. Call it once, after the last chunk.
    public ReplicaChecksum done(PartitionId partition, String replica) {
        TreeMap<String, ReplicaChecksum.Part> done = new TreeMap<>();
        parts.forEach((kind, part) -> done.put(kind, part.done()));
        return new ReplicaChecksum(partition, replica, index, done);
    }
}
