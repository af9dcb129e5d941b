package io.kvasir.node.partition.split;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.table.Index;
import io.kvasir.node.partition.FeedSessions;
import io.kvasir.node.partition.Merging.Receiving;
import io.kvasir.node.partition.Merging.Sealed;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.TableStreams;
import io.kvasir.node.partition.TtlRule;
import io.kvasir.node.partition.TtlSweep;
import io.kvasir.node.partition.bulk.TrackedWrite;
import io.kvasir.node.partition.count.Counts;
import io.kvasir.node.partition.evaluation.FeedEvaluator;
import io.kvasir.node.partition.format.RangeData;
import io.kvasir.node.partition.format.TokenKey;
import io.kvasir.node.partition.index.IndexFeeds;
import io.kvasir.node.partition.log.EntryBuilder;
import io.kvasir.node.partition.maintenance.StrayEntries;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The log entries with which a partition merges its right neighbour into itself. The entry that
/// extends the range is the commit point. The entry that abandons the merge consumes the same
/// epoch, so only one of the two takes effect. Each method returns no mutations if its step no
/// longer applies.
public final class Merges {
    /// Leaves room in an entry of 4 MB for the rest of the commit.
    private static final int TABLES_BYTES_MAX = 4_000_000;

    private Merges() {}

    /// Seals the right partition, freezing its data. This is its last entry unless the merge is
    /// abandoned.
    ///
    /// @param epoch the epoch that the partition must have
    public static List<Mutation> seal(PartitionState state, Epoch epoch, Sealed seal) {
        return state.epoch().equals(epoch) && state.merging().isEmpty()
                ? List.of(seal.mutation())
                : List.of();
    }

    /// Resumes the right partition in a new epoch, so that a late seal has no effect.
    public static List<Mutation> unseal(PartitionState state, Sealed seal) {
        return state.merging().equals(Optional.of(seal))
                ? List.of(
                        state.in(state.epoch().next(), state.range()).descriptorMutation(),
                        new Mutation.Delete(PartitionState.MERGE))
                : List.of();
    }

    /// Starts the merge on the left partition and deletes what a split left in the range. The
    /// `copiedAhead` data of an earlier attempt is kept.
    ///
    /// @param epoch the left partition's epoch before the merge
    public static List<Mutation> begin(
            PartitionState state, Epoch epoch, PartitionId right, KeyRange range, long attempt) {
        if (!state.epoch().equals(epoch)
                || state.isSealed()
                || !Objects.equals(range.start(), state.range().end())) {
            return List.of();
        }
        boolean resumes =
                state.merging().orElse(null) instanceof Receiving earlier
                        && earlier.range().equals(range);
        List<Mutation> mutations = new ArrayList<>();
        for (KeyRange place : RangeData.places(range, kind -> !resumes || !kind.isCopiedAhead())) {
            mutations.add(RangeData.deletion(place));
        }
        mutations.addAll(StrayEntries.left(state.tables()));
        mutations.add(new Receiving(right, range, attempt, 0, 0).mutation());
        return mutations;
    }

    /// Returns the attempts that must [#begin], in order, so that every replica has cleared the
    /// neighbour's range. The last is `attempt` itself.
    ///
    /// If the neighbour's end cuts an item collection, its pointers there are interleaved with
    /// those of the next partition. A replica may still have to seed that partition from its store,
    /// so no entry may delete them as a range. Each replica instead deletes the neighbour's one by
    /// one, unless its store counts as clean. Releases up to 0.5.0 mark a store as clean although
    /// it still has them. But no release trusts that mark while a merge is in progress, so an
    /// attempt that copies nothing goes first.
    public static List<Long> attemptsToBegin(KeyRange neighbour, long attempt) {
        return StrayEntries.endCutsAnotherCollection(neighbour)
                ? List.of(attempt + 1, attempt)
                : List.of(attempt);
    }

    /// Copies in records of the neighbour's store, and deletions of records that it no longer has.
    ///
    /// @param before the number of records that this attempt has copied so far
    public static List<Mutation> mergeIn(
            PartitionState state,
            long attempt,
            long before,
            List<? extends Mutation> records,
            Function<Bytes, @Nullable Bytes> view) {
        Receiving receiving = receiving(state, attempt, before);
        if (receiving == null) {
            return List.of();
        }
        List<Mutation> mutations = new ArrayList<>();
        long bytes = 0;
        for (Mutation record : records) {
            if (record instanceof Mutation.Put(Bytes key, Bytes value)) {
                bytes += key.length() + value.length();
                // If both partitions have a record of the same client request token, keep the left
                // one. Either both describe the same request, or the token was reused, and then one
                // record still detects further reuse.
                if (TokenKey.isName(key) && view.apply(key) != null) {
                    continue;
                }
            }
            mutations.add(record);
        }
        mutations.add(receiving.with(records.size(), bytes).mutation());
        return mutations;
    }

    /// Returns the entry that commits the merge.
    ///
    /// @param records the number of records that this attempt has copied
    /// @param right the state of the sealed right partition
    /// @param resumeAt where the indexes of the table that both sides hold resume; one that is not
    ///   listed resumes at the earlier of its two stored positions
    public static List<Mutation> finish(
            PartitionState state,
            long attempt,
            long records,
            PartitionState right,
            Map<KeyspaceId, Bytes> resumeAt,
            Function<Bytes, @Nullable Bytes> view) {
        Receiving receiving = receiving(state, attempt, records);
        // A split may have been evaluated while the merge's first entry was in flight.
        if (receiving == null
                || !receiving.right().equals(right.partition())
                || !receiving.range().start().equals(state.range().end())) {
            return List.of();
        }
        KeyRange whole = new KeyRange(state.range().start(), receiving.range().end());
        List<Mutation> mutations = new ArrayList<>(dropped(state, right));
        mutations.addAll(rules(state, right, resumeAt));
        mutations.addAll(Counts.merge(state, right, view));
        mutations.add(state.in(state.epoch().next(), whole).descriptorMutation());
        mutations.add(new Mutation.Delete(PartitionState.MERGE));
        return mutations;
    }

    /// Whether the entry that commits the merge can carry the metadata of the neighbour's tables.
    public static boolean fitsOneEntry(PartitionState left, PartitionState right) {
        EntryBuilder entry = new EntryBuilder(TABLES_BYTES_MAX, TABLES_BYTES_MAX);
        return entry.tryAdd(dropped(left, right), 0)
                && entry.tryAdd(rules(left, right, Map.of()), 0);
    }

    /// Returns the mutations that reconcile the tables that only one side has dropped. If that is
    /// the left side, the right side's data is deleted. If it is the right side, its drop marker is
    /// kept only if the left side holds no part of the table. Otherwise the merged partition has no
    /// marker, so it is assigned the drop again.
    private static List<Mutation> dropped(PartitionState left, PartitionState right) {
        List<Mutation> mutations = new ArrayList<>();
        for (int each : left.droppedKeyspaces()) {
            KeyspaceId keyspace = new KeyspaceId(each);
            KeyRange owned = right.range().intersection(GlobalKey.keyspaceRange(keyspace));
            if (owned != null && !right.isDropped(keyspace)) {
                mutations.addAll(RangeData.removalOfTable(owned));
            }
        }
        for (int each : right.droppedKeyspaces()) {
            KeyspaceId keyspace = new KeyspaceId(each);
            if (right.overlaps(keyspace) && !left.overlaps(keyspace) && !left.isDropped(keyspace)) {
                mutations.add(PartitionState.droppedMutation(keyspace));
            }
        }
        return mutations;
    }

    /// The newer rules of each table win. If either side has not finished the TTL backfill under
    /// them, the merged partition restarts it.
    private static List<Mutation> rules(
            PartitionState left, PartitionState right, Map<KeyspaceId, Bytes> resumeAt) {
        TreeSet<Integer> keyspaces = new TreeSet<>(left.tables().rules().keySet());
        keyspaces.addAll(right.tables().rules().keySet());
        List<Mutation> mutations = new ArrayList<>();
        for (int each : keyspaces) {
            KeyspaceId keyspace = new KeyspaceId(each);
            if (!left.overlaps(keyspace) && !right.overlaps(keyspace)) {
                continue;
            }
            Optional<TableRules> here = left.tables().rules(keyspace);
            TableRules later =
                    Stream.concat(here.stream(), right.tables().rules(keyspace).stream())
                            .max(Comparator.comparingLong(TableRules::version))
                            .orElseThrow();
            if (lacksPointers(left, keyspace) || lacksPointers(right, keyspace)) {
                later = later.withLocalIndexes(Index.State.CREATING);
            }
            boolean isIndexed =
                    isIndexed(left, keyspace, later) && isIndexed(right, keyspace, later);
            FeedSessions sessions = here.map(TableRules::sessions).orElse(FeedSessions.NONE);
            TableRules whole =
                    later.with(
                                    later.ttl()
                                            .map(rule ->
                                                    isIndexed
                                                            ? rule.walkedTo(Optional.empty())
                                                            : rule.fromTheStart()))
                            .with(IndexFeeds.merged(left, right, keyspace, later, resumeAt))
                            .with(TableStreams.merged(left, right, keyspace, later))
                            .with(later.bulk().appliedTo(keyspace, List.of(left, right)))
                            .with(
                                    sessions.and(
                                            right.tables()
                                                    .rules(keyspace)
                                                    .map(TableRules::sessions)
                                                    .orElse(FeedSessions.NONE)));
            mutations.addAll(FeedEvaluator.ended(keyspace, sessions, whole.sessions()));
            mutations.addAll(TrackedWrite.removal(left, keyspace, whole.bulk()));
            mutations.addAll(TrackedWrite.removal(right, keyspace, whole.bulk()));
            if (!here.equals(Optional.of(whole)) && !left.isDropped(keyspace)) {
                mutations.add(whole.mutation(keyspace));
            }
        }
        if (!keyspaces.isEmpty()) {
            mutations.add(new Mutation.Delete(TtlSweep.KEY));
        }
        return mutations;
    }

    private static boolean lacksPointers(PartitionState state, KeyspaceId table) {
        return state.overlaps(table)
                && state.tables().rules(table).map(TableRules::lacksPointers).orElse(true);
    }

    private static boolean isIndexed(PartitionState state, KeyspaceId keyspace, TableRules rules) {
        if (!state.overlaps(keyspace)) {
            return true;
        }
        Optional<TtlRule> known = state.tables().ttlRule(keyspace);
        return known.isPresent()
                && known.get().walk().isEmpty()
                && rules.ttl().filter(rule -> rule.since() == known.get().since()).isPresent();
    }

    /// Abandons the merge permanently by consuming its epoch.
    ///
    /// @param epoch the left partition's epoch before the merge
    public static List<Mutation> abandon(PartitionState state, Epoch epoch) {
        if (!state.epoch().equals(epoch) || state.isSealed()) {
            return List.of();
        }
        List<Mutation> mutations = new ArrayList<>();
        if (state.merging().orElse(null) instanceof Receiving receiving) {
            mutations.addAll(RangeData.removal(receiving.range()));
            mutations.addAll(StrayEntries.left(state.tables()));
            mutations.add(new Mutation.Delete(PartitionState.MERGE));
        }
        mutations.add(state.in(epoch.next(), state.range()).descriptorMutation());
        return mutations;
    }

    private static @Nullable Receiving receiving(PartitionState state, long attempt, long records) {
        return state.merging().orElse(null) instanceof Receiving receiving
                        && receiving.attempt() == attempt
                        && receiving.records() == records
                ? receiving
                : null;
    }

    /// Selects the store keys to copy from the right partition, whose store may still contain
    /// records that it no longer owns.
    public static Predicate<Bytes> merged(KeyRange range) {
        List<KeyRange> places = RangeData.places(range);
        return storeKey ->
                !isOfPartition(storeKey)
                        && (TokenKey.isName(storeKey)
                                || StrayEntries.isOf(range, storeKey)
                                || ChangeRecord.isOf(range, storeKey)
                                || places.stream().anyMatch(place -> place.contains(storeKey)));
    }

    /// Returns the sorted store key ranges that are copied before the neighbour is sealed. Once a
    /// merge has begun, all replicas agree on these ranges, so a leader can tell from its own store
    /// what is missing.
    public static List<KeyRange> copiedAhead(KeyRange range) {
        return RangeData.places(range, RangeData::isCopiedAhead).stream()
                .sorted(Comparator.comparing(KeyRange::start))
                .toList();
    }

    /// Whether a record is partition metadata rather than data.
    public static boolean isOfPartition(Bytes storeKey) {
        return Space.META.holds(storeKey) || Space.COUNTED.holds(storeKey);
    }

    /// Loads the state of the right partition.
    ///
    /// @param meta its metadata records by key
    /// @throws io.kvasir.node.store.CorruptionException if a value is corrupt
    public static PartitionState state(SequencedMap<Bytes, Bytes> meta) {
        PartitionState state =
                PartitionState.load(
                        meta::get,
                        range -> meta.sequencedKeySet().stream().filter(range::contains).toList());
        return Objects.requireNonNull(state, "the snapshot has no partition descriptor");
    }
}
