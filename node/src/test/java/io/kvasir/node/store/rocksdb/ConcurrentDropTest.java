package io.kvasir.node.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.StagedSnapshot;
import io.kvasir.node.store.StoreClosedException;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.rocksdb.RocksDBException;

/// The removal of a replica waits neither for its sweeps nor for its snapshot installation. Their
/// calls must fail as those on a closed store do, because any other failure ends the node.
class ConcurrentDropTest {
    private static final PartitionId LEAVING = new PartitionId(1);
    private static final PartitionId STAYING = new PartitionId(2);
    private static final Bytes KEY = Bytes.utf8("key");
    private static final Bytes VALUE = Bytes.utf8("value");
    private static final List<Mutation> PUT = List.of(new Mutation.Put(KEY, VALUE));
    private static final int DROPS = 10;

    @TempDir Path directory;

    static Stream<Named<Consumer<PartitionStore>>> calls() {
        return Stream.of(
                Named.of("write", store -> store.write(PUT)),
                Named.of("get", store -> store.get(KEY, Tier.DISK)),
                Named.of("scan", ConcurrentDropTest::scan),
                Named.of("atOneMoment", store -> store.atOneMoment(at -> at.get(KEY, Tier.DISK))),
                Named.of("storedBytes", PartitionStore::storedBytes),
                Named.of("storedBytes of a range", store -> store.storedBytes(KeyRange.ALL)));
    }

    private static void scan(PartitionStore store) {
        store.scan(KeyRange.ALL, Direction.FORWARD, Tier.DISK, (_, _) -> true);
    }

    @ParameterizedTest
    @MethodSource("calls")
    void callDuringDropFailsAsClosedAndSparesOtherStores(Consumer<PartitionStore> call) {
        try (RocksNodeStore stores = open();
                ExecutorService caller = Executors.newSingleThreadExecutor()) {
            PartitionStore staying = stores.create(STAYING);
            for (int i = 0; i < DROPS; i++) {
                PartitionStore leaving = stores.create(LEAVING);
                leaving.write(PUT);
                CompletableFuture<Boolean> begun = new CompletableFuture<>();
                Future<?> calling =
                        caller.submit(() -> {
                            while (true) {
                                begun.complete(true);
                                call.accept(leaving);
                            }
                        });
                begun.join();
                stores.drop(LEAVING);
                assertThat(calling)
                        .failsWithin(Duration.ofMinutes(1))
                        .withThrowableThat()
                        .havingCause()
                        .isInstanceOf(StoreClosedException.class);
            }
            staying.write(PUT);
            staying.flush().join();
            assertThat(staying.get(KEY, Tier.DISK)).isEqualTo(new Lookup.Found(VALUE));
        }
    }

    /// RocksDB skips this write, so the store must not report success.
    @Test
    void writeToDroppedColumnFamilyFailsAsClosed() throws RocksDBException {
        assertFailsAsClosedAfterColumnFamilyDrop(store -> store.write(PUT));
    }

    @Test
    void reclaimOfDroppedColumnFamilyFailsAsClosed() throws RocksDBException {
        assertFailsAsClosedAfterColumnFamilyDrop(store -> store.reclaim(KeyRange.ALL));
    }

    /// Otherwise a transfer of gigabytes would run to its end, and keep other snapshots waiting.
    @Test
    void snapshotForDroppedStoreAcceptsNoMoreRecords() throws IOException {
        try (RocksNodeStore stores = open();
                StagedSnapshot snapshot = stores.create(LEAVING).stage()) {
            snapshot.put(KEY, VALUE);
            stores.drop(LEAVING);
            stores.create(LEAVING);

            assertThatThrownBy(() -> snapshot.put(KEY.successor(), VALUE))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("dropped");
        }
    }

    /// Stops a drop halfway, where the column family is gone but the store is still open.
    private void assertFailsAsClosedAfterColumnFamilyDrop(Consumer<PartitionStore> call)
            throws RocksDBException {
        try (RocksNodeStore stores = open()) {
            PartitionStore staying = stores.create(STAYING);
            RocksPartitionStore leaving = (RocksPartitionStore) stores.create(LEAVING);
            leaving.write(PUT);
            leaving.flushNow();
            Generation generation = leaving.acquire();
            try {
                // A reclaim has work only below level 0.
                stores.rocks().compactRange(generation.handle());
                generation.markDropped();
                stores.rocks().dropColumnFamily(generation.handle());
            } finally {
                generation.release();
            }

            assertThatThrownBy(() -> call.accept(leaving)).isInstanceOf(StoreClosedException.class);
            staying.write(PUT);
            staying.flush().join();
        }
    }

    private RocksNodeStore open() {
        return RocksNodeStore.open(
                directory, new RocksNodeStore.Config(16 << 20, 8 << 20, /* flushOnClose= */ false));
    }
}
