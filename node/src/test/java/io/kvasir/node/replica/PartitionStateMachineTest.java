package io.kvasir.node.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.log.Entry;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.partition.split.Splits;
import io.kvasir.node.partition.transaction.LockRecord;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.rocksdb.RocksNodeStore;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PartitionStateMachineTest {
    private static final PartitionId PARTITION = new PartitionId(3);
    private static final List<Member> PEERS =
            List.of(
                    new Member(
                            new ReplicaId(new NodeId("n1"), new StorageId("000000000001")),
                            "host:1"));
    private static final SnapshotSource NO_COPIES =
            (from, partition, atLeast, incoming) -> {
                throw new IOException("nobody to copy from");
            };
    private static final FaultHandler NO_FAULTS =
            (message, cause) -> {
                throw new AssertionError(message, cause);
            };

    @TempDir Path directory;

    /// Otherwise the node would hit the block and exit on every start.
    @Test
    void remembersCorruptBlockFoundDuringSplit() throws IOException {
        try (RocksNodeStore stores = open()) {
            PartitionStateMachine machine =
                    PartitionStateMachine.create(
                            stores.create(PARTITION),
                            PartitionState.asFormed(PARTITION, Epoch.FIRST, KeyRange.ALL),
                            NO_COPIES,
                            NO_FAULTS);
            Mutation lock =
                    new Mutation.Put(LockRecord.key(Bytes.utf8("n")), Bytes.utf8("the lock"));
            machine.apply(new LogPosition(2, 2), entry(machine, List.of(lock)));
            machine.flush().join();
            corruptTables();
            List<Mutation> split =
                    Splits.split(
                            machine.state(),
                            Epoch.FIRST,
                            Bytes.utf8("m"),
                            new PartitionId(7),
                            PEERS);
            assertThatThrownBy(() -> machine.apply(new LogPosition(2, 3), entry(machine, split)))
                    .isInstanceOf(CorruptionException.class);
        }
        try (RocksNodeStore stores = open()) {
            assertThat(stores.isDamaged(PARTITION)).isTrue();
        }
    }

    /// Otherwise a page's session token could be older than the data in the page.
    @Test
    void publishesVisibleIndexBeforeWritingStore() {
        try (RocksNodeStore stores = open()) {
            AtomicReference<PartitionStateMachine> made = new AtomicReference<>();
            List<Long> reported = new ArrayList<>();
            PartitionStore real = stores.create(PARTITION);
            InvocationHandler watched =
                    (proxy, method, arguments) -> {
                        if (method.getName().equals("write") && made.get() != null) {
                            reported.add(made.get().visibleIndex());
                        }
                        return method.invoke(real, arguments);
                    };
            PartitionStore store =
                    (PartitionStore)
                            Proxy.newProxyInstance(
                                    PartitionStore.class.getClassLoader(),
                                    new Class<?>[] {PartitionStore.class},
                                    watched);
            PartitionStateMachine machine =
                    PartitionStateMachine.create(
                            store,
                            PartitionState.asFormed(PARTITION, Epoch.FIRST, KeyRange.ALL),
                            NO_COPIES,
                            NO_FAULTS);
            made.set(machine);
            Mutation put = new Mutation.Put(Bytes.utf8("n"), Bytes.utf8("v"));
            machine.apply(new LogPosition(2, 5), entry(machine, List.of(put)));
            machine.skip(new LogPosition(2, 6));

            assertThat(reported).containsExactly(5L, 6L);
        }
    }

    /// Otherwise the child would treat the table as dropped and keep its items forever.
    @Test
    void leavesTableDroppedAfterSplitForChildToDrop() {
        KeyspaceId before = new KeyspaceId(5);
        KeyspaceId after = new KeyspaceId(6);
        PartitionId child = new PartitionId(7);
        try (RocksNodeStore stores = open()) {
            PartitionStateMachine machine =
                    PartitionStateMachine.create(
                            stores.create(PARTITION),
                            PartitionState.asFormed(PARTITION, Epoch.FIRST, KeyRange.ALL),
                            NO_COPIES,
                            NO_FAULTS);
            apply(machine, 2, Maintenance.dropKeyspace(machine.state(), before));
            Bytes cut = GlobalKey.of(after, Bytes.utf8("m"), Bytes.EMPTY);
            apply(machine, 3, Splits.split(machine.state(), Epoch.FIRST, cut, child, PEERS));
            apply(machine, 4, Maintenance.dropKeyspace(machine.state(), before));
            apply(machine, 5, Maintenance.dropKeyspace(machine.state(), after));

            PartitionStore seeded = stores.copy(PARTITION, child);
            PartitionState copied = PartitionStateMachine.load(seeded);
            seeded.write(Splits.seed(copied, copied.splits().get(child)));
            PartitionState made = PartitionStateMachine.load(seeded);

            assertThat(machine.state().droppedKeyspaces()).containsExactly(5, 6);
            assertThat(made.partition()).isEqualTo(child);
            assertThat(made.droppedKeyspaces()).containsExactly(5);
        }
    }

    private static void apply(PartitionStateMachine machine, long index, List<Mutation> changes) {
        PartitionState state = machine.state();
        Entry entry = new Entry(2, index, state.numberWithin(2), state.epoch(), 7, changes);
        machine.apply(new LogPosition(2, index), Bytes.ofOwned(entry.encode()));
    }

    private RocksNodeStore open() {
        return RocksNodeStore.open(directory, new RocksNodeStore.Config(16 << 20, 8 << 20, false));
    }

    private static Bytes entry(PartitionStateMachine machine, List<Mutation> mutations) {
        Entry entry = new Entry(2, 1, machine.state().numberWithin(2), Epoch.FIRST, 7, mutations);
        return Bytes.ofOwned(entry.encode());
    }

    /// Flips a bit in the first block of every table.
    private void corruptTables() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(each -> each.toString().endsWith(".sst")).toList()) {
                try (RandomAccessFile table = new RandomAccessFile(file.toFile(), "rw")) {
                    table.seek(10);
                    int before = table.read();
                    table.seek(10);
                    table.write(before ^ 1);
                }
            }
        }
    }
}
