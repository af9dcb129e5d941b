package io.kvasir.control.observed;

import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.ReplicaId;
import java.util.List;
import java.util.Optional;

/// The state of a partition's Raft group, as last reported by the leader with the highest term.
public record GroupReport(
        NodeId leader,
        long term,
        List<ReplicaId> members,
        List<ReplicaId> caughtUp,
        Epoch epoch,
        KeyRange range,
        Optional<Seal> seal) {
    static GroupReport of(NodeId node, ReplicaReport replica) {
        return new GroupReport(
                node,
                replica.term(),
                replica.members(),
                replica.caughtUp(),
                replica.epoch(),
                replica.range(),
                replica.seal());
    }

    /// Whether the leader has committed in its term. Until then it reports no members.
    public boolean isReady() {
        return !members.isEmpty();
    }

    public boolean hasMemberOn(NodeId node) {
        return members.stream().anyMatch(member -> member.node().equals(node));
    }

    /// Whether the replica is a member and caught up.
    public boolean isFollowedBy(ReplicaId replica) {
        return members.contains(replica) && caughtUp.contains(replica);
    }

    /// Whether the members are exactly the desired ones and all are caught up.
    public boolean isSettled(List<ReplicaId> wanted) {
        return members.size() == wanted.size()
                && (members.equals(wanted) || members.containsAll(wanted))
                && (caughtUp.equals(wanted) || caughtUp.containsAll(wanted));
    }
}
