package io.kvasir.control.placement.plan;

import io.kvasir.control.observed.GroupReport;
import io.kvasir.control.observed.NodeHealth;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.model.Plural;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.managed.StrongReplica;
import java.util.List;
import java.util.stream.Stream;

/// The extent to which the regions of a stretched cluster hold a table and its indexes.
public final class RegionCoverage {
    private final ClusterSnapshot snapshot;
    private final List<PartitionEntry> partitions;

    public RegionCoverage(ClusterSnapshot snapshot, Table table) {
        this.snapshot = snapshot;
        this.partitions =
                Stream.concat(
                                Stream.of(table.keyspace()),
                                table.indexes().stream().map(Index::keyspace))
                        .map(GlobalKey::keyspaceRange)
                        .flatMap(range -> snapshot.state().overlapping(range).stream())
                        .distinct()
                        .toList();
    }

    /// Returns the status of a region. A region that is down still holds its replicas, so its
    /// status has an error, but does not count those replicas as missing.
    public StrongReplica.Status of(String region) {
        int missing = 0;
        int stale = 0;
        for (PartitionEntry entry : partitions) {
            List<ReplicaId> held = held(entry, region);
            if (held.isEmpty()) {
                missing++;
            } else if (held.stream().noneMatch(replica -> isCurrent(entry, replica))) {
                stale++;
            }
        }
        return new StrongReplica.Status(
                partitions.isEmpty() ? 100 : Math.ceilDiv(100 * missing, partitions.size()),
                error(region, stale));
    }

    public boolean hasNode(String region) {
        return nodes(region).findAny().isPresent();
    }

    private Stream<Node> nodes(String region) {
        return snapshot.state().nodes().values().stream()
                .filter(node -> node.zone().equals(region));
    }

    private String error(String region, int stale) {
        if (nodes(region).allMatch(node -> snapshot.health(node.id()) == NodeHealth.DEAD)) {
            return "region " + region + " has no running node; start nodes with that zone";
        }
        return stale == 0
                ? ""
                : "region %s is behind in %d of %s; see `kvasir cluster health`"
                        .formatted(region, stale, Plural.of(partitions.size(), "partition"));
    }

    /// An assigned replica becomes a member of the Raft group only once it has the data. Until a
    /// leader reports the members, as after a split, the assignment stands in for them.
    private List<ReplicaId> held(PartitionEntry entry, String region) {
        return snapshot
                .observed()
                .group(entry.id())
                .map(GroupReport::members)
                .orElse(entry.replicas())
                .stream()
                .filter(replica ->
                        snapshot.state()
                                .node(replica.node())
                                .filter(node -> node.zone().equals(region))
                                .isPresent())
                .filter(replica ->
                        !snapshot.isLost(replica) && !snapshot.isCorrupt(entry.id(), replica))
                .toList();
    }

    private boolean isCurrent(PartitionEntry entry, ReplicaId replica) {
        return snapshot.group(entry.id()).filter(group -> group.isFollowedBy(replica)).isPresent();
    }
}
