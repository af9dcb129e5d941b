package io.kvasir.router.limit;

import io.grpc.Context;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.error.Throttling;
import io.kvasir.model.table.TableName;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.rpc.Trampoline;
import io.kvasir.runtime.trace.Trace;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// An adaptive limit on each table's reads and writes in flight, which keeps their queueing delay
/// below a target (decision 48).
///
/// A table has no limit until even its fastest requests are late for two intervals in a row. That
/// shows a standing queue, wherever it is; a burst or a stalled partition does not. Requests above
/// the limit wait here, where they delay no other table, and further ones are throttled.
/// Thread-safe.
public final class DelayLimit {
    /// A table with no more requests in flight is never throttled.
    static final int IN_FLIGHT_MIN = 64;

    static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// The requests that may wait, as a multiple of the limit. Waiting costs no CPU time, whereas a
    /// throttle and its retry cost almost as much as a write.
    private static final int WAITING_PER_SLOT = 2;

    private static final CompletableFuture<Boolean> ADMITTED =
            CompletableFuture.completedFuture(true);
    private static final int UNLIMITED = Integer.MAX_VALUE;

    /// Clients choose table names, so idle lanes are dropped above this count.
    private static final int LANES_MAX = 4096;

    private final Duration target;
    private final LongSupplier nanos;
    private final Map<Key, Lane> lanes = new ConcurrentHashMap<>();
    private volatile long throttledNanos;

    /// Reads and writes wait in different queues.
    private record Key(String table, boolean isWrite) {}

    /// @param target the tolerated delay beyond a table's usual latency; zero disables the limit
    /// @param nanos the monotonic clock
    public DelayLimit(Duration target, LongSupplier nanos) {
        this.target = target;
        this.nanos = nanos;
        this.throttledNanos = nanos.getAsLong() - INTERVAL_NANOS;
    }

    /// Starts a request once each of its tables may have one more in flight.
    <T> CompletableFuture<T> admit(DataRequest<T> request, Supplier<CompletableFuture<T>> start) {
        if (target.isZero()) {
            return start.get();
        }
        List<TableName> tables = request.tables();
        if (tables.size() > 1) {
            // One order for all requests, or they could wait for each other.
            tables = tables.stream().sorted(Comparator.comparing(TableName::value)).toList();
        }
        return admit(tables, request.isWrite(), start);
    }

    private <T> CompletableFuture<T> admit(
            List<TableName> tables, boolean isWrite, Supplier<CompletableFuture<T>> start) {
        if (tables.isEmpty()) {
            return start.get();
        }
        Lane lane = lane(new Key(tables.getFirst().value(), isWrite));
        return lane.enter(nanos.getAsLong())
                .thenCompose(_ -> {
                    long begun = nanos.getAsLong();
                    return ADMITTED.thenCompose(
                                    _ -> admit(tables.subList(1, tables.size()), isWrite, start))
                            .whenComplete((_, failure) ->
                                    lane.leave(begun, nanos.getAsLong(), failure == null)
                                            .forEach(Trampoline::run));
                });
    }

    /// Whether a request was throttled a moment ago, so that `throttleWrite` is worth its cost.
    boolean isThrottling() {
        return nanos.getAsLong() - throttledNanos < INTERVAL_NANOS;
    }

    /// @return null if a write to the table would be admitted now
    @Nullable RequestFailedException throttleWrite(String table) {
        Lane lane = lanes.get(new Key(table, true));
        return lane == null ? null : lane.throttle(nanos.getAsLong());
    }

    private Lane lane(Key key) {
        Lane lane = lanes.get(key);
        if (lane != null) {
            return lane;
        }
        if (lanes.size() >= LANES_MAX) {
            lanes.values().removeIf(each -> each.inFlight == 0);
        }
        return lanes.computeIfAbsent(key, Lane::new);
    }

    /// The most requests that any delayed table had in flight. A table counts until its backlog is
    /// gone, because that delays the others.
    private int busiestDelayed() {
        return lanes.values().stream()
                .mapToInt(lane -> lane.inFlight > 0 ? lane.delayedPeak : 0)
                .max()
                .orElse(0);
    }

    /// The reads or the writes of one table.
    private final class Lane {
        private final Key key;
        private final Queue<Runnable> waiting = new ArrayDeque<>();
        private volatile int inFlight;

        /// The peak of the last interval if that was late, and otherwise 0.
        private volatile int delayedPeak;

        private int lateIntervals;
        private int limit = UNLIMITED;

        /// The latency above which a request is late: the lowest that was seen, plus the target.
        private long lateNanos = Long.MAX_VALUE;

        /// Requests that began before the limit was last lowered say nothing about the new one.
        private long loweredNanos = nanos.getAsLong() - INTERVAL_NANOS;

        private long leftNanos = loweredNanos;

        // The current interval.
        private long begunNanos = loweredNanos;
        private long fastestNanos = Long.MAX_VALUE;
        private int peak;
        private boolean isBinding;
        private @Nullable RequestFailedException throttled;

        Lane(Key key) {
            this.key = key;
        }

        /// @return completes when the request may start, and `leave` must follow
        synchronized CompletableFuture<Boolean> enter(long now) {
            if (inFlight == 0 && now - leftNanos >= INTERVAL_NANOS) {
                limit = UNLIMITED;
                lateIntervals = 0;
            }
            if (inFlight < limit) {
                occupy();
                return ADMITTED;
            }
            isBinding = true;
            RequestFailedException rejection = throttle(now);
            if (rejection != null) {
                return RequestLimit.failed(rejection);
            }
            CompletableFuture<Boolean> admitted = new CompletableFuture<>();
            waiting.add(Context.current().wrap(Trace.continued(() -> admitted.complete(true))));
            return admitted;
        }

        private synchronized void occupy() {
            inFlight = inFlight + 1;
            peak = Math.max(peak, inFlight);
        }

        synchronized @Nullable RequestFailedException throttle(long now) {
            if (waiting.size() < (long) WAITING_PER_SLOT * limit) {
                return null;
            }
            throttledNanos = now;
            if (throttled == null) {
                throttled = failure(key, limit);
            }
            return throttled;
        }

        /// @return the tasks that start waiting requests
        synchronized List<Runnable> leave(long begun, long now, boolean succeeded) {
            inFlight = inFlight - 1;
            leftNanos = now;
            if (succeeded && begun - loweredNanos >= 0) {
                fastestNanos = Math.min(fastestNanos, now - begun);
            }
            if (now - begunNanos >= INTERVAL_NANOS && fastestNanos != Long.MAX_VALUE) {
                adapt(now);
                begunNanos = now;
                fastestNanos = Long.MAX_VALUE;
                peak = inFlight;
                isBinding = !waiting.isEmpty();
                throttled = null;
            }
            if (inFlight == 0 && limit == UNLIMITED) {
                lateIntervals = 0;
            }
            List<Runnable> next = new ArrayList<>(0);
            while (inFlight < limit && !waiting.isEmpty()) {
                occupy();
                next.add(waiting.remove());
            }
            return next;
        }

        private void adapt(long now) {
            lateNanos = Math.min(lateNanos, fastestNanos + target.toNanos());
            delayedPeak = fastestNanos > lateNanos ? peak : 0;
            if (fastestNanos <= lateNanos) {
                lateIntervals = 0;
                limit = (int) Math.min(UNLIMITED, isBinding ? limit * 9L / 8 : 2L * limit);
            } else if (peak <= IN_FLIGHT_MIN) {
                // So few requests form no queue. The table has become slower, as on a slow disk.
                lateNanos += (fastestNanos - lateNanos) / 4 + target.toNanos() / 16;
                lateIntervals = 0;
            } else {
                lateIntervals = 2L * peak >= busiestDelayed() ? lateIntervals + 1 : 0;
                if (lateIntervals >= 2) {
                    // By Little's law, latency is proportional to the requests in flight.
                    double fitting = (double) Math.min(limit, peak) * lateNanos / fastestNanos;
                    limit = Math.max(IN_FLIGHT_MIN, (int) fitting);
                    loweredNanos = now;
                }
            }
        }
    }

    private RequestFailedException failure(Key key, int limit) {
        Throttling throttling =
                new Throttling(
                        Throttling.Cause.ROUTER_REQUESTS,
                        key.isWrite ? Throttling.Kind.WRITE : Throttling.Kind.READ,
                        limit,
                        RequestLimit.RETRY_AFTER,
                        0,
                        key.table,
                        "");
        String message =
                "the %s of table %s queue for more than %d ms (queue-delay-max), so the router limits them to %d in flight; retry with backoff"
                        .formatted(
                                key.isWrite ? "writes" : "reads",
                                key.table,
                                target.toMillis(),
                                limit);
        return RequestFailure.throttled(throttling, message).toException();
    }
}
