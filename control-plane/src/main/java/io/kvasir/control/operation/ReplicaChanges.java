package io.kvasir.control.operation;

import io.kvasir.control.observed.GroupReport;
import io.kvasir.control.observed.NodeHealth;
import io.kvasir.control.operation.ClusterOperation.Kind;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.model.Plural;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.proto.v1.MachineStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A scan for the running moves, repairs and drains. A move or repair begins when a group's members
/// differ from the assigned replicas, and runs until `factor` replicas vote and no other is left.
record ReplicaChanges(ClusterSnapshot snapshot, int factor, Instant now) {
    static final String DRAIN_GOAL = "holds nothing";

    static String goal(List<ReplicaId> replicas) {
        return "replicas on " + replicas.stream().map(ReplicaId::node).toList();
    }

    /// @param before the operations that were running at the last scan
    List<ClusterOperation> running(Collection<ClusterOperation> before) {
        Map<PartitionId, ClusterOperation> known = new HashMap<>();
        for (ClusterOperation each : before) {
            if (each.ending() instanceof ReplicaChange change) {
                known.put(change.partition(), each);
            }
        }
        List<ClusterOperation> found = new ArrayList<>();
        for (PartitionEntry entry : snapshot.state().partitions().values()) {
            @Nullable ClusterOperation last = known.get(entry.id());
            if (last != null
                    && last.ending() instanceof ReplicaChange change
                    && change.isWanted(entry)) {
                advanced(entry, last.kind(), change, last.bytesTotal()).ifPresent(found::add);
            } else {
                begun(entry).ifPresent(found::add);
            }
        }
        for (NodeId node : snapshot.state().draining()) {
            drain(node, found).ifPresent(found::add);
        }
        return found;
    }

    private Optional<GroupReport> group(PartitionEntry entry) {
        return snapshot.group(entry.id()).filter(GroupReport::isReady);
    }

    private Optional<ClusterOperation> begun(PartitionEntry entry) {
        Optional<GroupReport> group = group(entry);
        if (entry.isForming()
                || group.isEmpty()
                || ClusterOperations.isSame(group.get().members(), entry.replicas())) {
            return Optional.empty();
        }
        ReplicaChange change =
                new ReplicaChange(entry.id(), snapshot.state().version(), List.of(), List.of())
                        .next(entry, group.get());
        boolean repairs =
                change.leaving().isEmpty()
                        || change.leaving().stream().anyMatch(each -> isGone(entry, each));
        return advanced(entry, repairs ? Kind.REPAIR : Kind.MOVE, change, 0);
    }

    private boolean isGone(PartitionEntry entry, ReplicaId replica) {
        return snapshot.isLost(replica)
                || snapshot.isCorrupt(entry.id(), replica)
                || snapshot.state().node(replica.node()).isEmpty()
                || snapshot.health(replica.node()) == NodeHealth.DEAD;
    }

    /// Empty once the change is done.
    private Optional<ClusterOperation> advanced(
            PartitionEntry entry, Kind kind, ReplicaChange last, long lastBytesTotal) {
        ReplicaChange change = group(entry).map(group -> last.next(entry, group)).orElse(last);
        long copied =
                change.joining().stream()
                        .findFirst()
                        .map(to ->
                                snapshot.observed()
                                        .replica(to.node(), entry.id())
                                        .map(report -> report.load().copiedBytes())
                                        .orElse(0L))
                        .orElse(lastBytesTotal);
        long size = copied == 0 ? 0 : Math.max(copied, snapshot.storedBytes(entry.id()));
        return step(entry, change)
                .map(step ->
                        new ClusterOperation(
                                kind,
                                entry.id().toString(),
                                goal(entry.replicas()),
                                step,
                                now,
                                Optional.empty(),
                                copied,
                                Math.max(size, lastBytesTotal),
                                change));
    }

    private Optional<String> step(PartitionEntry entry, ReplicaChange change) {
        Optional<GroupReport> group = group(entry);
        if (group.isEmpty()) {
            return Optional.of("waiting for a leader of " + entry.id());
        }
        if (!change.joining().isEmpty()) {
            ReplicaId to = change.joining().getFirst();
            String state =
                    group.get().members().contains(to)
                            ? " is catching up"
                            : " is receiving a snapshot";
            return Optional.of(
                    to.node()
                            + (snapshot.health(to.node()) == NodeHealth.DEAD ? " is down" : state));
        }
        if (!change.leaving().isEmpty()) {
            return Optional.of(change.leaving().getFirst().node() + " will be removed");
        }
        return Optional.of("waiting for a node that can take a new replica")
                .filter(_ -> entry.replicas().size() < factor);
    }

    /// Returns the drain of a node, or empty once it holds no replica. A dead node reports no
    /// replicas, so those that are assigned to it, or are still members of their groups, are
    /// counted too.
    private Optional<ClusterOperation> drain(NodeId node, List<ClusterOperation> changes) {
        int assigned = snapshot.state().replicasOn(node);
        long leaving =
                changes.stream()
                        .filter(each ->
                                each.ending() instanceof ReplicaChange change
                                        && change.leaving().stream()
                                                .map(ReplicaId::node)
                                                .anyMatch(node::equals))
                        .count();
        int reported =
                snapshot.observed()
                        .report(node)
                        .filter(_ -> snapshot.health(node) == NodeHealth.ALIVE)
                        .map(report -> report.replicas().size())
                        .orElse(0);
        long held = Math.max(reported, assigned + leaving);
        if (held == 0) {
            return Optional.empty();
        }
        return Optional.of(
                new ClusterOperation(
                                Kind.DRAIN,
                                node.toString(),
                                DRAIN_GOAL,
                                Plural.of(held, "replica remains", "replicas remain")
                                        + ", "
                                        + assigned
                                        + " not yet scheduled to move",
                                now,
                                Optional.empty(),
                                0,
                                0,
                                later ->
                                        Ending.Outcome.doneIf(
                                                later.state().draining().contains(node)
                                                        || later.state().node(node).isEmpty()))
                        .because(isLeaving(node) ? "its machine is leaving the cluster" : ""));
    }

    private boolean isLeaving(NodeId node) {
        return snapshot.state()
                .registry()
                .machine(node.value())
                .filter(machine -> machine.getState() != MachineStatus.State.ACTIVE)
                .isPresent();
    }
}
