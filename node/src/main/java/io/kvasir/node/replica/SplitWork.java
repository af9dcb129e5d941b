package io.kvasir.node.replica;

import io.kvasir.model.Safeguard;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.SplitManifest;
import io.kvasir.node.partition.SplitManifest.Phase;
import io.kvasir.node.partition.format.KeyRanges;
import io.kvasir.node.partition.maintenance.StrayEntries;
import io.kvasir.node.partition.split.Splits;
import io.kvasir.node.replica.SplitSteps.Step;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.NodeStore;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReplicatedLog;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The procedure that creates the child replicas of committed splits. It can restart from the disk
/// state after any step, because of this order:
///
/// 1. The parent's store has the manifest and the child's keys.
/// 2. The child's store is created from them and made durable.
/// 3. The child's group starts, with its log continuing from the split's position.
/// 4. The manifest durably records completion, and the parent deletes the keys.
///
/// Called by one thread at a time.
final class SplitWork {
    private static final Logger LOG = LoggerFactory.getLogger(SplitWork.class);

    private final ReplicaStorage storage;
    private final NodeStore stores;
    private final SplitSteps steps;
    private final ReplicaStorage.Runner runner;

    SplitWork(ReplicaStorage storage, SplitSteps steps, ReplicaStorage.Runner runner) {
        this.storage = storage;
        this.stores = storage.stores();
        this.steps = steps;
        this.runner = runner;
    }

    /// Signals that the parent has applied a split or installed a snapshot that contains one.
    void applied(PartitionId parent) {
        steps.reached(Step.APPLIED, parent);
    }

    /// Finishes a replica's pending splits, as far as its store is readable. Blocks on disk I/O.
    void finish(Replica parent) {
        for (SplitManifest split : parent.state().pendingSplits()) {
            try {
                make(parent, split);
                clear(parent, split);
            } catch (CorruptionException e) {
                // The split stays pending, because the parent may have the last copy of the child's
                // keys.
                parent.quarantine(e);
                if (!storage.hasLog(split.child())) {
                    storage.dropLeftover(split.child());
                }
                return;
            }
        }
    }

    private void make(Replica parent, SplitManifest split) {
        PartitionId child = split.child();
        if (storage.hasLog(child)) {
            LOG.info("partition {}: replica created by a split of {}", child, parent.partition());
            return;
        }
        if (!split.hasPeer(storage.self())) {
            LOG.info("{} was split off {} before this replica joined", child, parent.partition());
            return;
        }
        // A store without a log is the leftover of an interrupted attempt.
        storage.dropLeftover(child);
        if (storage.wasRemoved(child)) {
            // The child was removed from this node, and a new parent replica is replaying its log.
            // If the child returns, it does so by its own assignment.
            LOG.info(
                    "{}, split off {}, was already removed from this node",
                    child,
                    parent.partition());
            return;
        }
        if (split.phase() != Phase.SEED || !seed(parent, split)) {
            join(split);
        }
        steps.reached(Step.FOUNDED, parent.partition());
    }

    /// @return false if a snapshot has replaced the parent's store meanwhile
    private boolean seed(Replica parent, SplitManifest split) {
        long begun = System.nanoTime();
        PartitionStore store = stores.copy(parent.partition(), split.child());
        steps.reached(Step.COPIED, parent.partition());
        PartitionState copied = PartitionStateMachine.load(store);
        SplitManifest found = copied == null ? null : copied.splits().get(split.child());
        if (copied == null || found == null || found.phase() != Phase.SEED) {
            storage.dropLeftover(split.child());
            return false;
        }
        if (Safeguard.CHILD_SEED.isOff()) {
            store.write(Splits.removal(found.range()));
        }
        // The child of an outvoted replica may have the wrong items. Its mark precedes its state,
        // so
        // no crash leaves it seeded and unmarked.
        boolean isOutvoted = QuarantineMark.isIn(store, parent.partition(), storage.self());
        if (isOutvoted) {
            store.write(List.of(QuarantineMark.of(split.child(), storage.self())));
        }
        store.write(Splits.seed(copied, found));
        store.flush().join();
        // The child's store shares all of the parent's files. Drop those outside its range now, or
        // it would stay as large as the parent until compactions have rewritten them.
        KeyRanges.beyond(found.range()).forEach(each -> store.reclaim(Splits.items(each)));
        StrayEntries.ofForeignTables(found.range()).forEach(store::reclaim);
        steps.reached(Step.SEEDED, parent.partition());
        found(store, found.peers(), parent.leadership().ready() && !isOutvoted);
        LOG.info(
                "{} is split off {} at {}, in {} ms",
                split.child(),
                parent.partition(),
                GlobalKey.shown(split.range().start()),
                (System.nanoTime() - begun) / 1_000_000);
        return true;
    }

    private void found(PartitionStore store, List<Member> peers, boolean leads) {
        ReplicatedLog log = storage.createFrom(store, peers, runner);
        // The parent's leader also leads the child, which avoids an election timeout.
        if (leads) {
            log.campaign();
        }
    }

    private void join(SplitManifest split) {
        storage.createChild(
                PartitionState.initial(split.child(), Epoch.FIRST, split.range()), runner);
        LOG.info("{} was split off without this replica, which will get a snapshot", split.child());
    }

    /// The child must never be created twice, so this is durable before the child can be removed.
    private void clear(Replica parent, SplitManifest split) {
        parent.endSplit(split);
        parent.store().flush().join();
        parent.reclaim(split);
        steps.reached(Step.CLEARED, parent.partition());
    }
}
