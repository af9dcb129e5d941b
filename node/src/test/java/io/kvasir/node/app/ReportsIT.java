package io.kvasir.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.internal.v1.ReplicaReport;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReportsIT {
    private static final PartitionId PARENT = new PartitionId(1);
    private static final PartitionId CHILD = new PartitionId(2);
    private static final KeyspaceId DELETED = new KeyspaceId(1);

    @Test
    void reportsADeletedTableOnlyInTheHalfThatHadIt(@TempDir Path directory) {
        try (TestNodes nodes = new TestNodes(directory)) {
            nodes.start("n1");
            nodes.report(
                    Set.of(),
                    nodes.assignment(PARENT, KeyRange.ALL, true, "n1")
                            .addDropKeyspaces(DELETED.value())
                            .build());
            awaitDropped(nodes, PARENT);
            nodes.split(PARENT, CHILD, Bytes.utf8("m"), "n1");
            awaitDropped(nodes, CHILD);

            StorageNode node = nodes.node("n1");
            assertThat(Reports.interim(node.replicas(), node.self(), Map.of()).values())
                    .map(sample -> sample.since(ReplicaSample.NONE))
                    .filteredOn(report -> report.getDroppedKeyspacesCount() > 0)
                    .extracting(ReplicaReport::getPartition)
                    .containsExactly(PARENT.value());
        }
    }

    private static void awaitDropped(TestNodes nodes, PartitionId partition) {
        await().atMost(TestNodes.TIMEOUT)
                .until(() ->
                        nodes.replica("n1", partition)
                                .filter(replica -> replica.state().isDropped(DELETED))
                                .isPresent());
    }
}
