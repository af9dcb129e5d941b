package io.kvasir.routing.transaction.run;

import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ListLocksResponse;
import io.kvasir.proto.internal.v1.Lock;
import io.kvasir.proto.internal.v1.TransactionId;
import io.kvasir.routing.execute.Execution;
import io.kvasir.routing.execute.KeyRead;
import io.kvasir.routing.execute.ReadOutcome;
import io.kvasir.routing.execute.call.LockSettler;
import io.kvasir.routing.execute.step.TransactionSteps;
import io.kvasir.routing.request.TransactionOutcome;
import io.kvasir.routing.retry.Backoff;
import io.kvasir.routing.transaction.SnapshotReads;
import io.kvasir.routing.transaction.SnapshotReads.Snapshot;
import io.kvasir.routing.transaction.Transaction;
import io.kvasir.routing.transaction.TransactionCoordinator;
import io.kvasir.routing.transaction.TransactionRecovery;
import io.kvasir.routing.transaction.TransactionRecovery.Recovery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The routing core's transaction service.
public final class Transactions implements LockSettler {
    private static final Logger LOG = LoggerFactory.getLogger(Transactions.class);
    private static final Duration SWEEP_DEADLINE = Duration.ofSeconds(30);

    /// A hung node must not delay the recovery of other nodes' locks. The next sweep retries it.
    private static final Duration LISTING_DEADLINE = Duration.ofSeconds(2);

    private static final Duration RECOVERY_DEADLINE = Duration.ofSeconds(1);

    private final Execution execution;
    private final TransactionSteps steps;
    private final TransactionCoordinator coordinator;
    private final ProtocolRunner runner;
    private final AtomicBoolean sweeping = new AtomicBoolean();

    public Transactions(Execution execution, Backoff backoff, RandomGenerator random) {
        this.execution = execution;
        this.steps = new TransactionSteps(execution);
        this.coordinator = new TransactionCoordinator(steps::areTogether, random);
        this.runner = new ProtocolRunner(execution, steps, backoff, random);
    }

    public CompletableFuture<TransactionOutcome> write(Transaction transaction, Deadline deadline) {
        return runner.run(coordinator.write(transaction), deadline);
    }

    /// @return one outcome for each read, in order; fails with TRANSACTION_CONFLICT under
    ///   contention
    public CompletableFuture<List<ReadOutcome.Done>> read(List<KeyRead> keys, Deadline deadline) {
        return runner.run(SnapshotReads.read(keys), deadline)
                .thenApply(snapshot ->
                        switch (snapshot) {
                            case Snapshot.Taken taken -> taken.items();
                            case Snapshot.Failed failed -> throw failed.failure().toException();
                        });
    }

    @Override
    public CompletableFuture<Settlement> settle(List<Lock> locks, Deadline deadline) {
        CompletableFuture<Settlement> all =
                CompletableFuture.completedFuture(Settlement.HIDE_NOTHING);
        for (Lock lock : locks) {
            all = all.thenCompose(before -> settle(lock, before, deadline));
        }
        return all;
    }

    /// @param before the result for the locks that precede this one
    private CompletableFuture<Settlement> settle(Lock lock, Settlement before, Deadline deadline) {
        return before == Settlement.NOT_KNOWN
                ? CompletableFuture.completedFuture(before)
                : runner.run(TransactionRecovery.settle(lock.getTransaction(), key(lock)), deadline)
                        .thenApply(one -> one == Settlement.HIDE_NOTHING ? before : one);
    }

    /// Recovers transactions whose coordinators left locks or records behind. Does constant work if
    /// there are none, and never blocks.
    public void sweep() {
        if (!sweeping.compareAndSet(false, true)) {
            return;
        }
        Deadline deadline = execution.network().deadline(SWEEP_DEADLINE);
        var unused =
                CompletableFuture.completedFuture(execution.network().deadline(LISTING_DEADLINE))
                        .thenCompose(listing ->
                                execution.locksOlderThan(
                                        TransactionRecovery.ABANDONED_AFTER, listing))
                        .thenCompose(left -> end(left, deadline))
                        .whenComplete((ended, bug) -> {
                            sweeping.set(false);
                            if (bug != null) {
                                LOG.warn(
                                        "A sweep of transaction locks failed; the next one tries again",
                                        bug);
                            }
                        });
    }

    /// Recovers one transaction after another, each with its own short timeout, so that an
    /// unreachable record does not delay the others. Locks come first, because they block clients.
    private CompletableFuture<Void> end(List<ListLocksResponse> left, Deadline deadline) {
        Map<TransactionId, Optional<Bytes>> locked = new LinkedHashMap<>();
        left.stream()
                .flatMap(of -> of.getLocksList().stream())
                .forEach(lock -> locked.putIfAbsent(lock.getTransaction(), Optional.of(key(lock))));
        left.stream()
                .flatMap(of -> of.getUnfinishedList().stream())
                .forEach(id -> locked.putIfAbsent(id, Optional.empty()));
        List<Bytes> silent = new ArrayList<>();
        CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
        for (var each : locked.entrySet()) {
            all =
                    all.thenCompose(
                            before -> recover(each.getKey(), each.getValue(), silent, deadline));
        }
        return all;
    }

    /// @param silent home keys whose partitions are skipped for the rest of this sweep
    private CompletableFuture<Void> recover(
            TransactionId id, Optional<Bytes> locked, List<Bytes> silent, Deadline deadline) {
        if (deadline.isExpired()
                || silent.stream().anyMatch(other -> steps.areTogether(List.of(other, home(id))))) {
            return CompletableFuture.completedFuture(null);
        }
        Deadline own = deadline.minimum(execution.network().deadline(RECOVERY_DEADLINE));
        return runner.run(TransactionRecovery.recover(id, locked), own)
                .thenAccept(recovery -> {
                    if (locked.isPresent()
                            ? recovery == Recovery.RECORD_SILENT
                            : recovery != Recovery.ENDED) {
                        silent.add(home(id));
                    }
                });
    }

    private static Bytes home(TransactionId id) {
        return ItemCodec.fromWire(id.getHome());
    }

    private static Bytes key(Lock lock) {
        return ItemCodec.fromWire(lock.getKey());
    }
}
