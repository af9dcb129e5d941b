package io.kvasir.node.store.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StagedSnapshot;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.node.store.StoreScrub;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class CachedPartitionStoreTest {
    private static final Bytes KEY = Space.ITEM.key(Bytes.utf8("key"));
    private static final Bytes OTHER = Space.ITEM.key(Bytes.utf8("other"));

    private final Store store = new Store();
    private final PartitionStore cached = new CachedPartitionStore(store, new ItemCache(1 << 20));

    /// An in-memory store that runs a hook just before a read or write returns.
    private static final class Store implements PartitionStore {
        final ConcurrentSkipListMap<Bytes, Bytes> values = new ConcurrentSkipListMap<>();
        final AtomicInteger reads = new AtomicInteger();
        Runnable afterRead = () -> {};
        Runnable afterWrite = () -> {};

        @Override
        public StoreScrub scrub() {
            throw new UnsupportedOperationException();
        }

        @Override
        public PartitionId partition() {
            return new PartitionId(1);
        }

        @Override
        public <T> T atOneMoment(Function<StoreReader, T> read) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Lookup get(Bytes key, Tier tier) {
            reads.incrementAndGet();
            Bytes value = values.get(key);
            Runnable after = afterRead;
            afterRead = () -> {};
            after.run();
            return value == null ? Lookup.Absent.INSTANCE : new Lookup.Found(value);
        }

        @Override
        public void write(List<Mutation> mutations) {
            for (Mutation mutation : mutations) {
                switch (mutation) {
                    case Mutation.Put(Bytes key, Bytes value) -> values.put(key, value);
                    case Mutation.Delete(Bytes key, _) -> values.remove(key);
                    case Mutation.DeleteRange(Bytes start, Bytes end) ->
                            values.subMap(start, end).clear();
                }
            }
            afterWrite.run();
        }

        @Override
        public StagedSnapshot stage() {
            ConcurrentSkipListMap<Bytes, Bytes> copy = new ConcurrentSkipListMap<>();
            return new StagedSnapshot() {
                @Override
                public void put(Bytes key, Bytes value) {
                    copy.put(key, value);
                }

                @Override
                public void commit() {
                    values.clear();
                    values.putAll(copy);
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public ScanEnd scan(KeyRange range, Direction direction, Tier tier, Visitor visitor) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Void> flush() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public long storedBytes() {
            return 0;
        }

        @Override
        public long storedBytes(KeyRange range) {
            return 0;
        }

        @Override
        public void reclaim(KeyRange range) {}
    }

    private void put(Bytes key, String value) {
        cached.write(List.of(new Mutation.Put(key, Bytes.utf8(value))));
    }

    private String get(Bytes key) {
        return cached.get(key, Tier.DISK) instanceof Lookup.Found(Bytes value)
                ? new String(value.array(), java.nio.charset.StandardCharsets.UTF_8)
                : "";
    }

    @Test
    void servesCurrentValueFromCacheAfterFirstRead() {
        put(KEY, "one");
        assertThat(get(KEY) + get(KEY)).isEqualTo("oneone");
        assertThat(store.reads).hasValue(1);
        put(KEY, "two");
        assertThat(get(KEY) + get(KEY)).isEqualTo("twotwo");
        assertThat(store.reads).hasValue(2);
        cached.write(List.of(new Mutation.Delete(KEY)));
        assertThat(get(KEY)).isEmpty();
    }

    /// Another reader may have seen the new value in the store.
    @Test
    void neverReturnsOldValueOnceStoreHasNewOne() {
        put(KEY, "old");
        assertThat(get(KEY)).isEqualTo("old");
        store.afterWrite = () -> assertThat(get(KEY)).isEqualTo("new");
        put(KEY, "new");
        assertThat(store.reads).hasValue(2);
    }

    @Test
    void doesNotCacheValueOverwrittenDuringRead() {
        put(KEY, "old");
        store.afterRead = () -> put(KEY, "new");
        assertThat(get(KEY)).isEqualTo("old");
        assertThat(get(KEY)).isEqualTo("new");
    }

    @Test
    void rangeDeletionInvalidatesCache() {
        put(KEY, "one");
        put(OTHER, "other");
        assertThat(get(KEY) + get(OTHER)).isEqualTo("oneother");
        KeyRange items = Space.ITEM.all();
        cached.write(List.of(new Mutation.DeleteRange(items.start(), items.end())));
        assertThat(get(KEY) + get(OTHER)).isEmpty();
    }

    @Test
    void snapshotInstallInvalidatesCache() throws IOException {
        put(KEY, "one");
        assertThat(get(KEY)).isEqualTo("one");
        try (StagedSnapshot snapshot = cached.stage()) {
            snapshot.put(KEY, Bytes.utf8("copied"));
            snapshot.commit();
        }
        assertThat(get(KEY)).isEqualTo("copied");
    }

    @Test
    void isolatesPartitionsThatShareACache() {
        ItemCache shared = new ItemCache(1 << 20);
        Store one = new Store();
        Store two = new Store();
        one.values.put(KEY, Bytes.utf8("one"));
        two.values.put(KEY, Bytes.utf8("two"));
        PartitionStore first = new CachedPartitionStore(one, shared);
        PartitionStore second = new CachedPartitionStore(two, shared);
        for (int i = 0; i < 2; i++) {
            assertThat(first.get(KEY, Tier.DISK)).isEqualTo(new Lookup.Found(Bytes.utf8("one")));
            assertThat(second.get(KEY, Tier.DISK)).isEqualTo(new Lookup.Found(Bytes.utf8("two")));
        }
    }
}
