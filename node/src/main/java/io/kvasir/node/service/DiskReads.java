package io.kvasir.node.service;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.Throttling;
import io.kvasir.node.queue.FairQueue;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.StoreClosedException;
import io.kvasir.node.store.StoreException;
import io.kvasir.node.store.StoreReader.Tier;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;

/// An executor of reads that runs short cached reads on the calling thread and all others on pools
/// that may block on disk I/O. Tables take turns at each pool.
public final class DiskReads {
    static final int WAITING_MAX = 4096;

    /// The estimated disk traffic for one item.
    private static final int BLOCK_BYTES = 4096;

    /// The item count of a range read, whose size is not known beforehand. It takes a full turn.
    static final int PAGE = Integer.MAX_VALUE;

    private static final Duration RETRY_AFTER = Duration.ofMillis(50);

    private final Pool lookups;
    private final Pool pages;

    private record Pool(Executor threads, FairQueue<Read<?>> waiting) {
        Pool(Executor threads) {
            this(threads, new FairQueue<>(WAITING_MAX, Read::keyspace));
        }
    }

    private record Read<T>(
            int keyspace,
            int items,
            IncomingCall caller,
            Function<Tier, Optional<T>> read,
            long queuedNanos,
            CompletableFuture<T> result) {
        void run() {
            var _ = result.completeAsync(this::timed, Runnable::run);
        }

        private T timed() {
            long begun = caller.now();
            T found = read.apply(Tier.DISK).orElseThrow();
            caller.times().read(begun - queuedNanos, caller.now() - begun);
            return found;
        }
    }

    /// @param lookups runs reads by key, which mostly wait for the disk
    /// @param pages runs range reads, which also need much CPU time
    public DiskReads(Executor lookups, Executor pages) {
        this.lookups = new Pool(lookups);
        this.pages = new Pool(pages);
    }

    /// The future fails with a `RejectedException` if the queue is full and this keyspace has the
    /// most reads in it, or if the deadline passes before the read starts.
    ///
    /// @param items the number of items that the read may fetch, or `PAGE`
    /// @param read returns empty if its tier is insufficient, which never applies to the disk tier
    <T> CompletableFuture<T> run(
            int keyspace, int items, IncomingCall caller, Function<Tier, Optional<T>> read) {
        Optional<T> cached = read.apply(Tier.CACHE);
        if (cached.isPresent()) {
            return CompletableFuture.completedFuture(cached.get());
        }
        Read<T> queued =
                new Read<>(keyspace, items, caller, read, caller.now(), new CompletableFuture<>());
        Pool pool = items == PAGE ? pages : lookups;
        List<Read<?>> rejected = pool.waiting.addAll(List.of(queued));
        if (rejected.isEmpty()) {
            schedule(pool);
        } else {
            // No task is added. Either the new read was rejected, or it displaced a queued read,
            // whose task is already in the pool.
            rejected.forEach(each -> each.result().completeExceptionally(full(each.keyspace())));
        }
        return queued.result();
    }

    /// The pool holds one task for each queued read. A task runs whichever read is next.
    private static void schedule(Pool pool) {
        try {
            pool.threads.execute(() -> runNext(pool.waiting));
        } catch (RejectedExecutionException closed) {
            Objects.requireNonNull(pool.waiting.poll())
                    .result()
                    .completeExceptionally(
                            new RejectedException(ErrorCode.UNAVAILABLE, "the node is stopping"));
        }
    }

    private static void runNext(FairQueue<Read<?>> waiting) {
        Read<?> next = Objects.requireNonNull(waiting.poll());
        if (next.caller().timeLeftNanos() <= 0) {
            next.result()
                    .completeExceptionally(
                            new RejectedException(
                                    ErrorCode.DEADLINE_EXCEEDED,
                                    "the deadline passed while the read was queued for the disk"));
            return;
        }
        waiting.charge(
                next,
                next.items() == PAGE ? FairQueue.TURN_BYTES : (long) next.items() * BLOCK_BYTES);
        next.run();
    }

    private static RejectedException full(int keyspace) {
        return new RejectedException(
                Throttling.of(
                        Throttling.Cause.DISK_QUEUE,
                        Throttling.Kind.READ,
                        WAITING_MAX,
                        RETRY_AFTER,
                        keyspace),
                "too many reads are queued for the disk; the limit is " + WAITING_MAX);
    }

    /// Reads a replica's store, rejecting the request if the store is corrupt or closed.
    static <T> T of(Replica replica, Supplier<T> read) {
        try {
            return read.get();
        } catch (CorruptionException e) {
            replica.quarantine(e);
            throw new RejectedException(ErrorCode.NOT_CAUGHT_UP, "the replica is damaged");
        } catch (StoreClosedException e) {
            throw new RejectedException(ErrorCode.NOT_CAUGHT_UP, String.valueOf(e.getMessage()));
        } catch (StoreException e) {
            replica.fail(e);
            throw new RejectedException(ErrorCode.UNAVAILABLE, String.valueOf(e.getMessage()));
        }
    }
}
