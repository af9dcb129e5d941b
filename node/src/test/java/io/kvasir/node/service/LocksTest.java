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
import io.kvasir.node.partition.transaction.TransactionId;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.node.store.rocksdb.RocksNodeStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
