package io.kvasir.node.replica;

import com.dynatrace.hash4j.hashing.HashStream64;
import com.dynatrace.hash4j.hashing.Hashing;
import com.google.protobuf.UnsafeByteOperations;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.maintenance.Leftovers;
import io.kvasir.node.partition.split.Merges;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.proto.internal.v1.ReplicaChunk;
import io.kvasir.proto.internal.v1.ReplicaHeader;
import io.kvasir.proto.internal.v1.ReplicaRecords;
import io.kvasir.proto.internal.v1.ReplicaTrailer;
import io.kvasir.replication.LogPosition;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// An encoder of a point-in-time snapshot of a replica's store as a stream of chunks. It verifies
/// every record, so corruption does not spread. Leftovers that each replica deletes independently
/// are omitted, so equal replicas produce equal snapshots once their indexes have caught up.
public final class ReplicaExport {
    static final int CHUNK_BYTES_MAX = 1 << 20;
    private static final int CHUNK_RECORDS_MAX = 4096;

    private final Predicate<ReplicaChunk> out;
    private final long appliedIndexMin;
    private final HashStream64 ofChunks = Hashing.xxh3_64().hashStream();
    private ReplicaRecords.Builder records = ReplicaRecords.newBuilder();
    private HashStream64 ofRecords = Hashing.xxh3_64().hashStream();
    private int bytes;
    private final SequencedMap<Bytes, Bytes> meta = new TreeMap<>();
    private @Nullable Leftovers leftovers;
    private long sent;
    private boolean begun;
    private boolean open = true;

    private ReplicaExport(long appliedIndexMin, Predicate<ReplicaChunk> out) {
        this.appliedIndexMin = appliedIndexMin;
        this.out = out;
    }

    /// Blocks on disk I/O and on the receiver.
    ///
    /// @param out accepts a chunk; false ends the stream early
    /// @return false, sending nothing, if the store has not reached `appliedIndexMin`
    /// @throws io.kvasir.node.store.CorruptionException if a record is corrupt
    public static boolean run(
            StoreReader store, long appliedIndexMin, Predicate<ReplicaChunk> out) {
        ReplicaExport export = new ReplicaExport(appliedIndexMin, out);
        store.scan(KeyRange.ALL, Direction.FORWARD, Tier.BULK, export::visit);
        return export.begun && export.finish();
    }

    private boolean visit(Bytes key, Bytes value) {
        Checksum.verified(key, value);
        if (!begun) {
            LogPosition position = PartitionState.position(key, value);
            if (position == null || position.index() < appliedIndexMin) {
                return false;
            }
            begun = true;
            send(
                    ReplicaChunk.newBuilder()
                            .setHeader(
                                    ReplicaHeader.newBuilder()
                                            .setTerm(position.term())
                                            .setIndex(position.index())));
        }
        // META records come first, and determine which other records are leftovers.
        if (Space.META.holds(key)) {
            meta.put(key, value);
        } else if (!leftovers().contains(key)) {
            add(key, value);
        }
        return open;
    }

    private Leftovers leftovers() {
        Leftovers known = leftovers;
        if (known == null) {
            Leftovers reported = new Leftovers(Merges.state(meta));
            meta.forEach((key, value) -> {
                if (!reported.contains(key)) {
                    add(key, PartitionState.copied(key, value));
                }
            });
            leftovers = reported;
            return reported;
        }
        return known;
    }

    private void add(Bytes key, Bytes value) {
        records.addKeys(UnsafeByteOperations.unsafeWrap(key.array()));
        records.addValues(UnsafeByteOperations.unsafeWrap(value.array()));
        hash(ofRecords, key);
        hash(ofRecords, value);
        sent++;
        bytes += key.length() + value.length();
        if (bytes >= CHUNK_BYTES_MAX / 2 || records.getKeysCount() >= CHUNK_RECORDS_MAX) {
            sendRecords();
        }
    }

    private boolean finish() {
        var _ = leftovers();
        if (records.getKeysCount() > 0) {
            sendRecords();
        }
        send(
                ReplicaChunk.newBuilder()
                        .setTrailer(
                                ReplicaTrailer.newBuilder()
                                        .setRecords(sent)
                                        .setChecksum(ofChunks.getAsLong())));
        return true;
    }

    private void sendRecords() {
        long checksum = ofRecords.getAsLong();
        ofChunks.putLong(checksum);
        send(ReplicaChunk.newBuilder().setRecords(records.setChecksum(checksum)));
        records = ReplicaRecords.newBuilder();
        ofRecords = Hashing.xxh3_64().hashStream();
        bytes = 0;
    }

    private void send(ReplicaChunk.Builder chunk) {
        open = open && out.test(chunk.build());
    }

    static void hash(HashStream64 hash, Bytes bytes) {
        hash.putInt(bytes.length()).putBytes(bytes.array());
    }
}
