package io.kvasir.control.service;

import io.kvasir.control.health.StopWaits;
import io.kvasir.control.log.CommandLog;
import io.kvasir.control.observed.NodeHealth;
import io.kvasir.control.operation.ClusterOperation;
import io.kvasir.control.operation.ClusterOperations;
import io.kvasir.control.placement.balance.LeaderBalance;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.placement.plan.ElasticLimits;
import io.kvasir.control.placement.plan.Overview;
import io.kvasir.control.placement.reason.PlanExplainer;
import io.kvasir.control.placement.split.SplitCapacity;
import io.kvasir.control.reconcile.LiveCluster;
import io.kvasir.control.reconcile.Reconciler;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.MergeEntry;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.control.state.Reply;
import io.kvasir.control.state.SplitEntry;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.v1.ChangeNodeRequest;
import io.kvasir.proto.v1.ListOperationsResponse;
import io.kvasir.proto.v1.MergePartitionsRequest;
import io.kvasir.proto.v1.MovePartitionRequest;
import io.kvasir.proto.v1.OperationResponse;
import io.kvasir.proto.v1.SplitPartitionRequest;
import io.kvasir.proto.v1.TransferLeaderRequest;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The handlers of operator requests. Each becomes a command, which reconciliation then carries
/// out.
public final class OperatorCalls {
    private static final Logger LOG = LoggerFactory.getLogger(OperatorCalls.class);
    private static final int TRANSFERS_KEPT_MAX = 100;

    private final LiveCluster cluster;
    private final LeaderGate gate;
    private final CommandLog commands;
    private final Reconciler reconciler;
    private final InstantSource clock;
    private final MaintenanceCalls maintenance;

    /// The partitions whose leader operators transferred, most recent last.
    private final SequencedSet<PartitionId> transferred = new LinkedHashSet<>();

    public OperatorCalls(
            LiveCluster cluster,
            LeaderGate gate,
            CommandLog commands,
            Reconciler reconciler,
            InstantSource clock) {
        this.cluster = cluster;
        this.gate = gate;
        this.commands = commands;
        this.reconciler = reconciler;
        this.clock = clock;
        this.maintenance = new MaintenanceCalls(cluster, gate, commands, new StopWaits());
    }

    OperationResponse split(SplitPartitionRequest request) throws InterruptedException {
        ClusterSnapshot snapshot = cluster.snapshot();
        Optional<String> obstacle =
                snapshot.state()
                        .partition(new PartitionId(request.getPartition()))
                        // A repeated request gets the same response.
                        .filter(entry -> snapshot.state().split(entry.id()).isEmpty())
                        .flatMap(new SplitCapacity(Overview.of(snapshot))::obstacle);
        if (obstacle.isPresent()) {
            throw new RequestFailedException(ErrorCode.PRECONDITION_FAILED, obstacle.get());
        }
        Reply reply =
                Calls.run(
                        commands,
                        gate,
                        new Command.SplitPartition(
                                new PartitionId(request.getPartition()),
                                request.getAt().isEmpty()
                                        ? Optional.empty()
                                        : Optional.of(ItemCodec.fromWire(request.getAt())),
                                /* byLoad= */ true,
                                reason(request.getRequester()),
                                clock.instant()));
        if (reply instanceof Reply.OfSplit(SplitEntry split)) {
            return response(ClusterOperations.of(cluster.snapshot(), split));
        }
        throw new IllegalStateException("unexpected reply to a split: " + reply);
    }

    OperationResponse merge(MergePartitionsRequest request) throws InterruptedException {
        ClusterSnapshot snapshot = cluster.snapshot();
        PartitionEntry left = entry(snapshot, request.getLeft());
        PartitionEntry right =
                request.getRight() == 0
                        ? rightNeighbour(snapshot, left)
                        : entry(snapshot, request.getRight());
        ElasticLimits limits = reconciler.limits().elastic();
        long merged = snapshot.storedBytes(right.id());
        requireAtMost(
                right.id() + " holds", merged, "merge-size and split-size", limits.mergeBytesMax());
        requireAtMost(
                left.id() + " and " + right.id() + " together hold",
                snapshot.storedBytes(left.id()) + merged,
                "split-size",
                ElasticLimits.mergedBytesMax(limits.splitBytes()));
        Reply reply =
                Calls.run(
                        commands,
                        gate,
                        new Command.MergePartitions(
                                left.id(),
                                right.id(),
                                limits.mergeBytesMax(),
                                reason(request.getRequester()),
                                clock.instant()));
        if (reply instanceof Reply.OfMerge(MergeEntry merge)) {
            return response(ClusterOperations.of(cluster.snapshot(), merge));
        }
        throw new IllegalStateException("unexpected reply to a merge: " + reply);
    }

    private static String reason(String requester) {
        return "requested by "
                + (requester.isEmpty()
                        ? "an operator"
                        : ErrorText.line(ErrorText.value(requester)));
    }

    private void run(Command command, String reason) throws InterruptedException {
        reconciler.announce(command, reason);
        Calls.run(commands, gate, command);
    }

    private static void requireAtMost(String holder, long bytes, String settings, long limit) {
        if (bytes > limit) {
            throw new InvalidArgumentException(
                    holder + " " + bytes + " bytes; the limit, by " + settings + ", is " + limit);
        }
    }

    private static PartitionEntry rightNeighbour(ClusterSnapshot snapshot, PartitionEntry left) {
        Bytes end = left.range().end();
        if (end == null) {
            throw new InvalidArgumentException(
                    left.id() + " is the last partition and has no right neighbour");
        }
        return snapshot.state().overlapping(new KeyRange(end, null)).getFirst();
    }

    OperationResponse move(MovePartitionRequest request) throws InterruptedException {
        ClusterSnapshot snapshot = cluster.snapshot();
        PartitionEntry entry = entry(snapshot, request.getPartition());
        NodeId from = new NodeId(request.getFromNode());
        Node to = placeable(snapshot, new NodeId(request.getToNode()));
        if (!entry.isOn(from) || entry.isOn(to.id())) {
            throw new InvalidArgumentException(
                    entry.id()
                            + " is on "
                            + entry.replicas()
                            + ": the source must be one of these nodes and the target must not");
        }
        Overview overview = Overview.of(snapshot, entry);
        ZoneCalls.requireRegion(overview, entry, from, to);
        requireTarget(overview, entry, to);
        List<ReplicaId> replicas = new ArrayList<>();
        for (ReplicaId replica : entry.replicas()) {
            replicas.add(
                    replica.node().equals(from) ? new ReplicaId(to.id(), to.storageId()) : replica);
        }
        Optional<NodeId> preferred =
                entry.preferredLeader().map(node -> node.equals(from) ? to.id() : node);
        run(
                new Command.ChangeReplicas(entry.id(), entry.replicas(), replicas, preferred),
                reason(request.getRequester()));
        return response(
                operation(
                        ClusterOperation.Kind.MOVE,
                        entry.id().toString(),
                        "replicas on " + replicas.stream().map(ReplicaId::node).toList(),
                        to.id() + " is receiving a snapshot"));
    }

    /// Rejects a move to a node that cannot take the replica now.
    private static void requireTarget(Overview overview, PartitionEntry entry, Node to) {
        if (!overview.hasDiskFor(to.id(), entry)) {
            throw new RequestFailedException(
                    ErrorCode.PRECONDITION_FAILED,
                    "node " + to.id() + " has too little free disk for a replica of " + entry.id());
        }

        if (!overview.mayReceive(to.id(), entry)) {
            throw new RequestFailedException(
                    RequestFailure.of(
                            ErrorCode.UNAVAILABLE,
                            "node "
                                    + to.id()
                                    + " still holds an old replica of "
                                    + entry.id()
                                    + "; retry once that has been removed"));
        }
        if (overview.replicaCapacity(to.id()) == 0) {
            throw new RequestFailedException(
                    ErrorCode.PRECONDITION_FAILED,
                    "node "
                            + to.id()
                            + " has no memory for more replicas; raise its heap or choose another node");
        }
    }

    OperationResponse transfer(TransferLeaderRequest request) throws InterruptedException {
        PartitionId partition = new PartitionId(request.getPartition());
        NodeId to = new NodeId(request.getToNode());
        Overview overview = Overview.of(cluster.snapshot());
        if (overview.snapshot().state().node(to).isPresent()
                && overview.health(to) == NodeHealth.DEAD) {
            throw new RequestFailedException(
                    ErrorCode.PRECONDITION_FAILED, "node " + to + " sends no heartbeats");
        }
        if (overview.isAvoided(to)) {
            throw new RequestFailedException(
                    ErrorCode.PRECONDITION_FAILED,
                    "node " + to + " is slow or stopping; see `kvasir cluster health`");
        }
        ZoneCalls.requireLeaderZone(overview, to);
        boolean takenBack = LeaderBalance.isTakenBack(overview, partition, to);
        run(new Command.PreferLeader(partition, to), reason(request.getRequester()));
        List<PartitionId> ordered = transfersWith(partition);
        Optional<PartitionId> inReturn =
                takenBack ? inReturn(overview, partition, to, ordered) : Optional.empty();
        String step = "the leader will transfer leadership";
        if (inReturn.isPresent()) {
            step += ", and take over " + inReturn.get() + " in exchange";
        } else if (takenBack) {
            step +=
                    "; leader balancing will undo this, because "
                            + to
                            + " would lead too many partitions";
        }
        return response(
                operation(
                        ClusterOperation.Kind.LEADER,
                        partition.toString(),
                        "node " + to + " leads",
                        step));
    }

    private List<PartitionId> transfersWith(PartitionId latest) {
        synchronized (transferred) {
            transferred.addLast(latest);
            if (transferred.size() > TRANSFERS_KEPT_MAX) {
                transferred.removeFirst();
            }
            return List.copyOf(transferred);
        }
    }

    /// @return the partition transferred in return; empty if there is none or it was rejected
    private Optional<PartitionId> inReturn(
            Overview overview, PartitionId partition, NodeId to, List<PartitionId> ordered)
            throws InterruptedException {
        Optional<Command.PreferLeader> other =
                LeaderBalance.inReturn(overview, partition, to, ordered);
        if (other.isPresent()) {
            try {
                run(other.get(), "in exchange for " + partition);
            } catch (RequestFailedException e) {
                LOG.info("No compensating leader transfer for {}: {}", partition, e.getMessage());
                return Optional.empty();
            }
        }
        return other.map(Command.PreferLeader::partition);
    }

    OperationResponse change(ChangeNodeRequest request) throws InterruptedException {
        NodeId node = new NodeId(request.getNode());
        String name = node.toString();
        return response(
                switch (request.getChange()) {
                    case DRAIN -> {
                        run(new Command.MarkNode(node, true), reason(request.getRequester()));
                        yield operation(
                                ClusterOperation.Kind.DRAIN,
                                name,
                                "holds nothing",
                                drainStatus(node));
                    }
                    case UNDRAIN -> {
                        Calls.run(commands, gate, new Command.MarkNode(node, false));
                        yield operation(
                                ClusterOperation.Kind.UNDRAIN,
                                name,
                                "receives replicas again",
                                "ordered");
                    }
                    case REMOVE -> {
                        Calls.run(commands, gate, removal(node));
                        yield operation(ClusterOperation.Kind.REMOVE, name, "is removed", "done");
                    }
                    case START_MAINTENANCE -> maintenance.start(node, request.getMaintenanceMs());
                    case END_MAINTENANCE -> maintenance.end(node);
                    case CHANGE_UNSPECIFIED, UNRECOGNIZED ->
                            throw new InvalidArgumentException(
                                    "the request must specify drain, undrain, remove or maintenance for node "
                                            + node);
                });
    }

    int replicationFactor(ClusterSnapshot snapshot) {
        return reconciler.limits().replicationFactor(snapshot.state());
    }

    /// Describes how many replicas must leave a node, and how many have no target.
    private String drainStatus(NodeId node) {
        ClusterSnapshot snapshot = cluster.snapshot();
        List<PartitionEntry> owners =
                snapshot.state().partitions().values().stream()
                        .filter(entry -> entry.isOn(node))
                        .toList();
        List<Node> others = snapshot.placeableNodes();
        long stuck =
                owners.stream()
                        .filter(entry -> others.stream().allMatch(other -> entry.isOn(other.id())))
                        .count();
        return "replicas to move: "
                + owners.size()
                + (stuck == 0
                        ? ""
                        : ", of which "
                                + stuck
                                + " have nowhere to go: every other node already has one;"
                                + " start another node");
    }

    private Command removal(NodeId node) {
        ClusterSnapshot snapshot = cluster.snapshot();
        NodeHealth health = snapshot.health(node);
        if (health == NodeHealth.ALIVE) {
            throw new RequestFailedException(
                    ErrorCode.PRECONDITION_FAILED,
                    "node " + node + " is still sending heartbeats; stop it first");
        }
        if (health == NodeHealth.UNKNOWN) {
            throw new RequestFailedException(
                    ErrorCode.UNAVAILABLE,
                    "it is not known yet whether node " + node + " is running; retry in a moment");
        }
        Overview.of(snapshot).partitions().stream()
                .filter(seen -> seen.group() != null && seen.group().hasMemberOn(node))
                .findFirst()
                .ifPresent(seen -> {
                    throw new RequestFailedException(
                            ErrorCode.PRECONDITION_FAILED,
                            "node " + node + " is still a member of " + seen.id());
                });
        return new Command.RemoveNode(node);
    }

    ListOperationsResponse operations() {
        ListOperationsResponse.Builder wire = ListOperationsResponse.newBuilder();
        var history = reconciler.operations();
        history.running().values().forEach(each -> wire.addOperations(toWire(each)));
        history.ended().forEach(each -> wire.addOperations(toWire(each)));
        return wire.build();
    }

    /// The last plan's rejections for a partition.
    List<String> whyNot(PartitionEntry entry) {
        return PlanExplainer.of(reconciler.lastPlan(), entry);
    }

    /// The planner's full explanation for a partition.
    List<String> explain(ClusterSnapshot snapshot, PartitionEntry entry) {
        return PlanExplainer.of(snapshot, reconciler.limits(), reconciler.lastPlan(), entry);
    }

    static PartitionEntry entry(ClusterSnapshot snapshot, long partition) {
        PartitionId id = new PartitionId(partition);
        return snapshot.state()
                .partition(id)
                .orElseThrow(() -> new InvalidArgumentException("there is no partition " + id));
    }

    private static Node placeable(ClusterSnapshot snapshot, NodeId id) {
        Node node =
                snapshot.state()
                        .node(id)
                        .orElseThrow(() -> new InvalidArgumentException("there is no node " + id));
        if (snapshot.health(id) != NodeHealth.ALIVE) {
            throw new RequestFailedException(
                    ErrorCode.PRECONDITION_FAILED, "node " + id + " sends no heartbeats");
        }
        if (snapshot.state().draining().contains(id)) {
            throw new RequestFailedException(
                    ErrorCode.PRECONDITION_FAILED, "node " + id + " is being drained");
        }
        return node;
    }

    private ClusterOperation operation(
            ClusterOperation.Kind kind, String subject, String goal, String step) {
        return new ClusterOperation(
                kind, subject, goal, step, clock.instant(), Optional.empty(), 0, 0);
    }

    private OperationResponse response(ClusterOperation operation) {
        return OperationResponse.newBuilder().setOperation(toWire(operation)).build();
    }

    private io.kvasir.proto.v1.Operation toWire(ClusterOperation operation) {
        return io.kvasir.proto.v1.Operation.newBuilder()
                .setKind(io.kvasir.proto.v1.Operation.Kind.valueOf(operation.kind().name()))
                .setSubject(operation.subject())
                .setGoal(operation.goal())
                .setStep(operation.step())
                .setReason(operation.reason())
                .setEnded(operation.endedAt().isPresent())
                .setBegunAtMs(operation.begunAt().toEpochMilli())
                .setEndedAtMs(operation.endedAt().map(at -> at.toEpochMilli()).orElse(0L))
                .setBytesDone(operation.bytesDone())
                .setBytesTotal(operation.bytesTotal())
                .setEtaMs(operation.etaMillis(clock.instant()))
                .build();
    }
}
