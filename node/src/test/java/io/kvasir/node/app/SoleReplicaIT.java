package io.kvasir.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.model.partition.PartitionId;
import io.kvasir.replication.Member;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SoleReplicaIT {
    private static final PartitionId PARTITION = new PartitionId(1);

    /// A cluster that began on loopback gets a reachable address before it gets more machines.
    @Test
    void growsWithItsPresentAddress(@TempDir Path directory) {
        try (TestNodes nodes = new TestNodes(directory)) {
            nodes.start("n1");
            nodes.bootstrap(PARTITION, "n1");
            nodes.leader(PARTITION);
            nodes.restartOnOtherPorts("n1");

            nodes.start("n2");
            nodes.assign(PARTITION, "n1", "n2");

            await().atMost(TestNodes.TIMEOUT).until(() -> addresses(nodes, "n2").size() == 2);
            assertThat(addresses(nodes, "n2"))
                    .containsExactlyInAnyOrder(
                            nodes.node("n1").raftAddress(), nodes.node("n2").raftAddress());

            // An election among two needs both addresses.
            nodes.stop("n1");
            nodes.start("n1");
            nodes.awaitCaughtUp(PARTITION, nodes.follower(PARTITION));
        }
    }

    private static List<String> addresses(TestNodes nodes, String name) {
        return nodes.replica(name, PARTITION).stream()
                .flatMap(replica -> replica.status().members().stream())
                .map(Member::raftAddress)
                .toList();
    }
}
