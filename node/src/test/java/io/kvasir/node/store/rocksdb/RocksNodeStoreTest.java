package io.kvasir.node.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.StagedSnapshot;
import io.kvasir.node.store.StoreClosedException;
import io.kvasir.node.store.StoreException;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.ScanEnd;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.node.store.StoreScrub;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RocksNodeStoreTest {
    private static final PartitionId ONE = new PartitionId(1);
    private static final PartitionId TWO = new PartitionId(2);

    @TempDir Path directory;

    private RocksNodeStore open() {
        return RocksNodeStore.open(
                directory, new RocksNodeStore.Config(16 << 20, 8 << 20, /* flushOnClose= */ false));
    }

    @Test
    void writeIsVisibleOnlyInItsPartition() {
        try (RocksNodeStore store = open()) {
            PartitionStore one = store.create(ONE);
            PartitionStore two = store.create(TWO);
            one.write(List.of(put("a", "1"), put("b", "2")));
            assertThat(text(one, "a")).isEqualTo("1");
            assertThat(two.get(Bytes.utf8("a"), Tier.DISK)).isInstanceOf(Lookup.Absent.class);
        }
    }

    @Test
    void headReturnsOnlyBeginningOfValue() {
        try (RocksNodeStore store = open()) {
            PartitionStore one = store.create(ONE);
            one.write(List.of(put("long", "a".repeat(1000)), put("short", "b"), put("", "")));
            assertThat(one.head(Bytes.utf8("long"), Tier.DISK))
                    .isEqualTo(new Lookup.Found(Bytes.utf8("a".repeat(StoreReader.HEAD_BYTES))));
            assertThat(one.head(Bytes.utf8("short"), Tier.CACHE))
                    .isEqualTo(new Lookup.Found(Bytes.utf8("b")));
            assertThat(one.head(Bytes.utf8(""), Tier.DISK))
                    .isEqualTo(new Lookup.Found(Bytes.utf8("")));
            assertThat(one.head(Bytes.utf8("none"), Tier.DISK)).isInstanceOf(Lookup.Absent.class);
            assertThat(one.head(Bytes.utf8("none"), Tier.CACHE)).isInstanceOf(Lookup.Absent.class);
        }
    }

    @Test
    void snapshotReadIgnoresLaterWrites() {
        try (RocksNodeStore store = open()) {
            PartitionStore one = store.create(ONE);
            one.write(List.of(put("a", "1"), put("b", "2")));
            List<String> seen =
                    one.atOneMoment(moment -> {
                        one.write(List.of(put("a", "changed"), put("c", "3")));
                        List<String> values = new ArrayList<>();
                        moment.scan(
                                KeyRange.ALL,
                                Direction.FORWARD,
                                Tier.DISK,
                                (key, _) -> {
                                    String name =
                                            new String(
                                                    key.array(),
                                                    java.nio.charset.StandardCharsets.UTF_8);
                                    values.add(name + "=" + text(moment, name));
                                    return true;
                                });
                        return values;
                    });
            assertThat(seen).containsExactly("a=1", "b=2");
            assertThat(text(one, "a")).isEqualTo("changed");
        }
    }

    @Test
    void preparedStoresAreCreatedIndividually() throws Exception {
        try (RocksNodeStore store = open()) {
            PartitionStore one = store.create(ONE);
            one.write(List.of(put("a", "before")));
            store.prepare(List.of(ONE, TWO, new PartitionId(3)));
            assertThat(store.partitions()).containsExactly(ONE);
            PartitionStore two = store.create(TWO);
            two.write(List.of(put("a", "prepared")));
            two.flush().get(60, TimeUnit.SECONDS);
            one.flush().get(60, TimeUnit.SECONDS);
            assertThat(store.partitions()).containsExactly(ONE, TWO);
        }
        try (RocksNodeStore store = open()) {
            assertThat(text(store.open(ONE), "a")).isEqualTo("before");
            assertThat(text(store.open(TWO), "a")).isEqualTo("prepared");
            store.drop(TWO);
            store.prepare(List.of(TWO));
            assertThat(store.create(TWO).get(Bytes.utf8("a"), Tier.DISK))
                    .isInstanceOf(Lookup.Absent.class);
        }
    }

    /// With RocksDB's default arena size and a hundred partitions, every write would trigger a
    /// flush.
    @Test
    void smallWritesToManyPartitionsUseLittleBufferMemory() throws Exception {
        var ample = new RocksNodeStore.Config(128 << 20, 128 << 20, /* flushOnClose= */ false);
        try (RocksNodeStore store = RocksNodeStore.open(directory, ample)) {
            int partitions = 50;
            for (int i = 1; i <= partitions; i++) {
                store.create(new PartitionId(i)).write(List.of(put("a", "a".repeat(4096))));
            }
            long bytes = store.rocks().getAggregatedLongProperty("rocksdb.cur-size-all-mem-tables");
            assertThat(bytes / partitions).isBetween(1L, 80_000L);
        }
    }

    @Test
    void crashKeepsFlushedWritesAndNoPartialBatch() throws Exception {
        try (RocksNodeStore store = open()) {
            PartitionStore one = store.create(ONE);
            one.write(List.of(put("a", "1"), put("position", "1")));
            one.flush().get(60, TimeUnit.SECONDS);
            one.write(List.of(put("b", "2"), put("position", "2")));
        }
        try (RocksNodeStore store = open()) {
            PartitionStore one = store.open(ONE);
            assertThat(text(one, "a")).isEqualTo("1");
            assertThat(text(one, "position")).isEqualTo("1");
            assertThat(one.get(Bytes.utf8("b"), Tier.DISK)).isInstanceOf(Lookup.Absent.class);
        }
    }

    /// Each block of an SST file is longer than the step.
    @Test
    @Tag("long")
    void opensWhicheverBlockOfAnSstFileIsCorrupt() throws Exception {
        try (RocksNodeStore store = open()) {
            filled(store, ONE);
        }
        Set<Path> intact = tables();
        for (int at = 0, length = 1; at < length; at += 17) {
            try (RocksNodeStore store = open()) {
                PartitionStore two = store.create(TWO);
                Mutation removal = new Mutation.DeleteRange(Bytes.utf8("b"), Bytes.utf8("c"));
                two.write(List.of(put("a", "1"), removal));
                two.flush().get(60, TimeUnit.SECONDS);
            }
            Path table = tables().stream().filter(t -> !intact.contains(t)).findFirst().get();
            byte[] content = Files.readAllBytes(table);
            length = content.length;
            content[Math.min(at, length - 1)] ^= 1;
            Files.write(table, content);

            try (RocksNodeStore store = open()) {
                assertThat(text(store.open(ONE), "a")).as("byte %d", at).isEqualTo("1");
                if (store.partitions().contains(TWO)) {
                    store.drop(TWO);
                }
            }
        }
    }

    private static void filled(RocksNodeStore store, PartitionId partition) throws Exception {
        PartitionStore created = store.create(partition);
        created.write(List.of(put("a", "1")));
        created.flush().get(60, TimeUnit.SECONDS);
    }

    private Set<Path> tables() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(each -> each.toString().endsWith(".sst"))
                    .collect(Collectors.toSet());
        }
    }

    @Test
    void scrubReadsStoreAsItWasWhenOpened() throws Exception {
        try (RocksNodeStore store = open()) {
            PartitionStore one = store.create(ONE);
            one.write(List.of(put("a", "1"), put("b", "2")));
            List<Bytes> values = new ArrayList<>();
            try (StoreScrub scrub = one.scrub()) {
                one.write(List.of(put("b", "changed"), put("c", "3")));
                one.flush().get(60, TimeUnit.SECONDS);
                store.drop(ONE);
                scrub.scan(Bytes.utf8("b"), (_, value) -> values.add(value));
                scrub.verifyFiles(KeyRange.ALL, () -> true);
            }
            assertThat(values).containsExactly(Bytes.utf8("2"));
        }
    }

    @Test
    void scrubFindsFlippedBitBehindCacheAndDeletesNothing() throws Exception {
        try (RocksNodeStore store = open()) {
            PartitionStore one = store.create(ONE);
            one.write(List.of(put("a", "1"), put("z", "1")));
            one.flush().get(60, TimeUnit.SECONDS);
            assertThat(text(one, "a")).isEqualTo("1");
            Path table = tables().iterator().next();
            byte[] content = Files.readAllBytes(table);
            content[10] ^= 1;
            Files.write(table, content);
            try (StoreScrub scrub = one.scrub()) {
                scrub.scan(Bytes.EMPTY, (_, _) -> true);
                assertThatThrownBy(() -> scrub.verifyFiles(KeyRange.ALL, () -> true))
                        .isInstanceOf(CorruptionException.class);
            }
        }
        assertThat(directory.resolve("damaged-tables")).doesNotExist();
    }

    @Test
    void scrubAcceptsSharedIngestedAndCompactedFiles() throws Exception {
        try (RocksNodeStore store = open()) {
            RocksPartitionStore one = (RocksPartitionStore) store.create(ONE);
            try (StagedSnapshot snapshot = one.stage()) {
                snapshot.put(Bytes.utf8("a"), Bytes.utf8("1"));
                snapshot.commit();
            }
            one.write(
                    List.of(
                            put("a", "2"),
                            new Mutation.DeleteRange(Bytes.utf8("b"), Bytes.utf8("c"))));
            try (StoreScrub copy = store.copy(ONE, TWO).scrub();
                    StoreScrub original = one.scrub()) {
                copy.verifyFiles(KeyRange.ALL, () -> true);
                original.verifyFiles(KeyRange.ALL, () -> true);
                // As if a compaction had deleted them after they were listed.
                tables().forEach(table -> assertThat(table.toFile().delete()).isTrue());
                original.verifyFiles(KeyRange.ALL, () -> true);
            }
        }
    }

    @Test
    void scansInBothDirectionsAndStopsOnRequest() {
        try (RocksNodeStore store = open()) {
            PartitionStore one = store.create(ONE);
            one.write(List.of(put("a", "1"), put("b", "2"), put("c", "3"), put("d", "4")));
            KeyRange range = new KeyRange(Bytes.utf8("a"), Bytes.utf8("d"));
            assertThat(keys(one, range, Direction.FORWARD, 9)).containsExactly("a", "b", "c");
            assertThat(keys(one, range, Direction.BACKWARD, 9)).containsExactly("c", "b", "a");
            assertThat(keys(one, range, Direction.FORWARD, 2)).containsExactly("a", "b");
            assertThat(keys(one, KeyRange.ALL, Direction.BACKWARD, 1)).containsExactly("d");
        }
    }

    @Test
    void rangeDeletionRemovesOnlyItsRange() {
        try (RocksNodeStore store = open()) {
            PartitionStore one = store.create(ONE);
            one.write(List.of(put("a", "1"), put("b", "2"), put("c", "3")));
            one.write(List.of(new Mutation.DeleteRange(Bytes.utf8("b"), Bytes.utf8("c"))));
            assertThat(keys(one, KeyRange.ALL, Direction.FORWARD, 9)).containsExactly("a", "c");
        }
    }

    @Test
    void cacheTierReportsWhenDiskIsNeeded() throws Exception {
        try (RocksNodeStore store = open()) {
            PartitionStore one = store.create(ONE);
            one.write(List.of(put("a", "1")));
            assertThat(one.get(Bytes.utf8("a"), Tier.CACHE)).isInstanceOf(Lookup.Found.class);
            one.flush().get(60, TimeUnit.SECONDS);
        }
        try (RocksNodeStore store = open()) {
            PartitionStore one = store.open(ONE);
            assertThat(one.get(Bytes.utf8("a"), Tier.CACHE)).isInstanceOf(Lookup.NotCached.class);
            assertThat(one.head(Bytes.utf8("a"), Tier.CACHE)).isInstanceOf(Lookup.NotCached.class);
            assertThat(one.scan(KeyRange.ALL, Direction.FORWARD, Tier.CACHE, (key, value) -> true))
                    .isEqualTo(ScanEnd.NOT_CACHED);
            assertThat(text(one, "a")).isEqualTo("1");
            assertThat(one.get(Bytes.utf8("a"), Tier.CACHE)).isInstanceOf(Lookup.Found.class);
            assertThat(one.head(Bytes.utf8("a"), Tier.CACHE)).isInstanceOf(Lookup.Found.class);
            assertThat(one.get(Bytes.utf8("b"), Tier.CACHE)).isInstanceOf(Lookup.Absent.class);
        }
    }

    @Test
    void evictedIndexBlockIsACacheMiss() throws IOException {
        try (RocksNodeStore store = open();
                StagedSnapshot snapshot = store.create(ONE).stage()) {
            // A snapshot's file is below level 0, so its index and filter are not pinned.
            snapshot.put(Bytes.utf8("a"), Bytes.utf8("1"));
            snapshot.put(Bytes.utf8("c"), Bytes.utf8("3"));
            snapshot.commit();
        }
        var noCache = new RocksNodeStore.Config(1, 8 << 20, /* flushOnClose= */ false);
        try (RocksNodeStore store = RocksNodeStore.open(directory, noCache)) {
            PartitionStore one = store.open(ONE);
            for (Bytes key : List.of(Bytes.utf8("a"), Bytes.utf8("b"))) {
                Lookup inSnapshot = one.atOneMoment(reader -> reader.get(key, Tier.CACHE));
                assertThat(List.of(one.get(key, Tier.CACHE), one.head(key, Tier.CACHE), inSnapshot))
                        .containsOnly(Lookup.NotCached.INSTANCE);
            }
            for (Direction direction : Direction.values()) {
                assertThat(one.scan(KeyRange.ALL, direction, Tier.CACHE, (_, _) -> true))
                        .isEqualTo(ScanEnd.NOT_CACHED);
            }
            assertThat(text(one, "a")).isEqualTo("1");
        }
    }

    @Test
    void committedSnapshotReplacesStoreAndSurvivesCrash() throws IOException {
        try (RocksNodeStore store = open()) {
            PartitionStore one = store.create(ONE);
            one.write(List.of(put("old", "1")));
            try (StagedSnapshot snapshot = one.stage()) {
                snapshot.put(Bytes.utf8("new"), Bytes.utf8("2"));
                assertThat(text(one, "old")).isEqualTo("1");
                snapshot.commit();
            }
            assertThat(keys(one, KeyRange.ALL, Direction.FORWARD, 9)).containsExactly("new");
        }
        try (RocksNodeStore store = open()) {
            PartitionStore one = store.open(ONE);
            assertThat(keys(one, KeyRange.ALL, Direction.FORWARD, 9)).containsExactly("new");
            one.write(List.of(put("more", "3")));
            assertThat(keys(one, KeyRange.ALL, Direction.FORWARD, 9))
                    .containsExactly("more", "new");
        }
    }

    @Test
    void abandonedSnapshotLeavesStoreUnchanged() throws IOException {
        try (RocksNodeStore store = open()) {
            PartitionStore one = store.create(ONE);
            one.write(List.of(put("old", "1")));
            try (StagedSnapshot snapshot = one.stage()) {
                snapshot.put(Bytes.utf8("new"), Bytes.utf8("2"));
            }
            assertThat(keys(one, KeyRange.ALL, Direction.FORWARD, 9)).containsExactly("old");
        }
    }

    @Test
    void clonedStoreReclaimsFilesOfDeletedRange() throws Exception {
        try (RocksNodeStore store = open()) {
            RocksPartitionStore one = (RocksPartitionStore) store.create(ONE);
            for (String key : List.of("a", "z")) {
                byte[] noise = new byte[50_000];
                new SplittableRandom(key.hashCode()).nextBytes(noise);
                one.write(List.of(new Mutation.Put(Bytes.utf8(key), Bytes.ofOwned(noise))));
                one.flush().get(60, TimeUnit.SECONDS);
                // One file for each, below those that were just flushed.
                byte[] only = Bytes.utf8(key).array();
                store.rocks().compactRange(one.current().handle(), only, only);
            }
            PartitionStore two = store.copy(ONE, TWO);
            two.write(List.of(new Mutation.DeleteRange(Bytes.utf8("b"), Bytes.utf8("zz"))));
            two.flush().get(60, TimeUnit.SECONDS);
            assertThat(two.storedBytes()).isGreaterThan(100_000);
            two.reclaim(new KeyRange(Bytes.utf8("b"), null));
            assertThat(two.storedBytes()).isLessThan(60_000);
            assertThat(keys(two, KeyRange.ALL, Direction.FORWARD, 9)).containsExactly("a");
            assertThat(keys(one, KeyRange.ALL, Direction.FORWARD, 9)).containsExactly("a", "z");
        }
    }

    @Test
    void droppedStoreIsRemovedAndFailsLateReads() {
        try (RocksNodeStore store = open()) {
            PartitionStore one = store.create(ONE);
            store.create(TWO);
            store.drop(ONE);
            store.drop(ONE);
            assertThatThrownBy(() -> one.get(Bytes.utf8("a"), Tier.DISK))
                    .isInstanceOf(StoreClosedException.class);
        }
        try (RocksNodeStore store = open()) {
            assertThat(store.partitions()).containsExactly(TWO);
        }
    }

    /// The race must not be treated as a storage failure, which would terminate the node.
    @Test
    void flushToleratesConcurrentDrop() throws Exception {
        try (RocksNodeStore store = open()) {
            for (int i = 1; i <= 20; i++) {
                PartitionStore one = store.create(new PartitionId(i));
                for (int k = 0; k < 100; k++) {
                    one.write(List.of(put("k" + k, "v".repeat(10_000))));
                }
                CompletableFuture<Void> flushed = one.flush();
                store.drop(new PartitionId(i));
                flushed.get(60, TimeUnit.SECONDS);
            }
        }
    }

    /// Closing the old snapshot must not delete the new one's files.
    @Test
    void snapshotForRemovedReplicaDoesNotAffectItsSuccessor() throws IOException {
        try (RocksNodeStore store = open()) {
            StagedSnapshot late = store.create(ONE).stage();
            late.put(Bytes.utf8("old"), Bytes.utf8("1"));
            store.drop(ONE);
            PartitionStore recreated = store.create(ONE);
            try (StagedSnapshot snapshot = recreated.stage()) {
                snapshot.put(Bytes.utf8("new"), Bytes.utf8("2"));
                assertThatThrownBy(late::commit).isInstanceOf(StoreClosedException.class);
                late.close();
                snapshot.commit();
            }
            assertThat(keys(recreated, KeyRange.ALL, Direction.FORWARD, 9)).containsExactly("new");
        }
    }

    @Test
    void rejectsDirectoryInUse() {
        try (RocksNodeStore store = open()) {
            assertThat(store.partitions()).isEmpty();
            assertThatThrownBy(this::open).isInstanceOf(StoreException.class);
        }
    }

    @Test
    void checksumDetectsWrongKeyAndFlippedBit() {
        Bytes key = Bytes.utf8("key");
        byte[] value = "0000value".getBytes(java.nio.charset.StandardCharsets.UTF_8);
        Bytes sealed = Checksum.seal(key, value);
        assertThat(Checksum.isIntact(key, sealed)).isTrue();
        assertThat(Checksum.isIntact(Bytes.utf8("kex"), sealed)).isFalse();
        sealed.array()[6] ^= 1;
        assertThat(Checksum.isIntact(key, sealed)).isFalse();
    }

    private static Mutation put(String key, String value) {
        return new Mutation.Put(Bytes.utf8(key), Bytes.utf8(value));
    }

    private static String text(StoreReader store, String key) {
        Lookup found = store.get(Bytes.utf8(key), Tier.DISK);
        return new String(
                ((Lookup.Found) found).value().array(), java.nio.charset.StandardCharsets.UTF_8);
    }

    private static List<String> keys(
            PartitionStore store, KeyRange range, Direction direction, int limit) {
        List<String> keys = new ArrayList<>();
        store.scan(
                range,
                direction,
                Tier.DISK,
                (key, value) -> {
                    keys.add(new String(key.array(), java.nio.charset.StandardCharsets.UTF_8));
                    return keys.size() < limit;
                });
        return keys;
    }
}
