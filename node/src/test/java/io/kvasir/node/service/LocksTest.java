package io.kvasir.node.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.command.TransactionStep;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.evaluation.Commands;
import io.kvasir.node.partition.evaluation.EvaluationContext;
import io.kvasir.node.partition.transaction.LockRecord;
import io.kvasir.node.partition.transaction.TransactionId;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.node.store.rocksdb.RocksNodeStore;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ReadResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LocksTest {
    private static final int KEYS_EACH = 100;

    @TempDir Path directory;

    /// A truncated list would let a page be read as if later locks did not exist.
    @Test
    void returnsAllLocksOrRejectsRead() {
        var config = new RocksNodeStore.Config(16 << 20, 8 << 20, /* flushOnClose= */ false);
        try (RocksNodeStore stores = RocksNodeStore.open(directory, config)) {
            PartitionStore store = stores.create(new PartitionId(1));
            lock(store, 0, 1_100);
            assertThat(Locks.within(store, List.of(KeyRange.ALL), Tier.DISK, 5).orElseThrow())
                    .hasSize(1_100);

            lock(store, 1_100, Locks.LOCKS_OF_READ_MAX + KEYS_EACH);
            assertThatThrownBy(() -> Locks.within(store, List.of(KeyRange.ALL), Tier.DISK, 5))
                    .isInstanceOf(RejectedException.class);
        }
    }

    /// A cache-only scan beyond the page would give up at the released locks.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pageReadsOnlyItsOwnLocksFromItsSnapshot(boolean backward) {
        var config = new RocksNodeStore.Config(64 << 20, 32 << 20, /* flushOnClose= */ false);
        try (RocksNodeStore stores = RocksNodeStore.open(directory, config)) {
            PartitionStore store = stores.create(new PartitionId(1));
            lock(store, 0, 1_000);
            List<Bytes> sorted =
                    IntStream.range(0, 1_000).mapToObj(LocksTest::key).sorted().toList();
            List<Bytes> keys = backward ? sorted.reversed() : sorted;
            release(store, keys.subList(3, 1_000));

            Optional<ReadResponse.Builder> page =
                    Locks.withPage(
                            store,
                            KeyRange.ALL,
                            backward,
                            Tier.CACHE,
                            5,
                            _ -> {
                                release(store, keys.subList(0, 1));
                                return Optional.of(
                                        ReadResponse.newBuilder()
                                                .setLastKey(ItemCodec.toWire(keys.get(1))));
                            });

            assertThat(page.orElseThrow().getLocksList())
                    .map(lock -> ItemCodec.fromWire(lock.getKey()))
                    .containsExactlyInAnyOrder(keys.get(0), keys.get(1));
        }
    }

    private static void release(PartitionStore store, List<Bytes> keys) {
        store.write(
                keys.stream()
                        .<Mutation>map(key -> new Mutation.Delete(LockRecord.key(key)))
                        .toList());
    }

    /// Locks items from one number up to another, a hundred with each transaction.
    private static void lock(PartitionStore store, int from, int to) {
        for (int first = from; first < to; first += KEYS_EACH) {
            List<TransactionStep.Action> deletions = new ArrayList<>();
            for (int i = first; i < first + KEYS_EACH; i++) {
                deletions.add(deletion(key(i)));
            }
            TransactionId id =
                    new TransactionId(key(first), Bytes.utf8("t" + first), 1, Bytes.utf8("a"));
            store.write(
                    Commands.evaluate(
                                    new TransactionStep.Prepare(id, deletions),
                                    new EvaluationContext(first + 1, 0, key -> null, false))
                            .mutations());
        }
    }

    private static Bytes key(int number) {
        return GlobalKey.of(new KeyspaceId(7), Bytes.utf8("item" + number), Bytes.EMPTY);
    }

    private static TransactionStep.Action deletion(Bytes key) {
        return new TransactionStep.Action(
                new WriteCommand(
                        key,
                        Optional.empty(),
                        new WriteCommand.Change.Delete(),
                        Optional.empty(),
                        WriteCommand.ReturnedAttributes.NONE,
                        false),
                false);
    }
}
