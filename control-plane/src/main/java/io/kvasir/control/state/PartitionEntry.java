package io.kvasir.control.state;

import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The desired state of a partition: its range, replicas and preferred leader.
///
/// @param formation the life-cycle stage of its Raft group
/// @param origin the split that created it; empty for an initial partition
/// @param rangeSince when its range last changed; `Instant.EPOCH` if not recorded
/// @param departures the nodes that rebalancing recently moved it off
@RecordBuilder
public record PartitionEntry(
        PartitionId id,
        Epoch epoch,
        KeyRange range,
        List<ReplicaId> replicas,
        Formation formation,
        Optional<NodeId> preferredLeader,
        Optional<PartitionOrigin> origin,
        Instant rangeSince,
        List<Departure> departures)
        implements PartitionEntryBuilder.With {
    public PartitionEntry {
        replicas = List.copyOf(replicas);
        departures = List.copyOf(departures);
    }

    /// A partition that rebalancing has not moved yet.
    public PartitionEntry(
            PartitionId id,
            Epoch epoch,
            KeyRange range,
            List<ReplicaId> replicas,
            Formation formation,
            Optional<NodeId> preferredLeader,
            Optional<PartitionOrigin> origin,
            Instant rangeSince) {
        this(id, epoch, range, replicas, formation, preferredLeader, origin, rangeSince, List.of());
    }

    public boolean isOn(NodeId node) {
        return replicas.stream().anyMatch(replica -> replica.node().equals(node));
    }

    /// Whether rebalancing recently moved a replica off the node.
    public boolean hasLeft(NodeId node, Instant now) {
        return departures.stream()
                .anyMatch(departure -> departure.node().equals(node) && departure.isRecent(now));
    }

    /// The partition as it appears in the map.
    public Partition toPartition(Optional<NodeId> leader) {
        return new Partition(id, epoch, range, replicas, leader);
    }

    /// Whether no leader has reported the group yet.
    public boolean isForming() {
        return formation == Formation.PENDING;
    }

    /// Whether it is yet to be copied from its origin, a partition that lost its quorum.
    public boolean isReplacing() {
        return isForming() && origin.isPresent();
    }

    /// Older versions created the initial partitions without a timestamp.
    public boolean isDated() {
        return rangeSince.isAfter(Instant.EPOCH);
    }

    PartitionEntry formed() {
        return withFormation(isReplacing() ? Formation.CHANGED : Formation.FOUNDERS)
                .withOrigin(Optional.empty());
    }

    PartitionEntry with(Optional<NodeId> preferred) {
        return withPreferredLeader(preferred);
    }

    PartitionEntry with(Command.ChangeReplicas change) {
        List<NodeId> givers =
                replicas.stream().map(ReplicaId::node).filter(node -> !change.isTo(node)).toList();
        return withReplicas(change.to())
                .withFormation(Formation.CHANGED)
                .withPreferredLeader(change.preferredLeader())
                .withDepartures(
                        change.balancedAt()
                                .map(now -> Departure.add(departures, givers, now))
                                .orElse(departures));
    }

    /// The partition after a split or merge.
    PartitionEntry changed(Epoch next, KeyRange since, Instant at) {
        return withEpoch(next).withRange(since).withFormation(Formation.CHANGED).withRangeSince(at);
    }

    /// With the same range under a later epoch.
    PartitionEntry advancedTo(Epoch next) {
        return changed(next, range, rangeSince);
    }

    /// The child that a split creates.
    PartitionEntry child(PartitionId child, Epoch parentEpoch, KeyRange right, Instant at) {
        return new PartitionEntry(
                child,
                Epoch.FIRST,
                right,
                replicas,
                Formation.CHANGED,
                preferredLeader,
                Optional.of(new PartitionOrigin(id, parentEpoch)),
                at,
                departures);
    }
}
