package io.kvasir.node.replica;

import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.pacing.BackgroundPacer;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.proposer.ProposerClock;
import io.kvasir.node.proposer.ProposerFactory;
import io.kvasir.node.replica.MoveSteps.Step;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReplicatedLog;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The registry of this node's replicas. Lookups are concurrent; creation and removal are
/// serialized. [ReplicaStorage] holds their files, and [Sweeps] maintains their data.
public final class Replicas {
    private static final Logger LOG = LoggerFactory.getLogger(Replicas.class);

    private final ReplicaStorage storage;
    private final ProposerFactory proposers;
    private final LeaderReadIndex leaderReadIndex;
    private final ProposerClock clock;
    private final BackgroundPacer pacer;
    private final Sweeps sweeps;
    private final Executor splits;
    private final SplitWork splitWork;
    private final Map<PartitionId, Replica> running = new ConcurrentSkipListMap<>();
    private final Set<PartitionId> stopped = new ConcurrentSkipListSet<>();
    private final Map<PartitionId, Salvage> pendingSalvages = new ConcurrentSkipListMap<>();
    private final ConditionWaiters childAwaited = new ConditionWaiters();
    private volatile Consumer<Replica> indexChangeListener = _ -> {};
    private volatile BiConsumer<Replica, Bytes> scrubListener = (_, _) -> {};

    /// A recovery from a damaged replica, which takes too long to run under the lock.
    record Salvage(RecoverySeed seed, List<Member> members) {}

    /// @param splits a single thread that finishes splits and blocks on disk I/O
    /// @param expiry runs TTL sweeps, which block on disk I/O
    public Replicas(
            ReplicaStorage storage,
            ProposerFactory proposers,
            LeaderReadIndex leaderReadIndex,
            Executor splits,
            Executor expiry,
            SplitSteps splitSteps) {
        this.storage = storage;
        this.proposers = proposers;
        this.leaderReadIndex = leaderReadIndex;
        this.splits = splits;
        this.clock = proposers.clock();
        this.pacer = new BackgroundPacer(clock.nanos(), clock.timers());
        this.sweeps = new Sweeps(Collections.unmodifiableMap(running), clock, pacer, expiry);

        this.splitWork = new SplitWork(storage, splitSteps, this::run);
    }

    /// Sets the listener called on the apply thread when a replica has changes for global indexes.
    /// It also applies to the replicas that already run.
    public void onIndexChanges(Consumer<Replica> listener) {
        indexChangeListener = listener;
    }

    /// Sets the listener called on the apply thread just before a scrub record is stored. It also
    /// applies to the replicas that already run.
    public void onScrub(BiConsumer<Replica, Bytes> listener) {
        scrubListener = listener;
    }

    /// Opens the replicas on disk. What remains of one that has lost its log or its store is left
    /// untouched. Splits interrupted by a crash are finished before this returns.
    public synchronized void openStored() {
        storage.openAll(this::run, stopped::add);
        for (Replica replica : List.copyOf(running.values())) {
            splitWork.finish(replica);
        }
        quarantineDamaged();
    }

    /// The cluster feature version, which limits the formats stored.
    public Level level() {
        return proposers.level();
    }

    /// The pacer of all background work on this node.
    public BackgroundPacer pacer() {
        return pacer;
    }

    public Sweeps sweeps() {
        return sweeps;
    }

    /// The number of additional replicas that fit in this node's memory.
    public int replicaCapacity() {
        return storage.replicaCapacity();
    }

    /// Prepares the stores of replicas that are about to start, in one batch.
    public synchronized void prepare(Collection<PartitionId> partitions) {
        storage.stores().prepare(partitions.stream().filter(each -> !isHere(each)).toList());
    }

    /// Starts a replica as an initial member of its group. Idempotent.
    ///
    /// @param initialMembers all members of a group that has never had others
    /// @param leads whether this replica should campaign to be the first leader
    public synchronized void found(
            PartitionId partition,
            Epoch epoch,
            KeyRange range,
            List<Member> initialMembers,
            boolean leads) {
        if (isHere(partition)) {
            return;
        }
        ReplicatedLog log =
                storage.create(
                        PartitionState.asFormed(partition, epoch, range),
                        initialMembers,
                        this::run);
        if (leads) {
            log.campaign();
        }
        LOG.info("partition {}: replica created as an initial member", partition);
    }

    /// Starts the only member of a partition that replaces one without a quorum. Idempotent.
    public synchronized void recover(RecoverySeed seed, List<Member> members) throws IOException {
        if (hasStarted(seed)) {
            return;
        }
        stopped.remove(seed.partition().id());
        if (seed.survivor().filter(damaged()::contains).isPresent()) {
            pendingSalvages.put(seed.partition().id(), new Salvage(seed, members));
        } else {
            startAlone(
                    seed.write(storage.stores(), this::get, clock.wallMillis().getAsLong()),
                    members);
        }
    }

    /// Passes each pending salvage to `worker`. It stays pending until that returns, so that
    /// repeated calls of [#recover] do not queue it again.
    void drainSalvages(Consumer<Salvage> worker) {
        pendingSalvages.forEach((partition, salvage) -> {
            worker.accept(salvage);
            pendingSalvages.remove(partition);
        });
    }

    /// Blocks for long, without holding up other replicas.
    void salvage(Salvage salvage, DamagedReplica source) throws IOException {
        RecoverySeed seed = salvage.seed();
        if (!hasStarted(seed)) {
            startAlone(
                    seed.salvage(storage.stores(), source, clock.wallMillis()), salvage.members());
        }
    }

    private boolean hasStarted(RecoverySeed seed) {
        PartitionId partition = seed.partition().id();
        return storage.hasLog(partition) || storage.wasRemoved(partition);
    }

    private synchronized void startAlone(PartitionStore store, List<Member> members) {
        PartitionId partition = store.partition();
        storage.createFrom(store, members, this::run).campaign();
        LOG.warn(
                "partition {}: replica created to replace a partition without a quorum", partition);
    }

    /// Starts an empty replica for its leader to add. Idempotent.
    ///
    /// @param range the key range, until a snapshot replaces it
    public synchronized void join(PartitionId partition, KeyRange range) {
        if (isHere(partition)) {
            return;
        }
        storage.create(PartitionState.initial(partition, Epoch.FIRST, range), List.of(), this::run);
        LOG.info("partition {}: replica created, waiting for its leader to add it", partition);
    }

    /// Like [#join], for a partition that [#isReturning].
    ///
    /// @param committed the result of a [#readIndex] that began after the replica was removed
    public synchronized void rejoin(PartitionId partition, KeyRange range, LogPosition committed) {
        if (isHere(partition)) {
            return;
        }
        storage.rejoin(PartitionState.initial(partition, Epoch.FIRST, range), committed, this::run);
        LOG.info("partition {}: replica rejoins on this node, from {}", partition, committed);
    }

    /// Whether the partition has no replica on this disk, but had one before.
    public boolean isReturning(PartitionId partition) {
        return !isHere(partition) && storage.wasRemoved(partition);
    }

    /// Runs a ReadIndex at the partition's leader. See [LeaderReadIndex#pass].
    public CompletableFuture<LogPosition> readIndex(NodeId leader, PartitionId partition) {
        return leaderReadIndex.pass(leader, partition);
    }

    private boolean isHere(PartitionId partition) {
        return running.containsKey(partition)
                || stopped.contains(partition)
                || storage.hasLog(partition);
    }

    private void run(PartitionStateMachine machine, ReplicatedLog log) {
        Replica replica =
                new Replica(
                        storage.self(),
                        machine,
                        log,
                        storage.faults(),
                        leaderReadIndex,
                        proposers::create);
        replica.restoreQuarantine();
        sweeps.watch(machine);
        running.put(machine.partition(), replica);
        stopped.remove(machine.partition());
        replica.onSplit(() -> onSplit(replica));
        replica.onIndexChange(() -> indexChangeListener.accept(replica));
        machine.onScrub(record -> scrubListener.accept(replica, record));
        replica.start();
        childAwaited.changed();
    }

    /// Called on the apply thread, so the work is handed to another thread.
    private void onSplit(Replica parent) {
        splitWork.applied(parent.partition());
        try {
            splits.execute(() -> finishSplits(parent));
        } catch (RejectedExecutionException e) {
            LOG.debug(
                    "the node is stopping; the split of {} will finish later", parent.partition());
        }
    }

    private synchronized void finishSplits(Replica parent) {
        if (running.get(parent.partition()) != parent) {
            return;
        }
        try {
            splitWork.finish(parent);
        } catch (RuntimeException e) {
            parent.fail(e);
        } finally {
            childAwaited.changed();
        }
    }

    /// Stops a replica and deletes its log, then its data. Idempotent. Pending split children are
    /// created first, and no parent may recreate this replica afterwards. A forked replica stays
    /// until the [Salvager] has saved its items.
    public synchronized void remove(PartitionId partition) {
        if (!storage.releases(partition)) {
            return;
        }
        storage.moveSteps().reached(Step.LEAVING, partition);
        Replica leaving = running.get(partition);
        if (leaving != null) {
            splitWork.finish(leaving);
        }
        running.remove(partition);
        sweeps.forget(partition);
        storage.delete(partition);
        stopped.remove(partition);
        LOG.info("partition {}: replica removed", partition);
        storage.moveSteps().reached(Step.LEFT, partition);
    }

    public @Nullable Replica get(PartitionId partition) {
        return running.get(partition);
    }

    /// Waits while a split is creating the replica here.
    ///
    /// @return whether this node holds the replica
    public CompletableFuture<Boolean> holds(PartitionId partition, long nanosMax) {
        return childAwaited
                .until(
                        () -> running.containsKey(partition) || !isBeingMade(partition),
                        nanosMax,
                        clock.timers())
                .thenApply(_ -> running.containsKey(partition));
    }

    private boolean isBeingMade(PartitionId child) {
        return running.values().stream()
                .flatMap(parent -> parent.state().pendingSplits().stream())
                .anyMatch(split -> split.child().equals(child));
    }

    /// The running replicas, ordered by partition id.
    public Collection<Replica> all() {
        return running.values();
    }

    /// Partitions that are on disk but could not be opened.
    public Set<PartitionId> stopped() {
        return Collections.unmodifiableSet(stopped);
    }

    /// The partitions that are stopped or quarantined.
    Set<PartitionId> damaged() {
        Set<PartitionId> damaged = new TreeSet<>(stopped);
        all().stream()
                .filter(each -> each.quarantine().isPresent())
                .forEach(each -> damaged.add(each.partition()));
        return damaged;
    }

    ReplicaStorage storage() {
        return storage;
    }

    /// Quarantines the replicas whose stores have found corruption by themselves. Does not block.
    public void quarantineDamaged() {
        sweeps.sweep(
                each -> storage.stores().isDamaged(each.partition()),
                each -> each.quarantine(new CorruptionException("its store has a corrupt file")));
    }
}
