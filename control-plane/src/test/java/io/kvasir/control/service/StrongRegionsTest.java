package io.kvasir.control.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.control.observed.NodeCapacity;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.placement.plan.ZonePolicy;
import io.kvasir.control.reconcile.LiveCluster;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.EntryStamp;
import io.kvasir.control.state.StateRecord;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.managed.ManagedState;
import io.kvasir.model.table.managed.StrongReplica;
import io.kvasir.replication.Leadership;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class StrongRegionsTest {
    private static final Node NODE =
            new Node(new NodeId("n"), new StorageId("000000000001"), "h:1", "h:2", "a");
    private static final Table TABLE =
            new Table(
                    new TableName("tab"),
                    "id",
                    new KeyspaceId(0x50000000),
                    KeySchema.of("id", KeyType.S),
                    Table.State.ACTIVE,
                    Instant.EPOCH);

    private long nanos;
    private final LiveCluster cluster =
            new LiveCluster(
                    () ->
                            ClusterState.EMPTY.apply(
                                    new EntryStamp(1, 1), List.of(new StateRecord.NodePut(NODE))),
                    Duration.ofMinutes(1),
                    () -> nanos += TimeUnit.SECONDS.toNanos(1),
                    InstantSource.system(),
                    ZonePolicy.NONE);
    private final StrongRegions regions = new StrongRegions(cluster);

    @Test
    void newStrongTableNeedsARunningNodeInEachRegion() throws InterruptedException {
        cluster.onLeadership(new Leadership(1, Optional.empty(), true));
        cluster.recordReport(NodeReport.of(NODE, nanos, List.of(), NodeCapacity.UNKNOWN));
        regions.requireAvailable(TABLE, List.of("a"));
        assertThatThrownBy(() -> regions.requireAvailable(TABLE, List.of("a", "b")))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContaining("region b has no running node");

        nanos += TimeUnit.HOURS.toNanos(1);
        assertThatThrownBy(() -> regions.requireAvailable(TABLE, List.of("a")))
                .hasMessageContainingAll("TABLE_IN_USE", "region a has no running node");
    }

    @Test
    void existingStrongTableReportsARegionWithoutNodes() {
        var replica = new StrongReplica("b", StrongReplica.Role.REPLICA);
        Table strong = TABLE.with(ManagedState.NONE.withStrongReplicas(List.of(replica)));

        assertThat(
                        regions.withStatus(strong)
                                .managed()
                                .strongReplicas()
                                .getFirst()
                                .status()
                                .missingPercent())
                .isEqualTo(100);
    }
}
