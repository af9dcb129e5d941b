package io.kvasir.node.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.model.Bytes;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.store.FakeDisk;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.StagedSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReclaimerTest {
    private static final PartitionId PARTITION = new PartitionId(1);
    private static final int ITEMS = 8;

    private final FakeDisk disk = new FakeDisk();

    @TempDir Path directory;

    @Test
    void freesDeletedRangeLargerThanTheFreeSpaceUnlessTheDiskIsLow() {
        try (RocksNodeStore stores = open()) {
            PartitionStore store = stores.create(PARTITION);
            SplittableRandom random = new SplittableRandom(1);
            for (int i = 0; i < ITEMS; i++) {
                byte[] value = new byte[4 << 20];
                random.nextBytes(value);
                store.write(List.of(new Mutation.Put(Bytes.utf8("k" + i), Bytes.ofOwned(value))));
            }
            try (Reclaimer reclaimer = new Reclaimer(stores)) {
                reclaimer.compactNext();
            }
            store.write(List.of(new Mutation.DeleteRange(Bytes.utf8("k0"), Bytes.utf8("k7"))));
            store.flush().join();
        }
        disk.setFreeMegabytes(1);
        assertThat(bytesAfterCompaction()).isGreaterThan(32 << 20);
        disk.setFreeMegabytes(26);
        assertThat(bytesAfterCompaction()).isBetween(4L << 20, 5L << 20);
    }

    @Test
    void newReplicaAcceptsNoSnapshotIntoTheReserve() {
        disk.setFreeMegabytes(49);
        try (RocksNodeStore stores = open();
                StagedSnapshot snapshot = stores.create(PARTITION).stage()) {
            assertThatThrownBy(() -> snapshot.put(Bytes.utf8("k"), Bytes.utf8("v")))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("free bytes");
        }
    }

    private long bytesAfterCompaction() {
        try (RocksNodeStore stores = open();
                Reclaimer reclaimer = new Reclaimer(stores)) {
            reclaimer.compactNext();
            return stores.open(PARTITION).storedBytes();
        }
    }

    private RocksNodeStore open() {
        return RocksNodeStore.open(
                directory, new RocksNodeStore.Config(16 << 20, 16 << 20, false), disk);
    }
}
