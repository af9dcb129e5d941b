package io.kvasir.node.assignment;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.replication.Leadership;
import io.kvasir.replication.ReplicaStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// The deletion of a replica whose log has stopped, and therefore reports no members.
class StoppedReplicaTest {
    private static final PartitionId ID = new PartitionId(1);

    @Test
    void keepsUnassignedReplicaThatMayStillBeAVoter() {
        assertThat(plan(Map.of(), Set.of())).isEmpty();
    }

    @Test
    void removesReplicaOfAPartitionThatIsGone() {
        assertThat(plan(Map.of(), Set.of(ID))).containsExactly(new Action.Remove(ID));
    }

    @Test
    void removesReplicaThatTheLeaderHasReleased() {
        List<ReplicaId> others = List.of(replica("b"));
        Desired released =
                new Desired(
                        new Partition(ID, Epoch.FIRST, KeyRange.ALL, others, Optional.empty()),
                        false,
                        Optional.empty(),
                        others,
                        List.of(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        /* released= */ true,
                        new LinkedHashMap<>());

        assertThat(plan(Map.of(ID, released), Set.of())).containsExactly(new Action.Remove(ID));
    }

    private static ReplicaId replica(String node) {
        return new ReplicaId(new NodeId(node), new StorageId("s"));
    }

    private static List<Action> plan(Map<PartitionId, Desired> desired, Set<PartitionId> gone) {
        var stopped =
                new ReplicaStatus(
                        new Leadership(0, Optional.empty(), false),
                        ReplicaStatus.Role.STOPPED,
                        1,
                        1,
                        List.of(),
                        new LinkedHashMap<>(),
                        Long.MAX_VALUE);
        var actual =
                new ActualReplica(
                        PartitionState.initial(ID, Epoch.FIRST, KeyRange.ALL),
                        Optional.of(stopped));
        return new ReplicaPlanner(replica("a"))
                .plan(
                        new LinkedHashMap<>(desired),
                        gone,
                        0,
                        new LinkedHashMap<>(Map.of(ID, actual)));
    }
}
