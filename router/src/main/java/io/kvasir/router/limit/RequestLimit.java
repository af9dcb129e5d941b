package io.kvasir.router.limit;

import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.error.Throttling;
import io.kvasir.model.table.TableName;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.limit.Reserve;
import io.kvasir.routing.request.DataRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/// A limit on requests in flight. Excess requests are rejected immediately, instead of queuing
/// until their callers have timed out.
///
/// A request is checked twice. `enter` runs before it is parsed, and admits it up to the limit plus
/// a [Reserve]. The data plane from `guard` knows its tables, and keeps the reserve for tables with
/// few requests in flight.
public final class RequestLimit {
    private static final Duration RETRY_AFTER = Duration.ofMillis(50);

    private final int max;
    private final Reserve<TableName> reserve;
    private final AtomicInteger inFlight = new AtomicInteger();

    public RequestLimit(int max) {
        this.max = max;
        this.reserve = new Reserve<>(max);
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

    /// Returns a data plane for requests that have passed `enter`.
    public DataPlane guard(DataPlane data) {
        return new GuardedDataPlane(data, this);
    }

    /// Starts a request if each of its tables may have one more in flight.
    <T> CompletableFuture<T> admit(DataRequest<T> request, Supplier<CompletableFuture<T>> start) {
        int count = inFlight.get();
        if (!reserve.isTracked(count)) {
            return start.get();
        }
        List<TableName> names = request.tables();
        for (int i = 0; i < names.size(); i++) {
            if (!reserve.tryAcquire(names.get(i), count)) {
                names.subList(0, i).forEach(reserve::release);
                return CompletableFuture.failedFuture(throttled(names.get(i).value()));
            }
        }
        return start.get().whenComplete((_, _) -> names.forEach(reserve::release));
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
