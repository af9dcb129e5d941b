package io.kvasir.control.state;

import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.TableName;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// The complete cluster state at one version. It is immutable and shares structure with other
/// versions, so readers need no lock and the leader can evaluate ahead of the log on a copy.
public final class ClusterState {
    public static final ClusterState EMPTY = new ClusterState();

    private long version;
    private EntryStamp lastEntry = EntryStamp.NONE;
    private Counters counters = Counters.NONE;
    private @Nullable ClusterMark mark;
    private TreePMap<NodeId, Node> nodes = TreePMap.empty();
    private Catalog catalog = Catalog.EMPTY;
    private TreePMap<PartitionId, PartitionEntry> partitions = TreePMap.empty();
    private TreePMap<PartitionId, SplitEntry> splits = TreePMap.empty();
    private TreePMap<PartitionId, MergeEntry> merges = TreePMap.empty();
    private TreePSet<NodeId> draining = TreePSet.empty();
    private TreePSet<PartitionId> retired = TreePSet.empty();
    private boolean recovering;
    private @Nullable String leaderZone;
    private TreePMap<NodeId, Instant> maintenance = TreePMap.empty();
    private int replicationFactor;
    private HeldConfig config = HeldConfig.NONE;
    private History history = History.FIRST;
    private Registry registry = Registry.NONE;
    // Lookup indexes derived from the fields above.
    private TreePMap<Bytes, PartitionId> byStart = TreePMap.empty();
    private TreePMap<NodeId, TreePSet<PartitionId>> byNode = TreePMap.empty();

    private ClusterState() {}

    private ClusterState(ClusterState from) {
        version = from.version;
        lastEntry = from.lastEntry;
        mark = from.mark;
        registry = from.registry;
        copyContents(from);
    }

    private void copyContents(ClusterState from) {
        counters = from.counters;
        retired = from.retired;
        recovering = from.recovering;
        leaderZone = from.leaderZone;
        maintenance = from.maintenance;
        replicationFactor = from.replicationFactor;
        config = from.config;
        history = from.history;
        nodes = from.nodes;
        catalog = from.catalog;
        partitions = from.partitions;
        splits = from.splits;
        merges = from.merges;
        draining = from.draining;
        byStart = from.byStart;
        byNode = from.byNode;
    }

    static ClusterState restored(long version, EntryStamp lastEntry, List<StateRecord> records) {
        ClusterState state = EMPTY.replay(records);
        state.version = version;
        state.lastEntry = lastEntry;
        return state;
    }

    /// Increases by one with each entry that takes effect.
    public long version() {
        return version;
    }

    public EntryStamp lastEntry() {
        return lastEntry;
    }

    public Registry registry() {
        return registry;
    }

    public Counters counters() {
        return counters;
    }

    /// The cluster level. No format above it is stored or sent.
    public Level level() {
        return mark == null ? Level.FIRST : mark.level();
    }

    /// The lowest level that the build of a node or control plane must support.
    public Level buildLevelMin() {
        return level().has(Level.MINIMUM) ? level() : Level.MINIMUM;
    }

    /// Empty until the level has first risen.
    public Optional<ClusterId> id() {
        return mark().map(ClusterMark::id);
    }

    Optional<ClusterMark> mark() {
        return Optional.ofNullable(mark);
    }

    public NavigableMap<NodeId, Node> nodes() {
        return nodes;
    }

    public NavigableMap<TableName, TableEntry> tables() {
        return catalog.byName();
    }

    public Catalog catalog() {
        return catalog;
    }

    public NavigableMap<PartitionId, PartitionEntry> partitions() {
        return partitions;
    }

    /// The pending splits, by parent.
    public NavigableMap<PartitionId, SplitEntry> splits() {
        return splits;
    }

    public Optional<SplitEntry> split(PartitionId parent) {
        return Optional.ofNullable(splits.get(parent));
    }

    /// The pending merges, by left partition.
    public NavigableMap<PartitionId, MergeEntry> merges() {
        return merges;
    }

    public Optional<MergeEntry> merge(PartitionId left) {
        return Optional.ofNullable(merges.get(left));
    }

    /// The merge that a partition takes part in, on either side.
    public Optional<MergeEntry> mergeOf(PartitionId partition) {
        return merges.isEmpty()
                ? Optional.empty()
                : merges.values().stream().filter(merge -> merge.concerns(partition)).findFirst();
    }

    /// A description of the partition's pending split or merge, if any.
    public Optional<String> rangeChange(PartitionId partition) {
        if (splits.containsKey(partition)) {
            return Optional.of(partition + " is being split");
        }
        return mergeOf(partition)
                .map(merge -> merge.left() + " is merging with " + merge.right() + " already");
    }

    /// Whether the partition was merged away for good: its id was allocated and is no longer in
    /// use. A true result is correct even on a stale state.
    public boolean isGone(PartitionId partition) {
        return partition.value() <= counters.partitions()
                && !partitions.containsKey(partition)
                && splits.values().stream().noneMatch(split -> split.child().equals(partition));
    }

    /// The partitions that were replaced after losing their quorum.
    public NavigableSet<PartitionId> retired() {
        return retired;
    }

    /// Whether the state is partly recovered, and so must be neither served nor acted on.
    public boolean isRecovering() {
        return recovering;
    }

    /// Whether another cluster's state may replace this one.
    public boolean isRecoverable() {
        return recovering || partitions.isEmpty();
    }

    /// The operator's choice, which overrides the setting; an empty name means no preference.
    public Optional<String> leaderZone() {
        return Optional.ofNullable(leaderZone);
    }

    /// The names of the tables and global indexes (`table/index`) with keys in a range.
    public List<String> tablesIn(KeyRange range) {
        return catalog.keyspacesIn(range)
                .sorted(
                        Comparator.comparing((Catalog.Keyspace each) -> each.owner().table().name())
                                .thenComparing(each -> each.index().map(Index::number).orElse(0)))
                .map(each ->
                        each.index().isEmpty() && each.owner().table().managed().fill().isPresent()
                                ? each.name() + " (being filled)"
                                : each.name())
                .toList();
    }

    /// When each node's maintenance ends, or has expired.
    public NavigableMap<NodeId, Instant> maintenance() {
        return maintenance;
    }

    /// The most replicas that a partition was ever assigned, or that an operator has asked for.
    /// Replay derives it, so the states of earlier releases and recovered states have it too.
    public int replicationFactor() {
        return replicationFactor;
    }

    public HeldConfig config() {
        return config;
    }

    public History history() {
        return history;
    }

    /// The nodes being drained.
    public NavigableSet<NodeId> draining() {
        return draining;
    }

    public Optional<Node> node(NodeId id) {
        return Optional.ofNullable(nodes.get(id));
    }

    public Optional<TableEntry> table(TableName name) {
        return Optional.ofNullable(tables().get(name));
    }

    /// A table that was not deleted.
    public Optional<TableEntry> presentTable(TableName name) {
        return table(name).filter(entry -> !entry.isDeleted());
    }

    public Optional<PartitionEntry> partition(PartitionId id) {
        return Optional.ofNullable(partitions.get(id));
    }

    /// The tables with keyspaces being dropped.
    public List<TableEntry> droppingTables() {
        return catalog.having(TableTrait.DROPPING);
    }

    /// The tables whose partitions have not yet received or finished applying their rules.
    public List<TableEntry> changingTables() {
        return catalog.having(TableTrait.CHANGING);
    }

    /// The partitions with a replica assigned to the node, under any storage id.
    public List<PartitionEntry> partitionsOn(NodeId node) {
        List<PartitionEntry> found = new ArrayList<>();
        for (PartitionId id : idsOn(node)) {
            partition(id).ifPresent(found::add);
        }
        return found;
    }

    public int replicasOn(NodeId node) {
        return idsOn(node).size();
    }

    private NavigableSet<PartitionId> idsOn(NodeId node) {
        @Nullable TreePSet<PartitionId> ids = byNode.get(node);
        return ids == null ? TreePSet.empty() : ids;
    }

    /// All partitions in key order.
    public Iterable<PartitionEntry> inKeyOrder() {
        return () ->
                byStart.values().stream()
                        .map(id -> Objects.requireNonNull(partitions.get(id)))
                        .iterator();
    }

    /// The partitions that overlap `range`, in key order.
    public List<PartitionEntry> overlapping(KeyRange range) {
        List<PartitionEntry> found = new ArrayList<>();
        Map.@Nullable Entry<Bytes, PartitionId> at = byStart.floorEntry(range.start());
        if (at == null) {
            at = byStart.higherEntry(range.start());
        }
        while (at != null) {
            Optional<PartitionEntry> entry = partition(at.getValue());
            if (entry.isPresent() && entry.get().range().overlaps(range)) {
                found.add(entry.get());
            } else if (range.end() != null && at.getKey().compareTo(range.end()) >= 0) {
                break;
            }
            at = byStart.higherEntry(at.getKey());
        }
        return found;
    }

    /// The state after one entry: `records` replayed and the version incremented.
    public ClusterState apply(EntryStamp stamp, List<StateRecord> records) {
        ClusterState next = replay(records);
        next.version++;
        next.lastEntry = stamp;
        return next;
    }

    /// The state with `records` replayed and the version unchanged, on which the leader evaluates
    /// the next command of the same entry.
    ClusterState replay(List<StateRecord> records) {
        ClusterState next = new ClusterState(this);
        records.forEach(next::replay);
        return next;
    }

    private void replay(StateRecord record) {
        switch (record) {
            case StateRecord.NodePut put -> nodes = nodes.plus(put.node().id(), put.node());
            case StateRecord.TablePut put -> catalog = catalog.with(put.entry());
            case StateRecord.TableRemoved removed -> catalog = catalog.without(removed.name());
            case StateRecord.PartitionPut put -> {
                removePartition(put.entry().id());
                putPartition(put.entry());
            }
            case StateRecord.PartitionRemoved removed -> removePartition(removed.id());
            case StateRecord.NodeMarked marked ->
                    draining =
                            marked.draining()
                                    ? draining.plus(marked.node())
                                    : draining.minus(marked.node());
            case StateRecord.NodeRemoved removed -> {
                nodes = nodes.minus(removed.node());
                draining = draining.minus(removed.node());
                maintenance = maintenance.minus(removed.node());
            }
            case StateRecord.SplitPut put ->
                    splits = splits.plus(put.entry().parent(), put.entry());
            case StateRecord.SplitRemoved removed -> splits = splits.minus(removed.parent());
            case StateRecord.MergePut put -> merges = merges.plus(put.entry().left(), put.entry());
            case StateRecord.MergeRemoved removed -> merges = merges.minus(removed.left());
            case StateRecord.CountersPut put -> counters = put.counters();
            case StateRecord.ClusterPut put -> mark = put.mark();
            case StateRecord.RecoveryBegun _ -> {
                copyContents(EMPTY);
                recovering = true;
            }
            case StateRecord.RecoveryFinished finished -> {
                version = Math.max(version, finished.versionMin());
                config = level().has(Level.CLUSTER_CONFIG) ? config.recoveredAt(version) : config;
                recovering = false;
            }
            case StateRecord.PartitionRetired gone -> retired = retired.plus(gone.id());
            case StateRecord.RegistryPut put -> registry = put.registry();
            case StateRecord.ConfigPut put -> config = config.merged(put.config());
            case StateRecord.HistoryPut put -> history = put.history();
            case StateRecord.LeaderZonePut put -> leaderZone = put.zone();
            case StateRecord.MaintenancePut(NodeId node, Instant until) ->
                    maintenance =
                            until.equals(Instant.EPOCH)
                                    ? maintenance.minus(node)
                                    : maintenance.plus(node, until);
            case StateRecord.ReplicationFactorPut put ->
                    replicationFactor = Math.max(replicationFactor, put.factor());
        }
    }

    private void putPartition(PartitionEntry entry) {
        replicationFactor = Math.max(replicationFactor, entry.replicas().size());
        partitions = partitions.plus(entry.id(), entry);
        byStart = byStart.plus(entry.range().start(), entry.id());
        for (ReplicaId replica : entry.replicas()) {
            @Nullable TreePSet<PartitionId> held = byNode.get(replica.node());
            TreePSet<PartitionId> base = held == null ? TreePSet.empty() : held;
            byNode = byNode.plus(replica.node(), base.plus(entry.id()));
        }
    }

    private void removePartition(PartitionId id) {
        @Nullable PartitionEntry entry = partitions.get(id);
        if (entry == null) {
            return;
        }
        partitions = partitions.minus(id);
        // Another partition may have been given this start key by the same log entry.
        if (id.equals(byStart.get(entry.range().start()))) {
            byStart = byStart.minus(entry.range().start());
        }
        for (ReplicaId replica : entry.replicas()) {
            @Nullable TreePSet<PartitionId> held = byNode.get(replica.node());
            if (held != null) {
                byNode = byNode.plus(replica.node(), held.minus(id));
            }
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        if (this == other) {
            return true;
        }
        return other instanceof ClusterState that
                && version == that.version
                && lastEntry.equals(that.lastEntry)
                && counters.equals(that.counters)
                && Objects.equals(mark, that.mark)
                && nodes.equals(that.nodes)
                && tables().equals(that.tables())
                && partitions.equals(that.partitions)
                && splits.equals(that.splits)
                && merges.equals(that.merges)
                && retired.equals(that.retired)
                && recovering == that.recovering
                && Objects.equals(leaderZone, that.leaderZone)
                && maintenance.equals(that.maintenance)
                && replicationFactor == that.replicationFactor
                && config.equals(that.config)
                && history.equals(that.history)
                && registry.equals(that.registry)
                && draining.equals(that.draining);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(version);
    }

    @Override
    public String toString() {
        return "version "
                + version
                + ": "
                + nodes.size()
                + " nodes, "
                + tables().size()
                + " tables, "
                + partitions.size()
                + " partitions";
    }
}
