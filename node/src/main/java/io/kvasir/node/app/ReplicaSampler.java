package io.kvasir.node.app;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.model.table.Index;
import io.kvasir.node.feed.IndexFeeder;
import io.kvasir.node.partition.FeedProgress;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.count.Counts;
import io.kvasir.node.partition.count.TableCount;
import io.kvasir.node.partition.split.Splits;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.SweepTrigger;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.proto.internal.v1.ReplicaReport;
import io.kvasir.proto.internal.v1.TableCounts;
import io.kvasir.proto.internal.v1.TableRulesReport;
import io.kvasir.replication.ReplicaStatus;
import io.kvasir.runtime.time.DueQueue;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The source of one replica's regular reports, which reads only the tables that have changed since
/// the previous one. It may wait for the disk. Not thread-safe.
final class ReplicaSampler {
    private static final SweepTrigger CHANGES =
            SweepTrigger.onPut(Space.COUNT).startingWith(_ -> List.of());

    /// Looking up one table's count costs about as much as scanning this many.
    private static final int LOOKUP_COST = 4;

    private final Replica replica;
    private final ReplicaId self;
    private final IndexFeeder indexes;
    private ReplicaSample last = ReplicaSample.NONE;
    private Set<Integer> dropped = Set.of();
    private @Nullable Scope scope;

    /// The circumstances whose change affects all tables.
    ///
    /// @param changes present while the replica leads
    private record Scope(
            Optional<DueQueue<KeyspaceId>> changes, long term, Epoch epoch, boolean counted) {}

    ReplicaSampler(Replica replica, ReplicaId self, IndexFeeder indexes) {
        this.replica = replica;
        this.self = self;
        this.indexes = indexes;
    }

    /// @param nowMs the cluster time, which timestamps changes
    /// @param detailed whether to add the details for recovery
    ReplicaSample sample(long nowMs, boolean detailed) {
        ReplicaStatus status = replica.status();
        boolean leads = Reports.leads(status);
        Optional<DueQueue<KeyspaceId>> changes =
                leads ? Optional.of(replica.dueTables(CHANGES)) : Optional.empty();
        Set<Integer> changed = new TreeSet<>();
        if (changes.isPresent()) {
            changes.get().takeDue(DueQueue.NOW).forEach(table -> changed.add(table.value()));
            indexes.laggingTables(replica.partition()).forEach(table -> changed.add(table.value()));
        }
        // Read the state last. It then includes the changes that made those tables due and, if the
        // status shows a ready leader, all entries of earlier terms.
        PartitionState state = replica.state();
        boolean counts = leads && state.tables().counted();
        Scope now = new Scope(changes, status.leadership().term(), state.epoch(), counts);
        if (!now.equals(scope)) {
            changed.addAll(Reports.keyspaces(state, last));
            changed.addAll(counts ? replica.counts().keySet() : Set.of());
        } else if (!state.droppedKeyspaces().equals(dropped)) {
            state.droppedKeyspaces().stream()
                    .filter(each -> !dropped.contains(each))
                    .forEach(changed::add);
            dropped.stream()
                    .filter(each -> !state.droppedKeyspaces().contains(each))
                    .forEach(changed::add);
        }
        // After an exception, the next sample reads all tables.
        scope = null;
        ReplicaReport.Builder report =
                Reports.summary(replica, status, state, self)
                        .setStoredBytes(replica.storedBytes())
                        .setChangeBytes(replica.changeBytes());
        if (detailed || RecoveryReports.isLeaderless(status)) {
            report.setDetail(RecoveryReports.detail(state, status, replica.log().lastPosition()));
        }
        if (counts) {
            report.setCounts(TableCounts.getDefaultInstance());
        }
        Map<Integer, TableCount> counted = counts ? counts(state.range(), changed) : Map.of();
        last =
                last.next(
                        report,
                        changed,
                        table ->
                                leads
                                        ? measured(state, table, counted.get(table.value()), nowMs)
                                        : TableReport.of(state, table, false));
        for (int table : changed) {
            if (last.table(table).isInProgress()) {
                changes.orElseThrow().schedule(new KeyspaceId(table), DueQueue.NOW);
            }
        }
        dropped = state.droppedKeyspaces();
        scope = now;
        return last;
    }

    private Map<Integer, TableCount> counts(KeyRange range, Set<Integer> tables) {
        if (tables.size() * LOOKUP_COST > last.tables().size()) {
            return replica.counts();
        }
        SequencedMap<Bytes, Bytes> records = new TreeMap<>();
        try {
            for (int table : tables) {
                KeyRange owned = range.intersection(GlobalKey.keyspaceRange(new KeyspaceId(table)));
                if (owned != null) {
                    replica.store()
                            .scan(
                                    Counts.place(owned),
                                    Direction.FORWARD,
                                    Tier.DISK,
                                    (key, value) -> {
                                        records.put(key, value);
                                        return true;
                                    });
                }
            }
            return Counts.sum(records);
        } catch (CorruptionException e) {
            replica.quarantine(e);
            return Map.of();
        }
    }

    private TableReport measured(
            PartitionState state, KeyspaceId table, @Nullable TableCount count, long nowMs) {
        TableRulesReport.Builder sizes = TableRulesReport.newBuilder();
        if (count != null) {
            count.indexes()
                    .byNumber()
                    .forEach((index, size) ->
                            sizes.addLocalIndexSizesBuilder()
                                    .setIndex(index)
                                    .setItems(size.items())
                                    .setBytes(size.bytes()));
        }
        long bytes = count == null ? 0 : Math.max(0, count.bytes());
        state.tables().rules(table).ifPresent(rules -> addProgress(sizes, rules, bytes, nowMs));
        return TableReport.of(state, table, true)
                .with(
                        sizes.build(),
                        Optional.ofNullable(count)
                                .map(each ->
                                        io.kvasir.proto.internal.v1.TableCount.newBuilder()
                                                .setKeyspace(table.value())
                                                .setItems(each.items())
                                                .setBytes(each.bytes())
                                                .build()));
    }

    private void addProgress(
            TableRulesReport.Builder report, TableRules rules, long bytes, long nowMs) {
        for (Index index : rules.globalIndexes()) {
            long since = indexes.behindSinceMs(replica.partition(), index.keyspace());
            if (since > 0) {
                report.addIndexLagsBuilder()
                        .setIndex(index.keyspace().value())
                        .setLagMs(Math.max(0, nowMs - since));
            }
        }
        for (FeedProgress feed : rules.feeds()) {
            double share =
                    feed.shareBackfilled(
                            replica.state().range(),
                            range -> replica.store().storedBytes(Splits.items(range)));
            report.putBackfilledBytes(feed.index().value(), Math.round(share * bytes));
        }
    }
}
