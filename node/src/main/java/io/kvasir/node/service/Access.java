package io.kvasir.node.service;

import io.kvasir.model.Bytes;
import io.kvasir.model.Safeguard;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Replicas;
import io.kvasir.proto.internal.v1.PartitionRef;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.v1.Consistency;
import io.kvasir.replication.ReadIndexResult;
import io.kvasir.replication.ReadVote;
import io.kvasir.runtime.trace.Trace;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/// The admission checks for every request: partition, cluster level, epoch, key range, leadership
/// and staleness. Waiting never blocks a thread. A failed check throws `RejectedException` or fails
/// the future with it.
final class Access {
    private static final long CONFIRM_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final Replicas replicas;
    private final ClusterIdCheck cluster;
    private final long stalenessMaxNanos;
    private final long readyTimeoutNanos;
    private final LongSupplier nanos;

    /// @param stalenessMax the default staleness bound of eventually consistent reads
    /// @param readyTimeout how long a request waits for a replica being created or a leader being
    ///   elected
    /// @param nanos the monotonic clock
    Access(
            Replicas replicas,
            ClusterIdCheck cluster,
            Duration stalenessMax,
            Duration readyTimeout,
            LongSupplier nanos) {
        this.replicas = replicas;
        this.cluster = cluster;
        this.stalenessMaxNanos = stalenessMax.toNanos();
        this.readyTimeoutNanos = readyTimeout.toNanos();
        this.nanos = nanos;
    }

    /// Capped at half the caller's remaining time, so that the caller can still retry elsewhere.
    private long readyTimeoutNanos(IncomingCall caller) {
        return Math.min(readyTimeoutNanos, caller.timeLeftNanos() / 2);
    }

    /// Returns the requested replica if its epoch matches and it overlaps every range. Waits for a
    /// replica that a split is creating, since a rejected caller would only retry later.
    CompletableFuture<Replica> replica(
            PartitionRef requested, List<KeyRange> ranges, IncomingCall caller) {
        cluster.unavailableReason(requested.getCluster())
                .ifPresent(reason -> {
                    // Include no partition hints: they would end up in another cluster's partition
                    // map.
                    throw new RejectedException(ErrorCode.WRONG_PARTITION, reason);
                });
        PartitionId partition = new PartitionId(requested.getId());
        Replica replica = replicas.get(partition);
        return replica == null
                ? replicas.holds(partition, readyTimeoutNanos(caller))
                        .thenApply(_ -> hosted(replicas.get(partition), requested, ranges))
                : CompletableFuture.completedFuture(hosted(replica, requested, ranges));
    }

    private Replica hosted(
            @Nullable Replica replica, PartitionRef requested, List<KeyRange> ranges) {
        KeyRange first = ranges.isEmpty() ? KeyRange.ALL : ranges.getFirst();
        if (replica == null) {
            throw new RejectedException(
                    StorageErrors.wrongPartition(
                            replicas,
                            first,
                            "this node does not hold partition " + requested.getId()));
        }
        if (!replicas.level().has(Level.MINIMUM)) {
            throw new RejectedException(ErrorCode.REJECTED, replicas.level().belowMinimum());
        }
        PartitionState state = replica.state();
        if (state.epoch().value() != requested.getEpoch() && !Safeguard.EPOCH_CHECK.isOff()) {
            throw new RejectedException(
                    StorageErrors.wrongPartition(
                            replicas,
                            replica,
                            first,
                            "partition "
                                    + requested.getId()
                                    + " is at epoch "
                                    + state.epoch().value()
                                    + ", but the request has epoch "
                                    + requested.getEpoch()));
        }
        if (state.isSealed()) {
            throw new RejectedException(StorageErrors.sealed(replicas, replica, first));
        }
        for (int i = 0; i < ranges.size(); i++) {
            KeyRange range = ranges.get(i);
            if (!state.range().overlaps(range)) {
                throw new RejectedException(
                        StorageErrors.wrongPartition(
                                replicas,
                                replica,
                                range,
                                "partition " + requested.getId() + " does not hold " + range));
            }
        }
        return replica;
    }

    /// Checks that data read since `replica` belongs to the requested epoch: the partition was
    /// neither split, losing the keys, nor sealed, letting them change elsewhere.
    void requireUnchanged(Replica replica, PartitionRef requested, List<KeyRange> ranges) {
        PartitionState state = replica.state();
        if (state.epoch().value() != requested.getEpoch() || state.isSealed()) {
            hosted(replicas.get(new PartitionId(requested.getId())), requested, ranges);
        }
    }

    /// The error for a split between a request's admission and its evaluation.
    RejectedException moved(List<KeyRange> ranges) {
        return new RejectedException(
                StorageErrors.wrongPartition(
                        replicas,
                        ranges.isEmpty() ? KeyRange.ALL : ranges.getFirst(),
                        "the partition was split; the request had no effect"));
    }

    static KeyRange only(Bytes key) {
        return new KeyRange(key, key.successor());
    }

    /// Like `replica`, but requires a healthy leader. Waits for an election in progress.
    CompletableFuture<Replica> leader(
            PartitionRef requested, List<KeyRange> ranges, IncomingCall caller) {
        return replica(requested, ranges, caller)
                .thenCompose(replica ->
                        replica.leadership().ready()
                                ? CompletableFuture.completedFuture(leading(replica, true))
                                : replica.leads(readyTimeoutNanos(caller))
                                        .thenApply(leads -> leading(replica, leads)));
    }

    private static Replica leading(Replica replica, boolean leads) {
        if (!leads || replica.quarantine().isPresent()) {
            throw new RejectedException(StorageErrors.notLeader(replica));
        }
        return replica;
    }

    /// A replica that may serve a read now.
    ///
    /// @param stalenessMs the maximum staleness, rounded up; 0 for a strongly consistent read
    record Admitted(Replica replica, long stalenessMs) {}

    /// Waits until the replica may serve the read.
    CompletableFuture<Admitted> admit(
            ReadRequest request, List<KeyRange> ranges, IncomingCall caller) {
        return request.getConsistency() == Consistency.STRONG
                ? leader(request.getPartition(), ranges, caller)
                        .thenCompose(replica -> afterBarrier(replica, ForwardedVotes.of(request)))
                        .thenApply(replica -> admitted(replica, 0, caller))
                : replica(request.getPartition(), ranges, caller)
                        .thenCompose(replica -> fresh(replica, request, ranges, caller));
    }

    private static Admitted admitted(Replica replica, long stalenessMs, IncomingCall caller) {
        caller.times().admitted(caller.now());
        return new Admitted(replica, stalenessMs);
    }

    static CompletableFuture<Replica> afterBarrier(Replica replica) {
        return afterBarrier(replica, null);
    }

    /// Sets no timeout: ReadIndex ends by itself, and a timer per read would cost more than the
    /// rest of the read.
    static CompletableFuture<Replica> afterBarrier(Replica replica, @Nullable ReadVote vote) {
        return Safeguard.READ_FENCE.isOff()
                ? CompletableFuture.completedFuture(replica)
                : Trace.timed(
                                "raft.read_index",
                                vote == null
                                        ? replica.log().readBarrier()
                                        : replica.log().readBarrier(vote))
                        .thenApply(result -> {
                            if (result instanceof ReadIndexResult.Failed) {
                                throw new RejectedException(StorageErrors.notLeader(replica));
                            }
                            return replica;
                        });
    }

    private CompletableFuture<Admitted> fresh(
            Replica replica, ReadRequest request, List<KeyRange> ranges, IncomingCall caller) {
        if (replica.quarantine().isPresent()) {
            throw notCaughtUp("the replica is damaged: " + replica.quarantine().get());
        }
        long least = request.getAppliedIndexMin();
        long arrivalNanos = nanos.getAsLong();
        // The setting staleness-max can be shorter than a ReadIndex takes, and then no read could
        // meet it. So the default bound is at least the time since the read arrived: a ReadIndex
        // that began after that is enough, as it is for a strong read.
        LongUnaryOperator bound =
                request.getStalenessMaxMs() > 0
                        ? _ -> TimeUnit.MILLISECONDS.toNanos(request.getStalenessMaxMs())
                        : now -> Math.max(stalenessMaxNanos, now - arrivalNanos);
        CompletableFuture<Boolean> caughtUp =
                least == 0
                        ? PendingWrites.await(replica, ranges, caller)
                        : replica.applies(least, caller.timeLeftNanos() / 2)
                                .thenCompose(applied -> {
                                    if (!applied) {
                                        throw notCaughtUp(
                                                "the replica has applied "
                                                        + replica.state().applied().index()
                                                        + ", the session needs "
                                                        + least);
                                    }
                                    return PendingWrites.await(replica, ranges, caller);
                                });
        return caughtUp.thenCompose(_ -> {
            long timeout = Math.min(caller.timeLeftNanos() / 2, CONFIRM_NANOS_MAX);
            return withinBound(replica, bound, nanos.getAsLong() + timeout, caller);
        });
    }

    /// Admits an eventual read. If its staleness can exceed the bound, runs a ReadIndex at the
    /// leader first, and fails if that does not help in time.
    ///
    /// @param bound returns the allowed staleness at a given time
    private CompletableFuture<Admitted> withinBound(
            Replica replica, LongUnaryOperator bound, long untilNanos, IncomingCall caller) {
        long now = nanos.getAsLong();
        long staleness = replica.stalenessNanos(now);
        long allowed = bound.applyAsLong(now);
        long left = untilNanos - now;
        if (staleness <= allowed) {
            return CompletableFuture.completedFuture(
                    admitted(replica, 1 + TimeUnit.NANOSECONDS.toMillis(staleness), caller));
        }
        if (left <= 0) {
            throw tooStale(allowed);
        }
        CompletableFuture<Boolean> caughtUp =
                replica.confirm(now)
                        .thenCompose(
                                index -> replica.applies(index, untilNanos - nanos.getAsLong()))
                        .exceptionally(_ -> false);
        return replica.timers()
                .completeOnTimeout(caughtUp, false, left)
                .thenCompose(applied -> {
                    if (!applied) {
                        throw tooStale(allowed);
                    }
                    return withinBound(replica, bound, untilNanos, caller);
                });
    }

    private static RejectedException tooStale(long boundNanos) {
        return notCaughtUp(
                "the replica's staleness may exceed "
                        + TimeUnit.NANOSECONDS.toMillis(boundNanos)
                        + " ms");
    }

    private static RejectedException notCaughtUp(String message) {
        return new RejectedException(ErrorCode.NOT_CAUGHT_UP, message);
    }
}
