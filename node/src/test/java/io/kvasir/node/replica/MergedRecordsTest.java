package io.kvasir.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.Merging.Sealed;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MergedRecordsTest {
    private static final KeyRange RIGHT = new KeyRange(key(100), null);
    private static final Sealed SEAL = new Sealed(new PartitionId(1), Epoch.FIRST);

    private final Store left = new Store();
    private final Store right = new Store();
    private final List<Mutation> logged = new ArrayList<>();
    private MergedRecords merged = attempt();

    private static final class Store implements StoreReader {
        final TreeMap<Bytes, Bytes> records = new TreeMap<>();

        void write(Mutation... mutations) {
            for (Mutation mutation : mutations) {
                switch (mutation) {
                    case Mutation.Put(Bytes key, Bytes value) -> records.put(key, value);
                    case Mutation.Delete(Bytes key, _) -> records.remove(key);
                    case Mutation.DeleteRange _ -> throw new AssertionError(mutation);
                }
            }
        }

        @Override
        public Lookup get(Bytes key, Tier tier) {
            return records.containsKey(key)
                    ? new Lookup.Found(records.get(key))
                    : Lookup.Absent.INSTANCE;
        }

        @Override
        public ScanEnd scan(KeyRange range, Direction direction, Tier tier, Visitor visitor) {
            for (Map.Entry<Bytes, Bytes> each :
                    records.subMap(range.start(), range.end()).entrySet()) {
                if (!visitor.visit(each.getKey(), each.getValue())) {
                    break;
                }
            }
            return ScanEnd.COMPLETE;
        }
    }

    @Test
    void logsOnlyChangesAndLocksAfterSeal() {
        Mutation lock = new Mutation.Put(Space.TXN.key(key(101)), Bytes.utf8("lock"));
        left.write(item(1, "own"));
        right.write(
                item(100, "a"), item(101, "b"), item(102, "c"), item(109, "d"), change(1), lock);
        assertThat(copy().isSealed()).isFalse();
        assertThat(logged).hasSize(5).doesNotContain(lock);

        Mutation[] since = {gone(100), item(102, "other"), item(103, "new"), gone(109), change(2)};
        right.write(since);
        PartitionState neighbour = PartitionState.initial(new PartitionId(2), Epoch.FIRST, RIGHT);
        right.write(neighbour.descriptorMutation(), SEAL.mutation());
        assertThat(copy().isSealed()).isTrue();
        assertThat(logged).contains(since).contains(lock).hasSize(since.length + 1);
    }

    @Test
    void nextLeaderKeepsItemsButLogsChangeRecordsAgain() {
        right.write(item(100, "a"), change(1));
        copy();
        merged = attempt();
        copy();
        assertThat(logged).containsExactly(change(1));
    }

    @Test
    void ignoresSealOfOtherMerge() {
        right.write(new Sealed(SEAL.into(), Epoch.FIRST.next()).mutation());
        assertThat(copy().isSealed()).isFalse();
    }

    @Test
    void matchesNeighbourAfterEachSnapshotAcrossPagesAndBatches() {
        Random random = new Random(1);
        for (int round = 0; round < 20; round++) {
            for (int i = 0; i < 200; i++) {
                int number = random.nextInt(100, 600);
                right.write(
                        random.nextInt(3) == 0
                                ? gone(number)
                                : item(number, "x".repeat(random.nextInt(40_000))));
            }
            copy();
            assertThat(left.records).isEqualTo(right.records);
        }
    }

    private MergedRecords attempt() {
        return new MergedRecords(
                RIGHT,
                SEAL,
                left,
                piece -> {
                    logged.addAll(piece);
                    piece.forEach(left::write);
                });
    }

    private MergedRecords.Copy copy() {
        logged.clear();
        MergedRecords.Copy copy = merged.nextCopy();
        right.records.forEach(copy::put);
        copy.commit();
        return copy;
    }

    private static Bytes key(int number) {
        return GlobalKey.keyspaceRange(KeyspaceId.ofCounter(1))
                .start()
                .concat(Bytes.ofHex("%016x".formatted(number)));
    }

    private static Mutation item(int number, String value) {
        return new Mutation.Put(Space.ITEM.key(key(number)), Bytes.utf8(value));
    }

    private static Mutation gone(int number) {
        return new Mutation.Delete(Space.ITEM.key(key(number)));
    }

    private static Mutation change(long version) {
        return new ChangeRecord(key(101), version, List.of()).mutation();
    }
}
