package io.kvasir.node.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.model.table.StreamView;
import io.kvasir.node.pacing.BackgroundPacer;
import io.kvasir.node.pacing.BackgroundPacer.Priority;
import io.kvasir.node.partition.MemoryReplica;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.SplitManifest;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.TableStreams;
import io.kvasir.node.partition.bulk.Tombstones;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.partition.index.LocalIndexPointers;
import io.kvasir.node.partition.log.Entry;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.partition.maintenance.StrayEntries;
import io.kvasir.node.partition.split.Merges;
import io.kvasir.node.partition.split.Splits;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.partition.stream.StreamRule;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.Compactor;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.node.store.rocksdb.Reclaimer;
import io.kvasir.node.store.rocksdb.RocksNodeStore;
import io.kvasir.replication.Leadership;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.ReplicatedLog;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests of the sweeps of change records on real stores, whose reads are counted.
class SplitLeftoversTest {
    private static final KeyspaceId LEFT = new KeyspaceId(0x10000000);
    private static final KeyspaceId SHARED = new KeyspaceId(0x7FFFFFFF);
    private static final KeyspaceId RIGHT = new KeyspaceId(0xFFFFFFFF);
    private static final PartitionId PARENT = new PartitionId(3);
    private static final PartitionId CHILD = new PartitionId(7);
    private static final PartitionId NEIGHBOUR = new PartitionId(8);
    private static final Bytes COLLECTION = GlobalKey.itemCollection(RIGHT, Bytes.utf8("artist"));
    private static final Bytes CUT = COLLECTION.concat(Bytes.utf8("m"));
    private static final long NOW_MS = 1_800_000_000_000L;
    private static final int RECORDS = 256;
    private static final int RECORD_BYTES = 20_000;
    private static final long LOG_BYTES = (long) RECORDS * RECORD_BYTES;

    private final BackgroundPacer pacer = new BackgroundPacer(() -> 0, null);
    private final StraySweeps strays = new StraySweeps(pacer);
    private final SplittableRandom random = new SplittableRandom(1);
    private final List<Replica> replicas = new ArrayList<>();
    private final ChangeLogQuota quota =
            new ChangeLogQuota(
                    replicas, _ -> LOG_BYTES * 33 / 10, () -> this.isDiskFull, (_, _, _, _) -> {});

    @TempDir Path directory;
    private RocksNodeStore stores;
    private Reclaimer reclaimer;
    private PartitionStateMachine machine;
    private Replica parent;
    private long version = HybridTime.ofMillis(NOW_MS);
    private int reads;
    private boolean isDiskFull;

    @BeforeEach
    void fill() {
        open();
        machine =
                PartitionStateMachine.create(
                        counted(stores.create(PARENT)),
                        PartitionState.asFormed(PARENT, Epoch.FIRST, KeyRange.ALL),
                        null,
                        null);
        parent = run(machine);
        for (KeyspaceId table : List.of(LEFT, SHARED, RIGHT)) {
            create(table);
            write(table, RECORDS);
        }
        machine.flush().join();
    }

    private void open() {
        stores =
                RocksNodeStore.open(
                        directory, new RocksNodeStore.Config(128 << 20, 64 << 20, false));
        reclaimer = new Reclaimer(stores);
    }

    @AfterEach
    void close() {
        reclaimer.close();
        stores.close();
    }

    private void crash() {
        close();
        open();
        replicas.clear();
        machine = PartitionStateMachine.open(counted(stores.open(PARENT)), null, null);
        parent = run(machine);
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private PartitionStore counted(PartitionStore store) {
        return proxy(
                PartitionStore.class,
                (_, method, arguments) -> {
                    reads +=
                            List.of("get", "scan", "storedBytes").contains(method.getName())
                                    ? 1
                                    : 0;
                    return method.invoke(store, arguments);
                });
    }

    private Replica run(PartitionStateMachine on) {
        ReplicatedLog following =
                proxy(
                        ReplicatedLog.class,
                        (_, _, _) ->
                                new Leadership(
                                        2, Optional.of(ReplicaId.parse("other.disk")), false));
        replicas.add(new Replica(null, on, following, null, null, (_, _) -> null));
        return replicas.getLast();
    }

    private void apply(List<Mutation> mutations) {
        PartitionState state = machine.state();
        long index = state.applied().index() + 1;
        Entry entry =
                new Entry(2, index, state.numberWithin(2), state.epoch(), ++version, mutations);
        machine.apply(new LogPosition(2, index), Bytes.ofOwned(entry.encode()));
    }

    private void create(KeyspaceId table) {
        StreamRule stream = new StreamRule(1, StreamView.NEW_IMAGE, 24, false, List.of());
        apply(
                Maintenance.setRules(
                        machine.state(),
                        table,
                        new TableRules(1, Optional.empty())
                                .with(new TableStreams(List.of(stream), 0))));
    }

    /// Alternates between the lower and the upper half of the table.
    private void write(KeyspaceId table, int records) {
        for (int i = 0; i < records; i++) {
            write(table, i % 2 == 0 ? "7f" : "80");
        }
    }

    private void write(KeyspaceId table, String hash) {
        Bytes item = GlobalKey.keyspaceRange(table).start().concat(Bytes.ofHex(hash));
        Bytes key = new ChangeRecord(item, version + 1, List.of()).mutation().key();
        byte[] value = new byte[RECORD_BYTES];
        random.nextBytes(value);
        apply(List.of(new Mutation.Put(key, Checksum.seal(key, value))));
    }

    private SplitManifest logSplit() {
        apply(
                Splits.split(
                        machine.state(),
                        Epoch.FIRST,
                        Bytes.ofHex("7fffffff80"),
                        CHILD,
                        MemoryReplica.PEERS));
        return machine.state().splits().get(CHILD);
    }

    private Replica finish(SplitManifest split) {
        PartitionStore store = stores.copy(PARENT, split.child());
        store.write(Splits.seed(machine.state(), split));
        machine.endSplit(split);
        machine.flush().join();
        return run(PartitionStateMachine.open(store, null, null));
    }

    /// Checks the quota between all steps.
    private void clean(Replica replica, Compactor compactor) {
        do {
            quota.sweep();
        } while (strays.step(replica, compactor));
    }

    private static List<Bytes> changes(Replica replica) {
        List<Bytes> keys = new ArrayList<>();
        replica.store()
                .scan(Space.CHANGE.all(), Direction.FORWARD, Tier.BULK, (key, _) -> keys.add(key));
        return keys;
    }

    private static void assertHoldsOnlyItsHalf(Replica replica) {
        assertThat(changes(replica))
                .hasSize(RECORDS * 3 / 2)
                .allMatch(key -> ChangeRecord.isOf(replica.state().range(), key));
        assertThat(replica.store().storedBytes()).isLessThan(LOG_BYTES * 16 / 10);
    }

    @Test
    void splitNeitherMultipliesNorDiscardsChanges() {
        clean(parent, reclaimer);
        SplitManifest split = logSplit();
        clean(parent, reclaimer);
        Replica child = finish(split);
        clean(parent, reclaimer);
        clean(child, reclaimer);

        assertHoldsOnlyItsHalf(parent);
        assertHoldsOnlyItsHalf(child);
        assertThat(quota.trims()).isZero();
        assertThat(quota.bytes()).isBetween(LOG_BYTES * 29 / 10, LOG_BYTES * 31 / 10);
    }

    @Test
    void deletesPointersOfTheCollectionThatAnEarlierSplitCut() {
        Bytes pointer = splitTwiceLeavingAPointer();

        clean(parent, reclaimer);

        assertThat(parent.get(pointer)).isNull();
    }

    @Test
    void mergeKeepsNoPointerThatAnEarlierReleaseLeftInACleanStore() {
        Bytes pointer = splitTwiceLeavingAPointer();
        parent.store().write(List.of(StrayEntries.cleaned(parent.state().descriptor())));
        KeyRange neighbour = new KeyRange(parent.state().range().end(), CUT);

        beginMerge(neighbour);

        assertThat(parent.get(pointer)).isNull();
    }

    @Test
    void mergeKeepsThePointersOfAChildThatIsNotSeededYet() {
        Mutation.Put ofNeighbour = pointerTo("a");
        Mutation.Put ofChild = pointerTo("z");
        apply(List.of(ofNeighbour, ofChild));
        apply(Splits.split(machine.state(), Epoch.FIRST, CUT, CHILD, MemoryReplica.PEERS));
        KeyRange neighbour = new KeyRange(Bytes.ofHex("7fffffff"), CUT);
        PartitionState state = machine.state();
        apply(
                Splits.split(
                        state, state.epoch(), neighbour.start(), NEIGHBOUR, MemoryReplica.PEERS));

        beginMerge(neighbour);

        assertThat(parent.get(ofNeighbour.key())).isNull();
        assertThat(finish(machine.state().splits().get(CHILD)).get(ofChild.key())).isNotNull();
    }

    private void beginMerge(KeyRange neighbour) {
        for (long attempt : Merges.attemptsToBegin(neighbour, 1)) {
            PartitionState state = machine.state();
            apply(Merges.begin(state, state.epoch(), NEIGHBOUR, neighbour, attempt));
        }
    }

    @Test
    void crashThatKeepsOnlyTheFirstEntryOfAMergeLeavesNoPointerOfTheNeighbour() {
        apply(Splits.split(machine.state(), Epoch.FIRST, CUT, CHILD, MemoryReplica.PEERS));
        KeyRange neighbour = new KeyRange(CUT, null);
        apply(Merges.begin(machine.state(), machine.state().epoch(), CHILD, neighbour, 1));
        Mutation.Put uncleared = pointerTo("z");
        parent.store().write(List.of(uncleared));
        machine.flush().join();

        crash();

        assertThat(parent.get(uncleared.key())).isNull();
    }

    private static Mutation.Put pointerTo(String sortKey) {
        Bytes indexAndValue = Bytes.ofHex("01410001");
        return LocalIndexPointers.put(COLLECTION.concat(indexAndValue).concat(Bytes.utf8(sortKey)));
    }

    /// The first split cuts an item collection, and the second takes the rest of it away.
    private Bytes splitTwiceLeavingAPointer() {
        Mutation.Put pointer = pointerTo("a");
        apply(List.of(pointer));
        long child = 100;
        for (Bytes at : List.of(CUT, Bytes.ofHex("7fffffff"))) {
            PartitionId id = new PartitionId(child++);
            PartitionState state = machine.state();
            apply(Splits.split(state, state.epoch(), at, id, MemoryReplica.PEERS));
            machine.endSplit(machine.state().splits().get(id));
        }
        assertThat(parent.get(pointer.key())).isNotNull();
        return pointer.key();
    }

    @Test
    void quotaLimitsNewChangesBeforeTheStoreIsClean() {
        finish(logSplit());
        quota.sweep();
        for (int i = 0; i < RECORDS * 3 / 2; i++) {
            write(SHARED, "7f");
        }
        machine.flush().join();
        quota.sweep();
        assertThat(quota.trims()).isPositive();
    }

    @Test
    void cleansStoreOfAnEarlierReleaseDespiteACrashBeforeEachCompaction() {
        finish(logSplit());
        parent.store().write(List.of(new Mutation.Delete(StrayEntries.MARK)));
        for (int allowed = 0; allowed < 2; allowed++) {
            AtomicInteger left = new AtomicInteger(allowed);
            clean(parent, (_, _) -> left.getAndDecrement() > 0);
            machine.flush().join();
            crash();
        }
        assertThat(changes(parent)).hasSize(RECORDS * 3 / 2);
        clean(parent, reclaimer);
        assertHoldsOnlyItsHalf(parent);
    }

    @Test
    void deletesAllCopiesAlthoughNoCompactionFits() {
        Replica child = finish(logSplit());

        for (Replica half : List.of(parent, child)) {
            clean(half, (_, _) -> false);
            assertThat(changes(half)).hasSize(RECORDS * 3 / 2);
            assertThat(StrayEntries.isClean(half.store(), half.state())).isFalse();

            clean(half, reclaimer);
            assertHoldsOnlyItsHalf(half);
        }
    }

    @Test
    void splitOnAFullDiskDiscardsNoChangesThatFitTheQuota() {
        isDiskFull = true;
        Replica child = finish(logSplit());
        clean(parent, (_, _) -> false);
        assertThat(quota.bytes()).isBetween(LOG_BYTES * 29 / 10, LOG_BYTES * 31 / 10);
        clean(parent, reclaimer);
        assertThat(quota.bytes()).isBetween(LOG_BYTES * 29 / 10, LOG_BYTES * 31 / 10);
        clean(child, reclaimer);
        assertThat(quota.trims()).isZero();
    }

    @Test
    void onlyTheSplitTablePaysForCopiesThatAFullDiskCannotCompact() {
        List<KeyspaceId> trimmed = new ArrayList<>();
        ChangeLogQuota byDefault =
                new ChangeLogQuota(
                        replicas,
                        stored ->
                                ChangeLogQuota.defaultLimit(10 * LOG_BYTES, LOG_BYTES / 4, stored),
                        () -> isDiskFull,
                        (_, _, table, _) -> trimmed.add(table));
        write(SHARED, RECORDS / 2);
        machine.flush().join();
        finish(logSplit());
        byDefault.sweep();
        assertThat(trimmed).isEmpty();

        isDiskFull = true;
        byDefault.sweep();

        assertThat(trimmed).containsOnly(SHARED);
    }

    @Test
    void cleanPartitionDoesNotHideTheChangesOfItsSplitNeighbour() {
        splitBesideCleanPartition();
        isDiskFull = true;

        quota.sweep();

        assertThat(quota.bytes()).isBetween(LOG_BYTES * 34 / 10, LOG_BYTES * 36 / 10);
        assertThat(quota.trims()).isPositive();
    }

    @Test
    void fullDiskShortensMixedLogsThatAreSmallerThanTheOthers() {
        splitBesideCleanPartition();
        List<PartitionId> trimmed = new ArrayList<>();
        // The logs take 3.5, and exceed this limit only if the copy of 1 does not raise it.
        ChangeLogQuota byDefault =
                new ChangeLogQuota(
                        replicas,
                        stored ->
                                ChangeLogQuota.defaultLimit(10 * LOG_BYTES, LOG_BYTES / 3, stored),
                        () -> true,
                        (_, partition, _, _) -> trimmed.add(partition));

        byDefault.sweep();

        assertThat(trimmed).containsExactlyInAnyOrder(PARENT, NEIGHBOUR);
    }

    /// Leaves the shared table with two mixed logs, and a clean one after them.
    private void splitBesideCleanPartition() {
        Replica child = finish(logSplit());
        clean(parent, reclaimer);
        clean(child, reclaimer);
        for (int i = 0; i < RECORDS / 2; i++) {
            write(SHARED, "10");
        }
        PartitionState state = machine.state();
        Bytes at = Bytes.ofHex("7fffffff40");
        apply(Splits.split(state, state.epoch(), at, NEIGHBOUR, MemoryReplica.PEERS));
        machine.flush().join();
        finish(machine.state().splits().get(NEIGHBOUR));
    }

    @Test
    void quotaIgnoresTheCopiesOfAMerge() {
        Replica child = finish(logSplit());
        clean(parent, reclaimer);
        clean(child, reclaimer);
        apply(
                Merges.begin(
                        machine.state(), machine.state().epoch(), CHILD, child.state().range(), 1));
        for (int i = 0; i < RECORDS / 2; i++) {
            write(SHARED, "80");
        }
        machine.flush().join();
        clean(parent, reclaimer);
        apply(Merges.abandon(machine.state(), machine.state().epoch()));
        clean(parent, reclaimer);
        assertHoldsOnlyItsHalf(parent);
        assertThat(quota.trims()).isZero();
    }

    @Test
    void compactionWaitsForReaderOfAnotherPartition() throws InterruptedException {
        Replica child = finish(logSplit());
        Thread sweeper = new Thread(() -> clean(parent, reclaimer));
        child.store()
                .atOneMoment(_ -> {
                    sweeper.start();
                    await().until(() -> sweeper.getState() == Thread.State.TIMED_WAITING);
                    return assertThat(StrayEntries.isClean(parent.store(), parent.state()))
                            .isFalse();
                });
        sweeper.join();
        assertHoldsOnlyItsHalf(parent);
    }

    @Test
    void cleansALongLogInSlices() {
        finish(logSplit());
        List<KeyRange> slices = new ArrayList<>();
        StrayPass pass = new StrayPass(parent, parent.state(), 1);
        while (!StrayEntries.isClean(parent.store(), parent.state())) {
            assertThat(
                            pass.step(
                                    pacer.begin(Priority.NORMAL),
                                    (id, slice) ->
                                            slices.add(slice) && reclaimer.compact(id, slice)))
                    .isTrue();
        }
        assertThat(slices).filteredOn(ChangeRecord.ofTable(SHARED)::overlaps).hasSize(2);
        assertHoldsOnlyItsHalf(parent);
    }

    @Test
    void passThatAMergeOvertakesDeletesNothing() {
        Replica child = finish(logSplit());
        StrayPass pass = new StrayPass(parent, parent.state(), 1);
        apply(
                Merges.begin(
                        machine.state(), machine.state().epoch(), CHILD, child.state().range(), 1));
        assertThat(pass.step(pacer.begin(Priority.NORMAL), reclaimer)).isFalse();
        apply(Merges.finish(machine.state(), 1, 0, child.state(), Map.of(), _ -> null));
        assertThat(pass.step(pacer.begin(Priority.NORMAL), reclaimer)).isFalse();
        clean(parent, reclaimer);
        assertThat(changes(parent)).hasSize(RECORDS * 3);
    }

    @Test
    void sweepsReadOnlyTablesThatAreWrittenOrDue() {
        for (int i = 1; i <= 500; i++) {
            create(new KeyspaceId(i));
        }
        ChangeSweeps consumed = new ChangeSweeps();
        BulkSweeps tombstones = new BulkSweeps(Space.TOMBSTONE, Tombstones::isObsolete, pacer);
        LongUnaryOperator readsAfterHours =
                hours -> {
                    reads = 0;
                    clean(parent, reclaimer);
                    consumed.sweep(parent);
                    tombstones.sweep(parent);
                    RetentionTrims.sweep(parent, NOW_MS + Duration.ofHours(hours).toMillis());
                    return reads;
                };
        assertThat(readsAfterHours.applyAsLong(0)).isGreaterThan(500);
        assertThat(LongStream.range(1, 21).map(readsAfterHours).sum()).isLessThan(60);
        assertThat(readsAfterHours.applyAsLong(22)).as("only the marker").isOne();
        write(LEFT, 1);
        assertThat(readsAfterHours.applyAsLong(23)).isBetween(2L, 8L);
    }
}
