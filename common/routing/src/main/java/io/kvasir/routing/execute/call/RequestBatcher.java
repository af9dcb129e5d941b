package io.kvasir.routing.execute.call;

import io.grpc.Context;
import io.grpc.Deadline;
import io.kvasir.model.batch.BatchScope;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.error.Throttling;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.RequestKeyspaces;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.routing.rpc.Timer;
import io.kvasir.routing.rpc.Trampoline;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// A batcher that collects the requests for a partition while earlier ones are in flight, and sends
/// them as one call.
///
/// A call and its log entry cost more than most of the requests that they carry, so under load
/// requests must share them. A fixed batching delay would achieve that, but would slow down a
/// client that is alone. Here a request waits only when calls are already in flight or have just
/// ended, so batches grow with the load.
///
/// Requests queue in a *lane* for each partition, keyspace and kind of request, so a table never
/// waits behind another table's backlog. A lane is in one of these states:
///
/// - *Open*: fewer than four calls are in flight, each with one request. A new request is sent as
///   soon as its thread leaves its batch scope.
/// - *Full*: four such calls are in flight, or a call that several requests share. New requests
///   wait, and are sent together when the lane opens again.
/// - *Lingering*: a shared call has ended, and the next waits for its callers to send again. It
///   waits a little longer than they recently took, and not at all if that would exceed 5 ms or
///   four times the call's duration. Without this, callers would form two alternating groups, and
///   each call would be half full. A [WaveGate] does the same across partitions.
/// - *Silent*: no call has begun or ended for a second. The lane stops waiting for its calls in
///   flight, because another node may be the leader by now.
///
/// Invariants:
///
/// - Each request gets its own part of the response. If the call fails, all its requests get that
///   failure.
/// - Requests share a call only if their deadlines are within 250 ms of the first one's. A request
///   whose deadline passes in the queue is not sent.
/// - At most 8,192 requests wait in a lane. Further ones are throttled.
///
/// Example: 20 callers write to one partition, each waiting for its response. The first four writes
/// are sent alone, and 16 wait. When the first response arrives, those 16 go as one call. The four
/// callers write again meanwhile, and wait. When the shared call ends, the lane lingers for its 16
/// callers. If they return in time, the next call carries all 20 writes.
///
/// @param <Q> a request; several can be merged into one
/// @param <R> its response, which can be split again
final class RequestBatcher<Q, R> {
    /// The maximum of single-request calls in flight per lane. With only one, a few callers would
    /// wait for each other and gain nothing.
    static final int ALONE_MAX = 4;

    /// Requests whose deadlines differ by more than this are not batched, so each completes shortly
    /// after its own deadline at the latest.
    static final long DEADLINE_SPREAD_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /// The queue limit of a lane. Equals a router's default `requests-max`.
    static final int WAITING_MAX = 8192;

    private static final Duration RETRY_AFTER = Duration.ofMillis(50);

    /// The maximum linger, as a multiple of the previous call's duration. If callers take longer to
    /// send again, the batcher does not linger. At a steady request rate lingering costs a few
    /// milliseconds and saves a third of a write's CPU time.
    static final int LINGER_CALLS = 4;

    static final long LINGER_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(5);

    /// A lane in which no call has begun or ended for this long has an unresponsive node. Its calls
    /// in flight are no longer awaited, because another node may be the leader by now.
    static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// A request with less time left does not wait for a wave.
    static final long URGENT_NANOS = 5 * WaveGate.WAIT_NANOS_MAX;

    /// Above this number all gates are discarded, so that those of deleted tables do not pile up. A
    /// discarded gate still sends the requests that it holds.
    private static final int GATES_MAX = 16_384;

    /// The rules for merging requests and splitting their response.
    interface Merger<Q, R> {
        /// Requests of different kinds are never merged.
        Object kind(Q request);

        /// Returns a stateful test that adds a request to a new batch, and reports whether the
        /// batch is still within its limits.
        Predicate<Q> newBatchLimit();

        /// @param requests at least two
        Q merged(List<Q> requests);

        /// Splits the response into one for each request.
        List<R> splitReply(List<Q> requests, R reply);
    }

    /// A sender of one request.
    @FunctionalInterface
    interface Sender<Q, R> {
        CompletableFuture<Attempt<R>> send(Partition partition, Q request, Deadline deadline);
    }

    private record LaneKey(PartitionId partition, long epoch, int keyspace, Object kind) {}

    private record Call<Q, R>(
            Partition partition,
            Q request,
            Deadline deadline,
            CompletableFuture<Attempt<R>> reply) {}

    /// Requests that are sent as one.
    ///
    /// @param generation the lane's generation when they began; later generations do not await them
    private record Batch<Q, R>(Lane<Q, R> lane, int generation, List<Call<Q, R>> calls) {
        boolean isAwaited(Lane<Q, R> present) {
            return present == lane && lane.generation == generation;
        }
    }

    /// Work to do after leaving a lane's lock.
    ///
    /// @param late calls whose deadlines passed while they waited
    private record Due<Q, R>(List<Batch<Q, R>> begun, List<Call<Q, R>> late) {
        Due() {
            this(new ArrayList<>(1), new ArrayList<>(0));
        }
    }

    /// The queue of one partition, keyspace and request kind. Accessed only inside `lanes.compute`,
    /// which serializes access.
    private static final class Lane<Q, R> {
        private final ArrayDeque<Call<Q, R>> waiting = new ArrayDeque<>();
        private int inFlight;
        private int generation;

        /// When a call last began or ended.
        private long movedNanos;

        /// A call in flight carries several requests.
        private boolean shared;

        /// The last request was released by a [WaveGate]. The gate has already waited for the
        /// callers, so the lane does not linger for them again.
        private boolean inWave;

        /// The next call begins once `expected` requests wait, or when the linger ends.
        private boolean gathering;

        /// The queue length that begins the next call early: the requests that waited when the last
        /// shared call ended, plus those that it completed.
        private int expected;

        /// Identifies the next call, so that stale timers are ignored.
        private long turn;

        /// The callers of the last shared call that have not sent again, and since when.
        private int away;

        private long awaySinceNanos;

        /// The moving average of the time that callers take to send again; 0 if unknown.
        private long returnNanos;

        private void onResponse(long nowNanos) {
            if (away > 0) {
                noteReturn(nowNanos);
            }
            away = Math.max(0, expected - waiting.size());
            awaySinceNanos = nowNanos;
        }

        private void onRequest(long nowNanos) {
            if (away > 0 && --away == 0) {
                noteReturn(nowNanos);
            }
        }

        private void noteReturn(long nowNanos) {
            long took = Math.max(1, nowNanos - awaySinceNanos);
            returnNanos = returnNanos == 0 ? took : (3 * returnNanos + took) / 4;
        }

        private long lingerNanos(long tookNanos) {
            long max = Math.min(tookNanos * LINGER_CALLS, LINGER_NANOS_MAX);
            long wanted = returnNanos + returnNanos / 4;
            return returnNanos == 0 ? max / 4 : wanted <= max ? wanted : 0;
        }

        /// Whether a call may begin beside those in flight.
        private boolean isOpen() {
            return inFlight < ALONE_MAX && !shared && !gathering;
        }

        /// Holds the next call until `wanted` requests wait or its turn is triggered.
        private long gather(int wanted) {
            gathering = true;
            expected = wanted;
            return ++turn;
        }

        private boolean isSilent(long nowNanos) {
            return inFlight > 0 && !gathering && nowNanos - movedNanos >= SILENT_NANOS;
        }

        private void stopAwaitingInFlight() {
            generation++;
            inFlight = 0;
            shared = false;
        }

        private boolean isComplete() {
            return gathering && waiting.size() >= expected;
        }

        private boolean isIdle() {
            return inFlight == 0 && !gathering && waiting.isEmpty();
        }
    }

    private final Merger<Q, R> merger;
    private final Sender<Q, R> sender;
    private final Timer timer;
    private final LongSupplier nanoTime;

    /// The lanes that have requests in flight or waiting.
    private final ConcurrentHashMap<LaneKey, Lane<Q, R>> lanes = new ConcurrentHashMap<>();

    private final ConcurrentHashMap<Integer, WaveGate> gates = new ConcurrentHashMap<>();
    private final AtomicBoolean watching = new AtomicBoolean();

    RequestBatcher(Merger<Q, R> merger, Sender<Q, R> sender, Timer timer, LongSupplier nanoTime) {
        this.merger = merger;
        this.sender = sender;
        this.timer = timer;
        this.nanoTime = nanoTime;
    }

    /// Completes with this request's part of the attempt's result. Requests from one `BatchScope`
    /// are sent together.
    CompletableFuture<Attempt<R>> send(Partition partition, Q request, Deadline deadline) {
        Call<Q, R> call = new Call<>(partition, request, deadline, new CompletableFuture<>());
        LaneKey key =
                new LaneKey(
                        partition.id(),
                        partition.epoch().value(),
                        RequestKeyspaces.of(request),
                        merger.kind(request));
        if (deadline.timeRemaining(TimeUnit.NANOSECONDS) < URGENT_NANOS) {
            enqueue(key, call, false);
            return call.reply();
        }
        WaveGate gate = gate(key.keyspace());
        var reply = call.reply().whenComplete((attempt, bug) -> gate.leave());
        if (!gate.enter(() -> enqueue(key, call, true))) {
            enqueue(key, call, false);
        }
        return reply;
    }

    private WaveGate gate(int keyspace) {
        if (gates.size() > GATES_MAX) {
            gates.clear();
        }
        return gates.computeIfAbsent(keyspace, unused -> new WaveGate(timer, nanoTime));
    }

    private void enqueue(LaneKey key, Call<Q, R> call, boolean inWave) {
        List<Call<Q, R>> rejected = new ArrayList<>(0);
        long[] turn = new long[1];
        boolean[] waits = new boolean[1];
        lanes.compute(
                key,
                (unused, present) -> {
                    Lane<Q, R> lane = present == null ? new Lane<>() : present;
                    if (lane.waiting.size() >= WAITING_MAX) {
                        rejected.add(call);
                        return lane;
                    }
                    boolean waitsForNobody = lane.isOpen() && lane.waiting.isEmpty();
                    lane.waiting.add(call);
                    lane.inWave = inWave;
                    lane.onRequest(nanoTime.getAsLong());
                    if (waitsForNobody || lane.isComplete()) {
                        // Sent once this thread leaves its batch scope.
                        turn[0] = lane.gather(Integer.MAX_VALUE);
                    }
                    waits[0] = !lane.gathering;
                    return lane;
                });
        if (turn[0] > 0) {
            BatchScope.defer(() -> gathered(key, turn[0]));
        } else if (waits[0]) {
            watch();
        }
        rejected.forEach(RequestBatcher::reject);
    }

    /// Throttles, because a retry in the router would bypass batching and cost the node far more.
    private static <Q, R> void reject(Call<Q, R> call) {
        Throttling throttling =
                Throttling.of(
                        Throttling.Cause.PARTITION_QUEUE,
                        call.request() instanceof WriteRequest
                                ? Throttling.Kind.WRITE
                                : Throttling.Kind.READ,
                        WAITING_MAX,
                        RETRY_AFTER,
                        RequestKeyspaces.of(call.request()));
        String message =
                "%d requests to partition %s are queued, which is the limit; retry with backoff"
                        .formatted(WAITING_MAX, call.partition().id());
        call.reply()
                .complete(
                        new Attempt.Failed<>(RequestFailure.throttled(throttling, message), false));
    }

    private static <Q, R> void failExpired(Call<Q, R> call) {
        call.reply()
                .complete(
                        new Attempt.Failed<>(
                                RequestFailure.of(
                                        ErrorCode.DEADLINE_EXCEEDED,
                                        "the deadline passed while earlier requests to partition "
                                                + call.partition().id()
                                                + " were in flight; this request was not sent"),
                                false));
    }

    /// Schedules a check for lanes that wait for an unresponsive node.
    private void watch() {
        if (!watching.get() && watching.compareAndSet(false, true)) {
            try {
                timer.after(SILENT_NANOS, this::checkSilentLanes);
            } catch (RejectedExecutionException closing) {
                watching.set(false);
            }
        }
    }

    private void checkSilentLanes() {
        watching.set(false);
        boolean[] waits = new boolean[1];
        for (LaneKey key : lanes.keySet()) {
            Due<Q, R> due = new Due<>();
            lanes.computeIfPresent(
                    key,
                    (unused, lane) -> {
                        if (lane.isSilent(nanoTime.getAsLong())) {
                            lane.stopAwaitingInFlight();
                            take(lane, due);
                        }
                        waits[0] |= !lane.waiting.isEmpty();
                        return lane.isIdle() ? null : lane;
                    });
            dispatch(key, due);
        }
        if (waits[0]) {
            watch();
        }
    }

    /// Begins calls through a trampoline, because a chain of calls that complete synchronously
    /// would overflow the stack.
    private void dispatch(LaneKey key, Due<Q, R> due) {
        due.late().forEach(RequestBatcher::failExpired);
        if (!due.begun().isEmpty()) {
            // Requests that did not fit wait for these responses.
            watch();
        }
        for (Batch<Q, R> begun : due.begun()) {
            Trampoline.run(() -> begin(key, begun));
        }
    }

    private void begin(LaneKey key, Batch<Q, R> begun) {
        List<Call<Q, R>> calls = begun.calls();
        List<Q> requests = new ArrayList<>(calls.size());
        Deadline deadline = calls.getFirst().deadline();
        for (Call<Q, R> call : calls) {
            requests.add(call.request());
            deadline = deadline.isBefore(call.deadline()) ? call.deadline() : deadline;
        }
        long start = nanoTime.getAsLong();
        CompletableFuture<Attempt<R>> attempt;
        // Detach from the triggering caller's gRPC context: when that ends, gRPC would cancel the
        // other callers' requests too.
        Context caller = Context.ROOT.attach();
        try {
            Q request = calls.size() == 1 ? requests.getFirst() : merger.merged(requests);
            attempt = sender.send(calls.getFirst().partition(), request, deadline);
        } catch (RuntimeException bug) {
            attempt = CompletableFuture.failedFuture(bug);
        } finally {
            Context.ROOT.detach(caller);
        }
        var unused =
                attempt.whenComplete((ended, bug) -> {
                    long took = nanoTime.getAsLong() - start;
                    if (calls.size() > 1) {
                        expectAgain(key, begun);
                    }
                    try {
                        if (bug != null) {
                            calls.forEach(call -> call.reply().completeExceptionally(bug));
                        } else {
                            BatchScope.run(() -> respond(calls, requests, ended));
                        }
                    } finally {
                        // After the responses, so that callers who send again at once join the next
                        // call. None of them blocks, as this is a gRPC thread.
                        ended(key, begun, took);
                    }
                });
    }

    private void respond(List<Call<Q, R>> calls, List<Q> requests, Attempt<R> ended) {
        if (calls.size() == 1 || !(ended instanceof Attempt.Responded<R> responded)) {
            calls.forEach(call -> call.reply().complete(ended));
            return;
        }
        List<R> parts;
        try {
            parts = merger.splitReply(requests, responded.reply());
        } catch (RuntimeException bug) {
            calls.forEach(call -> call.reply().completeExceptionally(bug));
            return;
        }
        for (int i = 0; i < calls.size(); i++) {
            calls.get(i).reply().complete(new Attempt.Responded<>(parts.get(i)));
        }
    }

    /// Sets the number of requests that the next call lingers for: those that wait now, and one
    /// from each caller of this batch. It runs before those callers get their responses.
    private void expectAgain(LaneKey key, Batch<Q, R> responded) {
        lanes.computeIfPresent(
                key,
                (unused, lane) -> {
                    if (responded.isAwaited(lane)) {
                        lane.expected = lane.waiting.size() + responded.calls().size();
                    }
                    return lane;
                });
    }

    private void ended(LaneKey key, Batch<Q, R> begun, long tookNanos) {
        boolean shared = begun.calls().size() > 1;
        Due<Q, R> due = new Due<>();
        long[] linger = new long[2];
        lanes.computeIfPresent(
                key,
                (unused, lane) -> {
                    if (!begun.isAwaited(lane)) {
                        return lane;
                    }
                    lane.movedNanos = nanoTime.getAsLong();
                    lane.inFlight--;
                    lane.shared &= !shared;
                    if (shared) {
                        lane.onResponse(lane.movedNanos);
                    }
                    if (lane.shared || lane.gathering) {
                        return lane;
                    }
                    linger[0] =
                            shared && lane.away > 0 && !lane.inWave
                                    ? lane.lingerNanos(tookNanos)
                                    : 0;
                    if (linger[0] > 0) {
                        linger[1] = lane.gather(lane.expected);
                    } else {
                        take(lane, due);
                    }
                    return lane.isIdle() ? null : lane;
                });
        dispatch(key, due);
        if (linger[0] > 0) {
            linger(key, linger[1], linger[0]);
        }
    }

    private void linger(LaneKey key, long turn, long nanos) {
        try {
            timer.after(nanos, () -> gathered(key, turn));
        } catch (RejectedExecutionException closing) {
            gathered(key, turn);
        }
    }

    private void gathered(LaneKey key, long turn) {
        Due<Q, R> due = new Due<>();
        lanes.computeIfPresent(
                key,
                (unused, lane) -> {
                    if (lane.gathering && lane.turn == turn) {
                        take(lane, due);
                    }
                    return lane.isIdle() ? null : lane;
                });
        dispatch(key, due);
    }

    /// Takes waiting requests: one shared call, or a few that cannot be shared.
    private void take(Lane<Q, R> lane, Due<Q, R> due) {
        lane.gathering = false;
        while (lane.isOpen() && !lane.waiting.isEmpty()) {
            List<Call<Q, R>> calls = nextBatch(lane.waiting, due.late());
            if (!calls.isEmpty()) {
                lane.inFlight++;
                lane.shared = calls.size() > 1;
                lane.movedNanos = nanoTime.getAsLong();
                due.begun().add(new Batch<>(lane, lane.generation, calls));
            }
        }
    }

    /// Removes as many requests from the head of the queue as can share a call.
    private List<Call<Q, R>> nextBatch(ArrayDeque<Call<Q, R>> waiting, List<Call<Q, R>> late) {
        List<Call<Q, R>> calls = new ArrayList<>(waiting.size());
        Predicate<Q> limit = merger.newBatchLimit();
        long first = 0;
        for (Call<Q, R> call = waiting.peek(); call != null; call = waiting.peek()) {
            long remaining = call.deadline().timeRemaining(TimeUnit.NANOSECONDS);
            if (remaining <= 0) {
                late.add(waiting.remove());
                continue;
            }
            boolean fits = limit.test(call.request());
            if (calls.isEmpty()) {
                first = remaining;
            } else if (!fits || Math.abs(remaining - first) > DEADLINE_SPREAD_NANOS) {
                break;
            }
            calls.add(waiting.remove());
        }
        return calls;
    }
}
