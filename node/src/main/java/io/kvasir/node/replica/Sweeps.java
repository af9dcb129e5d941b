package io.kvasir.node.replica;

import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.pacing.BackgroundPacer;
import io.kvasir.node.partition.bulk.Tombstones;
import io.kvasir.node.partition.bulk.UpdateMarks;
import io.kvasir.node.partition.transaction.TransactionId;
import io.kvasir.node.proposer.ProposerClock;
import io.kvasir.node.store.Compactor;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreClosedException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The periodic maintenance of a node's replicas: tokens, TTL, counts, retention and the leftovers
/// of splits. The caller supplies the schedule.
public final class Sweeps {
    private static final Logger LOG = LoggerFactory.getLogger(Sweeps.class);

    private final Map<PartitionId, Replica> running;
    private final ProposerClock clock;
    private final BackgroundPacer pacer;
    private final TokenSweeps tokenSweeps;
    private final TtlSweeps ttlSweeps;
    private final ChangeSweeps changeSweeps = new ChangeSweeps();
    private final StraySweeps straySweeps;
    private final List<BulkSweeps> bulkSweeps;
    private final CountSweeps countSweeps;

    /// @param running a live view of the running replicas
    /// @param expiry runs TTL sweeps, which block on disk I/O
    Sweeps(
            Map<PartitionId, Replica> running,
            ProposerClock clock,
            BackgroundPacer pacer,
            Executor expiry) {
        this.running = running;
        this.clock = clock;
        this.pacer = pacer;
        this.tokenSweeps = new TokenSweeps(clock.nanos(), pacer);
        this.straySweeps = new StraySweeps(pacer);
        this.bulkSweeps =
                List.of(
                        new BulkSweeps(Space.TOMBSTONE, Tombstones::isObsolete, pacer),
                        new BulkSweeps(Space.UPDATE_MARK, UpdateMarks::isObsolete, pacer));
        this.ttlSweeps = new TtlSweeps(expiry, pacer);
        this.countSweeps = new CountSweeps(clock.nanos(), pacer);
    }

    /// Starts tracking a replica that is about to run.
    void watch(PartitionStateMachine machine) {
        tokenSweeps.watch(machine);
    }

    void forget(PartitionId partition) {
        tokenSweeps.forget(partition);
        changeSweeps.forget(partition);
        straySweeps.forget(partition);
        bulkSweeps.forEach(each -> each.forget(partition));
        ttlSweeps.forget(partition);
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

    /// Deletes obsolete rules, tombstones and marks, and ends the retention of changes. Blocks on
    /// disk I/O.
    public void sweepRetention() {

        sweep(replica -> replica.leadership().ready(), ForeignTableSweeps::sweep);
        // Use the conservative TTL clock: changes trimmed by a fast clock cannot be restored.
        long nowMs = TimeUnit.SECONDS.toMillis(clock.ttlSeconds().getAsLong());
        sweep(
                replica -> replica.leadership().ready(),
                replica -> RetentionTrims.sweep(replica, nowMs));
        bulkSweeps.forEach(each -> sweep(replica -> replica.leadership().ready(), each::sweep));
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
}
