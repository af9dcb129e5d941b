package io.kvasir.control.recovery;

import io.kvasir.control.health.NodeHealth;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.MergeEntry;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.control.state.PartitionOrigin;
import io.kvasir.control.state.SplitEntry;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.v1.PartitionRecovery;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// The planner for partitions that have lost their quorum. Each is replaced by a partition with a
/// new id, so that old replicas that return are members of another Raft group, which no map names.
public final class QuorumRecovery {
    /// Raft's order of logs.
    private static final Comparator<Survivor> BY_LOG =
            Comparator.comparingLong((Survivor each) -> each.detail().getLastTerm())
                    .thenComparingLong(each -> each.detail().getLastIndex())
                    .thenComparing(Survivor::replica);

    private final ClusterSnapshot snapshot;
    private final SortedMap<PartitionId, List<Survivor>> survivors;

    /// A replacement, and its description for the operator.
    public record Proposal(PartitionRecovery description, Command.ReplacePartition command) {}

    /// @param heartbeats the latest of each running node
    public QuorumRecovery(ClusterSnapshot snapshot, List<HeartbeatRequest> heartbeats) {
        this.snapshot = snapshot;
        this.survivors = Survivor.byPartition(heartbeats);
    }

    /// The splits and merges that have committed, but that no leader is left to report. They must
    /// be recorded first.
    public List<Command> committedChanges() {
        List<Command> commands = new ArrayList<>();
        for (SplitEntry split : snapshot.state().splits().values()) {
            Bytes start = snapshot.state().partition(split.parent()).orElseThrow().range().start();
            after(split.parent(), split.epoch())
                    .map(Survivor::range)
                    .or(() ->
                            of(split.child()).stream()
                                    .findFirst()
                                    .map(child -> new KeyRange(start, child.range().start())))
                    .ifPresent(left ->
                            commands.add(
                                    new Command.FinishSplit(
                                            split.parent(),
                                            split.epoch().next(),
                                            left,
                                            snapshot.now())));
        }
        for (MergeEntry merge : snapshot.state().merges().values()) {
            after(merge.left(), merge.leftEpoch())
                    .ifPresent(left ->
                            commands.add(
                                    new Command.FinishMerge(
                                            merge.left(),
                                            left.epoch(),
                                            left.range(),
                                            snapshot.now())));
        }
        return commands;
    }

    private Optional<Survivor> after(PartitionId partition, Epoch epoch) {
        return of(partition).stream().filter(each -> each.epoch().compareTo(epoch) > 0).findFirst();
    }

    private List<Survivor> of(PartitionId partition) {
        return survivors.getOrDefault(partition, List.of());
    }

    /// The reason why a partition must not be replaced; empty if it has lost its quorum.
    public Optional<String> obstacle(PartitionEntry entry) {
        if (of(entry.id()).stream().anyMatch(each -> each.leads() || !each.report().hasDetail())) {
            return Optional.of(entry.id() + " has a leader");
        }
        return 2 * lost(entry).size() < members(entry).size()
                ? Optional.of(
                        entry.id() + " has a quorum of running replicas, and can elect a leader")
                : Optional.empty();
    }

    private List<ReplicaId> members(PartitionEntry entry) {
        return of(entry.id()).stream().max(BY_LOG).map(Survivor::members).orElse(entry.replicas());
    }

    private List<ReplicaId> lost(PartitionEntry entry) {
        return members(entry).stream()
                .filter(each ->
                        snapshot.health(each.node()) == NodeHealth.DEAD
                                || snapshot.isLost(each)
                                || snapshot.isCorrupt(entry.id(), each)
                                || isEmpty(entry, each))
                .toList();
    }

    /// A member that still waits for its snapshot cannot help to elect a leader.
    private boolean isEmpty(PartitionEntry entry, ReplicaId member) {
        return snapshot.observed()
                .replica(member.node(), entry.id())
                .filter(report -> report.appliedIndex() == 0)
                .isPresent();
    }

    /// @throws RequestFailedException if the partition has an [#obstacle]
    public Proposal propose(PartitionEntry entry) {
        Optional<String> obstacle = obstacle(entry);
        if (obstacle.isPresent()) {
            throw new RequestFailedException(ErrorCode.PRECONDITION_FAILED, obstacle.get());
        }
        Optional<Survivor> best = of(entry.id()).stream().max(BY_LOG).or(() -> ofParent(entry));
        PartitionRecovery.Builder description =
                PartitionRecovery.newBuilder()
                        .setPartition(entry.id().value())
                        .addAllTables(snapshot.state().tablesIn(entry.range()));
        lost(entry).forEach(each -> description.addLostNodes(each.node().value()));
        best.ifPresent(each ->
                description
                        .setSurvivor(each.replica().node().value())
                        .setCompleteUntilMs(each.detail().getVersionMs())
                        .setPartial(!each.range().contains(entry.range())));
        PartitionOrigin source =
                best.map(each -> new PartitionOrigin(each.partition(), each.epoch()))
                        .orElse(new PartitionOrigin(entry.id(), new Epoch(0)));
        return new Proposal(
                description.build(),
                new Command.ReplacePartition(
                        entry.id(),
                        entry.epoch(),
                        best.map(Survivor::replica).orElseGet(this::emptiestNode),
                        source,
                        snapshot.now()));
    }

    /// A replica that has yet to apply the split, or the source of a replacement that never
    /// started.
    private Optional<Survivor> ofParent(PartitionEntry entry) {
        return entry.origin().stream()
                .flatMap(origin -> of(origin.parent()).stream())
                .filter(each -> each.range().overlaps(entry.range()))
                .max(BY_LOG);
    }

    private ReplicaId emptiestNode() {
        return snapshot.placeableNodes().stream()
                .min(Comparator.comparingInt(node -> snapshot.state().replicasOn(node.id())))
                .map(node -> new ReplicaId(node.id(), node.storageId()))
                .orElseThrow(() ->
                        new RequestFailedException(
                                ErrorCode.PRECONDITION_FAILED,
                                "no running node can take a replica"));
    }

    /// Whether nodes must keep the replicas of a retired partition, because another may yet be
    /// copied from them.
    public static boolean isSource(ClusterSnapshot snapshot, PartitionId retired) {
        return snapshot.state().partitions().values().stream()
                .filter(entry ->
                        entry.origin()
                                .filter(origin -> origin.parent().equals(retired))
                                .isPresent())
                .anyMatch(entry -> entry.isForming() || snapshot.group(entry.id()).isEmpty());
    }
}
