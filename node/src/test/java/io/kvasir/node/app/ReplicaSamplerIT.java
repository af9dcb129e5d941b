package io.kvasir.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.management.ThreadMXBean;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexProjection;
import io.kvasir.node.feed.IndexFeeder;
import io.kvasir.node.feed.IndexPartitions;
import io.kvasir.node.feed.IndexPartitions.StepResult;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.command.FeedStep;
import io.kvasir.node.partition.count.Counts;
import io.kvasir.node.partition.count.TableCount;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.proposer.SystemCommand;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.store.Mutation;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ReplicaReport;
import io.kvasir.proto.internal.v1.TableRulesReport;
import io.kvasir.proto.internal.v1.WriteOperation;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaSamplerIT {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final PartitionId PARTITION = new PartitionId(1);
    private static final KeyspaceId TABLE = new KeyspaceId(1);
    private static final int TABLES = 2_000;

    private volatile CompletableFuture<StepResult> indexResponse =
            CompletableFuture.completedFuture(StepResult.ACCEPTED);
    private Replica replica;
    private ReplicaSampler sampler;
    private ReplicaSample last = ReplicaSample.NONE;

    private final class FakeIndex implements IndexPartitions {
        @Override
        public Optional<Partition> at(Bytes key) {
            return Optional.of(
                    new Partition(
                            PARTITION, Epoch.FIRST, KeyRange.ALL, List.of(), Optional.empty()));
        }

        @Override
        public CompletableFuture<StepResult> send(Partition partition, FeedStep step) {
            return indexResponse;
        }
    }

    private StorageNode start(TestNodes nodes) {
        nodes.start("n1");
        nodes.bootstrap(PARTITION, "n1");
        StorageNode node = nodes.node(nodes.leader(PARTITION));
        replica = nodes.replicaOf("n1", PARTITION);
        var indexes =
                new IndexFeeder(
                        node.replicas(),
                        new FakeIndex(),
                        Thread::startVirtualThread,
                        System::nanoTime,
                        () -> 0,
                        Duration.ZERO);
        sampler = new ReplicaSampler(replica, node.self(), indexes);
        return node;
    }

    @Test
    void readsAndReportsOnlyTheTablesThatChange(@TempDir Path directory) {
        try (TestNodes nodes = new TestNodes(directory)) {
            StorageNode node = start(nodes);
            assertThat(delta().hasCounts()).isFalse();
            apply(Counts::begin);
            setCounts(100, 1);
            assertThat(delta().getCounts().getTablesCount()).isEqualTo(100);
            long besideFew = bytesAllocatedToReportAPut();
            setCounts(TABLES, 2);
            assertThat(delta().getCounts().getTablesCount()).isEqualTo(TABLES);
            assertThat(bytesAllocatedToReportAPut()).isLessThan(2 * besideFew);

            apply(state -> Maintenance.setRules(state, TABLE, new TableRules(7, Optional.empty())));
            assertThat(delta().getRulesList())
                    .extracting(TableRulesReport::getVersion)
                    .containsExactly(7L);
            var interim = Reports.interim(node.replicas(), node.self(), Map.of(PARTITION, last));
            assertThat(interim.get(PARTITION).tables()).isEqualTo(last.tables());

            apply(state -> Maintenance.dropKeyspace(state, new KeyspaceId(2)));
            ReplicaReport dropped = delta();
            assertThat(dropped.getDroppedKeyspacesList()).containsExactly(2);
            assertThat(dropped.getCounts().getTablesList()).isEmpty();

            Bytes at = GlobalKey.keyspaceRange(new KeyspaceId(4)).start();
            nodes.split(PARTITION, new PartitionId(2), at, "n1");
            await().atMost(TestNodes.TIMEOUT).until(() -> at.equals(replica.state().range().end()));
            assertThat(delta().getOutdatedKeyspacesCount()).isEqualTo(TABLES - 3);
            assertThat(last.tables()).containsOnlyKeys(1, 2, 3);
        }
    }

    @Test
    void reportsALagThatNoEntryAnnounces(@TempDir Path directory) {
        try (TestNodes nodes = new TestNodes(directory)) {
            start(nodes);
            Index index =
                    new Index(
                            "by-k",
                            Index.Scope.GLOBAL,
                            1,
                            new KeyspaceId(2),
                            List.of(new KeyAttribute("k", KeyType.S)),
                            List.of(),
                            IndexProjection.ALL,
                            Capacity.OnDemand.UNLIMITED,
                            Index.State.CREATING);
            var rules = new TableRules(1, Optional.empty(), List.of(index), List.of("k"));
            apply(state -> Maintenance.setRules(state, TABLE, rules));
            awaitDelta(TableRulesReport::getSettled);

            indexResponse = new CompletableFuture<>();
            var write =
                    WriteOperation.newBuilder()
                            .setKey(
                                    ItemCodec.toWire(
                                            GlobalKey.of(TABLE, Bytes.utf8("a"), Bytes.EMPTY)));
            write.getPutBuilder()
                    .setItem(ItemCodec.toBytes(Item.of("k", AttributeValue.of("a"))))
                    .setSizeBytes(2);
            nodes.write(PARTITION, write.build());
            awaitDelta(report -> report.getIndexLagsCount() == 1);

            indexResponse.complete(StepResult.ACCEPTED);
            awaitDelta(report -> report.getIndexLagsCount() == 0);
        }
    }

    private void awaitDelta(Predicate<TableRulesReport> wanted) {
        await().atMost(TestNodes.TIMEOUT)
                .until(() -> delta().getRulesList().stream().anyMatch(wanted));
    }

    private long bytesAllocatedToReportAPut() {
        long least = Long.MAX_VALUE;
        for (long items = 10; items < 13; items++) {
            setCounts(1, items);
            long before = THREADS.getCurrentThreadAllocatedBytes();
            ReplicaReport report = delta();
            least = Math.min(least, THREADS.getCurrentThreadAllocatedBytes() - before);
            assertThat(report.getCounts().getTablesList())
                    .map(each -> each.getItems())
                    .containsExactly(items);
        }
        return least;
    }

    private ReplicaReport delta() {
        ReplicaSample baseline = last;
        last = sampler.sample(0, false);
        return last.since(baseline);
    }

    private void setCounts(int tables, long items) {
        apply(state ->
                IntStream.rangeClosed(1, tables)
                        .mapToObj(table ->
                                Counts.put(
                                        Counts.first(state.range(), new KeyspaceId(table)),
                                        new TableCount(items, items, 0, 0)))
                        .toList());
    }

    private void apply(Function<PartitionState, List<Mutation>> change) {
        assertThat(
                        replica.proposer()
                                .submit(
                                        SystemCommand.exclusive(
                                                (state, _, _) -> change.apply(state)))
                                .join())
                .isTrue();
    }
}
