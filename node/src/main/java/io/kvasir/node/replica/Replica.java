package io.kvasir.node.replica;

import io.kvasir.model.Bytes;
import io.kvasir.model.Invariant;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.partition.Descriptor;
import io.kvasir.node.partition.LastDeletes;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.SplitManifest;
import io.kvasir.node.partition.count.Counts;
import io.kvasir.node.partition.count.TableCount;
import io.kvasir.node.partition.split.Splits;
import io.kvasir.node.proposer.LedPartition;
import io.kvasir.node.proposer.Proposer;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreClosedException;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.replication.Leadership;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.ReadIndexResult;
import io.kvasir.replication.ReplicaStatus;
import io.kvasir.replication.ReplicatedLog;
import io.kvasir.runtime.time.DueQueue;
import io.kvasir.runtime.time.Timers;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A running replica, through which the services read and write a partition.
public final class Replica implements LedPartition {
    private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

    /// The result of `stalenessNanos` when no bound is known.
    public static final long STALENESS_UNKNOWN = Staleness.UNKNOWN;

    private static final long CONFIRM_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /// A follower with more unapplied entries is catching up, and no short wait would help a read.
    private static final int UNAPPLIED_ENTRIES_MAX = 128;

    private static final String OUTVOTED = "a scrub found a sound majority elsewhere";

    private final ReplicaId self;
    private final PartitionStateMachine machine;
    private final ReplicatedLog log;
    private final FaultHandler faults;
    private final LeaderReadIndex leaderReadIndex;
    private final Staleness staleness = new Staleness();
    private final UnappliedKeys unapplied = new UnappliedKeys();
    private final AtomicReference<@Nullable CompletableFuture<Long>> confirming =
            new AtomicReference<>();
    private final LoadMeter load = new LoadMeter();
    private final AtomicReference<@Nullable String> quarantined = new AtomicReference<>();
    private final Proposer proposer;
    private final ConditionWaiters leaderAwaited = new ConditionWaiters();
    private volatile Leadership leadership;
    private volatile boolean hasMetLeader;
    private volatile @Nullable Counted counted;

    /// Cached table counts, current at least up to an index.
    private record Counted(long index, SequencedMap<Integer, TableCount> tables) {}

    /// A factory that defers creating the proposer until its partition exists.
    interface ProposerMaker {
        Proposer make(ReplicatedLog log, LedPartition partition);
    }

    Replica(
            ReplicaId self,
            PartitionStateMachine machine,
            ReplicatedLog log,
            FaultHandler faults,
            LeaderReadIndex leaderReadIndex,
            ProposerMaker proposers) {
        this.self = self;
        this.machine = machine;
        this.leaderReadIndex = leaderReadIndex;
        this.log = log;
        this.faults = faults;
        this.leadership = log.leadership();
        this.proposer = proposers.make(log, this);
    }

    void start() {
        machine.decodeBy(proposer::decode);
        machine.listen(changed -> {
            leadership = changed;
            if (changed.leader().isPresent()) {
                hasMetLeader = true;
            }
            proposer.onLeadership(changed);
            machine.dueTables().reset();
            leaderAwaited.changed();
            machine.wakeIndexes();
        });
    }

    /// Records that a split's child was created here and deletes its keys from the store.
    void endSplit(SplitManifest split) {
        machine.endSplit(split);
        load.forgetKeys();
    }

    /// Reclaims the disk space of a range that was split off.
    void reclaim(SplitManifest split) {
        machine.reclaim(split);
    }

    /// Deletes leftover records locally, unless the epoch has changed.
    boolean removeStrays(List<Mutation> mutations, Descriptor found) {
        return machine.removeStrays(mutations, found);
    }

    /// Deletes change records, unless an index still needs one of them.
    boolean removeDelivered(KeyspaceId table, KeyRange range) {
        return machine.removeDelivered(table, range);
    }

    void onSplit(Runnable listener) {
        machine.onSplit(listener);
    }

    void onIndexChange(Runnable listener) {
        machine.onIndexChange(listener);
    }

    public PartitionId partition() {
        return machine.partition();
    }

    @Override
    public PartitionState state() {
        return machine.state();
    }

    /// An upper bound of the entries that any completed read of the store has seen.
    public long visibleIndex() {
        return machine.visibleIndex();
    }

    /// An upper bound of the deletions that any completed read of the store has seen.
    public LastDeletes visibleDeletes() {
        return machine.visibleDeletes();
    }

    /// The time used for TTL, in epoch seconds; 0 if unknown.
    public long ttlSeconds() {
        return proposer.ttlSeconds();
    }

    public PartitionStore store() {
        return machine.store();
    }

    public ReplicatedLog log() {
        return log;
    }

    public Proposer proposer() {
        return proposer;
    }

    public Timers timers() {
        return proposer.clock().timers();
    }

    /// The last leadership notification; cheaper than querying the log.
    public Leadership leadership() {
        return leadership;
    }

    /// Waits while leadership is about to be settled: during the group's first election, or just
    /// after this replica was elected.
    ///
    /// @return whether this replica leads and may evaluate writes
    public CompletableFuture<Boolean> leads(long nanosMax) {
        return leaderAwaited
                .until(() -> !isElecting(), nanosMax, timers())
                .thenApply(_ -> leadership.ready());
    }

    private boolean isElecting() {
        Leadership now = leadership;
        return now.leader()
                .map(leader -> leader.equals(self) && !now.ready())
                .orElse(!hasMetLeader);
    }

    public ReplicaStatus status() {
        return log.status();
    }

    @Override
    public Lookup look(Bytes storeKey, Tier tier) {
        return machine.store().get(storeKey, tier);
    }

    @Override
    public Lookup head(Bytes storeKey, Tier tier) {
        return machine.store().head(storeKey, tier);
    }

    /// The reason why the replica is quarantined; empty if it serves.
    public Optional<String> quarantine() {
        return Optional.ofNullable(quarantined.get());
    }

    @Override
    public void quarantine(CorruptionException cause) {
        if (quarantined.compareAndSet(null, String.valueOf(cause.getMessage()))) {
            LOG.error("partition {} is damaged and no longer served", partition(), cause);
            new StepDown(log, timers()).start();
        }
    }

    /// Quarantines a replica that a scrub has outvoted, also beyond a restart. Call it on the apply
    /// thread.
    public void quarantineForGood() {
        store().write(List.of(QuarantineMark.of(partition(), self)));
        var _ = machine.flush();
        quarantine(new CorruptionException(OUTVOTED));
    }

    /// Restores the quarantine that an earlier process or a split has stored. Reads from disk.
    void restoreQuarantine() {
        try {
            if (QuarantineMark.isIn(store(), partition(), self)) {
                quarantine(new CorruptionException(OUTVOTED));
            }
        } catch (CorruptionException e) {
            quarantine(e);
        }
    }

    @Override
    public void report(Invariant.Violation violation) {
        faults.report("partition " + partition() + " has rejected its own entry", violation);
    }

    @Override
    public void fail(Throwable cause) {
        faults.fail("partition " + partition() + " cannot continue", cause);
    }

    /// @return true once `least` is applied; false on timeout
    public CompletableFuture<Boolean> applies(long least, long nanosMax) {
        return machine.applied().reaches(least, nanosMax, timers());
    }

    /// The index of the last entry that this follower has received but not applied, and that writes
    /// or locks an item in the ranges. The entry may never commit.
    ///
    /// @return 0 if there is none, and on a leader, which applies a write before it acknowledges it
    public long lastUnappliedWithin(List<KeyRange> ranges) {
        return unapplied.lastIndexWithin(
                leadership.ready()
                        ? List.of()
                        : log.receivedAfter(machine.applied().get(), UNAPPLIED_ENTRIES_MAX),
                ranges);
    }

    /// Waits until a change to the table with a later version is applied, or until its streams or
    /// the partition's range change.
    ///
    /// @return false on timeout
    public CompletableFuture<Boolean> changes(KeyspaceId table, long version, long nanosMax) {
        return machine.changes().passes(table, version, machine::state, nanosMax, timers());
    }

    /// The queue of tables that need one kind of background work. Applied entries schedule their
    /// tables. All tables are due after a start, a snapshot, a split, the start and end of a merge,
    /// and a change of leadership. The work must reschedule a table that it could not finish.
    ///
    /// Those events replace the queue, so get it for each sweep, and read the state and the store
    /// only after taking a table from it. The table may have been dropped.
    public DueQueue<KeyspaceId> dueTables(SweepTrigger trigger) {
        return machine.dueTables().of(trigger, () -> trigger.initial.apply(this));
    }

    /// The recent changes that caches poll.
    public ChangeRings changeRings() {
        return machine.rings();
    }

    /// The client load on this replica.
    public LoadMeter load() {
        return load;
    }

    /// The bytes received of an incoming snapshot; 0 if there is none.
    public long copiedBytes() {
        return machine.copiedBytes();
    }

    /// The size of the items in its range, on disk and in write buffers.
    public long storedBytes() {
        return machine.store().storedBytes(Splits.items(state().range()));
    }

    /// A cheap estimate of the change log's size, which `storedBytes` excludes.
    public long changeBytes() {
        return state().tables().rules().isEmpty()
                ? 0
                : machine.store().storedBytes(Space.CHANGE.all());
    }

    /// A cheap estimate of the size of a key's item collection within this partition.
    ///
    /// @param key a global key
    /// @return 0 if the replica was removed, which must not fail a completed write
    public long collectionBytes(Bytes key) {
        KeyRange collection = KeyRange.ofPrefix(key.first(GlobalKey.sortKeyOffset(key)));
        KeyRange own = collection.intersection(state().range());
        try {
            return own == null ? 0 : machine.store().storedBytes(Splits.items(own));
        } catch (StoreClosedException e) {
            return 0;
        }
    }

    /// The table counts by keyspace, cached until the next entry is applied.
    public SequencedMap<Integer, TableCount> counts() {
        PartitionState state = machine.state();
        Counted last = counted;
        if (last == null || last.index() != state.applied().index()) {
            try {
                last =
                        new Counted(
                                state.applied().index(),
                                Counts.sum(CountSweeps.records(machine.store(), state.range())));
                counted = last;
            } catch (CorruptionException e) {
                quarantine(e);
                return new TreeMap<>();
            }
        }
        return last.tables();
    }

    /// An upper bound of the staleness of a local read that starts after this call. Starts a new
    /// ReadIndex unless the last confirmation is very recent.
    public long stalenessNanos(long nowNanos) {
        long bound = staleness.boundNanos(machine.applied().get(), nowNanos);
        if (bound > CONFIRM_AGAIN_NANOS) {
            var _ = confirm(nowNanos);
        }
        return bound;
    }

    /// Runs a ReadIndex at the leader, or joins the one in flight.
    ///
    /// @param nowNanos a time read before this call
    /// @return the index that a read must have applied; fails if no leader confirms it
    public CompletableFuture<Long> confirm(long nowNanos) {
        CompletableFuture<Long> pendingRequest = new CompletableFuture<>();
        CompletableFuture<Long> inFlight = confirming.compareAndExchange(null, pendingRequest);
        if (inFlight != null) {
            return inFlight;
        }
        var _ =
                readBarrier()
                        .whenComplete((index, failure) -> {
                            confirming.set(null);
                            if (failure == null) {
                                staleness.confirmed(nowNanos, index);
                                pendingRequest.complete(index);
                            } else {
                                pendingRequest.completeExceptionally(failure);
                            }
                        });
        return pendingRequest;
    }

    private CompletableFuture<Long> readBarrier() {
        if (leadership.ready()) {
            return log.readBarrier()
                    .thenApply(result ->
                            switch (result) {
                                case ReadIndexResult.Passed(long index) -> index;
                                case ReadIndexResult.Failed(String reason) ->
                                        throw new IllegalStateException(reason);
                            });
        }
        return log.leadership()
                .leader()
                .map(leader ->
                        leaderReadIndex
                                .pass(leader.node(), partition())
                                .thenApply(LogPosition::index))
                .orElseGet(() ->
                        CompletableFuture.failedFuture(
                                new IllegalStateException("no leader is known")));
    }
}
