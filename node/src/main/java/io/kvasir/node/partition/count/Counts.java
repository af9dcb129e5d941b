package io.kvasir.node.partition.count;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.node.partition.KnownTables;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.format.RangeData;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The stored item counts of a partition's tables. Count records sort in key order, so they follow
/// their range through splits and merges. Writes update their table's first record; further records
/// come from merges, and the next recount folds them into the first. A marker in the log says that
/// a partition keeps counts, so every later leader maintains them.
public final class Counts {
    private Counts() {}

    private static Mutation marking(Bytes start) {
        Bytes key = KnownTables.countedKey(start);
        return new Mutation.Put(key, Checksum.seal(key, new byte[Checksum.BYTES]));
    }

    /// Returns the store key range of the counts for a range of global keys.
    public static KeyRange place(KeyRange range) {
        return Space.COUNT.range(range);
    }

    /// Returns the table that a count record belongs to.
    private static KeyspaceId keyspace(Bytes key) {
        return GlobalKey.keyspaceOf(Space.inner(key));
    }

    /// Returns the key of the record that writes to the table update.
    public static Bytes first(KeyRange owned, KeyspaceId keyspace) {
        Bytes table = GlobalKey.keyspaceRange(keyspace).start();
        return Space.COUNT.key(table.compareTo(owned.start()) >= 0 ? table : owned.start());
    }

    /// Sums a partition's count records by keyspace.
    public static SequencedMap<Integer, TableCount> sum(SequencedMap<Bytes, Bytes> records) {
        SequencedMap<Integer, TableCount> sums = new TreeMap<>();
        records.forEach((key, value) ->
                sums.merge(keyspace(key).value(), TableCount.decode(key, value), TableCount::plus));
        return sums;
    }

    /// Enables counting, with the counts of all tables unknown. Must be proposed as an exclusive
    /// entry.
    public static List<Mutation> begin(PartitionState state) {
        return state.tables().counted()
                ? List.of()
                : List.of(RangeData.deletion(place(state.range())), marking(state.range().start()));
    }

    /// Whether the table has a count record for writes to update.
    ///
    /// @param records the partition's count records by key
    public static boolean isKnown(
            PartitionState state, KeyspaceId keyspace, Map<Bytes, Bytes> records) {
        return records.containsKey(first(state.range(), keyspace));
    }

    /// Marks a table that has items but no count record as needing a recount.
    public static List<Mutation> suspect(
            PartitionState state, KeyspaceId keyspace, Function<Bytes, @Nullable Bytes> view) {
        Bytes first = first(state.range(), keyspace);
        return state.tables().counted() && !state.isDropped(keyspace) && view.apply(first) == null
                ? List.of(put(first, TableCount.UNKNOWN))
                : List.of();
    }

    /// Marks a table's count record, if it has one, as needing a recount.
    public static List<Mutation> invalidate(
            PartitionState state, KeyspaceId keyspace, Function<Bytes, @Nullable Bytes> view) {
        Bytes first = first(state.range(), keyspace);
        Bytes stored = view.apply(first);
        return stored == null
                ? List.of()
                : List.of(put(first, TableCount.decode(first, stored).plus(TableCount.UNKNOWN)));
    }

    /// Returns the count mutations of a split entry. The child's share of the table that contains
    /// the split key moves from parent to child, and both are marked for a recount.
    ///
    /// @param share the child's share, 0 to 1, of the table's bytes in the partition
    /// @param view the store as it will be once all earlier mutations are applied
    public static List<Mutation> split(
            PartitionState state, Bytes at, double share, Function<Bytes, @Nullable Bytes> view) {
        if (!state.tables().counted()) {
            return List.of();
        }
        List<Mutation> mutations = new ArrayList<>();
        mutations.add(marking(at));
        Bytes here = at.length() < GlobalKey.KEYSPACE_BYTES ? null : cut(state, at);
        Bytes stored = here == null ? null : view.apply(here);
        if (here != null && stored != null) {
            TableCount whole = TableCount.decode(here, stored);
            TableCount moved =
                    new TableCount(
                            Math.round(whole.items() * share),
                            Math.round(whole.bytes() * share),
                            0,
                            0,
                            whole.indexes().times(share));
            Bytes there = Space.COUNT.key(at);
            Bytes other = view.apply(there);
            TableCount before = other == null ? TableCount.NONE : TableCount.decode(there, other);
            mutations.add(put(here, whole.minus(moved).plus(TableCount.UNKNOWN)));
            mutations.add(put(there, before.plus(moved).plus(TableCount.UNKNOWN)));
        }
        return mutations;
    }

    /// Returns the first count record of the table that the split key cuts, or null if it cuts
    /// none.
    private static @Nullable Bytes cut(PartitionState state, Bytes at) {
        Bytes first = first(state.range(), GlobalKey.keyspaceOf(at));
        return first.equals(Space.COUNT.key(at)) ? null : first;
    }

    /// Returns the count mutations of a merge entry; the neighbour's records are already copied. If
    /// the neighbour keeps no counts, the merged partition starts counting from scratch.
    ///
    /// @param view the store as it will be once all earlier mutations are applied
    public static List<Mutation> merge(
            PartitionState left, PartitionState right, Function<Bytes, @Nullable Bytes> view) {
        if (!left.tables().counted()) {
            return List.of();
        }
        if (!right.tables().counted()) {
            return List.of(new Mutation.Delete(KnownTables.countedKey(left.range().start())));
        }
        // A neighbour that has just begun to count may have items but no count record for them.
        // Sweeps look only for tables without any record, so if the left side has one for the same
        // table, those items would never be counted. Mark that record for a recount.
        Bytes at = right.range().start();
        return at.length() >= GlobalKey.KEYSPACE_BYTES && view.apply(Space.COUNT.key(at)) == null
                ? invalidate(left, GlobalKey.keyspaceOf(at), view)
                : List.of();
    }

    public static Mutation put(Bytes key, TableCount count) {
        return new Mutation.Put(key, count.encode(key));
    }

    /// The result of scanning all items of a table in one snapshot of the partition.
    ///
    /// @param epoch the partition's epoch in the snapshot
    /// @param records the table's count records in the snapshot, by key
    /// @param items the number of items found
    /// @param bytes their total size
    /// @param indexes their totals in the table's local indexes
    public record Recount(
            KeyspaceId keyspace,
            Epoch epoch,
            SequencedMap<Bytes, Bytes> records,
            long items,
            long bytes,
            LocalIndexSizes indexes) {}

    /// Corrects the counts from a scan. Only the difference is applied, so writes since the
    /// snapshot stay counted.
    ///
    /// @param view the store as it will be once all earlier mutations are applied
    public static List<Mutation> recount(
            PartitionState state, Recount seen, Function<Bytes, @Nullable Bytes> view) {
        if (!state.epoch().equals(seen.epoch())
                || !state.tables().counted()
                || state.isDropped(seen.keyspace())) {
            return List.of();
        }
        Bytes first = first(state.range(), seen.keyspace());
        TableCount then = TableCount.decode(first, seen.records().get(first));
        TableCount now = TableCount.decode(first, view.apply(first));
        if (now.recounts() != then.recounts()) {
            return List.of();
        }
        List<Mutation> mutations = new ArrayList<>();
        for (Bytes key : seen.records().sequencedKeySet()) {
            if (!key.equals(first)) {
                mutations.add(new Mutation.Delete(key));
            }
        }
        TableCount found =
                new TableCount(seen.items(), seen.bytes(), 0, now.recounts() + 1, seen.indexes());
        mutations.add(put(first, now.minus(then).plus(found)));
        return mutations;
    }
}
