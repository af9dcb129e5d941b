package io.kvasir.routing.execute.call;

import io.grpc.Context;
import io.grpc.Deadline;
import io.kvasir.model.batch.BatchPacer;
import io.kvasir.model.batch.BatchScope;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.error.Throttling;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.RequestKeyspaces;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.routing.rpc.Timer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A batcher that collects the requests for a partition while earlier ones are in flight, and sends
/// them as one call.
///
/// A call and its log entry cost more than most of the requests that they carry, so under load
/// requests must share them. A fixed batching delay would achieve that, but would slow down a
/// client that is alone. One call at a time would make each request wait for a second round trip.
/// Here a [BatchPacer] spreads about four calls over each round trip (decision 64).
///
/// Requests queue in a *lane* for each partition, keyspace and kind of request, so a table never
/// waits behind another table's backlog. Until writes can have any deadlines, each rounded deadline
/// has a lane too, with limits of its own. A lane is in one of these states:
///
/// - *Open*: its pacer lets a call begin. New requests are sent as soon as their thread leaves its
///   batch scope.
/// - *Waiting*: new requests collect until the pacer's wait is over, or a call ends. Unless the
///   lane has a backlog, that takes at most a quarter of a round trip, or 1 ms.
///
/// Invariants:
///
/// - Each request gets its own part of the response. If the call fails, all its requests get that
///   failure.
/// - Each request keeps its deadline. A call lasts until the latest one, and a request with an
///   earlier one times out by itself. A request whose deadline passes in the queue is not sent.
/// - At most 8,192 requests wait in a lane. Further ones are throttled.
///
/// Example: 200 writes per second go to a partition whose commits take 80 ms. Every 20 ms, a call
/// takes the four writes that have arrived since the last one. A write thus waits for 10 ms on
/// average, and for no response but its own.
///
/// @param <Q> a request; several can be merged into one
/// @param <R> its response, which can be split again
final class RequestBatcher<Q, R> {
    private static final int CALLS_PER_ROUND_TRIP = 4;

    /// A lane's limit of full calls in flight. Their writes fit into a proposer's queue.
    static final int FULL_CALLS_MAX = 8;

    /// A request can time out this much after its deadline. Most calls then need no timer.
    static final long OVERDUE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

    /// The longest timer for deadlines. Timers cannot be cancelled, so longer ones would pile up.
    private static final long TIMER_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    /// The most that a deadline is shortened, so that requests with equal ones can share a call.
    private static final long ROUNDING_NANOS_MAX = 1L << 28;

    /// The queue limit of a lane. Equals a router's default `requests-max`.
    static final int WAITING_MAX = 8192;

    private static final Duration RETRY_AFTER = Duration.ofMillis(50);

    /// A request with less time left does not wait for a wave.
    static final long URGENT_NANOS = 5 * WaveGate.WAIT_NANOS_MAX;

    /// Above this number all gates are discarded, so that those of deleted tables do not pile up. A
    /// discarded gate still sends the requests that it holds.
    private static final int GATES_MAX = 16_384;

    /// Idle lanes are discarded once there are this many lanes, or twice as many as were busy.
    static final int LANES_KEPT = 1024;

    /// The rules for merging requests and splitting their response.
    interface Merger<Q, R> {
        /// Requests of different kinds are never merged.
        Object kind(Q request);

        /// Whether the request's kind is small and recurs, so that its idle lane is worth keeping.
        default boolean isCommonKind(Q request) {
            return true;
        }

        /// Returns a stateful test that adds a request to a new batch, and reports whether the
        /// batch is still within its limits.
        Predicate<Q> newBatchLimit();

        /// Whether requests with different deadlines may be merged. Once true, it stays so.
        default boolean mergesAnyDeadlines() {
            return true;
        }

        /// @param requests at least two
        /// @param earlierNanos how much each request's deadline precedes the merged request's
        Q merged(List<Q> requests, long[] earlierNanos);

        /// Splits the response into one for each request.
        List<R> splitReply(List<Q> requests, R reply);
    }

    /// A sender of one request.
    @FunctionalInterface
    interface Sender<Q, R> {
        Call<R> send(Partition partition, Q request, Deadline deadline);
    }

    /// A call in flight.
    ///
    /// @param timeout reports that the node has missed a request's deadline, and returns that
    ///   request's failure. The call continues for the others.
    record Call<R>(CompletableFuture<Attempt<R>> result, Supplier<Attempt<R>> timeout) {}

    /// @param deadlineNanos the deadline of all requests in the lane; 0 if they can have any
    private record LaneKey(
            PartitionId partition, long epoch, int keyspace, Object kind, long deadlineNanos) {}

    private record Pending<Q, R>(
            Partition partition,
            Q request,
            Deadline deadline,
            CompletableFuture<Attempt<R>> reply) {}

    /// Requests that are sent as one.
    ///
    /// @param number identifies it to the lane's pacer
    /// @param isFull it has left requests behind
    private record Batch<Q, R>(long number, List<Pending<Q, R>> members, boolean isFull) {}

    /// The queue of one partition, keyspace and request kind.
    private final class Lane {
        private final LaneKey key;
        private final boolean isKeptIdle;
        private final ArrayDeque<Pending<Q, R>> waiting = new ArrayDeque<>(2);
        private final BatchPacer pacer = new BatchPacer(CALLS_PER_ROUND_TRIP, FULL_CALLS_MAX);
        private final Runnable flush = this::flush;

        /// A thread will flush the lane when it leaves its batch scope.
        private boolean flushing;

        /// The lane has left the map, and takes no more requests.
        private boolean isDiscarded;

        Lane(LaneKey key, boolean isKeptIdle) {
            this.key = key;
            this.isKeptIdle = isKeptIdle;
        }

        /// @return false, without any effect, if the lane is discarded
        boolean add(Pending<Q, R> pending) {
            boolean isQueued;
            boolean flushes;
            synchronized (this) {
                if (isDiscarded) {
                    return false;
                }
                isQueued = waiting.size() < WAITING_MAX && waiting.add(pending);
                flushes = claimFlush();
            }
            if (!isQueued) {
                reject(pending);
            }
            if (flushes) {
                BatchScope.defer(flush);
            }
            return true;
        }

        /// Stops counting the calls up to this number, and flushes the lane when this thread leaves
        /// its batch scope.
        void resume(long endedNumber) {
            boolean flushes;
            synchronized (this) {
                pacer.end(endedNumber);
                flushes = claimFlush();
                if (!isKeptIdle) {
                    discardIfIdle();
                }
            }
            if (flushes) {
                BatchScope.defer(flush);
            }
        }

        /// @return whether the caller must flush the lane
        private boolean claimFlush() {
            boolean claimed = !flushing && !waiting.isEmpty();
            flushing |= claimed;
            return claimed;
        }

        synchronized void discardIfIdle() {
            if (waiting.isEmpty() && pacer.isIdle()) {
                isDiscarded = true;
                lanes.remove(key, this);
            }
        }

        /// Begins the calls that the pacer allows.
        private void flush() {
            List<Pending<Q, R>> late = new ArrayList<>(0);
            for (Batch<Q, R> batch = take(late);
                    batch != null;
                    batch = batch.isFull() ? take(late) : null) {
                begin(this, batch);
            }
            late.forEach(RequestBatcher::failExpired);
        }

        /// @return null if no call can begin now. A timer is then set for the waiting requests.
        private synchronized @Nullable Batch<Q, R> take(List<Pending<Q, R>> late) {
            flushing = false;
            long now = nanoTime.getAsLong();
            long wait = waiting.isEmpty() ? 0 : pacer.waitNanos(now);
            if (wait > 0) {
                if (pacer.needsTimer(now, wait)) {
                    after(wait, () -> resume(0));
                }
                return null;
            }
            List<Pending<Q, R>> members = nextBatch(waiting, late);
            if (members.isEmpty()) {
                discardIfIdle();
                return null;
            }
            boolean isFull = !waiting.isEmpty();
            return new Batch<>(pacer.begin(now, members.size(), isFull), members, isFull);
        }
    }

    private final Merger<Q, R> merger;
    private final Sender<Q, R> sender;
    private final Timer timer;
    private final LongSupplier nanoTime;

    /// The lanes that have requests in flight or waiting, and idle ones of common kinds.
    private final ConcurrentHashMap<LaneKey, Lane> lanes = new ConcurrentHashMap<>();

    private volatile int lanesMax = LANES_KEPT;

    private final ConcurrentHashMap<Integer, WaveGate> gates = new ConcurrentHashMap<>();

    RequestBatcher(Merger<Q, R> merger, Sender<Q, R> sender, Timer timer, LongSupplier nanoTime) {
        this.merger = merger;
        this.sender = sender;
        this.timer = timer;
        this.nanoTime = nanoTime;
    }

    /// Completes with this request's part of the attempt's result. Requests from one `BatchScope`
    /// are sent together.
    CompletableFuture<Attempt<R>> send(Partition partition, Q request, Deadline deadline) {
        long remaining = deadline.timeRemaining(TimeUnit.NANOSECONDS);
        long laneDeadline = 0;
        Deadline until = deadline;
        if (!merger.mergesAnyDeadlines()) {
            // Round the deadline down, by at most an eighth of the remaining time.
            long end = nanoTime.getAsLong() + remaining;
            long unit = Long.highestOneBit(Math.clamp(remaining / 8, 1, ROUNDING_NANOS_MAX));
            laneDeadline = end - Math.floorMod(end, unit);
            until = deadline.offset(laneDeadline - end, TimeUnit.NANOSECONDS);
        }
        var pending = new Pending<Q, R>(partition, request, until, new CompletableFuture<>());
        LaneKey key =
                new LaneKey(
                        partition.id(),
                        partition.epoch().value(),
                        RequestKeyspaces.of(request),
                        merger.kind(request),
                        laneDeadline);
        if (remaining < URGENT_NANOS) {
            enqueue(key, pending);
            return pending.reply();
        }
        WaveGate gate = gate(key.keyspace());
        var reply = pending.reply().whenComplete((attempt, bug) -> gate.leave());
        if (!gate.enter(() -> enqueue(key, pending))) {
            enqueue(key, pending);
        }
        return reply;
    }

    int laneCount() {
        return lanes.size();
    }

    private WaveGate gate(Integer keyspace) {
        WaveGate known = gates.get(keyspace);
        if (known != null) {
            return known;
        }
        if (gates.size() > GATES_MAX) {
            gates.clear();
        }
        return gates.computeIfAbsent(keyspace, unused -> new WaveGate(timer, nanoTime));
    }

    private void enqueue(LaneKey key, Pending<Q, R> pending) {
        Lane lane = lanes.get(key);
        while (lane == null || !lane.add(pending)) {
            if (lanes.size() > lanesMax) {
                lanes.values().forEach(Lane::discardIfIdle);
                lanesMax = Math.max(LANES_KEPT, 2 * lanes.size());
            }
            boolean isKeptIdle = key.deadlineNanos() == 0 && merger.isCommonKind(pending.request());
            lane = lanes.computeIfAbsent(key, unused -> new Lane(key, isKeptIdle));
        }
    }

    /// Throttles, because a retry in the router would bypass batching and cost the node far more.
    private static <Q, R> void reject(Pending<Q, R> pending) {
        Throttling throttling =
                Throttling.of(
                        Throttling.Cause.PARTITION_QUEUE,
                        pending.request() instanceof WriteRequest
                                ? Throttling.Kind.WRITE
                                : Throttling.Kind.READ,
                        WAITING_MAX,
                        RETRY_AFTER,
                        RequestKeyspaces.of(pending.request()));
        String message =
                "%d requests to partition %s are queued, which is the limit; retry with backoff"
                        .formatted(WAITING_MAX, pending.partition().id());
        pending.reply()
                .complete(
                        new Attempt.Failed<>(RequestFailure.throttled(throttling, message), false));
    }

    private static <Q, R> void failExpired(Pending<Q, R> pending) {
        pending.reply()
                .complete(
                        new Attempt.Failed<>(
                                RequestFailure.of(
                                        ErrorCode.DEADLINE_EXCEEDED,
                                        "the deadline passed while earlier requests to partition "
                                                + pending.partition().id()
                                                + " were in flight; this request was not sent"),
                                false));
    }

    private void after(long nanos, Runnable task) {
        try {
            timer.after(nanos, task);
        } catch (RejectedExecutionException closing) {
            // Timers run only beside calls in flight, and those end when the network closes.
        }
    }

    /// Removes as many requests from the head of the queue as can share a call.
    private List<Pending<Q, R>> nextBatch(
            ArrayDeque<Pending<Q, R>> waiting, List<Pending<Q, R>> late) {
        if (waiting.size() == 1 && !waiting.element().deadline().isExpired()) {
            return List.of(waiting.remove());
        }
        List<Pending<Q, R>> members = new ArrayList<>(waiting.size());
        Predicate<Q> limit = merger.newBatchLimit();
        while (!waiting.isEmpty()) {
            if (waiting.element().deadline().isExpired()) {
                late.add(waiting.remove());
            } else if (limit.test(waiting.element().request()) || members.isEmpty()) {
                members.add(waiting.remove());
            } else {
                break;
            }
        }
        return members;
    }

    private void begin(Lane lane, Batch<Q, R> batch) {
        List<Pending<Q, R>> members = batch.members();
        CompletableFuture<Attempt<R>> result;
        // Detach from the triggering caller's gRPC context: when that ends, gRPC would cancel the
        // other callers' requests too.
        Context caller = Context.ROOT.attach();
        try {
            Pending<Q, R> first = members.getFirst();
            result =
                    members.size() == 1
                            ? sender.send(first.partition(), first.request(), first.deadline())
                                    .result()
                            : sendMerged(members);
        } catch (RuntimeException bug) {
            result = CompletableFuture.failedFuture(bug);
        } finally {
            Context.ROOT.detach(caller);
        }
        // The scope lets callers who send again at once join the next call. It also keeps the stack
        // flat if calls complete synchronously.
        var unused =
                result.whenComplete((ended, bug) ->
                        BatchScope.run(() -> {
                            lane.resume(batch.number());
                            if (bug != null) {
                                members.forEach(each -> each.reply().completeExceptionally(bug));
                            } else {
                                respond(members, ended);
                            }
                        }));
    }

    private static <Q, R> List<Q> requests(List<Pending<Q, R>> members) {
        List<Q> requests = new ArrayList<>(members.size());
        members.forEach(member -> requests.add(member.request()));
        return requests;
    }

    private CompletableFuture<Attempt<R>> sendMerged(List<Pending<Q, R>> members) {
        Deadline latest = members.getFirst().deadline();
        for (Pending<Q, R> member : members) {
            latest = latest.isBefore(member.deadline()) ? member.deadline() : latest;
        }
        // The clock advances between the readings, which can only make a deadline earlier.
        long remaining = latest.timeRemaining(TimeUnit.NANOSECONDS);
        long[] earlierNanos = new long[members.size()];
        List<Pending<Q, R>> early = new ArrayList<>(0);
        for (int i = 0; i < members.size(); i++) {
            earlierNanos[i] =
                    remaining - members.get(i).deadline().timeRemaining(TimeUnit.NANOSECONDS);
            if (earlierNanos[i] > OVERDUE_NANOS_MAX) {
                early.add(members.get(i));
            }
        }
        Call<R> call =
                sender.send(
                        members.getFirst().partition(),
                        merger.merged(requests(members), earlierNanos),
                        latest);
        if (!early.isEmpty()) {
            // Until a timer fires, it must not keep the requests of an ended call in memory.
            var watched = new AtomicReference<@Nullable Watched<Q, R>>(new Watched<>(call, early));
            var unused = call.result().whenComplete((result, bug) -> watched.set(null));
            timeOut(watched);
        }
        return call.result();
    }

    /// A call, and its requests whose deadlines precede its own.
    private record Watched<Q, R>(Call<R> call, List<Pending<Q, R>> early) {}

    /// Fails the requests whose deadlines have passed, and sets a timer for the others.
    private void timeOut(AtomicReference<@Nullable Watched<Q, R>> reference) {
        Watched<Q, R> watched = reference.get();
        if (watched == null) {
            return;
        }
        List<Pending<Q, R>> expired = new ArrayList<>(0);
        watched.early().removeIf(each -> each.deadline().isExpired() && expired.add(each));
        if (!expired.isEmpty()) {
            Attempt<R> failure = watched.call().timeout().get();
            BatchScope.run(() -> expired.forEach(each -> each.reply().complete(failure)));
        }
        watched.early().stream()
                .map(Pending::deadline)
                .min(Deadline::compareTo)
                .map(next -> next.timeRemaining(TimeUnit.NANOSECONDS) + OVERDUE_NANOS_MAX / 5)
                .ifPresent(nanos ->
                        after(Math.clamp(nanos, 0, TIMER_NANOS_MAX), () -> timeOut(reference)));
    }

    private void respond(List<Pending<Q, R>> members, Attempt<R> ended) {
        if (members.size() == 1 || !(ended instanceof Attempt.Responded<R> responded)) {
            for (int i = 0; i < members.size(); i++) {
                members.get(i).reply().complete(ended);
            }
            return;
        }
        List<R> parts;
        try {
            parts = merger.splitReply(requests(members), responded.reply());
        } catch (RuntimeException bug) {
            members.forEach(member -> member.reply().completeExceptionally(bug));
            return;
        }
        for (int i = 0; i < members.size(); i++) {
            members.get(i).reply().complete(new Attempt.Responded<>(parts.get(i)));
        }
    }
}
