package io.kvasir.node.assignment;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.cluster.DiskPressure;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.replication.FollowerProgress;
import io.kvasir.replication.Leadership;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReplicaStatus;
import io.kvasir.replication.ReplicaStatus.Role;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import org.junit.jupiter.api.Test;

/// Tests of leadership transfer to the preferred node.
class LeadershipReconcilingTest {
    private static final PartitionId PARTITION = new PartitionId(1);
    private static final ReplicaId SELF = replica("a");
    private static final ReplicaId PREFERRED = replica("b");
    private static final ReplicaId OTHER = replica("c");
    private static final List<ReplicaId> ALL = List.of(SELF, PREFERRED, OTHER);
    private static final Partition PARTITION_OF_ALL =
            new Partition(PARTITION, Epoch.FIRST, KeyRange.ALL, ALL, Optional.empty());
    private static final long COMMIT = 10_000;

    @Test
    void transfersLeadershipOncePreferredNodeHasCaughtUp() {
        assertThat(plan(member(COMMIT, 0)))
                .containsExactly(new Action.TransferLeadership(PARTITION, PREFERRED));
        assertThat(plan(member(10, 0))).as("far behind").isEmpty();
    }

    @Test
    void doesNotTransferLeadershipToSilentNode() {
        long silent = ReplicaPlanner.FOLLOWER_SILENT_NANOS_MAX + 1;
        assertThat(plan(member(COMMIT, silent))).isEmpty();
    }

    @Test
    void doesNotTransferLeadershipToFullDisk() {
        assertThat(plan(new FollowerProgress(COMMIT, 0, false, DiskPressure.FULL))).isEmpty();
    }

    @Test
    void joiningFollowerIsNotCaughtUp() {
        assertThat(plan(new FollowerProgress(COMMIT, 0, /* joining= */ true))).isEmpty();
    }

    /// A small partition's commit index is within the tolerated lag.
    @Test
    void emptyFollowerHasNotCaughtUp() {
        var followers =
                new LinkedHashMap<>(
                        Map.of(OTHER, new FollowerProgress(0, 0, /* joining= */ false)));
        var status =
                new ReplicaStatus(
                        new Leadership(1, Optional.of(SELF), true),
                        ReplicaStatus.Role.LEADER,
                        5,
                        5,
                        List.of(),
                        followers,
                        0);

        assertThat(ReplicaPlanner.isCaughtUp(OTHER, status)).isFalse();
    }

    private static FollowerProgress member(long matchIndex, long silentNanos) {
        return new FollowerProgress(matchIndex, silentNanos, /* joining= */ false);
    }

    /// The replica reported as leader, so it is sent a partition that it should not hold. Another
    /// node leads by now, and this one is still a member.
    @Test
    void removesFormerLeaderOnlyWhenReleased() {
        assertThat(planWithout(Role.FOLLOWER, false)).isEmpty();
        assertThat(planWithout(Role.FOLLOWER, true)).containsExactly(new Action.Remove(PARTITION));
        assertThat(planWithout(Role.LEADER, true)).doesNotContain(new Action.Remove(PARTITION));
    }

    private static List<Action> planWithout(Role role, boolean released) {
        List<ReplicaId> others = List.of(PREFERRED, OTHER);
        SequencedMap<PartitionId, Desired> desired = new LinkedHashMap<>();
        desired.put(
                PARTITION,
                new Desired(
                        new Partition(
                                PARTITION, Epoch.FIRST, KeyRange.ALL, others, Optional.empty()),
                        false,
                        Optional.empty(),
                        others,
                        List.of(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        released,
                        new LinkedHashMap<>()));
        return new ReplicaPlanner(SELF).plan(desired, 0, held(role, new LinkedHashMap<>()));
    }

    private static SequencedMap<PartitionId, ActualReplica> held(
            Role role, SequencedMap<ReplicaId, FollowerProgress> followers) {
        ReplicaId leader = role == Role.LEADER ? SELF : OTHER;
        ReplicaStatus status =
                new ReplicaStatus(
                        new Leadership(1, Optional.of(leader), role == Role.LEADER),
                        role,
                        COMMIT,
                        COMMIT,
                        ALL.stream().map(each -> new Member(each, each.node() + ":1")).toList(),
                        followers,
                        0);
        SequencedMap<PartitionId, ActualReplica> held = new LinkedHashMap<>();
        held.put(
                PARTITION,
                new ActualReplica(
                        PartitionState.initial(PARTITION, Epoch.FIRST, KeyRange.ALL),
                        Optional.of(status)));
        return held;
    }

    @Test
    void preferredInitialMemberCampaignsFirst() {
        assertThat(initial(SELF)).containsExactly(new Action.StartInitial(PARTITION_OF_ALL, true));
        assertThat(initial(OTHER))
                .containsExactly(new Action.StartInitial(PARTITION_OF_ALL, false));
    }

    private static List<Action> initial(ReplicaId leader) {
        SequencedMap<PartitionId, Desired> desired = new LinkedHashMap<>();
        desired.put(
                PARTITION,
                new Desired(
                        PARTITION_OF_ALL,
                        true,
                        Optional.of(leader.node()),
                        ALL,
                        List.of(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        /* released= */ false,
                        new LinkedHashMap<>()));
        return new ReplicaPlanner(SELF).plan(desired, 0, new LinkedHashMap<>());
    }

    private static List<Action> plan(FollowerProgress preferred) {
        SequencedMap<ReplicaId, FollowerProgress> followers = new LinkedHashMap<>();
        followers.put(PREFERRED, preferred);
        followers.put(OTHER, member(COMMIT, 0));
        SequencedMap<PartitionId, Desired> desired = new LinkedHashMap<>();
        desired.put(
                PARTITION,
                new Desired(
                        PARTITION_OF_ALL,
                        false,
                        Optional.of(PREFERRED.node()),
                        ALL,
                        List.of(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        /* released= */ false,
                        new LinkedHashMap<>()));
        return new ReplicaPlanner(SELF).plan(desired, 0, held(Role.LEADER, followers));
    }

    private static ReplicaId replica(String node) {
        return new ReplicaId(new NodeId(node), new StorageId("000000000001"));
    }
}
