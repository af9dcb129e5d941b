package io.kvasir.control.recovery;

import io.kvasir.control.observed.NodeHealth;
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
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.internal.v1.ReplicaDamage;
import io.kvasir.proto.v1.PartitionRecovery;
import io.kvasir.proto.v1.Salvage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/// The planner for partitions that have lost their quorum, which runs only at an operator's request
/// (decision 43).
///
/// Without a majority of its replicas, a Raft group can neither elect a leader nor change its
/// members. Forcing a smaller membership on a survivor would be unsafe: if two of the missing
/// replicas returned, they would elect a second leader for the same partition. The partition is
/// therefore replaced by one with a new id. Old replicas that return are members of another Raft
/// group, which no map names.
///
/// A recovery has these steps:
///
/// 1. [#committedChanges] finds splits and merges that the survivors have applied, but that no
///    leader is left to report. Recording them first gives each partition its true range.
/// 2. [#obstacle] checks that the quorum is really lost.
/// 3. [#propose] chooses the survivor that loses the least data. If there is none, it looks for a
///    replica of the partition from which this one was split or copied. Failing that, the
///    replacement starts empty.
/// 4. The chosen node copies its store, applies its whole log, and starts a group with one member.
///    Ordinary repair adds the other replicas.
///
/// Invariants:
///
/// - A partition is replaced only if no sound replica leads it, and at least half of its members
///   are dead, lost, corrupt or empty.
/// - Nodes keep the old replicas while a replacement may still have to be copied from them
///   ([#isSource]).
///
/// Example: partition 7 is on nodes A, B and C, and A and B are dead. C's log ends at entry 120,
/// but C knows only that entries up to 118 have committed. Partition 12 replaces it, from C's
/// replica with all 120 entries, because the last two may have been acknowledged too. Any later
/// write that only A and B had is lost. If A returns, it deletes its replica of partition 7 once
/// partition 12 has a leader.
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
        Survivor.damaged(heartbeats)
                .forEach(each ->
                        survivors
                                .computeIfAbsent(each.partition(), _ -> new ArrayList<>())
                                .add(each));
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
                            withRange(split.child())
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
        return withRange(partition).filter(each -> each.epoch().compareTo(epoch) > 0).findFirst();
    }

    private Stream<Survivor> withRange(PartitionId partition) {
        return of(partition).stream().filter(each -> each.report().hasRange());
    }

    private List<Survivor> of(PartitionId partition) {
        return survivors.getOrDefault(partition, List.of());
    }

    /// The reason why a partition must not be replaced; empty if it has lost its quorum.
    public Optional<String> obstacle(PartitionEntry entry) {
        if (of(entry.id()).stream().anyMatch(each -> !each.isDamaged() && isServed(each))) {
            return Optional.of(entry.id() + " has a leader");
        }
        return 2 * lost(entry).size() < members(entry).size()
                ? Optional.of(
                        entry.id() + " has a quorum of running replicas, and can elect a leader")
                : Optional.empty();
    }

    /// Whether a sound replica leads or has a leader. A damaged leader does not count for a replica
    /// that lags behind it: it sends no snapshot, and can hand over only to a follower that has
    /// caught up.
    private boolean isServed(Survivor sound) {
        boolean stranded =
                of(sound.partition()).stream()
                        .filter(Survivor::isDamaged)
                        .flatMap(each ->
                                snapshot
                                        .observed()
                                        .replica(each.replica().node(), each.partition())
                                        .stream())
                        .anyMatch(leader ->
                                !leader.members().isEmpty()
                                        && !leader.caughtUp().contains(sound.replica()));
        return sound.leads() || (!sound.report().hasDetail() && !stranded);
    }

    private List<ReplicaId> members(PartitionEntry entry) {
        return of(entry.id()).stream()
                .filter(each -> !each.members().isEmpty())
                .max(BY_LOG)
                .map(Survivor::members)
                .orElse(entry.replicas());
    }

    private List<ReplicaId> lost(PartitionEntry entry) {
        return members(entry).stream()
                .filter(each ->
                        snapshot.health(each.node()) == NodeHealth.DEAD
                                || isUnusable(entry, each)
                                || isEmpty(entry, each))
                .toList();
    }

    private boolean isUnusable(PartitionEntry entry, ReplicaId member) {
        return snapshot.isLost(member)
                || snapshot.isCorrupt(entry.id(), member)
                || isDamaged(entry, member)
                || awaitsDamagedParent(entry, member);
    }

    private boolean isDamaged(PartitionEntry entry, ReplicaId member) {
        return of(entry.id()).stream()
                .anyMatch(each -> each.isDamaged() && each.replica().equals(member));
    }

    private boolean awaitsDamagedParent(PartitionEntry entry, ReplicaId member) {
        return !entry.isReplacing()
                && snapshot.observed().replica(member.node(), entry.id()).isEmpty()
                && entry.origin()
                        .filter(origin -> snapshot.isCorrupt(origin.parent(), member))
                        .isPresent();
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
        List<Survivor> candidates =
                ofOneHistory(of(entry.id()).isEmpty() ? ofParent(entry) : of(entry.id()));
        Optional<Survivor> best = best(candidates);
        PartitionRecovery.Builder description =
                PartitionRecovery.newBuilder()
                        .setPartition(entry.id().value())
                        .setSurveying(candidates.stream().anyMatch(Survivor::isSurveying))
                        .setUnusableReplicas(
                                lost(entry).stream().anyMatch(each -> isUnusable(entry, each)))
                        .addAllTables(snapshot.state().tablesIn(entry.range()));
        lost(entry).forEach(each -> description.addLostNodes(each.node().value()));
        best.ifPresent(each ->
                description
                        .setSurvivor(each.replica().node().value())
                        .setCompleteUntilMs(each.detail().getVersionMs())
                        .setPartial(
                                each.report().getDamage().getStoreLost()
                                        || !(each.range().contains(entry.range())
                                                || each.detail().getSplitting())));
        best.filter(Survivor::isDamaged)
                .ifPresent(
                        each -> description.setSalvage(salvage(entry, each.report().getDamage())));
        for (Survivor each : candidates) {
            String node = each.replica().node().value();
            if (!each.isDamaged() && description.hasSalvage()) {
                description.getSalvageBuilder().addLaggingNodes(node);
            } else if (!each.report().getDamage().getFailure().isEmpty()) {
                description.addSurveyFailures(
                        node
                                + " cannot read "
                                + each.partition()
                                + ": "
                                + each.report().getDamage().getFailure());
            }
        }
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

    /// After a fork, the group continues from a sound replica if it has one. The forked replica's
    /// node saves the items of the other history, but nobody would save those of this one.
    private static List<Survivor> ofOneHistory(List<Survivor> candidates) {
        List<Survivor> sound = candidates.stream().filter(each -> !each.isDamaged()).toList();
        boolean hasFork =
                candidates.stream().anyMatch(each -> each.report().getDamage().getForked());
        return hasFork && !sound.isEmpty() ? sound : candidates;
    }

    /// Returns the survivor that loses the least data. Each log entry that it lacks, compared with
    /// the most recent survivor, counts as much as one unreadable record.
    private static Optional<Survivor> best(List<Survivor> candidates) {
        long newest =
                candidates.stream()
                        .filter(each -> !each.report().getDamage().getStoreLost())
                        .max(BY_LOG)
                        .map(Survivor::lastIndex)
                        .orElse(0L);
        return candidates.stream()
                .min(
                        Comparator.comparingLong((Survivor each) ->
                                        each.harm() + Math.max(0, newest - each.lastIndex()))
                                .thenComparing(BY_LOG.reversed()));
    }

    private Salvage salvage(PartitionEntry entry, ReplicaDamage damage) {
        Salvage.Builder salvage =
                Salvage.newBuilder()
                        .setStoreLost(damage.getStoreLost())
                        .setUnreadableRecords(damage.getStoreLost() ? 0 : damage.getRecords())
                        .setUnreadableLogEntries(damage.getLogEntries());
        for (var wire : damage.getRangesList()) {
            KeyRange owned = ClusterCodec.fromWire(wire).intersection(entry.range());
            if (owned != null) {
                salvage.addRangesBuilder()
                        .setStart(HexFormat.of().formatHex(wire.getStart().toByteArray()))
                        .setEnd(HexFormat.of().formatHex(wire.getEnd().toByteArray()))
                        .addAllTables(snapshot.state().tablesIn(owned));
            }
        }
        return salvage.build();
    }

    /// Returns the survivors of the partition's origin that still hold its keys. They are replicas
    /// of the parent that have not completed the split, or the source of an earlier replacement
    /// that never started.
    private List<Survivor> ofParent(PartitionEntry entry) {
        return entry.origin().stream()
                .flatMap(origin -> of(origin.parent()).stream())
                .filter(each ->
                        each.range().overlaps(entry.range())
                                || (each.isDamaged() && each.detail().getSplitting()))
                .toList();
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

    /// Whether the group of every partition in the map has been reported by a leader. Only then is
    /// it safe to give up a damaged replica that the map does not list: a recovered map may omit it
    /// just because its key range was unknown.
    public static boolean servesAllKeys(ClusterSnapshot snapshot) {
        return snapshot.state().partitions().keySet().stream()
                .allMatch(each -> snapshot.group(each).isPresent());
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
