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
import io.kvasir.node.partition.Descriptor;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.SplitManifest;
import io.kvasir.node.partition.log.Entry;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.partition.split.Splits;
import io.kvasir.node.partition.transaction.LockRecord;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.node.store.rocksdb.RocksNodeStore;
import io.kvasir.proto.internal.v1.ReplicaChunk;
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
            PartitionStateMachine machine = create(stores, PARTITION, NO_COPIES);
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
            PartitionStateMachine machine = create(stores, PARTITION, NO_COPIES);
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

    @Test
    void deletesItemsOfItsOwnRangeOnlyThroughTheLog() {
        PartitionId child = new PartitionId(7);
        Bytes item = Space.ITEM.key(Bytes.utf8("c"));
        try (RocksNodeStore stores = open()) {
            PartitionStateMachine machine = create(stores, PARTITION, NO_COPIES);
            apply(machine, 2, List.of(new Mutation.Put(item, Bytes.utf8("v"))));
            Descriptor whole = machine.state().descriptor();
            assertThatThrownBy(
                            () -> machine.removeStrays(List.of(new Mutation.Delete(item)), whole))
                    .hasMessageContaining("invariant local-deletion");

            apply(
                    machine,
                    3,
                    Splits.split(machine.state(), Epoch.FIRST, Bytes.utf8("b"), child, PEERS));
            SplitManifest split = machine.state().splits().get(child);
            PartitionState grown = machine.state().in(Epoch.FIRST.next().next(), KeyRange.ALL);
            apply(machine, 4, List.of(grown.descriptorMutation()));

            assertThatThrownBy(() -> machine.endSplit(split))
                    .hasMessageContaining("invariant local-deletion");
            assertThatThrownBy(() -> machine.reclaim(split))
                    .hasMessageContaining("invariant local-deletion");
            assertThat(machine.store().get(item, Tier.DISK)).isInstanceOf(Lookup.Found.class);
        }
    }

    @Test
    void keepsItsStoreIfSnapshotIsOlderOrOfAnotherPartition(@TempDir Path other)
            throws IOException {
        try (RocksNodeStore stores = open();
                RocksNodeStore sources = open(other)) {
            AtomicReference<PartitionStateMachine> source = new AtomicReference<>();
            PartitionStateMachine machine = create(stores, PARTITION, exportOf(source));
            machine.skip(new LogPosition(2, 2));
            PartitionStateMachine foreign = create(sources, new PartitionId(4), NO_COPIES);
            foreign.skip(new LogPosition(2, 3));
            PartitionStateMachine lagging = create(sources, PARTITION, NO_COPIES);

            for (PartitionStateMachine each : List.of(foreign, lagging)) {
                source.set(each);
                assertThatThrownBy(() ->
                                machine.install(PEERS.getFirst(), LogPosition.NONE, (_, _) -> {}))
                        .hasMessageContaining("invariant snapshot-order");
                assertThat(machine.durablePosition().index()).isEqualTo(2);
            }
            lagging.skip(new LogPosition(2, 2));
            assertThat(machine.install(PEERS.getFirst(), LogPosition.NONE, (_, _) -> {}).index())
                    .isEqualTo(2);
        }
    }

    /// Otherwise the mark would quarantine each sound replica that is rebuilt on the same disk.
    @Test
    void installsNoQuarantineMark(@TempDir Path other) throws IOException {
        try (RocksNodeStore stores = open();
                RocksNodeStore sources = open(other)) {
            PartitionStateMachine source = create(sources, PARTITION, NO_COPIES);
            Mutation.Put mark = QuarantineMark.of(PARTITION, PEERS.getFirst().replica());
            source.store().write(List.of(mark));
            source.skip(new LogPosition(2, 2));
            PartitionStateMachine machine =
                    create(stores, PARTITION, exportOf(new AtomicReference<>(source)));

            machine.install(PEERS.getFirst(), LogPosition.NONE, (_, _) -> {});

            assertThat(machine.store().get(mark.key(), Tier.DISK))
                    .isNotInstanceOf(Lookup.Found.class);
        }
    }

    private static SnapshotSource exportOf(AtomicReference<PartitionStateMachine> source) {
        return (_, _, atLeast, incoming) -> {
            List<ReplicaChunk> chunks = new ArrayList<>();
            ReplicaExport.run(source.get().store(), atLeast, chunks::add);
            for (ReplicaChunk chunk : chunks) {
                incoming.accept(chunk);
            }
        };
    }

    private static PartitionStateMachine create(
            RocksNodeStore stores, PartitionId partition, SnapshotSource snapshots) {
        PartitionState first = PartitionState.asFormed(partition, Epoch.FIRST, KeyRange.ALL);
        return PartitionStateMachine.create(stores.create(partition), first, snapshots, NO_FAULTS);
    }

    private static void apply(PartitionStateMachine machine, long index, List<Mutation> changes) {
        PartitionState state = machine.state();
        Entry entry = new Entry(2, index, state.numberWithin(2), state.epoch(), 7, changes);
        machine.apply(new LogPosition(2, index), Bytes.ofOwned(entry.encode()));
    }

    private RocksNodeStore open() {
        return open(directory);
    }

    private static RocksNodeStore open(Path directory) {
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
