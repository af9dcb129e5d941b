package io.kvasir.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.partition.MemoryReplica;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.log.Entry;
import io.kvasir.node.partition.split.Splits;
import io.kvasir.node.proposer.DiskAdmission;
import io.kvasir.node.proposer.ProposerClock;
import io.kvasir.node.proposer.ProposerFactory;
import io.kvasir.node.proposer.ProposerMetrics;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.rocksdb.RocksNodeStore;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.Leadership;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.ReplicatedLog;
import io.kvasir.replication.ReplicationServer;
import io.kvasir.runtime.time.Timers;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests of splits of a leader that a scrub has outvoted, on real stores with fake logs.
class QuarantinedSplitTest {
    private static final PartitionId PARENT = new PartitionId(3);
    private static final PartitionId CHILD = new PartitionId(7);
    private static final ReplicaId SELF = MemoryReplica.PEERS.getFirst().replica();
    private static final Executor NEVER = _ -> {};

    private final List<GroupId> groups = new ArrayList<>(List.of(new GroupId(PARENT.value())));

    @TempDir Path directory;
    private boolean hasCampaigned;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void childInheritsTheQuarantineOfItsParent(boolean isOutvoted) {
        try (RocksNodeStore stores = open()) {
            storePendingSplit(stores, isOutvoted);
        }
        // The first start seeds the child, and the second finds it stored.
        for (int start = 0; start < 2; start++) {
            try (RocksNodeStore stores = open()) {
                Replicas replicas = replicas(stores);
                replicas.openStored();

                assertThat(replicas.get(PARENT).quarantine().isPresent()).isEqualTo(isOutvoted);
                assertThat(replicas.get(CHILD).quarantine().isPresent()).isEqualTo(isOutvoted);
            }
        }
        assertThat(hasCampaigned).isEqualTo(!isOutvoted);
    }

    private static void storePendingSplit(RocksNodeStore stores, boolean isOutvoted) {
        PartitionState state = PartitionState.asFormed(PARENT, Epoch.FIRST, KeyRange.ALL);
        var machine = PartitionStateMachine.create(stores.create(PARENT), state, null, null);
        if (isOutvoted) {
            machine.store().write(List.of(QuarantineMark.of(PARENT, SELF)));
        }
        List<Mutation> split =
                Splits.split(state, Epoch.FIRST, Bytes.utf8("m"), CHILD, MemoryReplica.PEERS);
        Entry entry = new Entry(2, 2, state.numberWithin(2), Epoch.FIRST, 7, split);
        machine.apply(new LogPosition(2, 2), Bytes.ofOwned(entry.encode()));
        machine.flush().join();
    }

    private RocksNodeStore open() {
        return RocksNodeStore.open(directory, new RocksNodeStore.Config(16 << 20, 8 << 20, false));
    }

    private Replicas replicas(RocksNodeStore stores) {
        Timers stopped = proxy(Timers.class, (_, _, _) -> null);
        var proposers =
                new ProposerFactory(
                        NEVER,
                        NEVER,
                        new ProposerClock(() -> 0, () -> 0, () -> 0, () -> true, stopped),
                        new ProposerMetrics(new SimpleMeterRegistry()),
                        () -> Level.OF_BUILD,
                        DiskAdmission.NONE);
        var storage = new ReplicaStorage(SELF, stores, server(), null, null, MoveSteps.NONE);
        return new Replicas(storage, proposers, null, NEVER, NEVER, SplitSteps.NONE);
    }

    private ReplicationServer server() {
        return proxy(
                ReplicationServer.class,
                (_, method, arguments) ->
                        switch (method.getName()) {
                            case "stored" -> groups;
                            case "isStored" -> groups.contains((GroupId) arguments[0]);
                            case "wasRemoved" -> false;
                            case "open" -> leadingLog();
                            case "create" -> {
                                groups.add((GroupId) arguments[0]);
                                yield leadingLog();
                            }
                            default -> throw new AssertionError(method);
                        });
    }

    private ReplicatedLog leadingLog() {
        return proxy(
                ReplicatedLog.class,
                (_, method, _) -> {
                    hasCampaigned |= method.getName().equals("campaign");
                    return new Leadership(2, Optional.of(SELF), true);
                });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
