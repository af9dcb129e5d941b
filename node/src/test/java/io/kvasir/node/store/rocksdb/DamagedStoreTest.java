package io.kvasir.node.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.StoreException;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.node.store.StoreSalvage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DamagedStoreTest {
    private static final PartitionId DAMAGED = new PartitionId(1);
    private static final PartitionId OTHER = new PartitionId(2);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int KEYS = 200;

    @TempDir Path directory;
    private final SplittableRandom random = new SplittableRandom(1);
    private final Map<Bytes, Bytes> expected = new TreeMap<>();

    @Test
    void keepsCorruptStoreAndCompactsOthersAcrossRestarts() throws Exception {
        Path file = stored();
        flip(file, Files.size(file) / 2);
        for (int start = 0; start < 2; start++) {
            try (RocksNodeStore stores = open()) {
                assertThat(stores.isDamaged(DAMAGED)).isEqualTo(start > 0);
                // More files in level 0 than RocksDB accepts without stopping all writes.
                for (int i = 0; i < 20; i++) {
                    write(stores.open(DAMAGED), KEYS - 1);
                }
                await().atMost(TIMEOUT).until(() -> stores.isDamaged(DAMAGED));
                RocksPartitionStore other = (RocksPartitionStore) stores.create(OTHER);
                for (int i = 0; i < 4; i++) {
                    write(other, 10);
                }
                await().atMost(TIMEOUT)
                        .until(() ->
                                stores.rocks()
                                                .getColumnFamilyMetaData(other.current().handle())
                                                .fileCount()
                                        < 4);
                assertThat(stores.isDamaged(OTHER)).isFalse();
                assertThat(stores.open(DAMAGED).get(key(1), Tier.DISK))
                        .isEqualTo(new Lookup.Found(expected.get(key(1))));
                stores.drop(OTHER);
            }
        }
        flip(file, Files.size(file) / 2);
        try (RocksNodeStore stores = open()) {
            assertThat(stores.isDamaged(DAMAGED)).as("restored").isFalse();
            assertThat(directory.resolve("damaged-tables")).isEmptyFile();
        }
    }

    @Test
    void corruptSharedFileDamagesBothHalvesOfSplit() throws Exception {
        Path file = stored();
        try (RocksNodeStore stores = open()) {
            PartitionStore half = stores.copy(DAMAGED, OTHER);
            flip(file, Files.size(file) / 2);
            assertThatThrownBy(() -> expected.keySet().forEach(key -> half.get(key, Tier.DISK)))
                    .isInstanceOf(CorruptionException.class);
        }
        try (RocksNodeStore stores = open()) {
            assertThat(List.of(DAMAGED, OTHER)).allMatch(stores::isDamaged);
        }
    }

    @Test
    void losesOnlyTheCorruptBlocks() throws Exception {
        Path file = stored();
        flip(file, Files.size(file) / 4);
        flip(file, Files.size(file) * 3 / 4);
        try (RocksNodeStore stores = open()) {
            StoreSalvage.Loss loss = stores.salvage(DAMAGED, () -> true).orElseThrow().survey();
            assertThat(loss.ranges()).hasSize(2);
            Map<Bytes, Bytes> readable = new TreeMap<>(expected);
            readable.keySet()
                    .removeIf(key ->
                            catchThrowable(() -> stores.open(DAMAGED).get(key, Tier.DISK)) != null);
            assertThat(salvaged(stores).keySet()).containsExactlyElementsOf(readable.keySet());
            assertThat(loss.records()).isEqualTo(KEYS - readable.size());
        }
    }

    @Test
    @Tag("long")
    void namesEveryWrongKeyWhicheverByteIsCorrupt() throws Exception {
        stored();
        Path newer = overwritten();
        long size = Files.size(newer);
        // The index, filter, range deletions, properties and footer are at the end.
        for (long at = 0; at < size; at += at < size - 3000 ? 1499 : 29) {
            flip(newer, at);
            try (RocksNodeStore stores = open()) {
                assertThat(salvaged(stores).keySet())
                        .as("byte %d", at)
                        .containsAll(expected.keySet());
            }
            flip(newer, at);
        }
    }

    @Test
    void salvagesOlderVersionsOfAMissingFile() throws Exception {
        stored();
        Map<Bytes, Bytes> older = Map.copyOf(expected);
        Files.delete(overwritten());
        try (RocksNodeStore stores = open()) {
            assertThat(stores.isDamaged(DAMAGED)).isTrue();
            assertThatThrownBy(() -> stores.open(DAMAGED).get(key(0), Tier.DISK))
                    .isInstanceOf(CorruptionException.class);
            assertThat(salvaged(stores)).isEqualTo(older);
            assertThat(stores.salvage(DAMAGED, () -> true).orElseThrow().survey().records())
                    .isGreaterThanOrEqualTo(KEYS / 5);
        }
    }

    @Test
    void keepsFilesOfADatabaseThatLostItsCurrentFile() throws Exception {
        Path file = stored();
        Files.delete(file.resolveSibling("CURRENT"));
        assertThatThrownBy(this::open).isInstanceOf(StoreException.class);
        assertThatThrownBy(this::open).hasMessageContaining("CURRENT");
        assertThat(file).exists();
    }

    @Test
    void keepsFilesThatATruncatedManifestLacks() throws Exception {
        stored();
        overwritten();
        Path manifest;
        byte[] before;
        try (RocksNodeStore stores = open()) {
            manifest =
                    directory
                            .resolve("db")
                            .resolve(Files.readString(directory.resolve("db/CURRENT")).strip());
            before = Files.readAllBytes(manifest);
            stores.rocks()
                    .compactRange(((RocksPartitionStore) stores.open(DAMAGED)).current().handle());
        }
        Path compacted = newest().getFileName();
        Files.write(manifest, before);
        open().close();
        assertThat(directory.resolve("unlisted"))
                .isDirectoryRecursivelyContaining(each -> each.endsWith(compacted));
    }

    @Test
    void failedFlushFailsAllWrites() throws Exception {
        try (RocksNodeStore stores = open()) {
            PartitionStore one = stores.create(DAMAGED);
            PartitionStore other = stores.create(OTHER);
            Files.move(directory.resolve("db"), directory.resolve("gone"));
            assertThatThrownBy(() -> write(one, 10)).hasMessageContaining("No such file");
            assertThatThrownBy(() -> other.write(List.of(new Mutation.Delete(key(0)))))
                    .isInstanceOf(StoreException.class);
        }
    }

    /// Also checks that every key outside the surveyed ranges is exact.
    private Map<Bytes, Bytes> salvaged(RocksNodeStore stores) throws IOException {
        StoreSalvage salvage = stores.salvage(DAMAGED, () -> true).orElseThrow();
        List<KeyRange> named = salvage.survey().ranges();
        Map<Bytes, Bytes> found = new LinkedHashMap<>();
        salvage.read(KeyRange.ALL, (key, value, _) -> assertThat(found.put(key, value)).isNull());
        assertThat(List.copyOf(found.keySet())).isSorted();
        assertThat(IntStream.range(0, KEYS).mapToObj(DamagedStoreTest::key))
                .filteredOn(key -> !Objects.equals(found.get(key), expected.get(key)))
                .allMatch(key -> named.stream().anyMatch(range -> range.contains(key)));
        return found;
    }

    private Path stored() throws Exception {
        try (RocksNodeStore stores = open()) {
            write(stores.create(DAMAGED), 1);
        }
        return newest();
    }

    private Path overwritten() throws Exception {
        try (RocksNodeStore stores = open()) {
            stores.open(DAMAGED)
                    .write(
                            List.of(
                                    new Mutation.Delete(key(7)),
                                    new Mutation.DeleteRange(key(101), key(103))));
            List.of(key(7), key(101), key(102)).forEach(expected::remove);
            write(stores.open(DAMAGED), 5);
        }
        return newest();
    }

    private void write(PartitionStore store, int step) throws Exception {
        for (int i = 0; i < KEYS; i += step) {
            byte[] value = new byte[1000];
            random.nextBytes(value);
            expected.put(key(i), Checksum.seal(key(i), value));
            store.write(List.of(new Mutation.Put(key(i), expected.get(key(i)))));
        }
        store.flush().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private Path newest() throws IOException {
        return directory
                .resolve("db")
                .resolve(Collections.max(ManifestCheck.tables(directory.resolve("db"))));
    }

    private static Bytes key(int number) {
        return Bytes.utf8("key-%03d".formatted(number));
    }

    private static void flip(Path file, long at) throws IOException {
        byte[] content = Files.readAllBytes(file);
        content[(int) at] ^= 1;
        Files.write(file, content);
    }

    private RocksNodeStore open() {
        return RocksNodeStore.open(directory, new RocksNodeStore.Config(16 << 20, 8 << 20, true));
    }
}
