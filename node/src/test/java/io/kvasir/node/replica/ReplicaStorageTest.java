package io.kvasir.node.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.store.rocksdb.RocksNodeStore;
import io.kvasir.replication.ReplicationServer;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaStorageTest {
    private static final PartitionId PARTITION = new PartitionId(3);

    @TempDir Path directory;

    @Test
    void neverReplacesStoreThatHasALog() {
        var withLogs =
                (ReplicationServer)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {ReplicationServer.class},
                                (_, method, _) ->
                                        method.getName().equals("isStored") ? true : null);
        var config = new RocksNodeStore.Config(16 << 20, 8 << 20, false);
        try (RocksNodeStore stores = RocksNodeStore.open(directory, config)) {
            var stored = PartitionState.asFormed(PARTITION, Epoch.FIRST, KeyRange.ALL);
            PartitionStateMachine.create(stores.create(PARTITION), stored, null, null);
            var storage = new ReplicaStorage(null, stores, withLogs, null, null, MoveSteps.NONE);
            var empty = PartitionState.initial(PARTITION, Epoch.FIRST, KeyRange.ALL);

            assertThatThrownBy(() -> storage.create(empty, List.of(), (_, _) -> {}))
                    .hasMessageContaining("invariant leftover-store");

            assertThat(PartitionStateMachine.load(stores.open(PARTITION)).applied())
                    .isEqualTo(stored.applied());
        }
    }
}
