package io.kvasir.node.replica;

import com.dynatrace.hash4j.hashing.HashStream64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.kvasir.model.Bytes;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.Descriptor;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.StagedSnapshot;
import io.kvasir.proto.internal.v1.ReplicaChunk;
import io.kvasir.proto.internal.v1.ReplicaHeader;
import io.kvasir.proto.internal.v1.ReplicaRecords;
import io.kvasir.proto.internal.v1.ReplicaTrailer;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.SnapshotProgress;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A decoder of snapshot chunks into a staged copy. It rejects corrupt, missing and out-of-order
/// data.
final class ReplicaImport implements SnapshotSource.ChunkReader {
    private final StagedSnapshot snapshot;
    private final HashStream64 ofChunks = Hashing.xxh3_64().hashStream();
    private volatile @Nullable LogPosition position;
    private @Nullable PartitionId partition;
    private Bytes membership = Bytes.EMPTY;
    private @Nullable Bytes lastKey;
    private long received;
    private volatile long bytes;
    private volatile long indexMin;
    private boolean complete;

    ReplicaImport(StagedSnapshot snapshot) {
        this.snapshot = snapshot;
    }

    @Override
    public void accept(ReplicaChunk chunk) throws IOException {
        LogPosition at = position;
        if (at != null && at.index() < indexMin) {
            throw new IOException(
                    "the snapshot at index %d is outdated: the leader's log continues only from %d"
                            .formatted(at.index(), indexMin));
        }
        switch (chunk.getChunkCase()) {
            case HEADER -> header(chunk.getHeader());
            case RECORDS -> records(chunk.getRecords());
            case TRAILER -> trailer(chunk.getTrailer());
            case CHUNK_NOT_SET ->
                    throw new IOException("the snapshot has a chunk of an unknown kind");
        }
    }

    /// The log position of the complete snapshot.
    ///
    /// @throws IOException if the stream ended early
    LogPosition finished() throws IOException {
        if (position == null || !complete) {
            throw new IOException(
                    "the snapshot ended after " + received + " records, without a trailer");
        }
        return position;
    }

    /// The group's members at the snapshot's position; empty if the sender included none.
    Bytes membership() {
        return membership;
    }

    /// The partition that the records belong to; null if they have no descriptor.
    @Nullable PartitionId partition() {
        return partition;
    }

    private void header(ReplicaHeader header) throws IOException {
        if (position != null) {
            throw new IOException(
                    "the snapshot has a second header after " + received + " records");
        }
        membership = Bytes.ofOwned(header.getMembership().toByteArray());
        position = new LogPosition(header.getTerm(), header.getIndex());
    }

    private void records(ReplicaRecords records) throws IOException {
        if (position == null || complete || records.getKeysCount() != records.getValuesCount()) {
            throw new IOException(
                    "snapshot records out of place after "
                            + received
                            + " records: outside the header and trailer, or with unequal"
                            + " key and value counts");
        }
        HashStream64 hash = Hashing.xxh3_64().hashStream();
        for (int i = 0; i < records.getKeysCount(); i++) {
            Bytes key = Bytes.ofOwned(records.getKeys(i).toByteArray());
            Bytes value = Bytes.ofOwned(records.getValues(i).toByteArray());
            ReplicaExport.hash(hash, key);
            ReplicaExport.hash(hash, value);
            take(key, value);
        }
        if (hash.getAsLong() != records.getChecksum()) {
            throw new IOException(
                    "a snapshot chunk does not match its checksum, after " + received + " records");
        }
        ofChunks.putLong(records.getChecksum());
    }

    private void take(Bytes key, Bytes value) throws IOException {
        if (lastKey != null && key.compareTo(lastKey) <= 0) {
            throw new IOException("snapshot record " + received + " is out of order");
        }
        if (!Checksum.isIntact(key, value)) {
            throw new IOException("snapshot record " + received + " does not match its checksum");
        }
        if (lastKey == null && !Objects.equals(position, PartitionState.position(key, value))) {
            throw new IOException("the header's log position does not match the records");
        }
        Descriptor descriptor = Descriptor.of(key, value);
        if (descriptor != null) {
            partition = descriptor.partition();
        }
        lastKey = key;
        if (!key.equals(QuarantineMark.KEY)) {
            snapshot.put(key, PartitionState.copied(key, value));
        }
        received++;
        count(key.length() + value.length());
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
    private void count(int more) {
        bytes += more;
    }

    /// The bytes of keys and values received so far.
    long bytes() {
        return bytes;
    }

    /// Rejects further chunks if the snapshot is older than this.
    void requireIndex(long index) {
        indexMin = index;
    }

    SnapshotProgress progress() {
        LogPosition at = position;
        return at == null ? SnapshotProgress.WAITING : new SnapshotProgress(at.index(), bytes);
    }

    private void trailer(ReplicaTrailer trailer) throws IOException {
        if (trailer.getRecords() != received || trailer.getChecksum() != ofChunks.getAsLong()) {
            throw new IOException(
                    "the snapshot has "
                            + received
                            + " records, but its trailer counts "
                            + trailer.getRecords()
                            + ", or the checksums differ");
        }
        complete = true;
    }
}
