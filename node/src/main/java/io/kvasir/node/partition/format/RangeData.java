package io.kvasir.node.partition.format;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.ItemCollections;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The kinds of data stored for a range of global keys: the items and their associated records.
/// Splits, merges and table deletion all rely on this one list. Some records do not sort in item
/// order, so a key range cannot select them; `StrayEntries` covers what that leaves behind.
public enum RangeData {
    ITEM,
    LOCAL_INDEX,
    LOCK,
    TOKEN,
    COUNT,
    COUNTED,
    TOMBSTONE,
    UPDATE_MARK,
    TRACKED;

    /// Returns the store key range of this kind, or null if no record can belong to the range
    /// alone.
    private @Nullable KeyRange place(KeyRange range) {
        return switch (this) {
            case ITEM -> Space.ITEM.range(range);
            case LOCAL_INDEX -> {
                // Within an item collection, pointers sort in index order.
                KeyRange whole = ItemCollections.wholeWithin(range);
                yield whole == null ? null : Space.LOCAL_INDEX.range(whole);
            }
            case LOCK -> Space.TXN.range(range);
            case TOKEN -> TokenKey.range(range);
            case COUNT -> Space.COUNT.range(range);
            case COUNTED -> Space.COUNTED.range(range);
            case TOMBSTONE -> Space.TOMBSTONE.range(range);
            case UPDATE_MARK -> Space.UPDATE_MARK.range(range);
            case TRACKED -> Space.TRACKED.range(range);
        };
    }

    /// Tokens stay until they expire, because a transaction record among them may still decide a
    /// transaction that involves other tables. The counting marker belongs to no table.
    private boolean endsWithTable() {
        return this != TOKEN && this != COUNTED;
    }

    /// Whether a merge copies this kind while the neighbour still serves requests. The other kinds
    /// are small, and a replica would mistake the deletion of a neighbour's lock for one of its
    /// own.
    public boolean isCopiedAhead() {
        return this == ITEM
                || this == LOCAL_INDEX
                || this == TOKEN
                || this == TOMBSTONE
                || this == UPDATE_MARK
                || this == TRACKED;
    }

    /// Returns the store key ranges of all data that belongs to a range of global keys.
    public static List<KeyRange> places(KeyRange range) {
        return places(range, _ -> true);
    }

    /// Returns the store key ranges of the selected kinds.
    public static List<KeyRange> places(KeyRange range, Predicate<RangeData> kinds) {
        return Arrays.stream(values())
                .filter(kinds)
                .map(each -> each.place(range))
                .filter(Objects::nonNull)
                .toList();
    }

    /// Returns the mutations that delete a range with all its associated records.
    public static List<Mutation> removal(KeyRange range) {
        return places(range).stream().map(RangeData::deletion).toList();
    }

    /// Returns the mutations that delete a range of a dropped table, including all pointers of item
    /// collections that lie only partly in the range.
    public static List<Mutation> removalOfTable(KeyRange range) {
        List<Mutation> mutations = new ArrayList<>();
        for (RangeData each : values()) {
            KeyRange place =
                    each == LOCAL_INDEX
                            ? Space.LOCAL_INDEX.range(ItemCollections.around(range))
                            : each.place(range);
            if (place != null && each.endsWithTable()) {
                mutations.add(deletion(place));
            }
        }
        return mutations;
    }

    public static Mutation deletion(KeyRange place) {
        Bytes end = place.end();
        if (end == null) {
            throw new IllegalStateException("cannot delete a key range without an end");
        }
        return new Mutation.DeleteRange(place.start(), end);
    }
}
