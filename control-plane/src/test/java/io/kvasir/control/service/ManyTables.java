package io.kvasir.control.service;

import io.kvasir.control.capacity.CapacityShares;
import io.kvasir.control.capacity.Enforcement;
import io.kvasir.control.capacity.HotKeys;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.placement.plan.ZonePolicy;
import io.kvasir.control.reconcile.LiveCluster;
import io.kvasir.control.state.ClusterMark;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.Evaluator;
import io.kvasir.control.state.Formation;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.control.state.StateRecord;
import io.kvasir.control.state.TableEntry;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.internal.v1.HeartbeatResponse;
import io.kvasir.proto.internal.v1.ReplicaReport;
import io.kvasir.proto.internal.v1.ReplicaRole;
import io.kvasir.proto.internal.v1.TableCounts;
import io.kvasir.proto.v1.TlsStatus;
import io.kvasir.proto.v1.WatchMapRequest;
import io.kvasir.runtime.time.Timers;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/// A control plane without threads, and one node that leads all its partitions. All tables have
/// items, and a tenth have rules.
public final class ManyTables {
    private static final int PARTITIONS = 32;
    private static final Node NODE =
            new Node(new NodeId("a"), new StorageId("000000000001"), "a:1", "a:2", "");
    private static final ReplicaId REPLICA = new ReplicaId(NODE.id(), NODE.storageId());

    private ClusterState state = ClusterState.EMPTY;
    private long nowNanos;
    private long baseline;
    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final LiveCluster cluster =
            new LiveCluster(
                    () -> state,
                    Duration.ofDays(1),
                    () -> nowNanos,
                    () -> Instant.EPOCH,
                    ZonePolicy.NONE);
    private final LeaderGate gate =
            new LeaderGate(new LeadingLog(), new MemberAddresses(), Timers.SYSTEM);
    private final MapPublisher publisher = new MapPublisher(cluster, gate, Timers.SYSTEM, meters);
    private final HeartbeatService service;

    public ManyTables(int tables, Level level) {
        service =
                new HeartbeatService(
                        cluster,
                        null,
                        gate,
                        () -> 0,
                        new CapacityShares(Enforcement.OFF),
                        new HotKeys(),
                        new TlsReports("c", TlsStatus::getDefaultInstance),
                        new LastHeartbeats(),
                        new HeartbeatBaselines(new Random(tables)),
                        meters);
        apply(new StateRecord.NodePut(NODE));
        apply(new StateRecord.ClusterPut(new ClusterMark(level, new ClusterId(7))));
        for (int i = 0; i < PARTITIONS; i++) {
            KeyRange range =
                    new KeyRange(
                            i == 0 ? Bytes.EMPTY : start(i),
                            i == PARTITIONS - 1 ? null : start(i + 1));
            apply(
                    new StateRecord.PartitionPut(
                            new PartitionEntry(
                                    new PartitionId(i + 1),
                                    Epoch.FIRST,
                                    range,
                                    List.of(REPLICA),
                                    Formation.CHANGED,
                                    Optional.of(NODE.id()),
                                    Optional.empty(),
                                    Instant.EPOCH)));
        }
        for (int i = 0; i < tables; i++) {
            createTable();
        }
        send(complete());
    }

    private static Bytes start(int partition) {
        return Bytes.copyOf(new byte[] {(byte) (partition * 256 / PARTITIONS)});
    }

    public void apply(StateRecord record) {
        state = state.apply(state.lastEntry().next(1), List.of(record));
    }

    public void createTable() {
        int number = state.tables().size();
        TableName name = new TableName("table" + number);
        Evaluator.evaluate(
                        state,
                        new Command.CreateTable(
                                name, KeySchema.of("pk", KeyType.S), "id", "", Instant.EPOCH))
                .records()
                .forEach(this::apply);
        if (number % 10 == 9) {
            apply(
                    new StateRecord.TablePut(
                            state.table(name)
                                    .orElseThrow()
                                    .withRulesVersion(1)
                                    .withRulesSettled(1)));
        }
    }

    public ClusterSnapshot snapshot() {
        return cluster.snapshot();
    }

    /// A heartbeat in which no table has changed.
    public HeartbeatRequest.Builder delta() {
        var request =
                HeartbeatRequest.newBuilder()
                        .setNode(ClusterCodec.toWire(NODE))
                        .setLevel(Level.OF_BUILD.value())
                        .setBaseline(baseline);
        request.addUsesBuilder().setKeyspace(KeyspaceId.ofCounter(1).value());
        for (PartitionEntry entry : state.partitions().values()) {
            request.addReplicasBuilder()
                    .setPartition(entry.id().value())
                    .setEpoch(1)
                    .setRange(ClusterCodec.toWire(entry.range()))
                    .setRole(ReplicaRole.LEADER)
                    .addMembers(REPLICA.toString())
                    .addCaughtUp(REPLICA.toString())
                    .setCounts(TableCounts.getDefaultInstance());
        }
        return request;
    }

    HeartbeatRequest.Builder complete() {
        var request = delta().clearBaseline();
        for (TableEntry entry : state.tables().values()) {
            KeyspaceId table = entry.table().keyspace();
            count(request, table, 1);
            if (entry.rulesVersion() > 0) {
                holder(request, table).addRulesBuilder().setKeyspace(table.value()).setVersion(1);
            }
        }
        return request;
    }

    public static void count(HeartbeatRequest.Builder request, KeyspaceId table, long items) {
        holder(request, table)
                .getCountsBuilder()
                .addTablesBuilder()
                .setKeyspace(table.value())
                .setItems(items);
    }

    static ReplicaReport.Builder holder(HeartbeatRequest.Builder request, KeyspaceId table) {
        return request.getReplicasBuilder((table.value() >>> 24) * PARTITIONS / 256);
    }

    public HeartbeatResponse send(HeartbeatRequest.Builder request) {
        try {
            HeartbeatResponse response = service.respond(request.build());
            baseline = response.getBaseline();
            return response;
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    public void watch(boolean tableDeltas) {
        publisher.add(
                WatchMapRequest.newBuilder().setTableDeltas(tableDeltas).build(), new MapStream());
    }

    /// Publishes the map when a refresh is due, and returns the bytes sent.
    public double publish() {
        Counter sent = meters.counter("kvasir.control.map.sent.bytes");
        double before = sent.count();
        nowNanos += FullMapScheduler.AGAIN.toNanos();
        publisher.round();
        return sent.count() - before;
    }
}
