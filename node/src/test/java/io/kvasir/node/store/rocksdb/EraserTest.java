package io.kvasir.node.store.rocksdb;

import static io.kvasir.node.store.rocksdb.FileSearch.holding;
import static io.kvasir.node.store.rocksdb.FileSearch.secret;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.model.Bytes;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.PartitionStore;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.SstFileMetaData;

class EraserTest {
    private static final PartitionId PARENT = new PartitionId(1);
    private static final PartitionId CHILD = new PartitionId(2);
    private static final Duration WEEK = Duration.ofDays(7);
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
    private static final Bytes LIVE = secret(0, 9000);
    private static final Bytes ERASED = secret(1, 9000);

    @TempDir Path directory;

    private final List<Long> tried = new ArrayList<>();
    private final Set<Long> failing = new HashSet<>();

    private static Mutation put(String key, Bytes value) {
        return new Mutation.Put(Bytes.utf8(key), value);
    }

    private RocksNodeStore open() {
        return RocksNodeStore.open(directory, new RocksNodeStore.Config(16 << 20, 16 << 20, false));
    }

    private static void erase(RocksNodeStore stores) {
        try (Reclaimer reclaimer = new Reclaimer(stores)) {
            assertThat(stores.partitions()).allMatch(reclaimer::erase);
        }
    }

    private void awaitGone(Bytes value) {
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(holding(directory, value)).isEmpty());
        assertThat(holding(directory, LIVE)).isNotEmpty();
    }

    private static List<String> files(RocksNodeStore stores) {
        return stores.stores().stream()
                .flatMap(RocksPartitionStore::files)
                .map(SstFileMetaData::fileName)
                .toList();
    }

    @Test
    void erasesDeletedAndOverwrittenValuesFromBothHalvesOfASplitAndThenRests() {
        try (RocksNodeStore stores = open()) {
            PartitionStore parent = stores.create(PARENT);
            parent.write(List.of(put("a", LIVE), put("b", ERASED), put("y", secret(2, 9000))));
            erase(stores);
            PartitionStore child = stores.copy(PARENT, CHILD);
            parent.write(
                    List.of(
                            new Mutation.Delete(Bytes.utf8("b")),
                            new Mutation.DeleteRange(Bytes.utf8("m"), Bytes.utf8("z"))));
            child.write(
                    List.of(
                            put("y", LIVE),
                            new Mutation.DeleteRange(Bytes.utf8("a"), Bytes.utf8("m"))));
            assertThat(holding(directory, ERASED)).hasSize(2);
            assertThat(holding(directory, secret(2, 9000))).hasSize(2);

            erase(stores);

            awaitGone(ERASED);
            awaitGone(secret(2, 9000));
            List<String> clean = files(stores);
            erase(stores);
            assertThat(files(stores)).isEqualTo(clean);
        }
    }

    /// A compaction alone would move this file to the last level unchanged.
    @Test
    void erasesAValueThatAReaderKeptInTheSameFileAsItsTombstone() {
        try (RocksNodeStore stores = open()) {
            PartitionStore store = stores.create(PARENT);
            store.write(List.of(put("a", LIVE), put("b", ERASED)));
            var _ =
                    store.atOneMoment(_ -> {
                        store.write(List.of(new Mutation.Delete(Bytes.utf8("b"))));
                        store.flush().join();
                        return holding(directory, ERASED).getFirst();
                    });
        }
        try (RocksNodeStore stores = open()) {
            erase(stores);

            awaitGone(ERASED);
        }
    }

    @Test
    void erasesADroppedPartitionWithoutARound() {
        try (RocksNodeStore stores = open()) {
            stores.create(PARENT).write(List.of(put("a", LIVE)));
            stores.create(CHILD).write(List.of(put("b", ERASED)));
            erase(stores);
            assertThat(holding(directory, ERASED)).hasSize(1);

            stores.drop(CHILD);

            awaitGone(ERASED);
        }
    }

    private Eraser restarted(Instant firstRound) {
        return new Eraser(
                directory.resolve("erasure"),
                WEEK,
                firstRound,
                () -> LongStream.rangeClosed(1, 3).mapToObj(PartitionId::new).toList(),
                partition -> tried.add(partition.value()) && !failing.contains(partition.value()));
    }

    private List<Long> run(Eraser eraser, int day) {
        tried.clear();
        eraser.run(START.plus(Duration.ofDays(day)));
        return List.copyOf(tried);
    }

    @Test
    void restartsNeitherPostponeNorRepeatARound() {
        assertThat(run(restarted(START.plus(Duration.ofDays(2))), 0)).isEmpty();
        assertThat(run(restarted(START.plus(WEEK)), 2)).containsExactly(1L, 2L, 3L);
        assertThat(run(restarted(START), 8)).isEmpty();
        assertThat(run(restarted(START), 9)).containsExactly(1L, 2L, 3L);
        assertThat(run(restarted(START), 1)).as("the clock went back").containsExactly(1L, 2L, 3L);
    }

    @Test
    void retriesAStoreWithoutDelayingTheOthers() {
        Eraser eraser = restarted(START);
        failing.add(2L);

        assertThat(run(eraser, 0)).containsExactly(1L, 2L, 3L);
        assertThat(run(eraser, 1)).containsExactly(2L);
        assertThat(run(eraser, 7)).containsExactly(1L, 2L, 3L);
        failing.clear();
        assertThat(run(restarted(START), 8)).containsExactly(2L, 3L);
        assertThat(run(restarted(START), 9)).isEmpty();
    }
}
