package io.kvasir.router.limit;

import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.error.Throttling;
import io.kvasir.model.table.TableName;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.limit.Reserve;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.rpc.Timer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A limit on requests in flight. Excess requests are rejected immediately, instead of queuing
/// until their callers have timed out.
///
/// `enter` runs before a request is parsed, and admits it up to the limit plus a [Reserve]. The
/// data plane from `guard` knows its tables. It keeps the reserve for tables with few requests in
/// flight, and applies the [DelayLimit].
public final class RequestLimit {
    static final Duration RETRY_AFTER = Duration.ofMillis(50);
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final int max;
    private final Reserve<TableName> reserve;
    private final AtomicInteger inFlight = new AtomicInteger();

    private final DelayLimit delays;
    private final Timer timer;
    private final BiConsumer<TableName, RequestFailedException> throttledEarly;

    /// Creates a limit that ignores delay.
    public RequestLimit(int max) {
        this(max, new DelayLimit(Duration.ZERO, () -> 0), (_, task) -> task.run(), (_, _) -> {});
    }

    /// @param throttledEarly is told of the writes that `checkWrite` throttles
    public RequestLimit(
            int max,
            DelayLimit delays,
            Timer timer,
            BiConsumer<TableName, RequestFailedException> throttledEarly) {
        this.max = max;
        this.reserve = new Reserve<>(max);
        this.delays = delays;
        this.timer = timer;
        this.throttledEarly = throttledEarly;
    }

    /// @throws RequestFailedException if the reserve is used up too; otherwise `leave` must follow
    public void enter() {
        if (inFlight.incrementAndGet() > reserve.total()) {
            inFlight.decrementAndGet();
            throw throttled("");
        }
    }

    public void leave() {
        inFlight.decrementAndGet();
    }

    public int inFlight() {
        return inFlight.get();
    }

    /// Whether a table is being throttled for its delay, so that `checkWrite` is worth its cost.
    public boolean isThrottling() {
        return delays.isThrottling();
    }

    /// Throttles a write before its item is parsed, which would cost more than all the rest.
    ///
    /// @param table any text
    /// @return null if the request may continue
    public @Nullable RequestFailedException checkWrite(String table) {
        RequestFailedException throttled = delays.throttleWrite(table);
        if (throttled != null) {
            throttledEarly.accept(new TableName(table), throttled);
        }
        return throttled;
    }

    /// Completes when a throttle should be sent: after a pause, or at once if slots are scarce. A
    /// client with one request per connection then cannot send throttled requests in a tight loop.
    public CompletableFuture<Boolean> pause() {
        if (inFlight.get() > max / 2) {
            return CompletableFuture.completedFuture(false);
        }
        CompletableFuture<Boolean> paused = new CompletableFuture<>();
        timer.after(PAUSE.toNanos(), () -> paused.complete(true));
        return paused;
    }

    /// A failed future whose later stages capture no stack trace, which would cost more than the
    /// rest of a throttle.
    public static <T> CompletableFuture<T> failed(Throwable cause) {
        return CompletableFuture.failedFuture(new StacklessException(cause));
    }

    private static final class StacklessException extends CompletionException {
        private static final long serialVersionUID = 1L;

        StacklessException(Throwable cause) {
            super(null, cause);
        }

        @Override
        public synchronized Throwable fillInStackTrace() {
            return this;
        }
    }

    /// Returns a data plane for requests that have passed `enter`.
    public DataPlane guard(DataPlane data) {
        return new GuardedDataPlane(data, this);
    }

    /// Starts a request if each of its tables may have one more in flight.
    <T> CompletableFuture<T> admit(DataRequest<T> request, Supplier<CompletableFuture<T>> start) {
        int count = inFlight.get();
        if (!reserve.isTracked(count)) {
            return delays.admit(request, start);
        }
        List<TableName> names = request.tables();
        for (int i = 0; i < names.size(); i++) {
            if (!reserve.tryAcquire(names.get(i), count)) {
                names.subList(0, i).forEach(reserve::release);
                return CompletableFuture.failedFuture(throttled(names.get(i).value()));
            }
        }
        return delays.admit(request, start).whenComplete((_, _) -> names.forEach(reserve::release));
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
