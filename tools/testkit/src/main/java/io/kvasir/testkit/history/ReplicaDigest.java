package io.kvasir.testkit.history;

import com.google.protobuf.ByteString;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.internal.v1.ReplicaChunk;
import io.kvasir.proto.internal.v1.ReplicaRecords;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.TreeMap;

/// A hash of all records in a replica's snapshot, computed chunk by chunk.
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
            Part part =
                    parts.computeIfAbsent(
                            HexFormat.of().toHexDigits(key.byteAt(0)), _ -> new Part());
            part.add(key);
            part.add(records.getValues(i));
            part.records++;
        }
    }

    /// Finishes the digest. Call it once, after the last chunk.
    public ReplicaChecksum done(PartitionId partition, String replica) {
        TreeMap<String, ReplicaChecksum.Part> done = new TreeMap<>();
        parts.forEach((kind, part) -> done.put(kind, part.done()));
        return new ReplicaChecksum(partition, replica, index, done);
    }
}
