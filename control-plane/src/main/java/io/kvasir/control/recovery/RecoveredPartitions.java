package io.kvasir.control.recovery;

import io.kvasir.control.state.Formation;
import io.kvasir.control.state.MergeEntry;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.control.state.SplitEntry;
import io.kvasir.control.state.StateRecord;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.Assignment;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.internal.v1.Seal;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.proto.v1.RecoverClusterResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The partition map, rebuilt from the replicas that nodes hold. Nodes keep executing their last
/// assignments, so the splits and merges in those are recorded too, and end as they would have.
final class RecoveredPartitions {
    private static final String PARTITION_RECOVERY = "`kvasir partition recover` afterwards";

    private static final String REASON = "begun before the control plane was recovered";

    /// How far new partition ids lie above the highest reported one. A node that has not reported
    /// may hold partitions with higher ids, which must not be reused.
    private static final long ID_MARGIN = 1_000;

    private final SortedMap<PartitionId, List<Survivor>> survivors;

    /// Oldest first.
    private final Map<PartitionId, List<Assignment>> assignments = new TreeMap<>();

    private final NavigableMap<Bytes, PartitionEntry> byStart = new TreeMap<>();
    private final RecoverClusterResponse.Builder findings;
    private final Instant now;
    private long lastId;

    /// @param heartbeats ordered by the version of their assignments
    /// @throws RequestFailedException if the reports straddle a split or merge
    RecoveredPartitions(
            MapUpdate map,
            List<HeartbeatRequest> heartbeats,
            RecoverClusterResponse.Builder findings,
            Instant now) {
        this.survivors = Survivor.byPartition(heartbeats);
        this.findings = findings;
        this.now = now;
        map.getPartitionsList().forEach(each -> reserve(each.getId()));
        for (HeartbeatRequest heartbeat : heartbeats) {
            heartbeat.getReplicasList().forEach(each -> reserve(each.getPartition()));
            heartbeat.getDamagedList().forEach(each -> reserve(each.getPartition()));
            for (Assignment each : heartbeat.getInventory().getAssignments().getAssignmentsList()) {
                reserve(Math.max(each.getPartition().getId(), each.getSplit().getChild()));
                assignments
                        .computeIfAbsent(
                                new PartitionId(each.getPartition().getId()),
                                _ -> new ArrayList<>())
                        .add(each);
            }
        }
        survivors.values().stream()
                .map(Survivor::mostApplied)
                .filter(each -> !isMerged(each))
                .sorted(byAuthority().reversed())
                .forEach(this::place);
        placeDamaged(Survivor.damaged(heartbeats), map);
        gaps().forEach(gap -> fill(gap, map));
    }

    Collection<PartitionEntry> entries() {
        return byStart.values();
    }

    long lastId() {
        return lastId;
    }

    private void reserve(long id) {
        lastId = Math.max(lastId, id + ID_MARGIN);
    }

    /// Orders replicas by how much their range can be trusted, the least first. If the ranges of
    /// two partitions overlap, the less trusted one is out of date: it was merged away, or has not
    /// applied a split yet.
    private Comparator<Survivor> byAuthority() {
        return Comparator.comparing(this::hasLeader)
                .thenComparing(each -> !each.report().hasSeal())
                .thenComparingLong(each -> each.detail().getVersion())
                .thenComparing(Survivor::partition);
    }

    private boolean isMerged(Survivor right) {
        Seal seal = right.report().getSeal();
        return right.report().hasSeal()
                && survivors.getOrDefault(new PartitionId(seal.getInto()), List.of()).stream()
                        .anyMatch(left ->
                                left.epoch().value() > seal.getIntoEpoch()
                                        && left.range().overlaps(right.range()));
    }

    private boolean hasLeader(Survivor survivor) {
        return survivors.getOrDefault(survivor.partition(), List.of()).stream()
                .anyMatch(Survivor::leads);
    }

    private void place(Survivor best) {
        KeyRange free = freeStart(best.range());
        boolean isWhole = best.range().equals(free);
        if (!isWhole && hasLeader(best) && !best.report().hasSeal()) {
            throw changing(best.partition() + " overlaps another partition");
        }
        if (free == null) {
            return;
        }
        if (!hasLeader(best)) {
            ClusterRecovery.addQuorumRisk(
                    findings,
                    best.partition()
                            + " has no leader, and may hold tables that the map lacks; start the nodes of "
                            + best.members()
                            + ", or run "
                            + PARTITION_RECOVERY);
        }
        add(best, free, best.members());
    }

    /// Adds the partitions that have only damaged replicas, for the keys that no sound replica
    /// holds. They keep their ids, so that `kvasir partition recover` can find and salvage those
    /// replicas later.
    private void placeDamaged(List<Survivor> damaged, MapUpdate map) {
        List<Survivor> candidates =
                damaged.stream()
                        .filter(each -> !survivors.containsKey(each.partition()))
                        .sorted(byAuthority().reversed())
                        .toList();
        for (Survivor each : candidates) {
            KeyRange free = each.report().hasRange() ? freeStart(each.range()) : null;
            if (free != null && !isOlderThan(map, each)) {
                ClusterRecovery.addQuorumRisk(
                        findings,
                        each.partition()
                                + " has only damaged replicas; start any missing nodes, or salvage it with "
                                + PARTITION_RECOVERY);
                add(
                        each,
                        free,
                        each.members().isEmpty() ? List.of(each.replica()) : each.members());
            }
        }
        for (Survivor each : candidates) {
            if (!each.report().hasRange() && !gaps().isEmpty()) {
                findings.addRisks(
                        "the keys of the damaged replica of %s on %s are unknown; retry once the node has read it, or make sure that the map has this partition"
                                .formatted(each.partition(), each.replica().node()));
            }
        }
    }

    private static boolean isOlderThan(MapUpdate map, Survivor replica) {
        return map.getPartitionsList().stream()
                .anyMatch(each ->
                        each.getId() == replica.partition().value()
                                && each.getEpoch() > replica.epoch().value());
    }

    /// The part of a range before the first key that is taken; null if there is none.
    private @Nullable KeyRange freeStart(KeyRange range) {
        var before = byStart.floorEntry(range.start());
        if (before != null && before.getValue().range().contains(range.start())) {
            return null;
        }
        Bytes next = byStart.higherKey(range.start());
        return next != null && range.contains(next) ? new KeyRange(range.start(), next) : range;
    }

    /// @param members the replicas, if no assignment names them
    private void add(Survivor best, KeyRange free, List<ReplicaId> members) {
        boolean isWhole = best.range().equals(free);
        List<Assignment> known = assignments.getOrDefault(best.partition(), List.of());
        List<ReplicaId> replicas =
                known.isEmpty()
                        ? members
                        : ClusterCodec.fromWire(known.getLast().getPartition()).replicas();
        add(best.partition(), isWhole ? best.epoch() : best.epoch().next(), free, replicas);
    }

    private void add(PartitionId id, Epoch epoch, KeyRange range, List<ReplicaId> replicas) {
        Stream<ReplicaId> leaders =
                survivors.getOrDefault(id, List.of()).stream()
                        .filter(Survivor::leads)
                        .map(Survivor::replica)
                        .filter(replicas::contains);
        Optional<NodeId> preferred =
                Stream.concat(leaders, replicas.stream()).findFirst().map(ReplicaId::node);
        byStart.put(
                range.start(),
                new PartitionEntry(
                        id,
                        epoch,
                        range,
                        replicas,
                        Formation.CHANGED,
                        preferred,
                        Optional.empty(),
                        now));
    }

    private List<KeyRange> gaps() {
        return Stream.concat(
                        Stream.of(Bytes.EMPTY),
                        entries().stream().flatMap(each -> Stream.ofNullable(each.range().end())))
                .filter(start -> !byStart.containsKey(start))
                .map(start -> new KeyRange(start, byStart.higherKey(start)))
                .toList();
    }

    /// Covers a key range that no running node holds with the partitions of the old map. One that
    /// lies wholly in the gap keeps its id, so that it serves again if its nodes return.
    private void fill(KeyRange gap, MapUpdate map) {
        if (survivors.values().stream()
                .flatMap(List::stream)
                .anyMatch(each -> each.detail().getSplitting())) {
            throw changing("a split is creating its new partition");
        }
        ClusterRecovery.addQuorumRisk(
                findings,
                "no running node holds the keys "
                        + gap
                        + "; start the missing nodes, or give these keys up with "
                        + PARTITION_RECOVERY);
        for (var wire : map.getPartitionsList()) {
            Partition old = ClusterCodec.fromWire(wire);
            KeyRange part = old.range().intersection(gap);
            if (part != null) {
                boolean fits = part.equals(old.range()) && !survivors.containsKey(old.id());
                add(fits ? old.id() : new PartitionId(++lastId), old.epoch(), part, old.replicas());
            }
        }
        if (!byStart.containsKey(gap.start())) {
            throw new RequestFailedException(
                    ErrorCode.PRECONDITION_FAILED,
                    "no running node holds the keys "
                            + gap
                            + "; start the missing nodes, or pass a map");
        }
    }

    private static RequestFailedException changing(String reason) {
        return new RequestFailedException(
                ErrorCode.UNAVAILABLE, reason + "; retry once the nodes have reported again");
    }

    List<StateRecord> records() {
        List<StateRecord> records = new ArrayList<>();
        for (PartitionEntry entry : entries()) {
            records.add(new StateRecord.PartitionPut(entry));
            split(entry).map(StateRecord.SplitPut::new).ifPresent(records::add);
            merge(entry).map(StateRecord.MergePut::new).ifPresent(records::add);
        }
        return records;
    }

    private Optional<SplitEntry> split(PartitionEntry entry) {
        return assignments.getOrDefault(entry.id(), List.of()).stream()
                .map(Assignment::getSplit)
                .filter(command -> command.getEpoch() == entry.epoch().value())
                .findFirst()
                .map(command ->
                        new SplitEntry(
                                entry.id(),
                                new PartitionId(command.getChild()),
                                entry.epoch(),
                                Optional.of(ItemCodec.fromWire(command.getAt()))
                                        .filter(at -> !at.isEmpty()),
                                command.getByLoad(),
                                now,
                                REASON));
    }

    /// Records an unfinished merge as abandoned. It may still commit before the nodes learn of
    /// that, so the report of the left partition's leader decides how it has ended.
    private Optional<MergeEntry> merge(PartitionEntry left) {
        return Optional.ofNullable(left.range().end())
                .map(byStart::get)
                .filter(right -> isMerging(left, right))
                .map(right ->
                        new MergeEntry(
                                left.id(),
                                right.id(),
                                left.epoch(),
                                right.epoch(),
                                0,
                                now,
                                REASON,
                                true));
    }

    private boolean isMerging(PartitionEntry left, PartitionEntry right) {
        long epoch = left.epoch().value();
        Seal seal = Seal.newBuilder().setInto(left.id().value()).setIntoEpoch(epoch).build();
        return assignments.getOrDefault(left.id(), List.of()).stream()
                        .anyMatch(each -> each.getMerge().getEpoch() == epoch)
                || survivors.getOrDefault(left.id(), List.of()).stream()
                        .anyMatch(each ->
                                each.detail().getMerging() && each.epoch().equals(left.epoch()))
                || survivors.getOrDefault(right.id(), List.of()).stream()
                        .anyMatch(each -> each.report().getSeal().equals(seal));
    }
}
