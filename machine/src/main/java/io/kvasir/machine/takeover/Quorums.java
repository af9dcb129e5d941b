package io.kvasir.machine.takeover;

import io.kvasir.proto.v1.PartitionRecovery;
import java.util.List;
import java.util.Map;

/// The voters of the cluster's Raft groups, as far as the survivors can report them. The member
/// list and the map name only those that *should* vote. A control plane or a replica that still
/// receives its copy is in them, but cannot help to elect a leader.
///
/// @param hasLeader whether the control plane has a leader
/// @param groups the voters that each responding control plane knows, by its machine; none if it
///   has not joined the group yet
/// @param reverted the machines whose control planes do not vote, because their disks went back in
///   time
/// @param lostPartitions the leader's list of the partitions that lack a quorum of voters
public record Quorums(
        boolean hasLeader,
        Map<String, List<String>> groups,
        List<String> reverted,
        List<PartitionRecovery> lostPartitions) {

    /// Whether the machine's control plane responds, but is in no responder's group.
    boolean lacksVote(String machine) {
        return groups.containsKey(machine)
                && groups.values().stream().noneMatch(each -> each.contains(machine));
    }

    /// Whether the control plane has no leader, and these machines cannot elect one.
    ///
    /// @param appointed stands in for the voters of a control plane that does not respond
    boolean isControlPlaneLost(List<String> appointed, List<String> able) {
        List<List<String>> reported =
                groups.values().stream().filter(each -> !each.isEmpty()).toList();
        List<List<String>> candidates =
                reported.isEmpty()
                        ? List.of(
                                appointed.stream()
                                        .filter(id -> !lacksVote(id) || !able.contains(id))
                                        .toList())
                        : reported;
        return !hasLeader
                && candidates.stream()
                        .anyMatch(voters -> !voters.isEmpty() && !hasQuorum(voters, able));
    }

    static boolean hasQuorum(List<String> voters, List<String> able) {
        return 2 * voters.stream().filter(able::contains).count() > voters.size();
    }
}
