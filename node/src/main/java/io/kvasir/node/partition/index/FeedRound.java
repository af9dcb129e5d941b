package io.kvasir.node.partition.index;

import io.kvasir.model.Bytes;
import io.kvasir.model.table.Index;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.store.Space;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A batch of updates for a global secondary index: the current entries of some items, skipping
/// intermediate states, and deletions of their former entries.
public final class FeedRound {
    private static final int ITEMS_MAX = 1000;
    private static final int BYTES_MAX = 1 << 20;

    /// Beside clients, backfill rounds are this many times smaller, because writes queue behind a
    /// round's log entries.
    private static final int BACKFILL_DIVISOR = 8;

    private final TableRules rules;
    private final Index index;
    private final Function<Bytes, @Nullable Bytes> store;
    private final SequencedMap<Bytes, Optional<IndexEntry>> currentEntries = new LinkedHashMap<>();
    private final SequencedSet<Bytes> formerEntries = new LinkedHashSet<>();
    private long bytes;

    /// @param rules the rules of the items' table
    /// @param store the partition's store; reads may see later states than the change records
    public FeedRound(TableRules rules, Index index, Function<Bytes, @Nullable Bytes> store) {
        this.rules = rules;
        this.index = index;
        this.store = store;
    }

    /// Adds a changed item.
    public void add(ChangeRecord record) {
        for (ChangeRecord.IndexChange each : record.indexChanges()) {
            if (each.index().equals(index.keyspace())) {
                if (!each.formerEntry().isEmpty()) {
                    formerEntries.add(each.formerEntry());
                }
                Bytes key = Space.ITEM.key(record.globalKey());
                if (!currentEntries.containsKey(record.globalKey())) {
                    add(record.globalKey(), key, store.apply(key));
                }
            }
        }
    }

    /// Adds an existing item.
    ///
    /// @param key its store key
    public void add(Bytes key, Bytes stored) {
        add(Space.inner(key), key, stored);
    }

    private void add(Bytes globalKey, Bytes key, @Nullable Bytes stored) {
        Optional<IndexEntry> entry =
                stored == null
                        ? Optional.empty()
                        : entry(globalKey, StoredItem.decode(key, stored));
        bytes += entry.map(IndexEntry::bytes).orElse(0L);
        currentEntries.put(globalKey, entry);
    }

    private Optional<IndexEntry> entry(Bytes globalKey, StoredItem item) {
        return IndexEntry.of(rules, index, globalKey, item)
                .map(entry -> entry.withTtl(IndexedTtl.of(rules, index, item)));
    }

    /// Whether further items must go into the next round.
    public boolean isFull() {
        return currentEntries.size() >= ITEMS_MAX || bytes >= BYTES_MAX;
    }

    /// Like `isFull`, for a backfill round.
    ///
    /// @param stepScale the factor by which a round beside clients may grow; 0 without clients
    public boolean isFullForBackfill(int stepScale) {
        int divisor = stepScale == 0 ? 1 : Math.ceilDiv(BACKFILL_DIVISOR, stepScale);
        return currentEntries.size() >= ITEMS_MAX / divisor || bytes >= BYTES_MAX / divisor;
    }

    /// Returns the index entries to write.
    public List<IndexEntry> puts() {
        List<IndexEntry> puts = new ArrayList<>(currentEntries.size());
        for (Optional<IndexEntry> entry : currentEntries.values()) {
            if (entry.isPresent()) {
                puts.add(entry.get());
            }
        }
        return puts;
    }

    /// Returns the global keys of the index entries to delete. Send them after the puts have been
    /// applied: an item may briefly appear twice, but must never be missing.
    public List<Bytes> deletes() {
        if (formerEntries.isEmpty()) {
            return List.of();
        }
        SequencedSet<Bytes> deletes = new LinkedHashSet<>(formerEntries);
        puts().forEach(entry -> deletes.remove(entry.key()));
        return List.copyOf(deletes);
    }
}
