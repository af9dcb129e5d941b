package io.kvasir.routing.map;

import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.PartitionMap;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.v1.MapUpdate;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// An immutable snapshot of tables, partitions and nodes at one version. A partition may appear
/// with only part of its range if nodes have corrected the rest. The partitions always tile the key
/// space.
public final class ClusterMap {
    public static final ClusterMap EMPTY =
            new ClusterMap(0, 0, TableMap.EMPTY, null, null, new LinkedHashMap<>(), Set.of());

    private final long cluster;
    private final long version;
    private final TableMap tables;
    private final @Nullable PartitionMap partitions;

    /// The partitions as the control plane sent them. Unlike `partitions`, in which corrections mix
    /// older and newer ranges, they all existed at one moment.
    private final @Nullable PartitionMap published;

    private final SequencedMap<NodeId, Node> nodes;
    private final Set<NodeId> avoided;

    /// Built lazily. A race is harmless, because every thread builds the same map.
    private volatile @Nullable Map<PartitionId, Partition> byId;

    private ClusterMap(
            long cluster,
            long version,
            TableMap tables,
            @Nullable PartitionMap partitions,
            @Nullable PartitionMap published,
            SequencedMap<NodeId, Node> nodes,
            Set<NodeId> avoided) {
        this.cluster = cluster;
        this.version = version;
        this.tables = tables;
        this.partitions = partitions;
        this.published = published;
        this.nodes = Collections.unmodifiableSequencedMap(nodes);
        this.avoided = avoided;
    }

    /// The cluster id, as sent in messages; 0 if unknown.
    public long cluster() {
        return cluster;
    }

    public long version() {
        return version;
    }

    /// Whether there is a partition for every key.
    public boolean isComplete() {
        return partitions != null;
    }

    public Optional<Table> table(TableName name) {
        return Optional.ofNullable(tables.known().get(name));
    }

    /// The table that has this keyspace, or a global index with it.
    public Optional<Table> owner(KeyspaceId keyspace) {
        return Optional.ofNullable(tables.owners().get(keyspace));
    }

    /// In no particular order.
    public Collection<Table> tables() {
        return tables.known().values();
    }

    /// The tables that were added, changed or removed since an earlier map of the same cache,
    /// sorted. The others cost nothing.
    public List<TableName> tablesChangedSince(ClusterMap earlier) {
        return tables.known().changedSince(earlier.tables.known()).stream().sorted().toList();
    }

    public Optional<Node> node(NodeId id) {
        return Optional.ofNullable(nodes.get(id));
    }

    /// Whether the control plane reports the node as slow or stopping.
    public boolean isAvoided(NodeId node) {
        return avoided.contains(node);
    }

    public Collection<Node> nodes() {
        return nodes.values();
    }

    public List<Partition> partitions() {
        return list(partitions);
    }

    private static List<Partition> list(@Nullable PartitionMap map) {
        return map == null ? List.of() : map.partitions();
    }

    /// The partition that holds `key`; empty if the map is incomplete.
    public Optional<Partition> at(Bytes key) {
        return partitions == null ? Optional.empty() : Optional.of(partitions.at(key));
    }

    /// The partitions that overlap a range; none if the map is incomplete.
    public List<Partition> overlapping(KeyRange keys) {
        return partitions == null ? List.of() : partitions.overlapping(keys);
    }

    /// A partition as the control plane last published it, without corrections by nodes; empty
    /// where it has been merged away or is not published yet.
    public Optional<Partition> published(PartitionId id) {
        Map<PartitionId, Partition> known = byId;
        if (known == null) {
            known = new HashMap<>();
            for (Partition partition : list(published)) {
                known.put(partition.id(), partition);
            }
            byId = known;
        }
        return Optional.ofNullable(known.get(id));
    }

    /// The partition that holds the keys right below `end`.
    ///
    /// @param end null for the end of the key space
    public Optional<Partition> below(@Nullable Bytes end) {
        List<Partition> all = partitions();
        if (all.isEmpty() || end == null) {
            return all.isEmpty() ? Optional.empty() : Optional.of(all.getLast());
        }
        int low = 0;
        int high = all.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (all.get(middle).range().start().compareTo(end) < 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return Optional.of(all.get(low));
    }

    /// This map with an update from the map stream applied.
    ///
    /// @throws InvalidArgumentException if the update leaves a gap
    public ClusterMap updated(MapUpdate update) {
        return updated(update, this);
    }

    /// @param earlier a full update drops only the corrections that `earlier` already had
    ClusterMap updated(MapUpdate update, ClusterMap earlier) {
        ClusterMap base = update.getFull() ? EMPTY : this;
        LinkedHashMap<NodeId, Node> newNodes = new LinkedHashMap<>(base.nodes);
        update.getRemovedNodesList().forEach(id -> newNodes.remove(new NodeId(id)));
        for (var wire : update.getNodesList()) {
            Node node = ClusterCodec.fromWire(wire);
            newNodes.put(node.id(), node);
        }
        List<Partition> changed =
                update.getPartitionsList().stream().map(ClusterCodec::fromWire).toList();
        @Nullable PartitionMap newPublished = replaced(base.published, changed);
        List<Partition> accepted =
                changed.stream()
                        .filter(each ->
                                !isAhead(each) || (update.getFull() && earlier.isAhead(each)))
                        .toList();
        boolean replacesAll = update.getFull() && accepted.size() == changed.size();
        return new ClusterMap(
                update.getCluster(),
                update.getVersion(),
                tables.updated(update),
                replacesAll ? newPublished : replaced(partitions, accepted),
                newPublished,
                newNodes,
                update.getAvoidedNodesList().stream().map(NodeId::new).collect(Collectors.toSet()));
    }

    private static @Nullable PartitionMap replaced(
            @Nullable PartitionMap map, List<Partition> changed) {
        return changed.isEmpty() ? map : PartitionMap.of(Tiling.replace(list(map), changed));
    }

    /// Whether a node has already reported a later epoch than the control plane knows.
    private boolean isAhead(Partition reported) {
        return partitions != null
                && partitions.overlapping(reported.range()).stream()
                        .anyMatch(known -> isBehind(reported, known));
    }

    /// This map with the partitions that a storage node reports; the same instance if none is
    /// newer. A replica that is not open or has not joined yet knows no members. Its report is
    /// ignored, because it would leave no node to ask for a better one.
    public ClusterMap corrected(List<Partition> owners) {
        PartitionMap present = partitions;
        if (present == null) {
            return this;
        }
        List<Partition> newer =
                owners.stream()
                        .filter(partition -> !partition.replicas().isEmpty())
                        .filter(partition ->
                                isNewer(partition, present.overlapping(partition.range()), owners))
                        .toList();
        if (newer.isEmpty()) {
            return this;
        }
        return new ClusterMap(
                cluster,
                version,
                tables,
                PartitionMap.of(Tiling.replace(present.partitions(), newer)),
                published,
                new LinkedHashMap<>(nodes),
                avoided);
    }

    /// This map with a table as the control plane's leader just described it.
    public ClusterMap with(Table table) {
        return new ClusterMap(
                cluster,
                version,
                tables.with(table),
                partitions,
                published,
                new LinkedHashMap<>(nodes),
                avoided);
    }

    /// This map without a table that the control plane's leader reports as deleted.
    public ClusterMap without(TableName table) {
        return new ClusterMap(
                cluster,
                version,
                tables.without(table),
                partitions,
                published,
                new LinkedHashMap<>(nodes),
                avoided);
    }

    /// Whether both maps have the same version and content.
    boolean isSame(ClusterMap other) {
        return version == other.version
                && cluster == other.cluster
                && isComplete() == other.isComplete()
                && tables.equals(other.tables)
                && nodes.equals(other.nodes)
                && avoided.equals(other.avoided)
                && partitions().equals(other.partitions())
                && list(published).equals(list(other.published));
    }

    /// The map as a full update. Corrections are left out: the receiver takes it as published.
    public MapUpdate toUpdate() {
        return toUpdate(EMPTY).build();
    }

    /// The map as a full update for a receiver that has the tables of an earlier map.
    public MapUpdate toUpdateAfter(ClusterMap sent) {
        return toUpdate(sent).setTableDelta(true).build();
    }

    private MapUpdate.Builder toUpdate(ClusterMap sent) {
        MapUpdate.Builder update =
                MapUpdate.newBuilder().setCluster(cluster).setVersion(version).setFull(true);
        for (TableName name : tablesChangedSince(sent)) {
            table(name)
                    .ifPresentOrElse(
                            table -> update.addTables(ClusterCodec.toWire(table)),
                            () -> update.addRemovedTables(name.value()));
        }
        list(published).forEach(partition -> update.addPartitions(ClusterCodec.toWire(partition)));
        nodes.values().forEach(node -> update.addNodes(ClusterCodec.toWire(node)));
        avoided.forEach(node -> update.addAvoidedNodes(node.value()));
        return update;
    }

    /// A known partition is newer if its epoch is. An unknown partition is newer if its id is
    /// higher than those it overlaps, because ids only increase. The exception is a node that lags
    /// on one of those: the unknown partition has then since been merged into that one.
    ///
    /// @param reported all partitions that the node holds
    private static boolean isNewer(
            Partition owners, List<Partition> overlapped, List<Partition> reported) {
        long idMax = 0;
        for (Partition known : overlapped) {
            if (known.id().equals(owners.id())) {
                int byEpoch = owners.epoch().compareTo(known.epoch());
                return byEpoch > 0 || (byEpoch == 0 && isCut(known.range(), owners.range()));
            }
            if (reported.stream().anyMatch(each -> isBehind(each, known))) {
                return false;
            }
            idMax = Math.max(idMax, known.id().value());
        }
        return owners.id().value() > idMax;
    }

    private static boolean isBehind(Partition reported, Partition known) {
        return reported.id().equals(known.id()) && reported.epoch().compareTo(known.epoch()) < 0;
    }

    private static boolean isCut(KeyRange known, KeyRange whole) {
        return !known.equals(whole) && whole.contains(known);
    }
}
