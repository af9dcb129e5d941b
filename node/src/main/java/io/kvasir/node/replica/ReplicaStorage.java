package io.kvasir.node.replica;

import io.kvasir.model.Invariant;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.replica.MoveSteps.Step;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.NodeStore;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.replication.Fork;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.LogCorruptedException;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReplicatedLog;
import io.kvasir.replication.ReplicationServer;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The stores and Raft logs of the replicas on one disk. A store is created before its log and
/// dropped after it. [Replicas] serializes all changes.
public final class ReplicaStorage {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaStorage.class);

    private final ReplicaId self;
    private final NodeStore stores;
    private final ReplicationServer server;
    private final SnapshotSource snapshots;
    private final FaultHandler faults;
    private final MoveSteps moveSteps;

    /// A callback that starts a replica on an open store and log.
    interface Runner {
        void run(PartitionStateMachine machine, ReplicatedLog log);
    }

    /// @param self this node with its current storage id
    public ReplicaStorage(
            ReplicaId self,
            NodeStore stores,
            ReplicationServer server,
            SnapshotSource snapshots,
            FaultHandler faults,
            MoveSteps moveSteps) {
        this.self = self;
        this.stores = stores;
        this.server = server;
        this.snapshots = new ObservedSnapshotSource(snapshots, moveSteps);
        this.faults = faults;
        this.moveSteps = moveSteps;
    }

    /// Opens the stored replicas, and drops the leftovers of interrupted creations and removals.
    ///
    /// @param stopped receives the partitions that cannot be opened, whose files are kept
    void openAll(Runner runner, Consumer<PartitionId> stopped) {
        TreeSet<PartitionId> logs = new TreeSet<>();
        for (GroupId group : server.stored()) {
            logs.add(new PartitionId(group.value()));
        }
        for (PartitionId partition : stores.partitions()) {
            boolean hasLog = logs.remove(partition);
            if (!hasLog && isLeftover(partition)) {
                LOG.info("partition {} has no log here: its store is dropped", partition);
                dropLeftover(partition);
            } else if (!hasLog) {
                LOG.warn("partition {} has no log here: its store is kept", partition);
                stopped.accept(partition);
            } else if (!open(partition, runner)) {
                stopped.accept(partition);
            }
        }
        for (PartitionId lost : logs) {
            LOG.error("partition {} has a log but no store here: it is not served", lost);
            stopped.accept(lost);
        }
    }

    /// Whether a store without a log is left over from an interrupted creation or removal. A store
    /// that a split or a recovery has seeded is kept: it looks like that of a replica that has lost
    /// its log, and the difference shows only when that split or recovery is repeated.
    private boolean isLeftover(PartitionId partition) {
        try {
            PartitionState state =
                    wasRemoved(partition)
                            ? null
                            : PartitionStateMachine.load(stores.open(partition));
            return state == null || !state.partition().equals(partition) || state.hybridTime() == 0;
        } catch (CorruptionException e) {
            return false;
        }
    }

    private boolean open(PartitionId partition, Runner runner) {
        try {
            PartitionStateMachine machine =
                    PartitionStateMachine.open(stores.open(partition), snapshots, faults);
            if (machine == null) {
                LOG.error("the store of partition {} has no state: it is not served", partition);
                return false;
            }
            if (machine.durablePosition().index() == 0 && wasRemoved(partition)) {
                // Drop this empty replica of a partition that was on this disk before, so that it
                // joins again. An older build may have started it without the tombstone of its
                // predecessor. Nothing is lost, because it has acknowledged no entry.
                LOG.info("partition {} is still empty and will rejoin its group", partition);
                server.remove(group(partition));
                stores.drop(partition);
                return true;
            }
            if (stores.isDamaged(partition)) {
                DamagedReplica.requireAppliable(machine.store(), machine.state());
            }
            runner.run(machine, server.open(group(partition), machine));
            return true;
        } catch (CorruptionException | LogCorruptedException e) {
            LOG.error("partition {} is damaged and is not started", partition, e);
            return false;
        }
    }

    /// Creates an empty replica in place of any leftover store.
    ///
    /// @param members empty for a replica that its leader will add
    ReplicatedLog create(PartitionState state, List<Member> members, Runner runner) {
        return replace(state, machine -> createLog(machine, members), runner);
    }

    /// Creates an empty replica of a partition that [#wasRemoved].
    void rejoin(PartitionState state, LogPosition committed, Runner runner) {
        replace(
                state,
                machine -> server.rejoin(group(state.partition()), committed, machine),
                runner);
    }

    private ReplicatedLog replace(
            PartitionState state,
            Function<PartitionStateMachine, ReplicatedLog> start,
            Runner runner) {
        PartitionId partition = state.partition();
        dropLeftover(partition);
        PartitionStateMachine machine = createStore(state);
        moveSteps.reached(Step.STORED, partition);
        ReplicatedLog log = start.apply(machine);
        runner.run(machine, log);
        moveSteps.reached(Step.JOINED, partition);
        return log;
    }

    /// Creates an empty replica of a split's child, which must have no store.
    void createChild(PartitionState state, Runner runner) {
        PartitionStateMachine machine = createStore(state);
        runner.run(machine, createLog(machine, List.of()));
    }

    /// Creates the log of a store that a split or a recovery has seeded.
    ReplicatedLog createFrom(PartitionStore seeded, List<Member> members, Runner runner) {
        PartitionStateMachine machine = PartitionStateMachine.open(seeded, snapshots, faults);
        if (machine == null) {
            throw new IllegalStateException(
                    "the seeded store of partition " + seeded.partition() + " has no state");
        }
        ReplicatedLog log = server.create(group(seeded.partition()), members, machine);
        runner.run(machine, log);
        return log;
    }

    private PartitionStateMachine createStore(PartitionState state) {
        return PartitionStateMachine.create(
                stores.create(state.partition()), state, snapshots, faults);
    }

    private ReplicatedLog createLog(PartitionStateMachine machine, List<Member> members) {
        return server.create(group(machine.partition()), members, machine);
    }

    /// Drops the store of a replica whose creation or removal was interrupted, if there is one.
    void dropLeftover(PartitionId partition) {
        if (hasLog(partition)) {
            throw Invariant.LEFTOVER_STORE.violated("partition " + partition + " has a log here");
        }
        stores.drop(partition);
    }

    /// Deletes a replica's log, then its store. Idempotent.
    void delete(PartitionId partition) {
        server.remove(group(partition));
        moveSteps.reached(Step.UNLOGGED, partition);
        stores.drop(partition);
    }

    boolean hasLog(PartitionId partition) {
        return server.isStored(group(partition));
    }

    /// Whether a replica of the partition has been removed from this disk.
    boolean wasRemoved(PartitionId partition) {
        return server.wasRemoved(group(partition));
    }

    Fork fork(PartitionId partition) {
        return server.fork(group(partition));
    }

    boolean releases(PartitionId partition) {
        return server.releases(group(partition));
    }

    void forkSaved(PartitionId partition) {
        server.forkSaved(group(partition));
    }

    int replicaCapacity() {
        return server.replicaCapacity();
    }

    ReplicaId self() {
        return self;
    }

    NodeStore stores() {
        return stores;
    }

    FaultHandler faults() {
        return faults;
    }

    MoveSteps moveSteps() {
        return moveSteps;
    }

    private static GroupId group(PartitionId partition) {
        return new GroupId(partition.value());
    }
}
