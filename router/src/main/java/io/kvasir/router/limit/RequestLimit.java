package io.kvasir.router.limit;

import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.error.Throttling;
import io.kvasir.model.table.TableName;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.limit.Reserve;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.rpc.Timer;
import io.kvasir.runtime.diagnostics.SlowRequests;
import io.kvasir.runtime.limit.MemoryLimit;
import io.kvasir.streams.ChangeStreams;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// A limit on the requests that a router holds, in flight or waiting. Excess requests are rejected
/// immediately, instead of queuing until their callers have timed out.
///
/// `enter` runs before a request is parsed, and admits it up to the limit plus a [Reserve]. The
/// data plane from `guard` knows its tables. It keeps the reserve for tables with few requests in
/// flight, and applies the [FairWindows]. Close to the limit, `capacity` pauses busy connections.
public final class RequestLimit {
    private static final Duration RETRY_AFTER = Duration.ofMillis(50);

    /// A connection with at most this many requests in flight is never paused.
    static final int UNPAUSED_REQUESTS_MAX = 64;

    /// The longest that a connection is paused. If no capacity has become free by then, the
    /// router's requests are stalled, for example on a partition without a leader. Reading then
    /// resumes, because the connections may also carry requests for tables that can be served.
    static final Duration PAUSE_MAX = Duration.ofMillis(500);

    private static final CompletableFuture<Boolean> NOW = CompletableFuture.completedFuture(true);

    private final int max;
    private final int crowded;
    private final Reserve<TableName> reserve;
    private final AtomicInteger inFlight = new AtomicInteger();
    private final FairWindows windows;
    private final Timer timer;
    private final BooleanSupplier mayWait;
    private final SlowRequests slow;
    private final ResponseBudget responses;
    private final ReservedRequests reserved;
    private final Queue<CompletableFuture<Boolean>> paused = new ConcurrentLinkedQueue<>();
    private volatile boolean isStalled;

    /// Creates a limit without windows, pauses or a limit on memory.
    public RequestLimit(int max) {
        this(
                max,
                new FairWindows(Duration.ZERO, () -> 0, (_, _) -> {}),
                new MemoryLimit(0),
                (_, task) -> task.run(),
                SlowRequests.OFF);
    }

    /// Creates a limit without one on the memory of responses.
    public RequestLimit(
            int max, FairWindows windows, MemoryLimit bodies, Timer timer, SlowRequests slow) {
        this(
                max,
                windows,
                bodies,
                new ResponseBudget(new UnsentResponses(Long.MAX_VALUE, () -> 0), timer),
                timer,
                slow);
    }

    /// @param bodies the memory of large HTTP requests, which they also occupy while they wait
    public RequestLimit(
            int max,
            FairWindows windows,
            MemoryLimit bodies,
            ResponseBudget responses,
            Timer timer,
            SlowRequests slow) {
        this.responses = responses;
        this.reserved = new ReservedRequests(responses);
        this.slow = slow;
        this.max = max;
        this.crowded = max - max / 8;
        this.reserve = new Reserve<>(max);
        this.windows = windows;
        this.timer = timer;
        this.mayWait = () -> inFlight.get() < max / 4 && bodies.bytes() < bodies.bytesMax() / 4;
    }

    /// @throws RequestFailedException if the reserve is used up too; otherwise `leave` must follow
    public void enter() {
        if (inFlight.incrementAndGet() > reserve.total()) {
            leave();
            throw throttled("");
        }
    }

    public void leave() {
        if (inFlight.decrementAndGet() < crowded && (isStalled || !paused.isEmpty())) {
            isStalled = false;
            resume();
        }
    }

    public int inFlight() {
        return inFlight.get();
    }

    /// Completes, on any thread, when a multiplexed connection should read its next requests. Until
    /// then they wait in the client, which costs the router nothing.
    ///
    /// @param requests the connection's requests that have no response yet
    public CompletableFuture<Boolean> capacity(int requests) {
        if (requests <= UNPAUSED_REQUESTS_MAX || inFlight.get() < crowded || isStalled) {
            return NOW;
        }
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        paused.add(resumed);
        if (inFlight.get() < crowded) {
            resume();
        }
        timer.after(
                PAUSE_MAX.toNanos(),
                () -> {
                    if (!resumed.isDone()) {
                        isStalled = true;
                        resume();
                    }
                });
        return resumed;
    }

    /// Resumes only the connections that are paused now, because each may pause again at once.
    private void resume() {
        for (int left = paused.size(); left > 0; left--) {
            CompletableFuture<Boolean> next = paused.poll();
            if (next != null) {
                next.complete(true);
            }
        }
    }

    /// Returns a data plane for requests that have passed `enter`.
    public DataPlane guard(DataPlane data) {
        return new GuardedDataPlane(data, this, reserved, slow);
    }

    public ChangeStreams guard(ChangeStreams streams) {
        return new ReservedStreams(streams, reserved);
    }

    /// Opens the reservation for a request's response, which becomes its caller's allowance.
    public ResponseBudget.Reservation reservation() {
        return responses.open();
    }

    /// Admits a request if each of its tables may have one more. At the limit, it can take the
    /// place of one in a longer queue.
    <T> CompletableFuture<T> admit(
            DataRequest<T> request, Caller caller, Supplier<CompletableFuture<T>> start) {
        int count = inFlight.get();

        if (!reserve.isTracked(count)) {
            return windows.admit(request, caller, mayWait, start);
        }
        List<TableName> names = request.tables();
        for (int i = 0; i < names.size(); i++) {
            TableName name = names.get(i);
            boolean isAdmitted =
                    reserve.tryAcquire(name, count)
                            || (windows.displaceFor(name, other -> throttled(other.value()))
                                    && reserve.tryAcquire(name, 0));
            if (!isAdmitted) {
                names.subList(0, i).forEach(reserve::release);
                return CompletableFuture.failedFuture(throttled(name.value()));
            }
        }
        return windows.admit(request, caller, mayWait, start)
                .whenComplete((_, _) -> names.forEach(reserve::release));
    }

    /// @param table empty if the request's tables are not known yet
    private RequestFailedException throttled(String table) {
        Throttling throttling =
                new Throttling(
                        Throttling.Cause.ROUTER_REQUESTS,
                        Throttling.Kind.ANY,
                        max,
                        RETRY_AFTER,
                        0,
                        table,
                        "");
        return RequestFailure.throttled(
                        throttling,
                        "the router is at its limit of "
                                + max
                                + " requests in flight (requests-max)"
                                + (table.isEmpty()
                                        ? ""
                                        : ", and table " + table + " has too many of them")
                                + "; retry with backoff")
                .toException();
    }
}
