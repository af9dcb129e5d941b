package io.kvasir.node.store.cache;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StagedSnapshot;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreScrub;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A `PartitionStore` decorator with a read-through item cache. Reads stay linearizable: keys with
/// a write in progress bypass the cache, so no reader sees an old value after another has seen the
/// new one.
final class CachedPartitionStore implements PartitionStore {
    /// The number of stripes. A write makes all keys of its stripe bypass the cache.
    private static final int COUNTS = 256;

    private final PartitionStore store;
    private final ItemCache cache;

    /// Per stripe, a counter of write starts and ends, which is odd while a write is in progress.
    private final AtomicIntegerArray writes = new AtomicIntegerArray(COUNTS);

    /// A token that identifies the store's contents in the cache. It is null during a bulk change
    /// and replaced afterwards, which invalidates all cached values.
    private volatile @Nullable Object contents = new Object();

    CachedPartitionStore(PartitionStore store, ItemCache cache) {
        this.store = store;
        this.cache = cache;
    }

    @Override
    public Lookup get(Bytes key, Tier tier) {
        Object now = contents;
        if (now == null || !Space.ITEM.holds(key)) {
            return store.get(key, tier);
        }
        int count = count(key);
        int before = writes.get(count);
        if (isOdd(before)) {
            return store.get(key, tier);
        }
        Lookup.Found cached = cache.get(now, key);
        if (cached != null) {
            return cached;
        }
        Lookup read = store.get(key, tier);
        if (read instanceof Lookup.Found found) {
            cache.add(now, key, found, () -> writes.get(count) == before);
        }
        return read;
    }

    /// Does not fill the cache, because the caller is about to overwrite the item.
    @Override
    public Lookup head(Bytes key, Tier tier) {
        Object now = contents;
        if (now != null && Space.ITEM.holds(key) && !isOdd(writes.get(count(key)))) {
            Lookup.Found cached = cache.get(now, key);
            if (cached != null) {
                return cached;
            }
        }
        return store.head(key, tier);
    }

    private static int count(Bytes key) {
        int hash = key.hashCode();
        return (hash ^ hash >>> 16) & (COUNTS - 1);
    }

    private static boolean isOdd(int count) {
        return (count & 1) != 0;
    }

    @Override
    public void write(List<Mutation> mutations) {
        List<Bytes> items = new ArrayList<>(mutations.size());
        for (Mutation mutation : mutations) {
            if (isOfManyItems(mutation)) {
                changeAll(() -> store.write(mutations));
                return;
            }
            Bytes key = item(mutation);
            if (key != null) {
                items.add(key);
            }
        }
        mark(items, true);
        try {
            store.write(mutations);
            forget(items);
        } catch (RuntimeException e) {
            // The write may have been partly applied, so invalidate everything.
            contents = new Object();
            throw e;
        } finally {
            mark(items, false);
        }
    }

    private static boolean isOfManyItems(Mutation mutation) {
        return mutation instanceof Mutation.DeleteRange(Bytes start, Bytes end)
                && new KeyRange(start, end).overlaps(Space.ITEM.all());
    }

    private void changeAll(Runnable change) {
        contents = null;
        try {
            change.run();
        } finally {
            contents = new Object();
        }
    }

    private static @Nullable Bytes item(Mutation mutation) {
        Bytes key =
                switch (mutation) {
                    case Mutation.Put put -> put.key();
                    case Mutation.Delete delete -> delete.key();
                    case Mutation.DeleteRange range -> range.start();
                };
        return mutation instanceof Mutation.DeleteRange || !Space.ITEM.holds(key) ? null : key;
    }

    private void mark(List<Bytes> items, boolean isWriting) {
        for (int i = 0; i < items.size(); i++) {
            int count = count(items.get(i));
            if (isOdd(writes.get(count)) != isWriting) {
                writes.incrementAndGet(count);
            }
        }
    }

    /// Invalidates instead of updating. Frequently rewritten values would otherwise be promoted
    /// only to become garbage, and the garbage collector is optimized for short-lived objects.
    private void forget(List<Bytes> items) {
        Object now = contents;
        for (int i = 0; now != null && i < items.size(); i++) {
            cache.remove(now, items.get(i));
        }
    }

    @Override
    public StagedSnapshot stage() {
        StagedSnapshot snapshot = store.stage();
        return new StagedSnapshot() {
            @Override
            public void put(Bytes key, Bytes value) throws IOException {
                snapshot.put(key, value);
            }

            @Override
            public void commit() {
                changeAll(snapshot::commit);
            }

            @Override
            public void close() {
                snapshot.close();
            }
        };
    }

    @Override
    public io.kvasir.model.partition.PartitionId partition() {
        return store.partition();
    }

    @Override
    public ScanEnd scan(KeyRange range, Direction direction, Tier tier, Visitor visitor) {
        return store.scan(range, direction, tier, visitor);
    }

    /// Bypasses the cache, which holds only the latest values.
    @Override
    public <T> T atOneMoment(Function<StoreReader, T> read) {
        return store.atOneMoment(read);
    }

    @Override
    public StoreScrub scrub() {
        return store.scrub();
    }

    @Override
    public CompletableFuture<Void> flush() {
        return store.flush();
    }

    @Override
    public long storedBytes() {
        return store.storedBytes();
    }

    @Override
    public long storedBytes(KeyRange range) {
        return store.storedBytes(range);
    }

    @Override
    public void reclaim(KeyRange range) {
        store.reclaim(range);
    }
}
