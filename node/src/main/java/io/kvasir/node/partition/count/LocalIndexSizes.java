package io.kvasir.node.partition.count;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.TableSize;
import io.kvasir.node.partition.KnownTables;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.format.ByteReader;
import io.kvasir.node.partition.format.ByteWriter;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.index.IndexEntry;
import io.kvasir.node.partition.index.LocalIndexPointers;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The item count and size of each local secondary index of a table. Every write to such a table
/// reads the item that it replaces, so the deltas are always known.
///
/// @param byNumber the totals by index number, without empty indexes
public record LocalIndexSizes(SequencedMap<Integer, TableSize> byNumber) {
    public static final LocalIndexSizes NONE = new LocalIndexSizes(Collections.emptySortedMap());

    private static LocalIndexSizes of(TreeMap<Integer, TableSize> sizes) {
        sizes.values().removeIf(TableSize.NONE::equals);
        return sizes.isEmpty()
                ? NONE
                : new LocalIndexSizes(Collections.unmodifiableSequencedMap(sizes));
    }

    public LocalIndexSizes plus(LocalIndexSizes other) {
        if (other.byNumber.isEmpty()) {
            return this;
        }
        TreeMap<Integer, TableSize> sum = new TreeMap<>(byNumber);
        other.byNumber.forEach((number, size) -> sum.merge(number, size, TableSize::plus));
        return of(sum);
    }

    LocalIndexSizes minus(LocalIndexSizes other) {
        TreeMap<Integer, TableSize> difference = new TreeMap<>(byNumber);
        other.byNumber.forEach((number, size) ->
                difference.merge(
                        number, new TableSize(-size.items(), -size.bytes()), TableSize::plus));
        return of(difference);
    }

    /// @param share 0 to 1
    LocalIndexSizes times(double share) {
        TreeMap<Integer, TableSize> part = new TreeMap<>();
        byNumber.forEach((number, size) ->
                part.put(
                        number,
                        new TableSize(
                                Math.round(size.items() * share),
                                Math.round(size.bytes() * share))));
        return of(part);
    }

    /// Reports the deltas of an evaluation by table.
    ///
    /// @param owned the partition's range
    /// @param view the store as it will be once all earlier mutations are applied
    static void changed(
            KnownTables tables,
            KeyRange owned,
            List<Mutation> mutations,
            Function<Bytes, @Nullable Bytes> view,
            BiConsumer<Integer, LocalIndexSizes> into) {
        if (tables.rules().isEmpty()) {
            return;
        }
        Map<Bytes, Optional<Bytes>> written = new HashMap<>();
        for (Mutation mutation : mutations) {
            Bytes key =
                    switch (mutation) {
                        case Mutation.Put(Bytes put, _) -> put;
                        case Mutation.Delete(Bytes deleted, _) -> deleted;
                        case Mutation.DeleteRange(Bytes start, _) -> start;
                    };
            if (mutation instanceof Mutation.DeleteRange
                    || !Space.ITEM.holds(key)
                    || !Space.isWithin(owned, key)
                    || tables.localIndexes(new KeyspaceId(Space.keyspace(key))).isEmpty()) {
                continue;
            }
            Optional<Bytes> after =
                    mutation instanceof Mutation.Put(_, Bytes value)
                            ? Optional.of(value)
                            : Optional.empty();
            Optional<Bytes> before = written.put(key, after);
            if (before == null) {
                before = Optional.ofNullable(view.apply(key));
            }
            LocalIndexSizes change =
                    of(tables, key, after.orElse(null)).minus(of(tables, key, before.orElse(null)));
            if (!change.equals(NONE)) {
                into.accept(GlobalKey.keyspaceOf(Space.inner(key)).value(), change);
            }
        }
    }

    /// Returns one item's contribution to the indexes.
    ///
    /// @param key the item's store key
    /// @param stored null if the item does not exist
    public static LocalIndexSizes of(KnownTables tables, Bytes key, @Nullable Bytes stored) {
        Bytes globalKey = Space.inner(key);
        Optional<TableRules> rules = tables.rules(GlobalKey.keyspaceOf(globalKey));
        if (stored == null || rules.isEmpty() || rules.get().localIndexes().isEmpty()) {
            return NONE;
        }
        StoredItem item = StoredItem.decode(key, stored);
        TreeMap<Integer, TableSize> sizes = new TreeMap<>();
        for (Index index : rules.get().localIndexes()) {
            if (LocalIndexPointers.of(index, item.attributes(), globalKey) != null) {
                sizes.put(
                        index.number(),
                        new TableSize(1, IndexEntry.localSizeBytes(rules.get(), index, item)));
            }
        }
        return of(sizes);
    }

    void write(ByteWriter value) {
        byNumber.forEach((number, size) ->
                value.varint(number)
                        .varint(TableCount.signed(size.items()))
                        .varint(TableCount.signed(size.bytes())));
    }

    /// @param value is read to its end
    static LocalIndexSizes read(ByteReader value) {
        TreeMap<Integer, TableSize> sizes = new TreeMap<>();
        while (!value.isAtEnd()) {
            sizes.put(
                    value.varint32(),
                    new TableSize(
                            TableCount.unsigned(value.varint()),
                            TableCount.unsigned(value.varint())));
        }
        return of(sizes);
    }
}
