package io.kvasir.control.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.health.OrphanedData;
import io.kvasir.control.observed.NodeCapacity;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.Observed;
import io.kvasir.control.observed.ReplicaLoad;
import io.kvasir.control.observed.ReplicaReport;
import io.kvasir.control.observed.ReplicaReports;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableSize;
import io.kvasir.replication.ReplicaStatus;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OrphanedDataTest {
    private static final KeyspaceId KEYSPACE = KeyspaceId.ofCounter(1);

    private final SmallCluster cluster = new SmallCluster();
    private final OrphanedData check = new OrphanedData();

    @Test
    void itemsWithoutATableAreNotHealthy() {
        cluster.addNodes(1, "");
        cluster.place(List.of(List.of(0)));

        assertThat(problems(7, List.of())).containsExactly("DEGRADED orphaned-data");
        assertThat(problems(0, List.of())).isEmpty();
        assertThat(problems(7, List.of(KEYSPACE))).isEmpty();
        cluster.submit(
                new Command.CreateTable(
                        new TableName("Orders"),
                        KeySchema.of("id", KeyType.S),
                        "id",
                        "",
                        Instant.EPOCH));
        assertThat(problems(7, List.of())).isEmpty();
    }

    private Stream<String> problems(long items, List<KeyspaceId> dropped) {
        ClusterSnapshot now = cluster.snapshot();
        PartitionEntry entry = now.state().partitions().firstEntry().getValue();
        ReplicaReport leader =
                ReplicaReports.of(
                        entry.id(),
                        entry.epoch(),
                        ReplicaStatus.Role.LEADER,
                        1,
                        1,
                        1,
                        0,
                        entry.replicas(),
                        entry.replicas(),
                        dropped,
                        entry.range(),
                        ReplicaLoad.NONE,
                        Optional.empty(),
                        List.of(),
                        Optional.of(Map.of(KEYSPACE.value(), new TableSize(items, items))));
        Observed observed =
                Observed.since(0)
                        .with(
                                NodeReport.of(
                                        now.state().nodes().get(cluster.node(0)),
                                        now.nowNanos(),
                                        List.of(leader),
                                        NodeCapacity.UNKNOWN));
        return check
                .problem(
                        new ClusterSnapshot(
                                now.state(), observed, now.nowNanos(), now.silenceMax(), now.now()))
                .stream()
                .map(each -> each.getVerdict() + " " + each.getCode());
    }
}
