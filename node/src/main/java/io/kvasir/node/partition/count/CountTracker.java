package io.kvasir.node.partition.count;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.Tier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A tracker of how a leader's entries change the item count and size of each table. Each entry
/// gets one count record per table whose totals change. Used by a single proposer.
///
/// The previous size of an item that the evaluation read, or that was written recently, needs no
/// lookup. Other items are looked up in memory, and only occasionally on disk.
public final class CountTracker {
    /// Maximum number of tables that one entry changes, not counting its last operation.
    private static final int TABLES_MAX = 128;

    /// Maximum size of a count record in an entry. A partition's first record may have a longer
    /// key.
    private static final int RECORD_BYTES_MAX = 210;

    private static final int SEEN_KEPT_MAX = 10;

    private static final int ABSENT = ItemSizes.ABSENT;
    private static final int NOT_KNOWN = ItemSizes.NOT_KNOWN;

    /// At most one in this many blind writes may read the previous item's size from disk. Few need
    /// to: a lookup in the cache alone is inconclusive for only about 1% of new keys.
    private static final int DISK_LOOKUP_COST = 32;

    private static final int CREDIT_MAX = 32 * DISK_LOOKUP_COST;

    /// Totals by keyspace, after all entries proposed so far.
    private final Map<Integer, TableCount> known = new HashMap<>();

    /// Deltas by keyspace for the entry being built.
    private final SequencedMap<Integer, TableCount> changes = new TreeMap<>();

    /// Sizes of the items that the current evaluation has read.
    private Map<Bytes, Integer> seen = new HashMap<>();

    /// Sizes of the items that earlier evaluations wrote.
    private final ItemSizes sizes;

    private final BiConsumer<Integer, LocalIndexSizes> indexChanges = this::addIndexChange;

    private int credit = CREDIT_MAX;

    /// @param sizes a cache that only this tracker modifies
    public CountTracker(ItemSizes sizes) {
        this.sizes = sizes;
    }

    /// A lookup of an item's header in the store as it will be once all earlier mutations are
    /// applied.
    @FunctionalInterface
    public interface ItemLookup {
        Lookup head(Bytes storeKey, Tier tier);
    }

    /// Wraps the view of one evaluation to record the sizes of the items that it reads.
    public Function<Bytes, @Nullable Bytes> seeing(Function<Bytes, @Nullable Bytes> view) {
        forgetSeen();
        return key -> {
            Bytes value = view.apply(key);
            if (Space.ITEM.holds(key)) {
                seen.put(key, value == null ? ABSENT : StoredItem.sizeBytes(value));
            }
            return value;
        };
    }

    /// Looks up the previous sizes that `count` needs and the evaluation has not read.
    public void lookUpSizes(KeyRange owned, List<Mutation> mutations, ItemLookup items) {
        for (Mutation mutation : mutations) {
            Bytes key = mutation instanceof Mutation.Put put ? put.key() : deleted(mutation);
            if (key != null
                    && Space.ITEM.holds(key)
                    && Space.isWithin(owned, key)
                    && !seen.containsKey(key)) {
                seen.put(key, before(key, items));
            }
        }
    }

    /// Counts an evaluation's mutations. Call it before they become visible.
    ///
    /// @param owned the partition's range; data still being merged in is already counted
    public void count(KeyRange owned, List<Mutation> mutations, ItemLookup items) {
        for (Mutation mutation : mutations) {
            switch (mutation) {
                case Mutation.Put(Bytes key, Bytes value) when Space.ITEM.holds(key) ->
                        count(owned, key, StoredItem.sizeBytes(value), items);
                case Mutation.Delete(Bytes key, _) when Space.ITEM.holds(key) ->
                        count(owned, key, ABSENT, items);
                case Mutation.Put _, Mutation.Delete _ -> {}
                // A range deletion also deletes the range's counts.
                case Mutation.DeleteRange _ -> sizes.forget();
            }
        }
        forgetSeen();
    }

    /// Counts an evaluation's changes to local indexes.
    ///
    /// @param view the store as it will be once all earlier mutations are applied
    public void countIndexes(
            PartitionState state, List<Mutation> mutations, Function<Bytes, @Nullable Bytes> view) {
        LocalIndexSizes.changed(state.tables(), state.range(), mutations, view, indexChanges);
    }

    private void addIndexChange(int keyspace, LocalIndexSizes change) {
        changes.merge(keyspace, new TableCount(0, 0, 0, 0, change), TableCount::plus);
    }

    /// Clearing a `HashMap` takes time proportional to its peak size, so a large one is replaced.
    private void forgetSeen() {
        if (seen.size() > SEEN_KEPT_MAX) {
            seen = new HashMap<>();
        } else {
            seen.clear();
        }
    }

    private void count(KeyRange owned, Bytes key, int after, ItemLookup items) {
        if (!Space.isWithin(owned, key)) {
            return;
        }
        Integer seenSize = seen.put(key, after);
        int before = seenSize == null ? before(key, items) : seenSize;
        sizes.put(key, after);
        TableCount change = change(before, after);
        if (!change.equals(TableCount.NONE)) {
            changes.merge(Space.keyspace(key), change, TableCount::plus);
        }
    }

    private static TableCount change(int before, int after) {
        if (before == NOT_KNOWN) {
            return new TableCount(after == ABSENT ? -1 : 0, 0, 1, 0);
        }
        int items = (after == ABSENT ? 0 : 1) - (before == ABSENT ? 0 : 1);
        int bytes = Math.max(0, after) - Math.max(0, before);
        return items == 0 && bytes == 0 ? TableCount.NONE : new TableCount(items, bytes, 0, 0);
    }

    private int before(Bytes key, ItemLookup items) {
        credit = Math.min(CREDIT_MAX, credit + 1);
        int known = sizes.get(key);
        return known == NOT_KNOWN ? lookUp(key, items) : known;
    }

    private int lookUp(Bytes key, ItemLookup items) {
        Lookup found = items.head(key, Tier.CACHE);
        if (found instanceof Lookup.NotCached && credit >= DISK_LOOKUP_COST) {
            credit -= DISK_LOOKUP_COST;
            found = items.head(key, Tier.DISK);
        }
        return switch (found) {
            case Lookup.Found(Bytes value) -> StoredItem.sizeBytes(value);
            case Lookup.Absent _ -> ABSENT;
            case Lookup.NotCached _ -> NOT_KNOWN;
        };
    }

    /// Returns an upper bound on the size of the entry's count records, including these mutations.
    public int bytesMax(KeyRange owned, List<Mutation> mutations) {
        int tables = changes.size();
        int last = 0;
        for (Mutation mutation : mutations) {
            Bytes key = mutation instanceof Mutation.Put put ? put.key() : deleted(mutation);
            if (key != null && Space.ITEM.holds(key)) {
                int keyspace = Space.keyspace(key);
                tables += keyspace == last ? 0 : 1;
                last = keyspace;
            }
        }
        return tables == 0 ? 0 : tables * RECORD_BYTES_MAX + owned.start().length();
    }

    private static @Nullable Bytes deleted(Mutation mutation) {
        return mutation instanceof Mutation.Delete(Bytes key, _) ? key : null;
    }

    /// Whether further operations must go into the next entry.
    public boolean isFull() {
        return changes.size() >= TABLES_MAX;
    }

    /// Returns the count records for the current entry and starts the next one.
    ///
    /// @param view the store as it will be once all earlier mutations are applied
    public List<Mutation> records(KeyRange owned, Function<Bytes, @Nullable Bytes> view) {
        if (changes.isEmpty()) {
            return List.of();
        }
        List<Mutation> records = new ArrayList<>(changes.size());
        changes.forEach((keyspace, change) -> {
            Bytes key = Counts.first(owned, new KeyspaceId(keyspace));
            TableCount before = known.get(keyspace);
            TableCount after =
                    (before == null ? TableCount.decode(key, view.apply(key)) : before)
                            .plus(change);
            known.put(keyspace, after);
            records.add(Counts.put(key, after));
        });
        changes.clear();
        return records;
    }

    /// Discards the cached totals, because an entry may have changed them directly.
    public void forgetSums() {
        known.clear();
    }

    /// Discards the cached item sizes, because the partition may receive items from another.
    public void forgetItems() {
        sizes.forget();
    }
}
