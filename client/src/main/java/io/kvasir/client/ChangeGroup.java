package io.kvasir.client;

import io.kvasir.client.transport.Retries.Kind;
import io.kvasir.proto.v1.GroupsGrpc;
import io.kvasir.proto.v1.SettleChangesRequest;
import io.kvasir.proto.v1.Settlement;
import io.kvasir.proto.v1.TakeChangesRequest;
import io.kvasir.proto.v1.TakeChangesResponse;
import io.kvasir.proto.v1.WatchStart;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A member of a consumer group that shares the changes of a table. The group receives each change
/// at least once, and the changes of one item in order. A batch is leased to one member, and is
/// reassigned if that member is silent for 10 s. The group's checkpoints are stored in the cluster,
/// in the table `kvasir.groups`.
///
/// ```java
/// try (ChangeGroup group = client.group("Orders", "mailer")) {
///     group.run(batch -> batch.changes().forEach(System.out::println));
/// }
/// ```
///
/// A member is for one thread. To process in parallel, create several members.
public final class ChangeGroup implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeGroup.class);
    private static final Duration WAIT_MAX = Duration.ofSeconds(5);

    /// About a third of the lease duration.
    private static final Duration RENEWAL_AGE = Duration.ofSeconds(3);

    private static final Duration RENEWAL_CHECK_INTERVAL = Duration.ofSeconds(1);

    private static final Duration PAUSE_MIN = Duration.ofMillis(100);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(30);

    private final BlockingCalls calls;
    private final TakeChangesRequest request;
    private final LongSupplier nanoTime;

    /// The lease on the latest batch, or null. Guarded by this.
    private @Nullable BatchLease lease;

    private @Nullable Thread keeper;

    /// @param timeout the timeout of one request
    ChangeGroup(BlockingCalls calls, String table, String name, Duration timeout) {
        this(calls, table, name, timeout, System::nanoTime);
    }

    ChangeGroup(
            BlockingCalls calls,
            String table,
            String name,
            Duration timeout,
            LongSupplier nanoTime) {
        this(
                calls,
                TakeChangesRequest.newBuilder()
                        .setTable(table)
                        .setGroup(name)
                        .setWaitMs(
                                (int)
                                        Math.min(
                                                WAIT_MAX.toMillis(),
                                                timeout.dividedBy(2).toMillis()))
                        .build(),
                nanoTime);
    }

    private ChangeGroup(BlockingCalls calls, TakeChangesRequest request, LongSupplier nanoTime) {
        this.calls = calls;
        this.request = request;
        this.nanoTime = nanoTime;
    }

    /// Returns a member that starts a new group with future changes instead of the oldest retained
    /// one. An existing group resumes from its checkpoints.
    public ChangeGroup startingNow() {
        return new ChangeGroup(
                calls, request.toBuilder().setStart(WatchStart.NOW).build(), nanoTime);
    }

    /// Returns a member with another batch size.
    ///
    /// @param changes the maximum number of changes in a batch, 1 to 1000; 100 by default
    public ChangeGroup limit(int changes) {
        return new ChangeGroup(calls, request.toBuilder().setLimit(changes).build(), nanoTime);
    }

    /// Passes batches to a handler until the thread is interrupted. A batch is acknowledged after
    /// the handler returns. If the handler throws, it receives the same batch again after a
    /// backoff, unless this member has lost the lease (see [#holdsLease()]).
    ///
    /// @throws KvasirException if the table has no stream, or on another non-retryable error
    public void run(Consumer<TakenChanges> handler) {
        int failures = 0;
        while (!Thread.currentThread().isInterrupted()) {
            Optional<TakenChanges> taken = Optional.empty();
            try {
                taken = take();
                failures = 0;
            } catch (KvasirException e) {
                if (!isRetryable(e)) {
                    throw e;
                }
                LOG.warn("Failed to take changes, retrying: {}", e.getMessage());
                pause(++failures);
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof InterruptedException)) {
                    throw e;
                }
            }
            if (taken.isPresent() && !process(taken.get(), handler)) {
                return;
            }
        }
        processed();
    }

    /// @return false if the thread was interrupted
    private boolean process(TakenChanges changes, Consumer<TakenChanges> handler) {
        for (int failures = 1; holdsLease(); failures++) {
            try {
                handler.accept(changes);
                return true;
            } catch (RuntimeException e) {
                if (Thread.currentThread().isInterrupted()) {
                    return false;
                }
                LOG.warn("The handler failed, retrying the batch", e);
                if (!pause(failures)) {
                    return false;
                }
            }
        }
        LOG.warn("Abandoning a batch of shard {}: its lease is lost or overdue", changes.shardId());
        return true;
    }

    private static boolean isRetryable(KvasirException failed) {
        return switch (failed.code()) {
            case INVALID_ARGUMENT,
                    TABLE_NOT_FOUND,
                    PRECONDITION_FAILED,
                    UNSUPPORTED,
                    UNAUTHENTICATED,
                    PERMISSION_DENIED ->
                    false;
            default -> true;
        };
    }

    /// @return false if the thread was interrupted
    private static boolean pause(int failures) {
        long millis = PAUSE_MIN.toMillis() << Math.min(failures - 1, 20);
        try {
            Thread.sleep(Math.min(millis, PAUSE_MAX.toMillis()));
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /// Acknowledges the previous batch, unless [#holdsLease()] returned false for it, and takes the
    /// next one.
    ///
    /// @return empty if no change arrived within a few seconds
    public Optional<TakenChanges> take() {
        BatchLease previous = lease();
        TakeChangesRequest next = request;
        if (previous != null && previous.isAbandoned()) {
            end(Settlement.GIVEN_BACK);
        } else if (previous != null) {
            next = request.toBuilder().setDone(previous.receipt()).build();
        }
        long sentAtNanos = nanoTime.getAsLong();
        TakeChangesResponse reply = calls.call(GroupsGrpc.getTakeChangesMethod(), next, Kind.READ);
        if (reply.getChangesCount() == 0) {
            hold(null);
            return Optional.empty();
        }
        TakenChanges taken =
                new TakenChanges(
                        reply.getStream(),
                        reply.getShardId(),
                        reply.getChangesList().stream()
                                .map(each ->
                                        new TakenChange(
                                                each.getSequenceNumber(),
                                                ItemChange.of(each.getChange())))
                                .toList(),
                        reply.getGap());
        BatchLease granted =
                new BatchLease(
                        reply.getReceipt(),
                        taken.changes().getFirst().change().time(),
                        sentAtNanos);
        // After a slow response, the lease could be overdue before the keeper renews it.
        renewIfOlder(granted, WAIT_MAX.plus(RENEWAL_CHECK_INTERVAL));
        hold(granted);
        return Optional.of(taken);
    }

    /// Whether this member still holds the lease on the changes that it took last. The lease is
    /// renewed in the background. It ends when another member takes over the shard, or after 9 s
    /// without a renewal.
    ///
    /// A slow handler should call this before each side effect and return if it is false: another
    /// member may already have processed newer changes of the same items. Once this has returned
    /// false, the batch is abandoned. It is never acknowledged, and the group receives it again.
    ///
    /// Does not block, and may be called from any thread.
    public boolean holdsLease() {
        BatchLease lease = lease();
        return lease != null && lease.check(nanoTime.getAsLong());
    }

    /// Returns the age of the oldest change in the current batch, or zero if there is no batch.
    public synchronized Duration lag() {
        Duration lag =
                lease == null
                        ? Duration.ZERO
                        : Duration.between(lease.oldestChange(), Instant.now());
        return lag.isNegative() ? Duration.ZERO : lag;
    }

    private synchronized @Nullable BatchLease lease() {
        return lease;
    }

    private synchronized void hold(@Nullable BatchLease next) {
        lease = next;
        if (next != null && keeper == null) {
            keeper = Thread.ofVirtual().name("kvasir-group-keeper").start(this::keep);
        }
    }

    /// Renews the lease while a batch is being processed, so that it is not reassigned.
    private void keep() {
        try {
            while (true) {
                Thread.sleep(RENEWAL_CHECK_INTERVAL);
                BatchLease lease = lease();
                if (lease != null) {
                    renewIfOlder(lease, RENEWAL_AGE);
                }
            }
        } catch (InterruptedException | CompletionException e) {
            // The member was closed, possibly during a renewal.
        }
    }

    private void renewIfOlder(BatchLease lease, Duration age) {
        long sentAtNanos = nanoTime.getAsLong();
        if (lease.needsRenewal(age, sentAtNanos)) {
            settle(lease, Settlement.KEPT)
                    .ifPresent(isRenewed -> {
                        if (isRenewed) {
                            lease.renewed(sentAtNanos);
                        } else {
                            lease.lost();
                        }
                    });
        }
    }

    /// Acknowledges the current batch now, instead of with the next [#take()].
    public void processed() {
        end(Settlement.PROCESSED);
    }

    /// Releases the current batch, if it is unacknowledged, so that another member can take it
    /// immediately.
    @Override
    public void close() {
        Thread running;
        synchronized (this) {
            running = keeper;
            keeper = null;
        }
        if (running != null) {
            running.interrupt();
        }
        end(Settlement.GIVEN_BACK);
    }

    private void end(Settlement settlement) {
        BatchLease lease = lease();
        if (lease == null) {
            return;
        }
        hold(null);
        // Clear the interrupt so that a thread that is shutting down can still send the request.
        boolean isInterrupted = Thread.interrupted();
        settle(lease, lease.isAbandoned() ? Settlement.GIVEN_BACK : settlement);
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /// Settles a lease. If the request fails, the batch is reassigned when the lease expires.
    ///
    /// @return whether the lease was still this member's; empty if that is unknown
    private Optional<Boolean> settle(BatchLease lease, Settlement settlement) {
        try {
            var response =
                    calls.call(
                            GroupsGrpc.getSettleChangesMethod(),
                            SettleChangesRequest.newBuilder()
                                    .setTable(request.getTable())
                                    .setGroup(request.getGroup())
                                    .setReceipt(lease.receipt())
                                    .setSettlement(settlement)
                                    .build(),
                            Kind.READ);
            return Optional.of(response.getSettled());
        } catch (KvasirException e) {
            LOG.warn("Failed to settle a batch as {}: {}", settlement, e.getMessage());
            return Optional.empty();
        }
    }
}
