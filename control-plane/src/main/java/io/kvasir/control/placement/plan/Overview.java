package io.kvasir.control.placement.plan;

import io.kvasir.control.observed.GroupReport;
import io.kvasir.control.observed.NodeHealth;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.PartitionLoad;
import io.kvasir.control.observed.ReplicaReport;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.ReplicaStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// An index over a snapshot, built in one pass and shared by all planning stages. With a million
/// partitions, each lookup in the snapshot's trees would miss the CPU caches.
public final class Overview {
    /// A node with a smaller fraction of free disk receives no rebalancing moves, unless no node
    /// has twice as much free.
    private static final double DISK_FREE_SCARCE = 0.1;

    private final ClusterSnapshot snapshot;
    private final Map<NodeId, NodeView> standings = new HashMap<>();
    private final List<Node> placeable;
    private final double diskFreeShareMin;
    private final List<PartitionView> partitions;
    private final Set<PartitionId> stopped = new HashSet<>();
    private final Set<PartitionId> readFromFollowers = new HashSet<>();

    /// The bytes that each node has yet to receive; computed lazily.
    private final Map<NodeId, Long> coming = new HashMap<>();

    private record NodeView(Node node, NodeHealth health, @Nullable NodeReport report) {}

    /// A partition with the reports of its leader, if that is alive.
    ///
    /// @param storedBytes disk usage on the leader, or else on the largest replica; 0 if unreported
    public record PartitionView(
            PartitionEntry entry,
            @Nullable GroupReport group,
            @Nullable ReplicaReport leader,
            long storedBytes,
            PartitionLoad load) {
        public PartitionId id() {
            return entry.id();
        }

        /// Whether its leader is so new that the load measurement is still warming up.
        public boolean isLoadRising() {
            return leader != null && !leader.load().settled();
        }

        /// Whether the replica is the leader or could take over immediately.
        public boolean mayLead(ReplicaId replica) {
            return group != null
                    && (replica.node().equals(group.leader())
                            || group.caughtUp().contains(replica));
        }

        /// Whether the group has the desired members and all are caught up.
        public boolean isSettled() {
            return group != null && group.isSettled(entry.replicas());
        }
    }

    private Overview(ClusterSnapshot snapshot, @Nullable PartitionEntry only) {
        this.snapshot = snapshot;
        List<Node> mayHold = new ArrayList<>();
        for (Node node : snapshot.state().nodes().values()) {
            NodeHealth health = snapshot.health(node.id());
            @Nullable NodeReport report = snapshot.observed().report(node.id()).orElse(null);
            standings.put(node.id(), new NodeView(node, health, report));
            if (health == NodeHealth.ALIVE && report != null) {
                noteReplicas(report);
            }
            if (health == NodeHealth.ALIVE
                    && snapshot.zones().admits(node)
                    && !snapshot.state().draining().contains(node.id())) {
                mayHold.add(node);
            }
        }
        placeable = Collections.unmodifiableList(mayHold);
        diskFreeShareMin =
                Math.min(
                        DISK_FREE_SCARCE,
                        placeable.stream().mapToDouble(this::diskFreeShare).max().orElse(1) / 2);
        partitions =
                only == null
                        ? Collections.unmodifiableList(joined())
                        : List.of(seen(only, snapshot.observed().group(only.id()).orElse(null)));
    }

    public static Overview of(ClusterSnapshot snapshot) {
        return new Overview(snapshot, null);
    }

    /// An overview restricted to one partition.
    public static Overview of(ClusterSnapshot snapshot, PartitionEntry only) {
        return new Overview(snapshot, only);
    }

    private void noteReplicas(NodeReport report) {
        for (ReplicaReport replica : report.replicas()) {
            if (replica.role() == ReplicaStatus.Role.STOPPED) {
                stopped.add(replica.partition());
            }
            if (!replica.isLeader() && replica.load().readUnits() > 0) {
                readFromFollowers.add(replica.partition());
            }
        }
    }

    /// Merge-joins partitions and group reports, which are both sorted by partition id.
    private List<PartitionView> joined() {
        List<PartitionView> joined = new ArrayList<>(snapshot.state().partitions().size());
        Iterator<Map.Entry<PartitionId, GroupReport>> groups =
                snapshot.observed().groups().entrySet().iterator();
        Map.@Nullable Entry<PartitionId, GroupReport> at = groups.hasNext() ? groups.next() : null;
        for (PartitionEntry entry : snapshot.state().partitions().values()) {
            while (at != null && at.getKey().value() < entry.id().value()) {
                at = groups.hasNext() ? groups.next() : null;
            }
            boolean found = at != null && at.getKey().value() == entry.id().value();
            joined.add(seen(entry, found && at != null ? at.getValue() : null));
        }
        return joined;
    }

    private PartitionView seen(PartitionEntry entry, @Nullable GroupReport group) {
        @Nullable NodeView leader = group == null ? null : standings.get(group.leader());
        if (leader == null || leader.health() != NodeHealth.ALIVE || leader.report() == null) {
            return new PartitionView(entry, null, null, mostStored(entry), PartitionLoad.NONE);
        }
        @Nullable ReplicaReport replica = leader.report().byPartition().get(entry.id());
        PartitionLoad load =
                replica == null || readFromFollowers.contains(entry.id())
                        ? snapshot.load(entry)
                        : PartitionLoad.of(replica.load());
        return new PartitionView(
                entry,
                group,
                replica,
                replica == null ? mostStored(entry) : replica.diskBytes(),
                load);
    }

    private long mostStored(PartitionEntry entry) {
        long most = 0;
        for (ReplicaId replica : entry.replicas()) {
            @Nullable NodeView on = standings.get(replica.node());
            @Nullable ReplicaReport reported =
                    on == null || on.report() == null
                            ? null
                            : on.report().byPartition().get(entry.id());
            most = reported == null ? most : Math.max(most, reported.diskBytes());
        }
        return most;
    }

    /// Whether some node may be alive but has not reported to this leader yet.
    public boolean hasUnreportedNodes() {
        return standings.values().stream()
                .anyMatch(standing -> standing.health() == NodeHealth.UNKNOWN);
    }

    public ClusterSnapshot snapshot() {
        return snapshot;
    }

    /// All partitions, by id.
    public List<PartitionView> partitions() {
        return partitions;
    }

    public Optional<PartitionView> partition(PartitionId id) {
        int low = 0;
        int high = partitions.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = partitions.get(middle).id().compareTo(id);
            if (order == 0) {
                return Optional.of(partitions.get(middle));
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return Optional.empty();
    }

    /// The partitions with a replica assigned to the node, ordered by id.
    public List<PartitionView> partitionsOn(NodeId node) {
        List<PartitionView> found = new ArrayList<>();
        for (PartitionEntry entry : snapshot.state().partitionsOn(node)) {
            partition(entry.id()).ifPresent(found::add);
        }
        return found;
    }

    /// The nodes that can receive replicas, ordered by id.
    public List<Node> placeableNodes() {
        return placeable;
    }

    /// The nodes that should lead: those of the leader zone, or all placeable ones if it has none.
    public List<Node> leaderNodes() {
        String zone = snapshot.leaderZone();
        List<Node> able = placeable.stream().filter(node -> !isAvoided(node.id())).toList();
        List<Node> preferred = able.stream().filter(node -> node.zone().equals(zone)).toList();
        return zone.isEmpty() || preferred.isEmpty() ? able : preferred;
    }

    public boolean isAvoided(NodeId node) {
        return snapshot.observed().avoided().contains(node);
    }

    public NodeHealth health(NodeId node) {
        @Nullable NodeView standing = standings.get(node);
        return standing == null ? snapshot.health(node) : standing.health();
    }

    /// How many replicas fit in a node's memory beyond those assigned to it; unlimited if unknown.
    public int replicaCapacity(NodeId node) {
        @Nullable NodeView standing = standings.get(node);
        @Nullable NodeReport report = standing == null ? null : standing.report();
        if (report == null || report.capacity().capacity().isEmpty()) {
            return Integer.MAX_VALUE;
        }
        int wanted = snapshot.state().replicasOn(node);
        int toBeMade = Math.max(0, wanted - report.replicas().size());
        return Math.max(0, report.capacity().capacity().getAsInt() - toBeMade);
    }

    /// The CPU utilization of the idlest placeable node; 0 if one did not report it, or there is
    /// none.
    public double idlestCpuLoad() {
        return placeable.stream().mapToDouble(this::cpuLoad).min().orElse(0);
    }

    private double cpuLoad(Node node) {
        @Nullable NodeView standing = standings.get(node.id());
        @Nullable NodeReport report = standing == null ? null : standing.report();
        return report == null ? 0 : report.capacity().cpuLoad().orElse(0);
    }

    /// Whether a node may receive a replica of the partition: none is assigned to it, and any
    /// earlier one is gone from both the node and the group's configuration. A replica that started
    /// empty while still a member could not catch up.
    public boolean mayReceive(NodeId node, PartitionEntry entry) {
        return !entry.isOn(node)
                && snapshot.observed().replica(node, entry.id()).isEmpty()
                && !isMember(node, entry)
                && hasDiskFor(node, entry);
    }

    private boolean isMember(NodeId node, PartitionEntry entry) {
        return snapshot.observed().group(entry.id()).stream()
                .flatMap(group -> group.members().stream())
                .anyMatch(member -> member.node().equals(node) && !isLost(member));
    }

    /// Whether the partition fits on the node's disk along with the data still to arrive; true if
    /// unknown.
    public boolean hasDiskFor(NodeId node, PartitionEntry entry) {
        @Nullable NodeView standing = standings.get(node);
        @Nullable NodeReport report = standing == null ? null : standing.report();
        return report == null
                || report.capacity()
                        .hasDiskFor(
                                storedBytes(entry)
                                        + coming.computeIfAbsent(node, _ -> comingTo(report)));
    }

    /// The number of partitions with too few caught-up replicas or no leader.
    public int underReplicated(int replicationFactor) {
        int count = 0;
        for (PartitionView seen : partitions) {
            if (seen.group() == null || seen.group().caughtUp().size() < replicationFactor) {
                count++;
            }
        }
        return count;
    }

    /// Reserves disk space for a replica that this plan assigns to the node.
    public void given(NodeId node, PartitionEntry entry) {
        coming.computeIfPresent(node, (_, bytes) -> bytes + storedBytes(entry));
    }

    private long storedBytes(PartitionEntry entry) {
        return partition(entry.id()).map(PartitionView::storedBytes).orElse(0L);
    }

    /// The bytes assigned to a node that have not arrived yet.
    private long comingTo(NodeReport report) {
        long bytes = 0;
        for (PartitionView seen : partitionsOn(report.node().id())) {
            @Nullable ReplicaReport there = report.byPartition().get(seen.id());
            bytes += Math.max(0, seen.storedBytes() - (there == null ? 0 : there.storedBytes()));
        }
        return bytes;
    }

    /// Whether the node may receive a rebalancing move. Excludes nodes that are short of disk or
    /// avoided, and those that the partition recently left.
    public boolean mayBalanceTo(NodeId node, PartitionEntry entry) {
        @Nullable NodeView standing = standings.get(node);
        boolean isScarce = standing != null && diskFreeShare(standing.node()) < diskFreeShareMin;
        return !isScarce
                && !isAvoided(node)
                && mayReceive(node, entry)
                && !entry.hasLeft(node, snapshot.now());
    }

    private double diskFreeShare(Node node) {
        @Nullable NodeView standing = standings.get(node.id());
        @Nullable NodeReport report = standing == null ? null : standing.report();
        return report == null ? 1 : report.capacity().diskFreeShare();
    }

    /// Empty if the node has no zone or is unknown.
    public String zone(NodeId node) {
        @Nullable NodeView standing = standings.get(node);
        return standing == null ? "" : standing.node().zone();
    }

    /// See `ClusterSnapshot.isLost`.
    public boolean isLost(ReplicaId replica) {
        @Nullable NodeView standing = standings.get(replica.node());
        return standing != null && !standing.node().storageId().equals(replica.storage());
    }

    /// See `ClusterSnapshot.isCorrupt`.
    public boolean isCorrupt(PartitionId partition, ReplicaId replica) {
        return stopped.contains(partition) && snapshot.isCorrupt(partition, replica);
    }

    /// Whether the replicas span at least as many zones after the move as before.
    public boolean keepsZones(PartitionEntry entry, NodeId from, String to) {
        Set<String> before = new HashSet<>();
        Set<String> after = new HashSet<>();
        for (ReplicaId replica : entry.replicas()) {
            String zone = zone(replica.node());
            before.add(zone);
            after.add(replica.node().equals(from) ? to : zone);
        }
        return after.size() >= before.size();
    }
}
