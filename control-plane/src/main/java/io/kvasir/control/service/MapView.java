package io.kvasir.control.service;

import io.kvasir.control.observed.GroupReport;
import io.kvasir.control.observed.Observed;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.control.state.TableEntry;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.v1.MapUpdate;
import java.util.Optional;

/// The partition map at one moment: the state and the observed leaders.
public record MapView(ClusterState state, Observed observed) {
    /// The map of a state, without leaders.
    public static MapUpdate of(ClusterState state) {
        return new MapView(state, Observed.since(0)).full();
    }

    Optional<NodeId> leader(PartitionEntry entry) {
        return observed.group(entry.id()).map(GroupReport::leader);
    }

    MapUpdate full() {
        MapUpdate.Builder update = withoutTables();
        for (TableEntry entry : state.tables().values()) {
            update.addTables(ClusterCodec.toWire(entry.table()));
        }
        return update.build();
    }

    /// The periodic full map for a watcher that already has the tables of this version, which are
    /// therefore left out.
    MapUpdate refresh() {
        return withoutTables().setTableDelta(true).build();
    }

    private MapUpdate.Builder withoutTables() {
        MapUpdate.Builder update = update().setFull(true);
        for (PartitionEntry entry : state.partitions().values()) {
            update.addPartitions(ClusterCodec.toWire(entry.toPartition(leader(entry))));
        }
        for (Node node : state.nodes().values()) {
            update.addNodes(ClusterCodec.toWire(node));
        }
        return update;
    }

    private MapUpdate.Builder update() {
        return MapUpdate.newBuilder()
                .setVersion(state.version())
                .addAllAvoidedNodes(observed.avoided().stream().map(NodeId::value).toList())
                .setCluster(state.id().map(ClusterId::value).orElse(0L));
    }

    /// Whether both views show the same map.
    boolean isSame(MapView other) {
        return state.version() == other.state.version()
                && observed.hasSameGroups(other.observed)
                && avoidsSame(other);
    }

    private boolean avoidsSame(MapView other) {
        return observed.avoided().equals(other.observed.avoided());
    }

    /// The delta since `before`; empty if the map is unchanged. A leader that became unknown is not
    /// a change, since the last known one is the better hint.
    Optional<MapUpdate> since(MapView before) {
        if (isSame(before)) {
            return Optional.empty();
        }
        MapUpdate.Builder update = update();
        if (state.version() != before.state.version()) {
            addTables(before, update);
            addNodes(before, update);
        }
        for (PartitionEntry entry : state.partitions().values()) {
            Optional<NodeId> leader = leader(entry);
            boolean moved = leader.isPresent() && !leader.equals(before.leader(entry));
            if (moved || !entry.equals(before.state.partitions().get(entry.id()))) {
                update.addPartitions(ClusterCodec.toWire(entry.toPartition(leader)));
            }
        }
        boolean same =
                state.version() == before.state.version()
                        && update.getPartitionsCount() == 0
                        && avoidsSame(before);
        return same ? Optional.empty() : Optional.of(update.build());
    }

    private void addTables(MapView before, MapUpdate.Builder update) {
        for (TableName name : state.catalog().changedSince(before.state.catalog())) {
            state.table(name)
                    .ifPresentOrElse(
                            entry -> update.addTables(ClusterCodec.toWire(entry.table())),
                            () -> update.addRemovedTables(name.value()));
        }
    }

    private void addNodes(MapView before, MapUpdate.Builder update) {
        for (Node node : state.nodes().values()) {
            if (!node.equals(before.state.nodes().get(node.id()))) {
                update.addNodes(ClusterCodec.toWire(node));
            }
        }
        for (NodeId id : before.state.nodes().keySet()) {
            if (state.node(id).isEmpty()) {
                update.addRemovedNodes(id.value());
            }
        }
    }
}
