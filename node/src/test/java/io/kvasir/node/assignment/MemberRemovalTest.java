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
import io.kvasir.replication.FollowerProgress;
import io.kvasir.replication.Leadership;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReplicaStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import org.junit.jupiter.api.Test;

/// A leader's removal of members while others are silent. Each letter is a replica, and `a` leads.
class MemberRemovalTest {
    private static final PartitionId ID = new PartitionId(1);

    @Test
    void removesResponsiveMemberIfTheOthersAreAQuorumWithoutIt() {
        assertThat(plan("abcde", "abce", "e")).containsExactly(change("abce"));
    }

    @Test
    void keepsResponsiveMemberThatTheQuorumNeeds() {
        assertThat(plan("abcd", "abd", "d")).isEmpty();
        assertThat(plan("abcde", "abce", "ce")).isEmpty();
    }

    @Test
    void removesSilentMemberWhileAnotherMustStay() {
        assertThat(plan("abcdef", "abdf", "de")).containsExactly(change("abcdf"));
    }

    private static Action change(String members) {
        return new Action.ChangeMembers(ID, replicas(members));
    }

    private static List<ReplicaId> replicas(String names) {
        return names.chars()
                .mapToObj(name ->
                        new ReplicaId(new NodeId(Character.toString(name)), new StorageId("s")))
                .toList();
    }

    private static List<Action> plan(String members, String wanted, String silent) {
        ReplicaId self = replicas("a").getFirst();
        SequencedMap<ReplicaId, FollowerProgress> followers = new LinkedHashMap<>();
        for (ReplicaId each : replicas(members.substring(1))) {
            long silentNanos = replicas(silent).contains(each) ? Long.MAX_VALUE : 0;
            followers.put(each, new FollowerProgress(1, silentNanos, false));
        }
        var status =
                new ReplicaStatus(
                        new Leadership(1, Optional.of(self), true),
                        ReplicaStatus.Role.LEADER,
                        1,
                        1,
                        replicas(members).stream().map(each -> new Member(each, "host:1")).toList(),
                        followers,
                        0);
        var desired =
                new Desired(
                        new Partition(
                                ID, Epoch.FIRST, KeyRange.ALL, replicas(wanted), Optional.empty()),
                        false,
                        Optional.empty(),
                        replicas(wanted),
                        List.of(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        false,
                        new LinkedHashMap<>());
        var actual =
                new ActualReplica(
                        PartitionState.initial(ID, Epoch.FIRST, KeyRange.ALL), Optional.of(status));
        return new ReplicaPlanner(self)
                .plan(
                        new LinkedHashMap<>(Map.of(ID, desired)),
                        0,
                        new LinkedHashMap<>(Map.of(ID, actual)));
    }
}
