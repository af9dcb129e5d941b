package io.kvasir.node.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StagedSnapshot;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.ScanEnd;
import io.kvasir.node.store.StoreReader.Tier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares cache-only reads with a model while data, index and filter blocks are evicted.
class CacheEvictionTest {
    private static final int PARTITIONS = 12;
    private static final int KEYS = 20_000;

    private final SplittableRandom random = new SplittableRandom(1);
    private final Set<Object> outcomes = new HashSet<>();

    @TempDir Path directory;

    @Test
    void cacheOnlyReadIsCorrectOrAMiss() throws Exception {
        List<NavigableMap<Bytes, Bytes>> models = new ArrayList<>();
        try (RocksNodeStore store = open(16 << 20)) {
            for (int i = 1; i <= PARTITIONS; i++) {
                models.add(fill(store.create(new PartitionId(i))));
            }
        }
        try (RocksNodeStore store = open(768 << 10)) {
            List<PartitionStore> partitions = new ArrayList<>();
            for (int i = 1; i <= PARTITIONS; i++) {
                partitions.add(store.open(new PartitionId(i)));
            }
            for (int i = 0; i < 5_000; i++) {
                int partition = random.nextInt(PARTITIONS);
                int key = random.nextInt(KEYS);
                // The second cache-only read finds whatever the disk read has left in the cache.
                for (Tier tier : List.of(Tier.CACHE, Tier.DISK, Tier.CACHE)) {
                    check(partitions.get(partition), models.get(partition), key, tier);
                }
            }
        }
        assertThat(outcomes)
                .contains(Lookup.Found.class, Lookup.NotCached.class)
                .contains(ScanEnd.COMPLETE, ScanEnd.NOT_CACHED);
    }

    private RocksNodeStore open(long cacheBytes) {
        return RocksNodeStore.open(
                directory,
                new RocksNodeStore.Config(cacheBytes, 8 << 20, /* flushOnClose= */ false));
    }

    /// Writes old values to the bottom level, and changes to a file above it.
    private NavigableMap<Bytes, Bytes> fill(PartitionStore store) throws Exception {
        NavigableMap<Bytes, Bytes> model = new TreeMap<>();
        for (int i = 0; i < KEYS; i += 2) {
            model.put(key(i), Bytes.utf8("old " + i));
        }
        try (StagedSnapshot snapshot = store.stage()) {
            for (var entry : model.entrySet()) {
                snapshot.put(entry.getKey(), entry.getValue());
            }
            snapshot.commit();
        }
        List<Mutation> changes = new ArrayList<>();
        for (int i = 0; i < KEYS; i += 5) {
            if (random.nextBoolean()) {
                Bytes value = Bytes.utf8("new " + i);
                model.put(key(i), value);
                changes.add(new Mutation.Put(key(i), value));
            } else {
                model.remove(key(i));
                changes.add(new Mutation.Delete(key(i)));
            }
        }
        store.write(changes);
        store.flush().get(60, TimeUnit.SECONDS);
        return model;
    }

    private void check(PartitionStore store, NavigableMap<Bytes, Bytes> model, int at, Tier tier) {
        Bytes key = key(at);
        Bytes stored = model.get(key);
        Lookup expected = stored == null ? Lookup.Absent.INSTANCE : new Lookup.Found(stored);
        Lookup found = random.nextBoolean() ? store.get(key, tier) : store.head(key, tier);
        assertThat(found).isIn(expected, Lookup.NotCached.INSTANCE);

        Bytes end = key(at + 50);
        NavigableMap<Bytes, Bytes> seen = new TreeMap<>();
        ScanEnd scan =
                store.scan(
                        new KeyRange(key, end),
                        random.nextBoolean() ? Direction.FORWARD : Direction.BACKWARD,
                        tier,
                        (each, value) -> seen.put(each, value) == null);
        if (scan == ScanEnd.COMPLETE) {
            assertThat(seen).isEqualTo(model.subMap(key, end));
        }
        if (tier == Tier.CACHE) {
            outcomes.add(found.getClass());
            outcomes.add(scan);
        }
    }

    /// Half of the keys are those of tokens, which the store looks up in another way.
    private static Bytes key(int number) {
        Space space = number < KEYS / 2 ? Space.ITEM : Space.TOKEN;
        return space.key(Bytes.utf8(Integer.toString(100_000 + number)));
    }
}
