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
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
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
    private final ExecutorService threads;
    private final AtomicBoolean sweeping = new AtomicBoolean();

    public Transactions(
            Execution execution, Backoff backoff, ExecutorService threads, RandomGenerator random) {
        this.execution = execution;
        this.threads = threads;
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
        return CompletableFuture.supplyAsync(
                () -> {
                    Settlement all = Settlement.HIDE_NOTHING;
                    for (Lock lock : locks) {
                        Settlement one =
                                runner.run(
                                                TransactionRecovery.settle(
                                                        lock.getTransaction(), key(lock)),
                                                deadline)
                                        .join();
                        if (one == Settlement.NOT_KNOWN) {
                            return one;
                        }
                        all = one == Settlement.CARRIED_OUT ? one : all;
                    }
                    return all;
                },
                threads);
    }

    /// Recovers transactions whose coordinators left locks or records behind. Does constant work if
    /// there are none.
    public void sweep() {
        if (sweeping.compareAndSet(false, true)) {
            threads.execute(() -> {
                try {
                    Deadline deadline =
                            Deadline.after(SWEEP_DEADLINE.toMillis(), TimeUnit.MILLISECONDS);
                    end(
                            execution
                                    .locksOlderThan(
                                            TransactionRecovery.ABANDONED_AFTER,
                                            Deadline.after(
                                                    LISTING_DEADLINE.toMillis(),
                                                    TimeUnit.MILLISECONDS))
                                    .join(),
                            deadline);
                } catch (RuntimeException e) {
                    LOG.warn(
                            "A sweep of transaction locks failed; the next one tries" + " again",
                            e);
                } finally {
                    sweeping.set(false);
                }
            });
        }
    }

    /// Recovers each transaction with its own short timeout, so that an unreachable record does not
    /// delay the others. Locks come first, because they block clients.
    private void end(List<ListLocksResponse> left, Deadline deadline) {
        Set<TransactionId> seen = new HashSet<>();
        List<Bytes> silent = new ArrayList<>();
        for (ListLocksResponse of : left) {
            for (Lock lock : of.getLocksList()) {
                TransactionId id = lock.getTransaction();
                if (seen.add(id)
                        && recover(id, Optional.of(key(lock)), silent, deadline)
                                == Recovery.RECORD_SILENT) {
                    silent.add(home(id));
                }
            }
        }
        for (ListLocksResponse of : left) {
            for (TransactionId id : of.getUnfinishedList()) {
                if (seen.add(id)
                        && recover(id, Optional.empty(), silent, deadline) != Recovery.ENDED) {
                    silent.add(home(id));
                }
            }
        }
    }

    /// @param silent home keys whose partitions are skipped for the rest of this sweep
    private Recovery recover(
            TransactionId id, Optional<Bytes> locked, List<Bytes> silent, Deadline deadline) {
        if (deadline.isExpired()
                || silent.stream().anyMatch(other -> steps.areTogether(List.of(other, home(id))))) {
            return Recovery.PARTLY;
        }
        Deadline own = Deadline.after(RECOVERY_DEADLINE.toMillis(), TimeUnit.MILLISECONDS);
        return runner.run(TransactionRecovery.recover(id, locked), deadline.minimum(own)).join();
    }

    private static Bytes home(TransactionId id) {
        return ItemCodec.fromWire(id.getHome());
    }

    private static Bytes key(Lock lock) {
        return ItemCodec.fromWire(lock.getKey());
    }
}
