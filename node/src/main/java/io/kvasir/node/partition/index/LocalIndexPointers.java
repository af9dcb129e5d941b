package io.kvasir.node.partition.index;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.LocalIndexKeys;
import io.kvasir.node.partition.KnownTables;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.proto.AttributeFinder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The maintenance of local secondary indexes (LSIs). An item's pointers change in the same log
/// entry as the item. A pointer may be stale, because a split leaves both halves' pointers in each,
/// so readers check it against the item. No pointer may be missing, or queries would miss the item.
public final class LocalIndexPointers {
    private LocalIndexPointers() {}

    /// Returns an evaluation's mutations plus the pointer changes that they require.
    ///
    /// @param view the store as it will be once all earlier mutations are applied
    public static List<Mutation> withPointers(
            KnownTables tables, List<Mutation> mutations, Function<Bytes, @Nullable Bytes> view) {
        List<Mutation> kept = new ArrayList<>(mutations);
        for (Mutation mutation : mutations) {
            switch (mutation) {
                case Mutation.Put(Bytes key, Bytes value) when Space.ITEM.holds(key) ->
                        updatePointers(tables, key, value, view, kept);
                case Mutation.Delete(Bytes key, _) when Space.ITEM.holds(key) ->
                        updatePointers(tables, key, null, view, kept);
                default -> {}
            }
        }
        return kept;
    }

    private static void updatePointers(
            KnownTables tables,
            Bytes key,
            @Nullable Bytes after,
            Function<Bytes, @Nullable Bytes> view,
            List<Mutation> into) {
        List<Index> indexes = tables.localIndexes(new KeyspaceId(Space.keyspace(key)));
        if (indexes.isEmpty()) {
            return;
        }
        Bytes globalKey = Space.inner(key);
        Bytes old = attributes(key, view.apply(key));
        Bytes next = attributes(key, after);
        for (Index index : indexes) {
            Bytes from = value(index, old);
            Bytes to = value(index, next);
            if (!Objects.equals(from, to)) {
                change(pointer(index, from, globalKey), pointer(index, to, globalKey), into);
            }
        }
    }

    private static @Nullable Bytes attributes(Bytes key, @Nullable Bytes stored) {
        return stored == null ? null : StoredItem.decode(key, stored).attributes();
    }

    /// Returns the encoded value of the index's sort key attribute.
    private static @Nullable Bytes value(Index index, @Nullable Bytes attributes) {
        return attributes == null
                ? null
                : AttributeFinder.value(attributes, Bytes.utf8(index.sortKey().getFirst().name()));
    }

    private static @Nullable Bytes pointer(Index index, @Nullable Bytes value, Bytes globalKey) {
        return value == null
                ? null
                : LocalIndexKeys.pointer(index, AttributeFinder.decode(value), globalKey)
                        .orElse(null);
    }

    private static void change(@Nullable Bytes from, @Nullable Bytes to, List<Mutation> into) {
        if (from != null && !from.equals(to)) {
            into.add(new Mutation.Delete(Space.LOCAL_INDEX.key(from)));
        }
        if (to != null && !to.equals(from)) {
            into.add(put(to));
        }
    }

    public static Mutation.Put put(Bytes pointer) {
        Bytes key = Space.LOCAL_INDEX.key(pointer);
        return new Mutation.Put(key, Checksum.seal(key, new byte[Checksum.BYTES]));
    }

    /// Returns an item's current pointer, or null if the item is not in the index.
    ///
    /// @param attributes a serialized `kvasir.v1.Item`
    public static @Nullable Bytes of(Index index, Bytes attributes, Bytes globalKey) {
        return pointer(index, value(index, attributes), globalKey);
    }
}
