package io.kvasir.node.replica;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.table.Index;
import io.kvasir.node.partition.KnownTables;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.TtlRule;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.partition.maintenance.StrayEntries;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StagedSnapshot;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.node.store.StoreSalvage;
import io.kvasir.node.store.StoreSalvage.Loss;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.ReplicaDamage;
import io.kvasir.proto.internal.v1.ReplicaReport;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.LogSalvage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The remains of a replica on this disk. It changes none of them, and blocks on disk I/O.
///
/// @param store empty if only the log is left
record DamagedReplica(PartitionId partition, Optional<StoreSalvage> store, LogSalvage log) {
    private static final Logger LOG = LoggerFactory.getLogger(DamagedReplica.class);
    private static final Loss EVERYTHING = new Loss(List.of(KeyRange.ALL), Integer.MAX_VALUE);

    /// Bounds a heartbeat. The last range covers all further ones.
    private static final int RANGES_MAX = 100;

    /// Reads the records that applying an entry may need, since a failure there ends the process.
    ///
    /// @throws io.kvasir.node.store.CorruptionException if the replica must not run
    static void requireAppliable(PartitionStore store, PartitionState state) {
        List<KeyRange> needed = new ArrayList<>(List.of(Space.TXN.all()));
        if (StraySweeps.mayHoldAny(store, state)) {
            needed.addAll(StrayEntries.places(state.range()));
        }
        needed.forEach(each -> store.scan(each, Direction.FORWARD, Tier.BULK, (_, _) -> true));
    }

    /// Reads everything, and describes what [#salvage] would yield.
    ReplicaReport survey() throws IOException {
        TreeMap<Bytes, Bytes> meta = new TreeMap<>();
        Loss loss = EVERYTHING;
        if (store.isPresent()) {
            loss = store.get().survey();
            store.get().read(Space.META.all(), (key, value, _) -> meta.put(key, value));
        }
        PartitionState stored =
                PartitionState.load(
                        meta::get,
                        range -> meta.keySet().stream().filter(range::contains).toList());
        boolean storeLost = stored == null && (store.isEmpty() || loss.ranges().isEmpty());
        loss = storeLost ? EVERYTHING : loss;
        PartitionState state = stored == null ? blank(KeyRange.ALL) : stored;
        LogSalvage.Extent extent = log.read(group(), state.applied().index(), (_, _, _) -> {});
        LogPosition last = extent.last().equals(LogPosition.NONE) ? state.applied() : extent.last();
        ReplicaReport.Builder report =
                ReplicaReport.newBuilder()
                        .setPartition(partition.value())
                        .setEpoch(state.epoch().value());
        report.getDetailBuilder()
                .setLastTerm(last.term())
                .setLastIndex(last.index())
                .setVersion(state.hybridTime())
                .setVersionMs(HybridTime.millis(state.hybridTime()))
                .setSplitting(!state.pendingSplits().isEmpty());
        ReplicaDamage.Builder damage =
                report.getDamageBuilder()
                        .setSurveyed(true)
                        .setStoreLost(storeLost)
                        .setRecords(loss.records());
        if (stored != null && !loss.touches(Space.META)) {
            report.setRange(ClusterCodec.toWire(state.range()));
            damage.setLogEntries(extent.missing());
        }
        items(loss).forEach(each -> damage.addRanges(ClusterCodec.toWire(each)));
        return report.build();
    }

    /// The lost ranges as sorted, disjoint ranges of global keys, widened so that they reveal no
    /// key.
    private static List<KeyRange> items(Loss loss) {
        List<KeyRange> joined = new ArrayList<>();
        loss.ranges().stream()
                .flatMap(each -> Stream.ofNullable(each.intersection(Space.ITEM.all())))
                .map(DamagedReplica::redacted)
                .sorted(Comparator.comparing(KeyRange::start))
                .forEach(next -> {
                    if (joined.isEmpty()
                            || (joined.size() < RANGES_MAX && !joined.getLast().overlaps(next))) {
                        joined.add(next);
                    } else if (!joined.getLast().contains(next)) {
                        joined.add(new KeyRange(joined.removeLast().start(), next.end()));
                    }
                });
        return joined;
    }

    private static KeyRange redacted(KeyRange stored) {
        Bytes end = Objects.requireNonNull(stored.end());
        return new KeyRange(
                GlobalKey.redacted(Space.inner(stored.start())),
                Space.ITEM.holds(end)
                        ? KeyRange.ofPrefix(GlobalKey.redacted(Space.inner(end))).end()
                        : null);
    }

    /// Fills an empty store with the readable records and log entries.
    ///
    /// @param range the partition's keys, in case its own record of them is lost
    void salvage(PartitionStore target, KeyRange range) throws IOException {
        Loss loss = store.isPresent() ? copy(store.get(), target) : EVERYTHING;
        if (PartitionStateMachine.load(target) == null) {
            target.write(
                    List.of(blank(range).descriptorMutation(), blank(range).appliedMutation()));
        }
        LogReplay replay = new LogReplay(target);
        long missing = log.read(group(), replay.state().applied().index(), replay).missing();
        if (missing > 0 || !loss.ranges().isEmpty()) {
            rederive(target, replay.state(), range, items(loss));
        }
        LOG.warn(
                "partition {} is salvaged; items may be lost or stale in {}",
                partition,
                items(loss));
    }

    private static Loss copy(StoreSalvage source, PartitionStore target) throws IOException {
        try (StagedSnapshot staged = target.stage()) {
            boolean[] any = {false};
            Loss loss =
                    source.read(
                            KeyRange.ALL,
                            (key, value, current) -> {
                                // Skip locks and the merge record if a later deletion of them may
                                // be unreadable. A revived lock would apply its write again, and a
                                // revived seal would make the replica ignore the log's entries.
                                if (current
                                        || !(Space.TXN.holds(key)
                                                || key.equals(PartitionState.MERGE))) {
                                    staged.put(key, value);
                                    any[0] = true;
                                }
                            });
            if (any[0]) {
                staged.commit();
            }
            return loss;
        }
    }

    /// Makes the leader rebuild counts, local indexes and the expiry index from the items, and
    /// deletes the items of deleted tables again.
    private static void rederive(
            PartitionStore target, PartitionState state, KeyRange range, List<KeyRange> lost) {
        target.write(List.of(new Mutation.Delete(KnownTables.countedKey(range.start()))));
        state.tables()
                .rules()
                .forEach((table, rules) ->
                        target.write(
                                List.of(
                                        rules.withLocalIndexes(Index.State.CREATING)
                                                .with(rules.ttl().map(TtlRule::fromTheStart))
                                                .mutation(new KeyspaceId(table)))));
        state.droppedKeyspaces().stream()
                .map(KeyspaceId::new)
                .filter(table -> lost.stream().anyMatch(GlobalKey.keyspaceRange(table)::overlaps))
                .forEach(table -> target.write(Maintenance.dropKeyspace(state, table)));
    }

    private PartitionState blank(KeyRange range) {
        return PartitionState.asFormed(partition, Epoch.FIRST, range);
    }

    private GroupId group() {
        return new GroupId(partition.value());
    }
}
