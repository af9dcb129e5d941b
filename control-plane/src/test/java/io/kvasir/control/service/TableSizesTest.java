package io.kvasir.control.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.observed.NodeCapacity;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.ReplicaLoad;
import io.kvasir.control.observed.ReplicaReport;
import io.kvasir.control.observed.ReplicaReports;
import io.kvasir.control.observed.RulesReport;
import io.kvasir.control.placement.plan.ZonePolicy;
import io.kvasir.control.reconcile.LiveCluster;
import io.kvasir.control.state.ClusterMark;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.EntryStamp;
import io.kvasir.control.state.Formation;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.control.state.StateRecord;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexProjection;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableSize;
import io.kvasir.replication.Leadership;
import io.kvasir.replication.ReplicaStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/// Tests of table sizes on a newly elected control plane leader.
class TableSizesTest {
    private static final Node NODE =
            new Node(new NodeId("a"), new StorageId("000000000001"), "h:1", "h:2", "");
    private static final List<ReplicaId> MEMBERS =
            List.of(new ReplicaId(NODE.id(), NODE.storageId()));
    private static final KeyspaceId KEYSPACE = new KeyspaceId(0x50000000);
    private static final KeyspaceId OF_INDEX = new KeyspaceId(0x60000000);
    private static final Table TABLE =
            new Table(
                            new TableName("tab"),
                            "t",
                            KEYSPACE,
                            KeySchema.of("id", KeyType.S, "at", KeyType.N),
                            Table.State.ACTIVE,
                            Instant.EPOCH)
                    .with(
                            List.of(
                                    index("global", Index.Scope.GLOBAL, OF_INDEX),
                                    index("local", Index.Scope.LOCAL, KEYSPACE)));

    private static Index index(String name, Index.Scope scope, KeyspaceId entries) {
        return new Index(
                name,
                scope,
                1,
                entries,
                List.of(new KeyAttribute("id", KeyType.S)),
                List.of(new KeyAttribute("of", KeyType.S)),
                IndexProjection.ALL,
                Capacity.OnDemand.UNLIMITED,
                Index.State.ACTIVE);
    }

    private static LiveCluster cluster(Level level, LongSupplier nanos) {
        ClusterState state =
                ClusterState.EMPTY.apply(
                        new EntryStamp(1, 1),
                        List.of(
                                new StateRecord.NodePut(NODE),
                                new StateRecord.ClusterPut(
                                        new ClusterMark(level, new ClusterId(7))),
                                new StateRecord.PartitionPut(
                                        new PartitionEntry(
                                                new PartitionId(1),
                                                Epoch.FIRST,
                                                KeyRange.ALL,
                                                MEMBERS,
                                                Formation.FOUNDERS,
                                                Optional.empty(),
                                                Optional.empty(),
                                                Instant.EPOCH))));
        LiveCluster cluster =
                new LiveCluster(
                        () -> state,
                        Duration.ofMinutes(1),
                        nanos,
                        InstantSource.system(),
                        ZonePolicy.NONE);
        cluster.onLeadership(new Leadership(1, Optional.empty(), true));
        return cluster;
    }

    private static NodeReport report(long nanos, TableSize size) {
        ReplicaReport leader =
                ReplicaReports.of(
                        new PartitionId(1),
                        Epoch.FIRST,
                        ReplicaStatus.Role.LEADER,
                        1,
                        1,
                        1,
                        0,
                        MEMBERS,
                        MEMBERS,
                        List.of(),
                        KeyRange.ALL,
                        ReplicaLoad.NONE,
                        Optional.empty(),
                        List.of(
                                new RulesReport(
                                        KEYSPACE,
                                        1,
                                        true,
                                        Map.of(),
                                        Map.of(1, new TableSize(2, 20)),
                                        Map.of())),
                        Optional.of(
                                Map.of(
                                        KEYSPACE.value(),
                                        size,
                                        OF_INDEX.value(),
                                        new TableSize(3, 40))));
        return NodeReport.of(NODE, nanos, List.of(leader), NodeCapacity.UNKNOWN);
    }

    @Test
    void sizeRequestWaitsForPartitionLeaders() throws Exception {
        LiveCluster cluster = cluster(Level.MINIMUM, System::nanoTime);
        TableSizes sizes = new TableSizes(cluster);
        assertThat(sizes.of(TABLE).size()).isEmpty();
        var requested = new FutureTask<>(() -> sizes.awaited(TABLE));
        Thread requesting = Thread.ofVirtual().start(requested);
        while (requesting.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
        cluster.recordReport(report(cluster.nowNanos(), new TableSize(8, 130)));
        Table reported = requested.get(1, TimeUnit.MINUTES);
        assertThat(reported.size()).contains(new TableSize(8, 130));
        assertThat(reported.index("global").orElseThrow().size()).contains(new TableSize(3, 40));
        assertThat(reported.index("local").orElseThrow().size()).contains(new TableSize(2, 20));
    }
}
