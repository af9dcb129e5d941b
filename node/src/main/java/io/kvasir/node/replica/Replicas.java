package io.kvasir.node.replica;

import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.pacing.BackgroundPacer;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.transaction.TransactionId;
import io.kvasir.node.proposer.DiskAdmission;
import io.kvasir.node.proposer.ItemSizeCache;
import io.kvasir.node.proposer.Proposer;
import io.kvasir.node.proposer.ProposerClock;
import io.kvasir.node.proposer.ProposerMetrics;
import io.kvasir.node.replica.MoveSteps.Step;
import io.kvasir.node.store.Compactor;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.NodeStore;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.StoreClosedException;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.LogCorruptedException;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReplicatedLog;
import io.kvasir.replication.ReplicationServer;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The registry of this node's replicas. Lookups are concurrent; creation and removal are
/// serialized.
public final class Replicas {
    private static final Logger LOG = LoggerFactory.getLogger(Replicas.class);

    private final ReplicaId self;
    private final NodeStore stores;
    private final ReplicationServer server;
    private final SnapshotSource snapshots;
    private final MoveSteps moveSteps;
    private final LeaderReadIndex leaderReadIndex;
    private final FaultHandler faults;
    private final Executor proposers;
    private final Executor diskReads;
    private final ProposerClock clock;
    private final BackgroundPacer pacer;
    private final ProposerMetrics metrics;
    private final ItemSizeCache sizes = ItemSizeCache.forHeap();
    private final Supplier<Level> level;
    private final Executor splits;
    private final SplitWork splitWork;
    private final ConcurrentSkipListMap<PartitionId, Replica> running =
            new ConcurrentSkipListMap<>();
    private final Set<PartitionId> stopped = new ConcurrentSkipListSet<>();
    private final TokenSweeps tokenSweeps;
    private final TtlSweeps ttlSweeps;
    private final ChangeSweeps changeSweeps = new ChangeSweeps();
    private final StraySweeps straySweeps;
    private final BulkSweeps bulkSweeps;
    private final CountSweeps countSweeps;
    private final ConditionWaiters childAwaited = new ConditionWaiters();
    private volatile Consumer<Replica> indexChangeListener = _ -> {};
    private volatile BiConsumer<RecoverySeed, List<Member>> salvager = (_, _) -> {};
    private volatile DiskAdmission disk = DiskAdmission.NONE;
    private volatile BiConsumer<Replica, Bytes> scrubListener = (_, _) -> {};

    /// @param self this node with its current storage id
    /// @param proposers runs the proposers, which rarely block on disk I/O
    /// @param diskReads loads the records that writes need into the cache
    /// @param level the cluster feature version, which limits the formats stored
    /// @param splits a single thread that finishes splits and blocks on disk I/O
    /// @param expiry runs TTL sweeps, which block on disk I/O
    public Replicas(
            ReplicaId self,
            NodeStore stores,
            ReplicationServer server,
            SnapshotSource snapshots,
            LeaderReadIndex leaderReadIndex,
            FaultHandler faults,
            Executor proposers,
            Executor diskReads,
            ProposerClock clock,
            ProposerMetrics metrics,
            Supplier<Level> level,
            Executor splits,
            Executor expiry,
            SplitSteps splitSteps,
            MoveSteps moveSteps) {
        this.self = self;
        this.stores = stores;
        this.server = server;
        this.snapshots = new ObservedSnapshotSource(snapshots, moveSteps);
        this.moveSteps = moveSteps;
        this.leaderReadIndex = leaderReadIndex;
        this.faults = faults;
        this.proposers = proposers;
        this.diskReads = diskReads;
        this.clock = clock;
        this.metrics = metrics;
        this.level = level;
        this.splits = splits;
        this.pacer = new BackgroundPacer(clock.nanos(), clock.timers());
        this.tokenSweeps = new TokenSweeps(clock.nanos(), pacer);
        this.straySweeps = new StraySweeps(pacer);
        this.bulkSweeps = new BulkSweeps(pacer);
        this.ttlSweeps = new TtlSweeps(expiry, pacer);
        this.countSweeps =
                new CountSweeps(() -> level.get().has(Level.TABLE_COUNTS), clock.nanos(), pacer);
        this.splitWork =
                new SplitWork(self, stores, server, this.snapshots, faults, splitSteps, this::run);
    }

    /// Sets the listener called on the apply thread when a replica has changes for global indexes.
    public void onIndexChanges(Consumer<Replica> listener) {
        indexChangeListener = listener;
    }

    /// Makes the replicas that start from now on reject writes that their disks have no space for.
    public void admitBy(DiskAdmission admission) {
        disk = admission;
    }

    /// Sets the listener called on the apply thread just before a scrub record is stored.
    public void onScrub(BiConsumer<Replica, Bytes> listener) {
        scrubListener = listener;
    }

    void salvageBy(BiConsumer<RecoverySeed, List<Member>> worker) {
        salvager = worker;
    }

    /// Opens the replicas on disk. What remains of one that has lost its log or its store is left
    /// untouched. Splits interrupted by a crash are finished before this returns.
    public synchronized void openStored() {
        TreeSet<PartitionId> logs = new TreeSet<>();
        for (GroupId group : server.stored()) {
            logs.add(new PartitionId(group.value()));
        }
        for (PartitionId partition : stores.partitions()) {
            boolean hasLog = logs.remove(partition);
            if (!hasLog && isLeftover(partition)) {
                LOG.info("partition {} has no log here: its store is dropped", partition);
                stores.drop(partition);
            } else if (!hasLog) {
                LOG.warn("partition {} has no log here: its store is kept", partition);
                stopped.add(partition);
            } else if (!open(partition)) {
                stopped.add(partition);
            }
        }
        for (PartitionId lost : logs) {
            LOG.error("partition {} has a log but no store here: it is not served", lost);
            stopped.add(lost);
        }
        for (Replica replica : List.copyOf(running.values())) {
            splitWork.finish(replica);
        }
        quarantineDamaged();
    }

    /// A store is created before its log and dropped after it. Whether a seeded one is left over
    /// shows only when its split or recovery is repeated.
    private boolean isLeftover(PartitionId partition) {
        try {
            PartitionState state =
                    server.wasRemoved(group(partition))
                            ? null
                            : PartitionStateMachine.load(stores.open(partition));
            return state == null || !state.partition().equals(partition) || state.hybridTime() == 0;
        } catch (CorruptionException e) {
            return false;
        }
    }

    private boolean open(PartitionId partition) {
        try {
            PartitionStateMachine machine =
                    PartitionStateMachine.open(stores.open(partition), snapshots, faults);
            if (machine == null) {
                LOG.error("the store of partition {} has no state: it is not served", partition);
                return false;
            }
            if (machine.durablePosition().index() == 0 && server.wasRemoved(group(partition))) {
                // It has acknowledged nothing, and an older build may have started it without a
                // tombstone.
                LOG.info("partition {} is still empty and will rejoin its group", partition);
                server.remove(group(partition));
                stores.drop(partition);
                return true;
            }
            if (stores.isDamaged(partition)) {
                DamagedReplica.requireAppliable(machine.store(), machine.state());
            }
            run(machine, server.open(group(partition), machine));
            return true;
        } catch (CorruptionException | LogCorruptedException e) {
            LOG.error("partition {} is damaged and is not started", partition, e);
            return false;
        }
    }

    /// The cluster feature version, which limits the formats stored.
    public Level level() {
        return level.get();
    }

    /// The pacer of all background work on this node.
    public BackgroundPacer pacer() {
        return pacer;
    }

    /// The number of additional replicas that fit in this node's memory.
    public int replicaCapacity() {
        return server.replicaCapacity();
    }

    /// Prepares the stores of replicas that are about to start, in one batch.
    public synchronized void prepare(Collection<PartitionId> partitions) {
        stores.prepare(partitions.stream().filter(each -> !isHere(each)).toList());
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
                create(
                        PartitionState.asFormed(partition, epoch, range),
                        machine -> server.create(group(partition), initialMembers, machine));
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
            salvager.accept(seed, members);
        } else {
            startAlone(seed.write(stores, this::get, clock.wallMillis().getAsLong()), members);
        }
    }

    /// Blocks for long, without holding up other replicas.
    void salvage(RecoverySeed seed, List<Member> members, DamagedReplica source)
            throws IOException {
        if (!hasStarted(seed)) {
            startAlone(seed.salvage(stores, source, clock.wallMillis()), members);
        }
    }

    private boolean hasStarted(RecoverySeed seed) {
        GroupId group = group(seed.partition().id());
        return server.isStored(group) || server.wasRemoved(group);
    }

    private synchronized void startAlone(PartitionStore store, List<Member> members) {
        PartitionId partition = store.partition();
        PartitionStateMachine machine =
                Objects.requireNonNull(PartitionStateMachine.open(store, snapshots, faults));
        ReplicatedLog log = server.create(group(partition), members, machine);
        run(machine, log);
        log.campaign();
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
        create(
                PartitionState.initial(partition, Epoch.FIRST, range),
                machine -> server.create(group(partition), List.of(), machine));
        LOG.info("partition {}: replica created, waiting for its leader to add it", partition);
    }

    /// Like [#join], for a partition that [#isReturning].
    ///
    /// @param committed the result of a [#readIndex] that began after the replica was removed
    public synchronized void rejoin(PartitionId partition, KeyRange range, LogPosition committed) {
        if (isHere(partition)) {
            return;
        }
        create(
                PartitionState.initial(partition, Epoch.FIRST, range),
                machine -> server.rejoin(group(partition), committed, machine));
        LOG.info("partition {}: replica rejoins on this node, from {}", partition, committed);
    }

    /// Whether the partition has no replica on this disk, but had one before.
    public boolean isReturning(PartitionId partition) {
        return !isHere(partition) && server.wasRemoved(group(partition));
    }

    /// Runs a ReadIndex at the partition's leader. See [LeaderReadIndex#pass].
    public CompletableFuture<LogPosition> readIndex(NodeId leader, PartitionId partition) {
        return leaderReadIndex.pass(leader, partition);
    }

    private ReplicatedLog create(
            PartitionState state, Function<PartitionStateMachine, ReplicatedLog> start) {
        PartitionId partition = state.partition();
        stores.drop(partition);
        PartitionStateMachine machine =
                PartitionStateMachine.create(stores.create(partition), state, snapshots, faults);
        moveSteps.reached(Step.STORED, partition);
        ReplicatedLog log = start.apply(machine);
        run(machine, log);
        moveSteps.reached(Step.JOINED, partition);
        return log;
    }

    private boolean isHere(PartitionId partition) {
        return running.containsKey(partition)
                || stopped.contains(partition)
                || server.isStored(group(partition));
    }

    private void run(PartitionStateMachine machine, ReplicatedLog log) {
        Replica replica =
                new Replica(
                        self,
                        machine,
                        log,
                        faults,
                        leaderReadIndex,
                        (its, partition) ->
                                new Proposer(
                                        its, partition, proposers, diskReads, clock, metrics, level,
                                        sizes));
        replica.proposer().admitBy(disk);
        tokenSweeps.watch(machine);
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
    /// created first, and no parent may recreate this replica afterwards.
    public synchronized void remove(PartitionId partition) {
        moveSteps.reached(Step.LEAVING, partition);
        Replica leaving = running.get(partition);
        if (leaving != null) {
            splitWork.finish(leaving);
        }
        running.remove(partition);
        tokenSweeps.forget(partition);
        changeSweeps.forget(partition);
        straySweeps.forget(partition);
        bulkSweeps.forget(partition);
        ttlSweeps.forget(partition);
        server.remove(group(partition));
        moveSteps.reached(Step.UNLOGGED, partition);
        stores.drop(partition);
        stopped.remove(partition);
        LOG.info("partition {}: replica removed", partition);
        moveSteps.reached(Step.LEFT, partition);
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

    /// Quarantines the replicas whose stores have found corruption by themselves. Does not block.
    public void quarantineDamaged() {
        sweep(
                each -> stores.isDamaged(each.partition()),
                each -> each.quarantine(new CorruptionException("its store has a corrupt file")));
    }

    /// Transactions of this partition that the last sweep found to be unfinished.
    public List<TransactionId> unfinished(PartitionId partition) {
        return tokenSweeps.unfinished(partition);
    }

    /// Samples each replica's load; called about once a second.
    public void sampleLoad(long nowNanos) {
        for (Replica replica : running.values()) {
            replica.load().sample(nowNanos, replica.leadership().ready());
        }
    }

    /// Deletes the tokens that are due, and finds abandoned transactions. Blocks on disk I/O.
    public void sweepTokens() {
        sweep(_ -> true, tokenSweeps::sweep);
    }

    /// Starts each leader's TTL sweep. Does not block.
    public void sweepExpired() {
        sweep(
                replica -> replica.leadership().ready(),
                replica -> ttlSweeps.sweep(replica, clock.ttlSeconds().getAsLong()));
    }

    /// Starts a leader's TTL backfill ahead of the next sweep. Does not block.
    ///
    /// @return whether this call has completed the backfill
    public CompletableFuture<Boolean> backfillTtl(Replica leader) {
        return ttlSweeps.backfill(leader, clock.ttlSeconds().getAsLong());
    }

    /// Runs each leader's local index backfill and count sweep. Blocks on disk I/O;
    /// single-threaded.
    public void sweepCounts() {
        sweep(
                replica -> replica.leadership().ready(),
                replica -> LocalIndexBackfill.sweep(replica, pacer));
        countSweeps.retain(running.keySet());
        sweep(replica -> replica.leadership().ready(), countSweeps::sweep);
    }

    /// Deletes split leftovers from stores that need no compaction.
    public void sweepStrays() {
        sweepStrays(Compactor.NONE);
    }

    /// Deletes split leftovers, in turns. Blocks on disk I/O, for minutes after a large split.
    public void sweepStrays(Compactor compactor) {
        boolean[] more = {true};
        while (more[0]) {
            more[0] = false;
            sweep(_ -> true, replica -> more[0] |= straySweeps.step(replica, compactor));
        }
    }

    /// Deletes obsolete rules and tombstones, and ends the retention of changes. Blocks on disk
    /// I/O.
    public void sweepRetention() {
        if (level().has(Level.PRUNED_TABLES)) {
            sweep(replica -> replica.leadership().ready(), ForeignTableSweeps::sweep);
        }
        // Use the conservative TTL clock: changes trimmed by a fast clock cannot be restored.
        long nowMs = TimeUnit.SECONDS.toMillis(clock.ttlSeconds().getAsLong());
        sweep(
                replica -> replica.leadership().ready(),
                replica -> RetentionTrims.sweep(replica, nowMs));
        sweep(replica -> replica.leadership().ready(), bulkSweeps::sweep);
    }

    /// Deletes the change records that nothing retains. Blocks on disk I/O; single-threaded.
    public void sweepChanges() {
        sweep(replica -> true, changeSweeps::sweep);
    }

    /// The number of items that this node has deleted by TTL.
    public long expiredItems() {
        return ttlSweeps.deleted();
    }

    /// Runs work on replicas that may be removed meanwhile, or turn out to be corrupt.
    public void sweep(Predicate<Replica> isConcerned, Consumer<Replica> work) {
        for (Replica replica : running.values()) {
            if (isConcerned.test(replica)) {
                try {
                    work.accept(replica);
                } catch (StoreClosedException e) {
                    LOG.debug("partition {} was removed during a sweep", replica.partition());
                } catch (CorruptionException e) {
                    replica.quarantine(e);
                }
            }
        }
    }

    private static GroupId group(PartitionId partition) {
        return new GroupId(partition.value());
    }
}
