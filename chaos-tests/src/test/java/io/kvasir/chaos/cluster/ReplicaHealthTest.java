package io.kvasir.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.proto.v1.PartitionStatus;
import io.kvasir.proto.v1.ReplicaStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicaHealthTest {
    private static final long APPLIED = 1000;

    /// @param held replicas that the partition has
    /// @param following those that have applied all of it
    private static DescribeClusterResponse cluster(List<String> held, List<String> following) {
        PartitionStatus.Builder partition = PartitionStatus.newBuilder().setAppliedIndex(APPLIED);
        partition.getPartitionBuilder().addAllReplicas(held);
        for (String replica : held) {
            partition.addReplicas(
                    ReplicaStatus.newBuilder()
                            .setReplica(replica)
                            .setRole("FOLLOWER")
                            .setAppliedIndex(following.contains(replica) ? APPLIED : 1));
        }
        return DescribeClusterResponse.newBuilder().addPartitions(partition).build();
    }

    @Test
    void toleratesDiskLossWhenTwoOtherReplicasAreCaughtUp() {
        List<String> held = List.of("n1.a", "n2.b", "n3.c");
        assertThat(ReplicaHealth.bearsLossOf("n1", cluster(held, List.of("n2.b", "n3.c")), 10))
                .isTrue();
        assertThat(ReplicaHealth.bearsLossOf("n1", cluster(held, List.of("n1.a", "n3.c")), 10))
                .isFalse();
    }

    @Test
    void survivorsMustHaveWhatTheirLeaderHadApplied() {
        List<String> held = List.of("n1.a", "n2.b", "n3.c");
        DescribeClusterResponse earlier = cluster(held, List.of("n2.b"));
        assertThat(ReplicaHealth.lagsBehind(earlier, "n1", earlier).orElseThrow()).contains("n3.c");

        var later = cluster(held, List.of("n2.b", "n3.c")).toBuilder();
        later.getPartitionsBuilder(0).setAppliedIndex(APPLIED + 500);
        assertThat(ReplicaHealth.lagsBehind(earlier, "n1", later.build())).isEmpty();
    }

    @Test
    void replicaIsUnhealthyUnlessItsLeaderConfirmsIt() {
        List<String> held = List.of("n1.a", "n2.b", "n3.c");
        DescribeClusterResponse.Builder cluster = cluster(held, held).toBuilder();
        for (String replica : held) {
            cluster.addNodesBuilder()
                    .setAlive(true)
                    .getNodeBuilder()
                    .setId(replica.substring(0, 2))
                    .setStorageId(replica.substring(3));
        }
        cluster.getPartitionsBuilder(0).getPartitionBuilder().setId(4).setLeader("n2");
        assertThat(ReplicaHealth.lacks(cluster.build(), 10)).isEmpty();

        cluster.getPartitionsBuilder(0).addLagging("n1.a");

        assertThat(ReplicaHealth.lacks(cluster.build(), 10))
                .contains("partition 4: replica n1.a has not caught up");
        assertThat(ReplicaHealth.bearsLossOf("n2", cluster.build(), 10)).isFalse();
    }

    /// Found by an hour of faults: the harness emptied the disk of one of two replicas that were
    /// left, and nobody could lead any more.
    @Test
    void twoReplicasTolerateNoLoss() {
        List<String> held = List.of("n2.b", "n3.c");
        assertThat(ReplicaHealth.bearsLossOf("n2", cluster(held, held), 10)).isFalse();
        assertThat(ReplicaHealth.bearsLossOf("n1", cluster(held, held), 10)).isTrue();
    }
}
