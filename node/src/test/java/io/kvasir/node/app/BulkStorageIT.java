package io.kvasir.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.table.SystemTableNames;
import io.kvasir.model.table.managed.BulkBatch;
import io.kvasir.node.partition.BulkRules;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.bulk.UpdateMarks;
import io.kvasir.node.partition.command.TransactionResult;
import io.kvasir.node.partition.command.TransactionStep;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.partition.transaction.TransactionId;
import io.kvasir.node.proposer.SystemCommand;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.proto.internal.v1.LoadOutcome;
import io.kvasir.proto.internal.v1.LogRecord;
import io.kvasir.proto.internal.v1.LogRule;
import io.kvasir.proto.internal.v1.PipelineRequests;
import io.kvasir.proto.internal.v1.RegionRule;
import io.kvasir.proto.internal.v1.StorageGrpc;
import io.kvasir.proto.internal.v1.WriteMode;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.routing.RoutingConfig;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.bulk.BulkStorage;
import io.kvasir.routing.bulk.Cut;
import io.kvasir.routing.bulk.LogPage;
import io.kvasir.routing.bulk.LogRead;
import io.kvasir.routing.bulk.ScanPage;
import io.kvasir.routing.events.RoutingEvents;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Bulk requests from a routing core to a node with a real log and store. Each test has its own
/// table.
class BulkStorageIT {
    private static final PartitionId PARTITION = new PartitionId(7);
    private static final PartitionId CHILD = new PartitionId(8);

    private static TestNodes nodes;
    private static RoutingCore core;
    private static BulkStorage bulk;

    @BeforeAll
    static void start(@TempDir Path directory) {
        nodes = new TestNodes(directory);
        nodes.start("n1");
        nodes.bootstrap(PARTITION, "n1");
        nodes.leader(PARTITION);
        nodes.join(new ClusterId(7), PARTITION, "n1");
        core = RoutingCore.start(RoutingConfig.of(List.of()), RoutingEvents.NONE);
        core.cache()
                .update(
                        MapUpdate.newBuilder()
                                .setVersion(1)
                                .setFull(true)
                                .addNodes(ClusterCodec.toWire(nodes.node("n1").node()))
                                .addPartitions(
                                        nodes.assignment(PARTITION, KeyRange.ALL, false, "n1")
                                                .getPartition())
                                .build());
        bulk = core.bulk();
    }

    @AfterAll
    static void stop() {
        core.close();
        nodes.close();
    }

    private static Deadline deadline() {
        return Deadline.after(TestNodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private static Replica leader() {
        return nodes.replicaOf(nodes.leader(PARTITION), PARTITION);
    }

    private static KeyRange setRules(
            KeyspaceId table, long version, int retentionSeconds, long settled, WriteMode mode) {
        TableRules rules =
                new TableRules(version, Optional.empty())
                        .with(
                                new BulkRules(
                                        Optional.of(
                                                LogRule.newBuilder()
                                                        .setRetentionSeconds(retentionSeconds)
                                                        .build()),
                                        Optional.of(
                                                RegionRule.newBuilder()
                                                        .setOrigin(1)
                                                        .setSettled(settled)
                                                        .build()),
                                        mode));
        SystemCommand command =
                SystemCommand.exclusive((state, _, _) -> Maintenance.setRules(state, table, rules));
        await().atMost(TestNodes.TIMEOUT).until(() -> leader().proposer().submit(command).join());
        return GlobalKey.keyspaceRange(table);
    }

    private static ItemRecord.Builder record(KeyspaceId table, int key) {
        return ItemRecord.newBuilder()
                .setKey(ItemCodec.toWire(GlobalKey.of(table, Bytes.utf8("k" + key), Bytes.EMPTY)))
                .setItem(ItemCodec.toBytes(Item.of("v", AttributeValue.of("x".repeat(2000)))));
    }

    private static List<ItemRecord> scan(KeyRange keys) {
        List<ItemRecord> all = new ArrayList<>();
        for (Optional<KeyRange> rest = Optional.of(keys); rest.isPresent(); ) {
            ScanPage page = bulk.scan(rest.get(), 0, true, deadline());
            all.addAll(page.records());
            rest = page.rest();
        }
        return all;
    }

    /// This table has the highest keyspace, so the others stay in the first partition.
    @Test
    void logAndScanAgreeAcrossPagesAndASplit() {
        KeyspaceId table = new KeyspaceId(99);
        KeyRange keys = setRules(table, 1, 3600, 0, WriteMode.WRITE_MODE_FILLING);
        long start = bulk.cut(keys, 0, 1, deadline()).getFirst().present();
        List<ItemRecord> records =
                IntStream.range(0, 1500).mapToObj(key -> record(table, key).build()).toList();
        bulk.fill(records.subList(0, 1200), deadline());
        nodes.split(PARTITION, CHILD, GlobalKey.segmentRange(table, 1, 2).start(), "n1");
        nodes.leader(CHILD);
        assertThat(bulk.cut(keys, 0, 1, deadline())).as("with a stale map").hasSize(2);
        bulk.fill(records.subList(1200, 1500), deadline());

        List<Cut> cuts = bulk.cut(keys, 0, 1, deadline());
        assertThat(cuts).hasSize(2);
        Set<ByteString> logged = new HashSet<>();
        for (Cut cut : cuts) {
            for (long at = start; at < cut.present(); ) {
                LogPage page =
                        bulk.readLog(new LogRead(cut.range(), at, cut.present()), deadline());
                page.records().forEach(record -> logged.add(record.getState().getKey()));
                at = page.position();
            }
        }
        assertThat(scan(keys))
                .hasSize(1500)
                .allMatch(record -> logged.contains(record.getKey()))
                .allMatch(record -> record.getSizeBytes() == 2001);
    }

    @Test
    void oneEntryCutsAllIdleLogsAndAWriteEndsTheirPoll() {
        Map<KeyspaceId, Long> positions = new HashMap<>();
        for (int i = 20; i < 40; i++) {
            KeyRange keys = setRules(new KeyspaceId(i), 1, 3600, 0, WriteMode.WRITE_MODE_OPEN);
            positions.put(new KeyspaceId(i), bulk.cut(keys, 0, 1, deadline()).getFirst().present());
        }
        Map<KeyspaceId, Long> closed = bulk.cutIdle(positions, false, deadline());
        assertThat(closed).containsOnlyKeys(positions.keySet());
        assertThat(Set.copyOf(closed.values()))
                .as("each entry has its own version")
                .hasSize(1)
                .allMatch(version -> version > Collections.max(positions.values()));
        assertThat(bulk.awaitChanges(closed, Duration.ofMillis(1), deadline())).isEmpty();

        KeyspaceId written = new KeyspaceId(20);
        var poll =
                CompletableFuture.supplyAsync(
                        () -> bulk.awaitChanges(closed, TestNodes.TIMEOUT, deadline()));
        bulk.replicate(
                0,
                List.of(record(written, 1).setOrigin(2).setVersion(closed.get(written)).build()),
                deadline());
        assertThat(poll.join()).containsExactly(written);

        KeyspaceId trimmed = new KeyspaceId(21);
        KeyspaceId deleted = new KeyspaceId(22);
        positions.put(trimmed, 1L);
        setRules(deleted, 2, 3600, 0, WriteMode.WRITE_MODE_FROZEN);
        assertThat(bulk.cutIdle(positions, false, deadline()))
                .hasSize(17)
                .doesNotContainKeys(written, trimmed, deleted);
    }

    @Test
    void sweepsTombstonesAndMarksAndTrimsTheLog() {
        KeyspaceId table = new KeyspaceId(1);
        KeyRange keys = setRules(table, 1, 3600, 0, WriteMode.WRITE_MODE_OPEN);
        long start = bulk.cut(keys, 0, 1, deadline()).getFirst().present();
        LogRead read = new LogRead(keys, start, Long.MAX_VALUE, false, TestNodes.TIMEOUT);
        var polled =
                CompletableFuture.supplyAsync(
                        () ->
                                await().atMost(TestNodes.TIMEOUT)
                                        .pollDelay(Duration.ZERO)
                                        .until(
                                                () -> bulk.readLog(read, deadline()),
                                                page -> !page.records().isEmpty()),
                        Thread::startVirtualThread);
        ItemRecord put = record(table, 1).setVersion(5).setOrigin(2).build();
        ItemRecord deletion = put.toBuilder().clearItem().setVersion(6).build();
        assertThat(bulk.replicate(0, List.of(deletion, put), deadline()))
                .endsWith(LoadOutcome.LOAD_SUPERSEDED);
        assertThat(polled.join().records())
                .extracting(LogRecord::getState)
                .containsExactly(deletion);
        assertThat(scan(keys)).containsExactly(deletion);

        Bytes marked = Space.UPDATE_MARK.key(ItemCodec.fromWire(put.getKey()));
        var mark = new UpdateMarks.Mark(new BulkBatch("ended", 1), Optional.empty());
        assertThat(
                        leader().proposer()
                                .submit((_, _, _) ->
                                        List.of(UpdateMarks.put(marked, List.of(mark))))
                                .join())
                .isTrue();

        setRules(table, 2, 0, 6, WriteMode.WRITE_MODE_OPEN);
        await().atMost(TestNodes.TIMEOUT)
                .until(() ->
                        scan(keys).isEmpty()
                                && leader().store().get(marked, Tier.DISK) instanceof Lookup.Absent
                                && bulk.cut(keys, 0, 2, deadline()).getFirst().since() > start);
        assertThatThrownBy(() -> bulk.readLog(read, deadline())).hasMessageStartingWith("TRIMMED");
    }

    @Test
    void fillReportsClientsExceptThoseOfTheJobTable() {
        KeyspaceId table = new KeyspaceId(4);
        KeyspaceId jobs = new KeyspaceId(5);
        setRules(table, 1, 3600, 0, WriteMode.WRITE_MODE_FILLING);
        nodes.name(jobs, SystemTableNames.JOBS.value());
        List<ItemRecord> records = List.of(record(table, 1).build());

        // The pacer takes note of requests only every 100 ms.
        await().atMost(TestNodes.TIMEOUT)
                .during(Duration.ofMillis(500))
                .until(() -> {
                    readThroughPipeline(jobs);
                    return bulk.fill(records, deadline()) == 0;
                });
        await().atMost(TestNodes.TIMEOUT)
                .until(() -> {
                    readThroughPipeline(new KeyspaceId(6));
                    return bulk.fill(records, deadline()) > 0;
                });
        await().atMost(TestNodes.TIMEOUT).until(() -> bulk.fill(records, deadline()) == 0);

        nodes.reportPeerShare(0.5);
        assertThat(bulk.fill(records, deadline())).isPositive();
    }

    private static void readThroughPipeline(KeyspaceId table) throws Exception {
        PipelineRequests.Builder requests = PipelineRequests.newBuilder();
        requests.addRequestsBuilder()
                .setTimeoutMicros(TimeUnit.MICROSECONDS.convert(TestNodes.TIMEOUT))
                .getReadBuilder()
                .setPartition(TestNodes.reference(PARTITION, leader().state().epoch().value()))
                .getKeysBuilder()
                .addKeys(record(table, 1).getKey());
        var call = StorageGrpc.newBlockingV2Stub(nodes.stub("n1").getChannel()).pipeline();
        call.write(requests.build());
        assertThat(call.read().getResponsesList()).as("the node accepts the call").isEmpty();
        assertThat(call.read().getResponsesList()).hasSize(1);
        call.halfClose();
    }

    @Test
    void rejectsLateFillAndMalformedRequests() {
        KeyspaceId table = new KeyspaceId(2);
        KeyRange keys = setRules(table, 1, 3600, 0, WriteMode.WRITE_MODE_OPEN);
        ByteString junk = ByteString.copyFromUtf8("junk");
        assertThatThrownBy(() -> bulk.fill(List.of(record(table, 1).build()), deadline()))
                .hasMessageContaining("not being filled");
        assertThatThrownBy(() ->
                        bulk.fill(List.of(record(table, 1).setItem(junk).build()), deadline()))
                .hasMessageStartingWith("INVALID_ARGUMENT");
        assertThatThrownBy(
                        () -> bulk.fill(List.of(record(table, 1).setKey(junk).build()), deadline()))
                .hasMessageContaining("not the global key");
        assertThatThrownBy(() -> scan(KeyRange.ALL)).hasMessageContaining("not within one table");
        assertThatThrownBy(() -> bulk.cut(keys, Long.MAX_VALUE, 0, deadline()))
                .hasMessageContaining("check the clocks");
    }

    @Test
    void cutWaitsForRecoveryOfAbandonedTransaction() {
        KeyspaceId table = new KeyspaceId(3);
        KeyRange keys = setRules(table, 1, 3600, 0, WriteMode.WRITE_MODE_OPEN);
        Bytes key = ItemCodec.fromWire(record(table, 1).getKey());
        var delete =
                new WriteCommand(
                        key,
                        Optional.empty(),
                        new WriteCommand.Change.Delete(),
                        Optional.empty(),
                        WriteCommand.ReturnedAttributes.NONE,
                        false);
        var prepare =
                new TransactionStep.Prepare(
                        new TransactionId(key, Bytes.utf8("name"), 1, Bytes.utf8("attempt")),
                        List.of(new TransactionStep.Action(delete, false)));
        long untilNanos = System.nanoTime() + TestNodes.TIMEOUT.toNanos();
        await().atMost(TestNodes.TIMEOUT)
                .until(() ->
                        leader().proposer().submit(prepare, untilNanos).join().outcome()
                                instanceof TransactionResult.Accepted);

        Cut cut = bulk.cut(keys, 0, 1, deadline()).getFirst();
        assertThat(cut.closed()).isEqualTo(cut.present());
        assertThat(leader().state().locks()).isZero();
    }
}
