package io.kvasir.node.app;

import io.kvasir.model.cluster.Node;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.assignment.Action;
import io.kvasir.node.assignment.Desired;
import io.kvasir.node.assignment.Origin;
import io.kvasir.node.replica.MoveSteps;
import io.kvasir.node.replica.MoveSteps.Step;
import io.kvasir.node.replica.RecoverySeed;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Replicas;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReplicaStatus;
import io.kvasir.replication.ReplicatedLog.MembershipResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The executor of commands that bootstrap Raft groups and change their membership.
final class Memberships {
    private static final Logger LOG = LoggerFactory.getLogger(Memberships.class);

    private final Replicas replicas;
    private final Assignments assignments;
    private final PartitionWork work;
    private final MoveSteps moves;

    private record Change(List<ReplicaId> members, CompletableFuture<?> done) {}

    /// Separate from `work`: a change can take hours, and must not delay leadership transfers or
    /// the deletion of tables.
    private final Map<PartitionId, Change> changes = new HashMap<>();

    /// @param moves notified of the steps that leaders take
    Memberships(Replicas replicas, Assignments assignments, PartitionWork work, MoveSteps moves) {
        this.replicas = replicas;
        this.assignments = assignments;
        this.work = work;
        this.moves = moves;
    }

    void found(Partition partition, boolean leads) {
        List<Member> members = new ArrayList<>();
        for (ReplicaId replica : partition.replicas()) {
            // All initial members must start with the same configuration. One that has since lost
            // its disk remains a member until the others remove it.
            Optional<Member> member = address(replica, _ -> true);
            if (member.isEmpty()) {
                work.warnOnce(partition.id(), "the address of " + replica + " is unknown");
                return;
            }
            members.add(member.get());
        }
        Optional<Desired> replacement =
                assignments
                        .desired()
                        .map(all -> all.get(partition.id()))
                        .filter(wanted -> wanted.origin().isPresent());
        if (replacement.isPresent()) {
            recover(replacement.get(), members);
        } else {
            replicas.found(partition.id(), partition.epoch(), partition.range(), members, leads);
        }
    }

    private void recover(Desired wanted, List<Member> members) {
        Optional<PartitionId> survivor =
                wanted.origin()
                        .filter(origin -> origin.parentEpoch().value() > 0)
                        .map(Origin::parent);
        try {
            replicas.recover(
                    new RecoverySeed(wanted.partition(), survivor, wanted.rules()), members);
        } catch (IOException | CorruptionException e) {
            work.warnOnce(wanted.partition().id(), "its recovery failed: " + e.getMessage());
        }
    }

    private Optional<Member> member(ReplicaId replica) {
        return address(replica, node -> node.storageId().equals(replica.storage()));
    }

    private Optional<Member> address(ReplicaId replica, Predicate<Node> isMeant) {
        return assignments
                .node(replica.node())
                .filter(isMeant)
                .map(Node::raftAddress)
                .map(address -> new Member(replica, address));
    }

    boolean isChanging(PartitionId partition) {
        return changes.containsKey(partition);
    }

    /// Forgets finished changes, and aborts those that are no longer planned.
    void retain(List<Action> planned) {
        changes.values().removeIf(change -> change.done().isDone());
        changes.forEach((partition, change) -> {
            Replica replica = replicas.get(partition);
            if (replica != null
                    && !planned.contains(new Action.ChangeMembers(partition, change.members()))) {
                replica.log().abortMembershipChange();
            }
        });
    }

    void change(PartitionId partition, List<ReplicaId> to) {
        Replica replica = replicas.get(partition);
        if (replica == null || isChanging(partition) || work.isInFlight(partition)) {
            return;
        }
        List<Member> members = new ArrayList<>();
        for (ReplicaId each : to) {
            Optional<Member> member = present(replica.status(), each).or(() -> member(each));
            if (member.isEmpty()) {
                work.warnOnce(partition, "the address of " + each + " is unknown");
                return;
            }
            members.add(member.get());
        }
        LOG.info("partition {}: changing its members to {}", partition, to);
        boolean more = to.size() > replica.status().members().size();
        moves.reached(more ? Step.ADDING : Step.REMOVING, partition);
        CompletableFuture<?> done =
                replica.log()
                        .changeMembers(members)
                        .thenAccept(result -> {
                            log(partition, "membership change", result);
                            if (result instanceof MembershipResult.Done) {
                                moves.reached(more ? Step.ADDED : Step.REMOVED, partition);
                            }
                        });
        changes.put(partition, new Change(to, done));
    }

    /// Returns a replica as the group's configuration lists it, with its stored address. Empty if
    /// it is not a member, or is the only one. A sole member's stored address may be outdated: it
    /// was free to move, because no peer had to reach it.
    private static Optional<Member> present(ReplicaStatus status, ReplicaId replica) {
        return status.members().stream()
                .filter(member -> member.replica().equals(replica) && status.members().size() > 1)
                .findFirst();
    }

    private static void log(PartitionId partition, String what, MembershipResult result) {
        switch (result) {
            case MembershipResult.Done _ -> LOG.info("partition {}: {} done", partition, what);
            case MembershipResult.NotDone(String reason) ->
                    LOG.info("partition {}: {} not done: {}", partition, what, reason);
        }
    }
}
