package io.kvasir.node.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.DiskPressure;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.MemoryReplica;
import io.kvasir.node.partition.index.IndexRepairs.Repair;
import io.kvasir.node.proposer.DiskAdmission;
import io.kvasir.node.proposer.IndexBacklogs.Backlog;
import io.kvasir.node.proposer.ItemSizeCache;
import io.kvasir.node.proposer.LedPartition;
import io.kvasir.node.proposer.Proposer;
import io.kvasir.node.proposer.ProposerClock;
import io.kvasir.node.proposer.ProposerMetrics;
import io.kvasir.replication.Leadership;
import io.kvasir.replication.ReplicaStatus;
import io.kvasir.replication.ReplicatedLog;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests of the admission of index repairs, by a leader that queues work but never proposes it.
class IndexRepairRequestsTest {
    private static final KeyspaceId TABLE = KeyspaceId.ofCounter(1);
    private static final KeyspaceId INDEX = KeyspaceId.ofCounter(2);
    private static final Leadership LEADING = new Leadership(1, Optional.empty(), true);
    private static final ReplicaStatus ALONE =
            new ReplicaStatus(
                    LEADING,
                    ReplicaStatus.Role.LEADER,
                    0,
                    0,
                    MemoryReplica.PEERS,
                    new LinkedHashMap<>(),
                    0);

    private final Queue<Runnable> pool = new ArrayDeque<>();
    private final Proposer proposer =
            new Proposer(
                    fake(
                            ReplicatedLog.class,
                            method ->
                                    switch (method) {
                                        case "status" -> ALONE;
                                        case "hasFullFollower" -> false;
                                        default -> 1 << 20;
                                    }),
                    fake(LedPartition.class, _ -> new MemoryReplica(1, KeyRange.ALL).state),
                    pool::add,
                    pool::add,
                    new ProposerClock(() -> 0, () -> 1_000),
                    new ProposerMetrics(new SimpleMeterRegistry()),
                    () -> Level.OF_BUILD,
                    ItemSizeCache.forHeap());

    /// @param results by the name of the method
    private static <T> T fake(Class<T> type, Function<String, Object> results) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (_, method, _) -> results.apply(method.getName())));
    }

    @BeforeEach
    void lead() {
        proposer.onLeadership(LEADING);
        pool.remove().run();
    }

    @Test
    void rejectsRepairWhileTheDiskIsTooFullForPuts() {
        for (DiskPressure pressure : List.of(DiskPressure.FULL, DiskPressure.EXHAUSTED)) {
            proposer.admitBy(new DiskAdmission("n1", () -> pressure, _ -> "visits"));
            assertRejected(ErrorCode.LIMIT_EXCEEDED, "the disk of node n1 is nearly full");
        }
        assertThat(pool).as("queued work").isEmpty();

        proposer.admitBy(new DiskAdmission("n1", () -> DiskPressure.TIGHT, _ -> "visits"));
        assertThat(repair(1)).isNotDone();
    }

    @Test
    void repairUsesUpTheHeadroomOfALaggingIndex() {
        AtomicLong headroom = new AtomicLong(15);
        proposer.indexBacklogs().set(INDEX, new Backlog(TABLE, "byDay", 20_000, headroom));

        assertThat(repair(10)).isNotDone();
        assertThat(headroom).hasValue(5);
        assertThat(repair(10)).as("larger than the headroom").isNotDone();
        assertRejected(ErrorCode.THROTTLED, "index byDay is 20 s behind");
    }

    private void assertRejected(ErrorCode code, String message) {
        assertThatThrownBy(() -> assertThat(repair(1)).isNotDone())
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        RejectedException.class,
                        rejected ->
                                assertThat(rejected.error().getCode()).isEqualTo(code.number()));
    }

    private CompletableFuture<Boolean> repair(int items) {
        List<Repair> repairs =
                IntStream.range(0, items)
                        .mapToObj(i -> GlobalKey.of(TABLE, Bytes.utf8("k" + i), Bytes.EMPTY))
                        .map(key -> new Repair(key, Bytes.EMPTY))
                        .toList();
        return IndexRepairRequests.log(proposer, TABLE, INDEX, repairs, 1);
    }
}
