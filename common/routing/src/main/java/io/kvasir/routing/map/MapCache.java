package io.kvasir.routing.map;

import io.kvasir.model.Safeguard;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.routing.events.RoutingEvents;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// A thread-safe cache of the current map and the known leaders. Every request reads it; the map
/// stream and corrections from nodes update it.
public final class MapCache {
    private final RoutingEvents events;
    private final ConcurrentHashMap<PartitionId, NodeId> leaders = new ConcurrentHashMap<>();
    private final CopyOnWriteArrayList<Consumer<ClusterMap>> watchers =
            new CopyOnWriteArrayList<>();
    private volatile ClusterMap map = ClusterMap.EMPTY;

    /// A correction outlasts one full map, which may come before the control plane has learned of
    /// the change. It outlasts no more, because the nodes that made it may be lost.
    private ClusterMap afterLastFull = ClusterMap.EMPTY;

    public MapCache(RoutingEvents events) {
        this.events = events;
    }

    public ClusterMap map() {
        return map;
    }

    /// Calls `watcher` after each change, on the changing thread. Run the result to unsubscribe.
    public Runnable watch(Consumer<ClusterMap> watcher) {
        watchers.add(watcher);
        return () -> watchers.remove(watcher);
    }

    /// The node last known as the partition's leader. It may have joined the partition after the
    /// map was published.
    public Optional<NodeId> leader(PartitionId partition) {
        return Optional.ofNullable(leaders.get(partition));
    }

    /// Records a node that responded as leader, or that a replica named as leader.
    public void learnLeader(PartitionId partition, NodeId node) {
        if (!node.equals(leaders.get(partition))) {
            leaders.put(partition, node);
        }
    }

    /// Records that the node is not the leader.
    public void forgetLeader(PartitionId partition, NodeId node) {
        leaders.remove(partition, node);
    }

    /// Applies an update from the map stream, unless it would roll the map back.
    ///
    /// @return false if the update is older than the current map and was ignored
    public boolean offer(MapUpdate update) {
        boolean setBack = update.getFull() && update.getVersion() < map.version();
        if (setBack && !Safeguard.MAP_VERSION.isOff()) {
            return false;
        }
        update(update);
        return true;
    }

    /// Applies an update regardless of its version. Full maps are sent repeatedly, and most change
    /// nothing.
    public void update(MapUpdate update) {
        ClusterMap before = map;
        boolean changed =
                change(present -> {
                    boolean setBack = update.getVersion() < present.version();
                    ClusterMap updated = present.updated(update, setBack ? present : afterLastFull);
                    afterLastFull = update.getFull() ? updated : afterLastFull;
                    return updated.isSame(present) ? present : updated;
                });
        if (changed) {
            update.getPartitionsList().forEach(reported -> forgetReplacedLeader(before, reported));
        }
    }

    /// Forgets the cached leader when the control plane reports a new one. The old leader may be
    /// unresponsive and so never redirect.
    private void forgetReplacedLeader(ClusterMap before, io.kvasir.proto.v1.Partition reported) {
        PartitionId id = new PartitionId(reported.getId());
        NodeId met = leaders.get(id);
        if (met == null || reported.getLeader().isEmpty()) {
            return;
        }
        NodeId leader = new NodeId(reported.getLeader());
        boolean isNews =
                before.at(ClusterCodec.fromWire(reported).range().start())
                        .filter(known -> known.id().equals(id))
                        .flatMap(Partition::leader)
                        .filter(leader::equals)
                        .isEmpty();
        if (isNews && !met.equals(leader)) {
            leaders.remove(id, met);
        }
    }

    /// @return whether the node knew more than the map did
    public boolean correct(List<Partition> owners) {
        return change(present -> present.corrected(owners));
    }

    public void learnTable(Table table) {
        change(present ->
                present.table(table.name()).filter(table::equals).isPresent()
                        ? present
                        : present.with(table));
    }

    public void forgetTable(TableName table) {
        change(present -> present.table(table).isEmpty() ? present : present.without(table));
    }

    private boolean change(UnaryOperator<ClusterMap> change) {
        ClusterMap changed;
        synchronized (this) {
            ClusterMap before = map;
            changed = change.apply(before);
            if (changed == before) {
                return false;
            }
            map = changed;
            if (leaders.size() > 2 * changed.partitions().size()) {
                leaders.clear();
            }
        }
        events.mapChanged(changed.version(), changed.partitions().size(), changed.nodes().size());
        watchers.forEach(watcher -> watcher.accept(changed));
        return true;
    }
}
