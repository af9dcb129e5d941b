package io.kvasir.router.limit;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.Errors;
import io.kvasir.router.limit.RequestCosts.Shape;
import io.kvasir.routing.Caller;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.Scan;
import io.kvasir.routing.rpc.Timer;
import io.kvasir.routing.rpc.Trampoline;
import io.kvasir.runtime.limit.MemoryLimit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// A window on the bytes of the large requests in flight of each [Shape], which exists only while
/// they delay small requests of any table (decision 48). It never rejects: a request that cannot
/// wait starts above the window. Thread-safe.
final class CostWindows {
    /// The limit on the total cost of waiting writes.
    static final long WAITING_BYTES_MAX = 6 << 20;

    /// Only one small request in this time is measured, so that the others cost nothing.
    private static final long SAMPLE_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

    private final LongSupplier nanos;
    private final Timer timer;
    private final RequestCosts costs = new RequestCosts();
    private final CostController controller;
    private final Map<Shape, Lane> lanes = new LinkedHashMap<>();

    /// The tasks that run once the current `update` has released the lock.
    private final List<Runnable> deferred = new ArrayList<>();

    private Round round = new Round();
    private long updatedNanos;
    private long waitingBytes;
    private volatile long sampledNanos;

    CostWindows(long toleratedNanos, LongSupplier nanos, Timer timer) {
        this.controller = new CostController(toleratedNanos);
        this.nanos = nanos;
        this.timer = timer;
        this.updatedNanos = nanos.getAsLong();
        this.sampledNanos = updatedNanos;
    }

    /// The window in bytes; 0 if it limits nothing.
    synchronized int window() {
        return lanes.isEmpty() || Double.isInfinite(controller.window())
                ? 0
                : (int) controller.window();
    }

    synchronized int waiting() {
        return lanes.values().stream().mapToInt(lane -> lane.waiting.size()).sum();
    }

    <T> CompletableFuture<T> admit(
            TableName table,
            DataRequest<T> request,
            Caller caller,
            BooleanSupplier mayWait,
            Supplier<CompletableFuture<T>> start) {
        Shape shape = Shape.of(table, request);
        long cost = costs.estimate(shape, request);
        if (!MemoryLimit.isLarge(cost)) {
            return runSmall(shape, cost, start);
        }
        Waiter waiter = Waiter.of(caller);
        boolean isAffordable = mayWait.getAsBoolean();
        update(() ->
                lanes.computeIfAbsent(shape, _ -> new Lane(shape, request.isWrite()))
                        .enter(waiter, cost, isAffordable));
        return waiter.admitted().thenCompose(_ -> runLarge(shape, cost, start));
    }

    private <T> CompletableFuture<T> runSmall(
            Shape shape, long cost, Supplier<CompletableFuture<T>> start) {
        long begun = nanos.getAsLong();
        boolean isSampled = begun - sampledNanos >= SAMPLE_NANOS && shape.type() != Scan.class;
        if (isSampled) {
            sampledNanos = begun;
        } else if (!costs.isWatched(shape)) {
            return start.get();
        }
        return start.get()
                .thenApply(reply -> {
                    long actual = costs.record(shape, cost, reply);
                    if (isSampled && !MemoryLimit.isLarge(actual)) {
                        long latency = nanos.getAsLong() - begun;
                        update(() -> round.addSmall(latency));
                    }
                    return reply;
                });
    }

    private <T> CompletableFuture<T> runLarge(
            Shape shape, long cost, Supplier<CompletableFuture<T>> start) {
        long begun = nanos.getAsLong();
        return Waiter.started(start)
                .whenComplete((reply, failure) -> {
                    long latency = nanos.getAsLong() - begun;
                    long actual = failure == null ? costs.record(shape, cost, reply) : cost;
                    update(() -> {
                        Lane lane = Objects.requireNonNull(lanes.get(shape));
                        if (failure == null || isFailedCondition(failure)) {
                            round.addLarge(latency, actual, lane.heldBytes, lane.demand() > 1);
                        }
                        lane.leave(cost, latency);
                    });
                });
    }

    private static boolean isFailedCondition(Throwable failure) {
        return Errors.of(Errors.cause(failure)).code() == ErrorCode.CONDITION_FAILED;
    }

    /// Changes the state under the lock, after ending the round if it is complete.
    private void update(Runnable change) {
        List<Runnable> tasks;
        synchronized (this) {
            long now = nanos.getAsLong();
            round.extend(now - updatedNanos);
            updatedNanos = now;
            if (round.isComplete(lanes.isEmpty())) {
                controller.endRound(round);
                round = new Round();
                List.copyOf(lanes.values()).forEach(Lane::fill);
            }
            change.run();
            tasks = List.copyOf(deferred);
            deferred.clear();
        }
        tasks.forEach(Trampoline::run);
    }

    private void updateAfter(long delayNanos, Runnable change) {
        deferred.add(() -> timer.after(delayNanos, () -> update(change)));
    }

    /// The large requests of one shape. It exists while any of them holds bytes or waits.
    private final class Lane {
        private final Shape shape;
        private final boolean isWrite;
        private final SequencedMap<Waiter, Long> waiting = new LinkedHashMap<>();
        private int inFlight;
        private long heldBytes;

        Lane(Shape shape, boolean isWrite) {
            this.shape = shape;
            this.isWrite = isWrite;
        }

        int demand() {
            return inFlight + waiting.size();
        }

        void enter(Waiter waiter, long cost, boolean mayWait) {
            if (demand() == 0 || heldBytes < controller.window()) {
                start(waiter, cost);
                return;
            }
            waiting.put(waiter, cost);
            waitingBytes += isWrite ? cost : 0;
            long waitNanos =
                    controller.waitNanosMax(
                            waiter.caller().deadline().timeRemaining(TimeUnit.NANOSECONDS));
            if (mayWait && waitNanos > 0 && waitingBytes <= WAITING_BYTES_MAX) {
                updateAfter(waitNanos, () -> endWait(waiter));
            } else {
                endWait(waiter);
            }
        }

        /// Ends a request. A request starts whenever the window is not full, so the last one to
        /// start usually overshoots it. To make up for that while others wait, this request's bytes
        /// are released only after a pause in proportion to the overshoot. The window then holds on
        /// average, even if it is smaller than one request.
        void leave(long cost, long latencyNanos) {
            inFlight--;
            if (waiting.isEmpty()) {
                release(cost);
                return;
            }
            double window = controller.window();
            double excess = Math.min((double) cost, heldBytes - window) / window;
            long pause =
                    Math.min(
                            (long) (excess * latencyNanos),
                            controller.waitNanosMax(Long.MAX_VALUE));
            updateAfter(pause, () -> release(cost));
        }

        private void release(long cost) {
            heldBytes -= cost;
            fill();
        }

        void fill() {
            while (heldBytes < controller.window() && !waiting.isEmpty()) {
                dequeue(waiting.sequencedKeySet().getFirst());
            }
            if (heldBytes == 0) {
                lanes.remove(shape);
            }
        }

        private void endWait(Waiter waiter) {
            if (waiting.containsKey(waiter)) {
                round.addOverdue();
                dequeue(waiter);
            }
        }

        private void dequeue(Waiter waiter) {
            long cost = Objects.requireNonNull(waiting.remove(waiter));
            waitingBytes -= isWrite ? cost : 0;
            if (waiter.isAbandoned()) {
                deferred.add(() -> waiter.drop(shape.table()));
            } else {
                start(waiter, cost);
            }
        }

        private void start(Waiter waiter, long cost) {
            inFlight++;
            heldBytes += cost;
            deferred.add(waiter.start());
        }
    }
}
