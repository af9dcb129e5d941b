package io.kvasir.node.partition.bulk;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.BulkRules;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.format.ByteReader;
import io.kvasir.node.partition.format.ByteWriter;
import io.kvasir.node.partition.format.RangeData;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The last write of a key since a rewind of its table started.
///
/// A rewind must leave an item alone if anybody else has written or deleted it since the job's
/// start. The item's version cannot show that: a deleted item has none, a write of another region
/// keeps that region's version, and TTL removes the version with the item. So while the table's
/// rules ask for it, every write also stores this record, in its own log entry. That includes the
/// deletion of an absent item, but not a deletion by TTL, which is nobody's decision.
///
/// Invariants:
///
/// - The rules say after which version the records are complete. A rewind that started earlier is
///   rejected, so a missing record always means that nobody wrote.
/// - The records move with their keys in splits and merges, and are deleted by the entry that ends
///   the tracking. Without a rewind, none is written or read.
/// - The record of a rewind's own write names the job. Unlike an idempotency token it does not
///   expire, so the job can repeat a write whose outcome it never learnt after any time.
///
/// Example: a rewind starts at version 100, and a client deletes item A at 120. The job's put of A
/// finds the record (120, nobody), and is skipped. Its put of B finds none, and stores (130, job).
/// The router dies, and its successor sends B again. It finds the job's own record, and counts B as
/// written at 130.
///
/// @param version the partition's version of the write, which is at least that of its commit
/// @param writer the rewind that wrote, or [#NO_REWIND]
public record TrackedWrite(long version, long writer) {

    public static final long NO_REWIND = 0;

    private static final int FORMAT = 1;
    private static final int BYTES = Checksum.BYTES + 1 + 2 * Long.BYTES;

    public Mutation.Put mutation(Bytes globalKey) {
        Bytes key = Space.TRACKED.key(globalKey);
        ByteWriter value =
                new ByteWriter(BYTES)
                        .skip(Checksum.BYTES)
                        .octet(FORMAT)
                        .fixed64(version)
                        .fixed64(writer);
        return new Mutation.Put(key, Checksum.seal(key, value.toArray()));
    }

    /// @return null if the key has no tracked write
    /// @throws CorruptionException if the record is corrupt
    public static @Nullable TrackedWrite of(
            Bytes globalKey, Function<Bytes, @Nullable Bytes> view) {
        Bytes key = Space.TRACKED.key(globalKey);
        Bytes value = view.apply(key);
        if (value == null) {
            return null;
        }
        ByteReader reader = new ByteReader(Checksum.verified(key, value)).skip(Checksum.BYTES);
        int format = reader.octet();
        if (format != FORMAT) {
            throw new CorruptionException(
                    "the tracked write under "
                            + GlobalKey.shown(key)
                            + " has the unknown format "
                            + format);
        }
        return new TrackedWrite(reader.fixed64(), reader.fixed64());
    }

    /// Deletes a partition's records of a table if new rules end their tracking.
    public static List<Mutation> removal(PartitionState state, KeyspaceId table, BulkRules next) {
        if (next.tracksWrites() || !state.tables().bulk(table).tracksWrites()) {
            return List.of();
        }
        KeyRange owned = state.range().intersection(GlobalKey.keyspaceRange(table));
        return owned == null ? List.of() : List.of(RangeData.deletion(Space.TRACKED.range(owned)));
    }
}
