package io.kvasir.node.proposer;

import io.kvasir.model.Bytes;
import io.kvasir.model.batch.BatchPacer;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.command.CommandOutcome;
import io.kvasir.node.partition.count.CountTracker;
import io.kvasir.node.partition.log.Entry;
import io.kvasir.node.partition.log.Overlay;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.Tier;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A sequence of a leader's log entries, each evaluated on the state that its predecessor will
/// produce.
///
/// The [Proposer] evaluates an entry before the previous one has been applied, so it reads through
/// an [Overlay] of the mutations in flight. Entries carry results, not commands. If an entry were
/// applied without its predecessor, it would store values that were computed from writes that never
/// happened. Each entry therefore names its term, its epoch and the number of its predecessor, and
/// replicas ignore it unless all three match their state.
///
/// A chain is in one of these states:
///
/// - *Open*: further entries may be evaluated on it.
/// - *Blocked*: its latest entry is exclusive, and nothing is evaluated until that has a result.
/// - *Broken*: one of its entries took no effect, or has an unknown outcome. This is final. Once
///   all its entries have a result, the proposer starts a new chain from the applied state, and
///   first evaluates the operations in `retries` again.
///
/// Invariants:
///
/// - An entry is applied to exactly the state that it was evaluated on, or not at all.
/// - Entry numbers are not reused within a term, even by a new chain, so an entry cannot be
///   mistaken for another's predecessor.
///
/// Example: a counter is 5 after entry 10. Entry 11 increments it to 6. Entry 12 reads 6 from the
/// overlay, stores 7, and names 11 as its predecessor. The log rejects entry 11 but commits entry
/// 12, which every replica ignores, because its last applied entry is 10. A new chain evaluates
/// both increments again, as entry 13 after entry 10, and the counter becomes 7.
final class EntryChain {
    private static final int ENTRIES_PER_COMMIT = 4;

    /// More would put a busy table's backlog into the log, ahead of other tables' writes.
    private static final int FULL_ENTRIES_MAX = 4;

    final long term;
    final BatchPacer pacer = new BatchPacer(ENTRIES_PER_COMMIT, FULL_ENTRIES_MAX);
    final Overlay overlay = new Overlay();
    private final CountTracker counting;
    private final LedPartition partition;

    /// The records that the latest evaluation on a `cachedView` has not found in the cache.
    private final Set<Bytes> misses = new LinkedHashSet<>();

    // Every operation uses these, so they are created once.
    private final Function<Bytes, @Nullable Bytes> stored;
    private final Function<Bytes, @Nullable Bytes> all = this::get;
    private final Function<Bytes, @Nullable Bytes> cache = this::cached;
    private final Function<Bytes, @Nullable Bytes> allCached = this::getCached;
    private final CountTracker.ItemLookup heads = this::head;
    private final CountTracker.ItemLookup cachedHeads = this::cachedHead;

    /// Operations to evaluate again, by the number of the entry that took no effect.
    final SequencedMap<Long, List<Submission.Operation>> retries = new TreeMap<>();

    long last;
    int inFlight;
    int bytesInFlight;
    boolean broken;

    /// Whether the latest entry reached a size limit.
    boolean full;

    /// Whether the next entry waits for the pacer, whose timer is set.
    boolean waits;

    /// Whether an exclusive entry is in flight, which blocks all evaluation.
    boolean blocked;

    /// @param last the number of the entry that precedes the chain
    EntryChain(LedPartition partition, ItemSizeCache sizes, long term, long last) {
        this.partition = partition;
        this.stored = partition::get;
        this.counting = new CountTracker(sizes.view());
        this.term = term;
        this.last = last;
    }

    /// An operation in an entry, with its outcome if the entry takes effect.
    ///
    /// @param changes false if the operation leaves the store unchanged, so that it certainly had
    ///   no effect even if the entry's outcome is unknown
    record Evaluated(Submission.Operation operation, CommandOutcome outcome, boolean changes) {}

    /// A proposed entry whose outcome is not yet known.
    ///
    /// @param state the applied state that it was evaluated on
    record InFlight(
            EntryChain chain,
            PartitionState state,
            Entry entry,
            List<Evaluated> operations,
            SystemCommand.@Nullable Pending system,
            long proposedAtNanos) {
        boolean isExclusive() {
            return system != null && system.command().isExclusive();
        }
    }

    /// Returns the view for one evaluation: the store as it will be once all earlier mutations are
    /// applied.
    Function<Bytes, @Nullable Bytes> view(PartitionState state) {
        return counted(state, all);
    }

    /// Like `view`, but never reads the disk. A record that is not cached appears absent and is
    /// added to `misses`, which makes the evaluation void.
    Function<Bytes, @Nullable Bytes> cachedView(PartitionState state) {
        if (!misses.isEmpty()) {
            misses.clear();
        }
        return counted(state, allCached);
    }

    /// Valid until the next `cachedView`.
    Set<Bytes> misses() {
        return misses;
    }

    private @Nullable Bytes getCached(Bytes key) {
        return overlay.get(key, cache);
    }

    private @Nullable Bytes cached(Bytes key) {
        Lookup lookup = partition.look(key, Tier.CACHE);
        if (lookup instanceof Lookup.NotCached) {
            misses.add(key);
        }
        return lookup instanceof Lookup.Found(Bytes value) ? value : null;
    }

    /// Adds to `misses` the items that counting these mutations would read from the disk.
    void addCountingMisses(PartitionState state, List<Mutation> mutations) {
        if (state.tables().counted()) {
            counting.lookUpSizes(state.range(), mutations, cachedHeads);
        }
    }

    private Lookup cachedHead(Bytes key, Tier tier) {
        if (tier == Tier.CACHE) {
            return head(key, tier);
        }
        misses.add(key);
        return Lookup.NotCached.INSTANCE;
    }

    private Function<Bytes, @Nullable Bytes> counted(
            PartitionState state, Function<Bytes, @Nullable Bytes> view) {
        return state.tables().counted() ? counting.seeing(view) : view;
    }

    private @Nullable Bytes get(Bytes key) {
        return overlay.get(key, stored);
    }

    private Lookup head(Bytes key, Tier tier) {
        return overlay.look(key, each -> partition.head(each, tier));
    }

    /// Adds the mutations of the latest evaluation.
    void add(long entry, PartitionState state, List<Mutation> mutations) {
        if (state.tables().counted()) {
            counting.count(state.range(), mutations, heads);
            counting.countIndexes(state, mutations, all);
        }
        add(entry, mutations);
    }

    private void add(long entry, List<Mutation> mutations) {
        for (Mutation mutation : mutations) {
            overlay.add(entry, mutation);
        }
    }

    /// Blocks evaluation after the latest entry, which may change the partition's contents.
    void block() {
        blocked = true;
        counting.forgetItems();
    }

    /// Returns an upper bound on the size of `counts` once these mutations are added.
    int countsBytesMax(PartitionState state, List<Mutation> mutations) {
        return state.tables().counted() ? counting.bytesMax(state.range(), mutations) : 0;
    }

    /// Whether the entry changes too many tables to accept another operation, whatever its size.
    boolean hasManyTables() {
        return counting.isFull();
    }

    /// Adds and returns an entry's count records.
    ///
    /// @param system whether the entry is a system command, which may change the counts directly
    List<Mutation> counts(long entry, PartitionState state, boolean system) {
        if (!state.tables().counted()) {
            return List.of();
        }
        if (system) {
            counting.forgetSums();
        }
        List<Mutation> records = counting.records(state.range(), all);
        add(entry, records);
        return records;
    }
}
