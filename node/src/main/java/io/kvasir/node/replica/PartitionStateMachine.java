package io.kvasir.node.replica;

import io.kvasir.model.Bytes;
import io.kvasir.model.Invariant;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.Descriptor;
import io.kvasir.node.partition.LastDeletes;
import io.kvasir.node.partition.Merging;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.SplitManifest;
import io.kvasir.node.partition.Transition;
import io.kvasir.node.partition.index.IndexFeeds;
import io.kvasir.node.partition.log.Entry;
import io.kvasir.node.partition.maintenance.StrayEntries;
import io.kvasir.node.partition.split.Splits;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StagedSnapshot;
import io.kvasir.node.store.StoreClosedException;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.node.token.TokenTracker;
import io.kvasir.replication.Leadership;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import io.kvasir.replication.Outcome;
import io.kvasir.replication.SnapshotMembers;
import io.kvasir.replication.SnapshotProgress;
import io.kvasir.replication.StateMachine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The Raft state machine of a partition, which applies the pure `Transition` to its store.
final class PartitionStateMachine implements StateMachine {
    private static final long RECLAIMED_BYTES_MIN = 16L << 20;

    private final PartitionStore store;
    private final SnapshotSource snapshots;
    private final FaultHandler faults;
    private final ToLongFunction<KeyRange> locksWithin;
    private final AppliedIndex applied = new AppliedIndex();
    private final ChangeLogEnds changes = new ChangeLogEnds();
    private final DueTables dueTables = new DueTables();
    private final ChangeRings rings = new ChangeRings(this::visibleIndex);

    /// Held while the store and the state change, to keep them consistent.
    private final Object writing = new Object();

    private volatile PartitionState state;

    /// The highest index whose effects a concurrent reader of the store may have seen.
    private volatile long visible;

    /// The latest deletions that a concurrent reader may have seen.
    private volatile LastDeletes visibleDeletes;

    private @Nullable Consumer<Leadership> listener;
    private @Nullable Leadership missed;
    private volatile Runnable splitListener = () -> {};
    private volatile Runnable indexChangeListener = () -> {};
    private volatile Consumer<Bytes> scrubListener = _ -> {};
    private volatile Function<Bytes, Entry> decoder = Entry::decode;
    private volatile @Nullable ReplicaImport copying;

    /// Guarded by `writing`.
    private @Nullable TokenTracker tokens;

    private PartitionStateMachine(
            PartitionStore store,
            PartitionState state,
            SnapshotSource snapshots,
            FaultHandler faults) {
        this.store = store;
        this.state = state;
        this.snapshots = snapshots;
        this.faults = faults;
        this.locksWithin = range -> Splits.locksWithin(store, range);
        visible = state.applied().index();
        visibleDeletes = state.lastDeletes();
        applied.set(visible);
    }

    /// Durably writes the initial state to a new, empty store.
    static PartitionStateMachine create(
            PartitionStore store,
            PartitionState initial,
            SnapshotSource snapshots,
            FaultHandler faults) {
        store.write(List.of(initial.descriptorMutation(), initial.appliedMutation()));
        store.flush().join();
        return new PartitionStateMachine(store, initial, snapshots, faults);
    }

    /// Opens the state machine of an existing store; null if the store has no state because its
    /// creation never finished.
    ///
    /// @throws io.kvasir.node.store.CorruptionException if the stored state is corrupt
    static @Nullable PartitionStateMachine open(
            PartitionStore store, SnapshotSource snapshots, FaultHandler faults) {
        PartitionState state = load(store);
        if (state == null) {
            return null;
        }
        finishClearing(store, state);
        return new PartitionStateMachine(store, state, snapshots, faults);
    }

    /// A neighbour's leftovers are cleared by writes after the entry that starts its merge. A crash
    /// can lose just those writes, and a snapshot can predate them.
    private static void finishClearing(PartitionStore store, PartitionState state) {
        justBegun(state).ifPresent(neighbour -> StraySweeps.clear(store, neighbour));
    }

    static @Nullable PartitionState load(PartitionStore store) {
        return PartitionState.load(key -> value(store, key), range -> keys(store, range));
    }

    private static @Nullable Bytes value(PartitionStore store, Bytes key) {
        return store.get(key, Tier.DISK) instanceof Lookup.Found(Bytes value) ? value : null;
    }

    private static List<Bytes> keys(PartitionStore store, KeyRange range) {
        List<Bytes> keys = new ArrayList<>();
        store.scan(range, Direction.FORWARD, Tier.DISK, (key, value) -> keys.add(key));
        return keys;
    }

    PartitionStore store() {
        return store;
    }

    PartitionState state() {
        return state;
    }

    AppliedIndex applied() {
        return applied;
    }

    ChangeLogEnds changes() {
        return changes;
    }

    DueTables dueTables() {
        return dueTables;
    }

    ChangeRings rings() {
        return rings;
    }

    /// An upper bound of the entries that any completed read of the store has seen.
    long visibleIndex() {
        return visible;
    }

    /// An upper bound of the deletions that any completed read of the store has seen.
    LastDeletes visibleDeletes() {
        return visibleDeletes;
    }

    /// Sets the leadership listener and delivers any change that it missed.
    synchronized void listen(Consumer<Leadership> callback) {
        listener = callback;
        if (missed != null) {
            callback.accept(missed);
            missed = null;
        }
    }

    /// Sets a replacement for `Entry.decode` that gives equal results.
    void decodeBy(Function<Bytes, Entry> replacement) {
        decoder = replacement;
    }

    /// Reports all later entries and snapshots to a tracker.
    void reportTo(TokenTracker tracker) {
        synchronized (writing) {
            tokens = tracker;
            tracker.onLoaded();
        }
    }

    long copiedBytes() {
        ReplicaImport incoming = copying;
        return incoming == null ? 0 : incoming.bytes();
    }

    /// Sets the listener called on the apply thread when there may be a split to finish.
    void onSplit(Runnable listener) {
        splitListener = listener;
    }

    /// Sets the listener called when global indexes may have work. It must not block.
    void onIndexChange(Runnable listener) {
        indexChangeListener = listener;
    }

    void wakeIndexes() {
        indexChangeListener.run();
    }

    /// Sets the listener called on the apply thread just before a scrub record is stored.
    void onScrub(Consumer<Bytes> listener) {
        scrubListener = listener;
    }

    /// Records that a split's child was created here and deletes only its keys, since other splits
    /// may still need theirs. Does nothing if the split is obsolete because the parent is merging
    /// the child back: those keys must then stay.
    void endSplit(SplitManifest split) {
        synchronized (writing) {
            PartitionState before = state;
            if (!before.splits().containsKey(split.child())) {
                return;
            }
            PartitionState after = before.with(split.in(SplitManifest.Phase.DONE));
            List<Mutation> mutations = new ArrayList<>(Splits.removal(split.range()));
            mutations.addAll(StrayEntries.left(before.tables()));
            mutations.addAll(after.splitMutations(before));
            writeLocally(mutations);
            state = after;
        }
    }

    /// Deletes leftover records locally, without replication.
    ///
    /// @param found the partition as it was when they were found
    /// @return false, deleting nothing, if the partition has changed since
    boolean removeStrays(List<Mutation> mutations, Descriptor found) {
        synchronized (writing) {
            boolean may = state.descriptor().equals(found) && StrayEntries.mayGo(state);
            if (may) {
                writeLocally(mutations);
            }
            return may;
        }
    }

    /// Deletes fully consumed change records. Whole files are dropped immediately, because new
    /// changes sort after the range and compaction would not reach it soon. Records that reappear
    /// after a crash lie before the positions of their consumers, and are deleted again.
    ///
    /// @return false, deleting nothing, if any record in the range is still needed
    boolean removeDelivered(KeyspaceId table, KeyRange range) {
        synchronized (writing) {
            Optional<KeyRange> removedRange =
                    IndexFeeds.consumed(state, table).filter(each -> each.contains(range));
            if (removedRange.isEmpty() || !StrayEntries.mayGo(state)) {
                return false;
            }
            boolean hasFiles = store.storedBytes(removedRange.get()) >= RECLAIMED_BYTES_MIN;
            writeLocally(
                    List.of(
                            new Mutation.DeleteRange(
                                    range.start(), Objects.requireNonNull(range.end()))));
            if (hasFiles) {
                store.reclaim(removedRange.get());
            }
            return true;
        }
    }

    /// Reclaims the disk space of a range that was split off.
    void reclaim(SplitManifest split) {
        synchronized (writing) {
            if (state.splits().containsKey(split.child())) {
                KeyRange items = Splits.items(split.range());
                requireNoOwnItems(items);
                store.reclaim(items);
            }
        }
    }

    /// Writes mutations that are in no log. The caller holds `writing`.
    private void writeLocally(List<Mutation> mutations) {
        for (Mutation mutation : mutations) {
            if (mutation instanceof Mutation.DeleteRange(Bytes start, Bytes end)) {
                requireNoOwnItems(new KeyRange(start, end));
            } else if (mutation instanceof Mutation.Delete(Bytes key, _) && Space.ITEM.holds(key)) {
                requireNoOwnItems(new KeyRange(key, key.successor()));
            }
        }
        store.write(mutations);
    }

    private void requireNoOwnItems(KeyRange deleted) {
        if (deleted.overlaps(Splits.items(state.range()))) {
            throw Invariant.LOCAL_DELETION.violated(
                    "the store keys " + deleted + " include items of " + state.descriptor());
        }
    }

    @Override
    public LogPosition durablePosition() {
        PartitionState stored = load(store);
        return stored == null ? LogPosition.NONE : stored.applied();
    }

    @Override
    public Outcome apply(LogPosition position, Bytes bytes) {
        Entry entry = decoder.apply(bytes);
        Transition transition;
        PartitionState before;
        boolean split;
        synchronized (writing) {
            before = state;
            transition = Transition.apply(before, position, entry, locksWithin);
            Optional<KeyRange> neighbour =
                    mergedFrom(before, transition.state())
                            .filter(_ -> StraySweeps.mayHoldAny(store, before));
            if (transition.mutations().getFirst() instanceof Mutation.Put(Bytes key, Bytes value)
                    && key.equals(PartitionState.SCRUB)) {
                scrubListener.accept(value);
            }
            take(transition);
            // Clear the neighbour's range only after the entry is stored. Until then the store may
            // list a pending split of that range, whose child would be seeded from incomplete data.
            neighbour.ifPresent(range -> StraySweeps.clear(store, range));
            dueTables.applied(before, transition.state(), transition.mutations());
            split = !transition.state().splits().equals(before.splits());
        }
        if (split) {
            splitListener.run();
        }
        if (changes.applied(before, transition.state(), transition.mutations())) {
            wakeIndexes();
        }
        return transition
                .ignored()
                .<Outcome>map(Outcome.Ignored::new)
                .orElse(Outcome.Applied.WITHOUT_RESULT);
    }

    /// The neighbour's range, if this entry starts a merge attempt.
    private static Optional<KeyRange> mergedFrom(PartitionState before, PartitionState after) {
        return after.merging().equals(before.merging()) ? Optional.empty() : justBegun(after);
    }

    /// The neighbour's range, if a merge attempt has started but has no records yet.
    private static Optional<KeyRange> justBegun(PartitionState state) {
        return state.merging().orElse(null) instanceof Merging.Receiving receiving
                        && receiving.records() == 0
                ? Optional.of(receiving.range())
                : Optional.empty();
    }

    @Override
    public void skip(LogPosition position) {
        synchronized (writing) {
            take(Transition.skip(state, position));
        }
    }

    private void take(Transition transition) {
        visible = transition.state().applied().index();
        visibleDeletes = transition.state().lastDeletes();
        rings.record(visible, transition.mutations());
        store.write(transition.mutations());
        if (tokens != null) {
            tokens.onApplied(transition.mutations());
        }
        state = transition.state();
        applied.set(state.applied().index());
    }

    @Override
    public CompletableFuture<LogPosition> flush() {
        LogPosition reached = state.applied();
        return store.flush()
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        faults.fail("cannot flush partition " + partition(), failure);
                    }
                })
                .thenApply(done -> reached);
    }

    @Override
    public long stateBytes() {
        try {
            return store.storedBytes();
        } catch (StoreClosedException e) {
            return 0;
        }
    }

    @Override
    public LogPosition install(Member source, LogPosition atLeast, SnapshotMembers members)
            throws IOException {
        try (StagedSnapshot snapshot = store.stage()) {
            ReplicaImport incoming = new ReplicaImport(snapshot);
            copying = incoming;
            snapshots.pull(source.replica().node(), partition(), atLeast.index(), incoming);
            LogPosition position = incoming.finished();
            members.save(position, incoming.membership());
            synchronized (writing) {
                requireSuccessor(incoming.partition(), position);
                visible = position.index();
                rings.recordSnapshot(visible);
                snapshot.commit();
                if (tokens != null) {
                    tokens.onLoaded();
                }
                PartitionState installed = Objects.requireNonNull(load(store));
                finishClearing(store, installed);
                // Snapshots omit strays.
                store.write(List.of(StrayEntries.cleaned(installed.descriptor())));
                state = installed;
                visibleDeletes = installed.lastDeletes();
                applied.set(installed.applied().index());
                dueTables.reset();
            }
            changes.installed(state);
            snapshots.installed(partition());
            splitListener.run();
            return position;
        } catch (StoreClosedException e) {
            throw new IOException("the replica was removed while receiving its snapshot", e);
        } finally {
            copying = null;
        }
    }

    private void requireSuccessor(@Nullable PartitionId owner, LogPosition snapshot) {
        if (!partition().equals(owner) || snapshot.index() < state.applied().index()) {
            throw Invariant.SNAPSHOT_ORDER.violated(
                    "a snapshot of %s at %s would replace %s at %s"
                            .formatted(owner, snapshot, partition(), state.applied()));
        }
    }

    @Override
    public SnapshotProgress installProgress() {
        ReplicaImport incoming = copying;
        return incoming == null ? SnapshotProgress.WAITING : incoming.progress();
    }

    @Override
    public void cancelInstallBefore(long index) {
        ReplicaImport incoming = copying;
        if (incoming != null) {
            incoming.requireIndex(index);
        }
    }

    @Override
    public synchronized void onLeadership(Leadership leadership) {
        if (listener == null) {
            missed = leadership;
        } else {
            listener.accept(leadership);
        }
    }

    PartitionId partition() {
        return store.partition();
    }
}
