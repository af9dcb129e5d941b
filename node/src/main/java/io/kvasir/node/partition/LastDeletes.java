package io.kvasir.node.partition;

import io.kvasir.model.Bytes;
import io.kvasir.node.partition.log.Entry;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Upper bounds on the hybrid time at which each item was last deleted, since an absent item has no
/// version. Items are hashed into slots, so a reader of one absent item does not have to wait for
/// deletions of others to stop. Only the overall latest time is persisted; after a restart it
/// applies to every item.
public final class LastDeletes {
    /// Items in one slot share a bound. At 5,000 deletions per second, each slot's bound advances
    /// about five times per second, as if each of its items had been deleted that often.
    private static final int SLOTS = 1 << 10;

    /// States share the rows of slots that an entry does not change.
    private static final int ROW_SLOTS = 32;

    private static final int MIX = 0x9E3779B9;

    private final long latest;
    private final long others;
    private final long @Nullable [][] slots;

    private LastDeletes(long latest, long others, long @Nullable [][] slots) {
        this.latest = latest;
        this.others = others;
        this.slots = slots;
    }

    /// Returns bounds under which any item may have been deleted at `time`.
    public static LastDeletes ofAll(long time) {
        return new LastDeletes(time, time, null);
    }

    /// Returns the latest bound of all items.
    public long latest() {
        return latest;
    }

    /// @param key an item's global key
    public long of(Bytes key) {
        int slot = slot(key);
        return slots == null ? others : slots[slot / ROW_SLOTS][slot % ROW_SLOTS];
    }

    /// Returns the bounds after an entry.
    ///
    /// @param mergesIn whether the entry completes a merge, whose new keys may have been deleted in
    ///   the other partition
    LastDeletes after(Entry entry, boolean mergesIn) {
        List<Bytes> removed = new ArrayList<>(0);
        boolean any = mergesIn;
        for (Mutation mutation : entry.mutations()) {
            switch (mutation) {
                case Mutation.Put _ -> {}
                case Mutation.Delete(Bytes key, _) when Space.ITEM.holds(key) -> removed.add(key);
                case Mutation.Delete _ -> {}
                case Mutation.DeleteRange(Bytes start, Bytes _) -> any |= Space.ITEM.holds(start);
            }
        }
        if (any) {
            return ofAll(entry.hybridTime());
        }
        return removed.isEmpty() ? this : without(removed, entry.hybridTime());
    }

    @SuppressWarnings("ReferenceEquality") // a shared row is copied once
    private LastDeletes without(List<Bytes> storeKeys, long time) {
        long[][] before = slots == null ? filled(others) : slots;
        long[][] next = before.clone();
        for (Bytes key : storeKeys) {
            int slot = slot(Space.inner(key));
            int row = slot / ROW_SLOTS;
            if (next[row] == before[row]) {
                next[row] = before[row].clone();
            }
            next[row][slot % ROW_SLOTS] = time;
        }
        return new LastDeletes(time, others, next);
    }

    private static long[][] filled(long time) {
        long[] row = new long[ROW_SLOTS];
        Arrays.fill(row, time);
        long[][] rows = new long[SLOTS / ROW_SLOTS][];
        Arrays.fill(rows, row);
        return rows;
    }

    private static int slot(Bytes key) {
        return (key.hashCode() * MIX) >>> (Integer.SIZE - Integer.numberOfTrailingZeros(SLOTS));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof LastDeletes that
                && latest == that.latest
                && others == that.others
                && Arrays.deepEquals(slots, that.slots);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(latest);
    }

    @Override
    public String toString() {
        return Long.toString(latest);
    }
}
