package io.kvasir.node.partition.log;

import io.kvasir.model.Bytes;
import io.kvasir.node.partition.transaction.LockRecord;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.StoreReader.Lookup;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The mutations of in-flight entries, layered over the store. Used by a single proposer, with
/// lookups by key only and no iteration.
public final class Overlay {
    private static final Bytes NOT_HERE = Bytes.ofOwned(new byte[0]);

    private final Map<Bytes, Pending> pending = new HashMap<>();
    private final Deque<PendingRange> ranges = new ArrayDeque<>();
    private long sequence;
    private boolean locks;

    /// @param value null if deleted
    private record Pending(long entry, long sequence, @Nullable Bytes value) {}

    private record PendingRange(long entry, long sequence, Mutation.DeleteRange range) {
        boolean contains(Bytes key) {
            return key.compareTo(range.start()) >= 0 && key.compareTo(range.end()) < 0;
        }
    }

    /// Adds a mutation of the given entry. Entry numbers must not decrease.
    public void add(long entry, Mutation mutation) {
        sequence++;
        switch (mutation) {
            case Mutation.Put(Bytes key, Bytes value) -> {
                pending.put(key, new Pending(entry, sequence, value));
                locks |= LockRecord.isLockKey(key);
            }
            case Mutation.Delete(Bytes key, _) ->
                    pending.put(key, new Pending(entry, sequence, null));
            case Mutation.DeleteRange range ->
                    ranges.addLast(new PendingRange(entry, sequence, range));
        }
    }

    /// Returns the value that `key` will have once all in-flight entries are applied, or null.
    public @Nullable Bytes get(Bytes key, Function<Bytes, @Nullable Bytes> store) {
        Pending point = pending.get(key);
        long at = point == null ? 0 : point.sequence();
        if (!ranges.isEmpty() && isDeletedAfter(at, key)) {
            return null;
        }
        return point == null ? store.apply(key) : point.value();
    }

    private boolean isDeletedAfter(long at, Bytes key) {
        return ranges.stream().anyMatch(range -> range.sequence() > at && range.contains(key));
    }

    /// Like `get`, for a store lookup that may return `NotCached`.
    @SuppressWarnings("ReferenceEquality")
    public Lookup look(Bytes key, Function<Bytes, Lookup> store) {
        Bytes value = get(key, _ -> NOT_HERE);
        if (value == NOT_HERE) {
            return store.apply(key);
        }
        return value == null ? Lookup.Absent.INSTANCE : new Lookup.Found(value);
    }

    /// Removes an entry's mutations, which the store now contains.
    public void applied(Entry entry) {
        for (Mutation mutation : entry.mutations()) {
            switch (mutation) {
                case Mutation.Put(Bytes key, Bytes value) -> forget(entry.number(), key);
                case Mutation.Delete(Bytes key, _) -> forget(entry.number(), key);
                case Mutation.DeleteRange range -> {
                    while (!ranges.isEmpty() && ranges.getFirst().entry() <= entry.number()) {
                        ranges.removeFirst();
                    }
                }
            }
        }
    }

    private void forget(long entry, Bytes key) {
        Pending point = pending.get(key);
        if (point != null && point.entry() == entry) {
            pending.remove(key);
            locks &= !pending.isEmpty();
        }
    }

    /// Whether an in-flight entry may lock an item.
    public boolean mayLock() {
        return locks;
    }

    public boolean isEmpty() {
        return pending.isEmpty() && ranges.isEmpty();
    }
}
