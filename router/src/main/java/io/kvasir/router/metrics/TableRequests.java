package io.kvasir.router.metrics;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.Errors;
import io.kvasir.routing.request.BatchGetReply;
import io.kvasir.routing.request.GetReply;
import io.kvasir.routing.request.Page;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// The router's latency and throttle metrics by table. Only existing tables have series, so clients
/// cannot create labels.
final class TableRequests {
    /// Further tables get no series until others are deleted.
    static final int TABLES_MAX = 500;

    private static final Duration[] BUCKETS =
            LongStream.of(1, 3, 10, 30, 100, 300, 1000, 3000)
                    .mapToObj(Duration::ofMillis)
                    .toArray(Duration[]::new);

    enum Kind {
        READ,
        WRITE
    }

    private record Series(Timer latency, Counter throttled) {}

    private record TableSeries(Series reads, Series writes, Counter cached) {}

    private final MeterRegistry registry;
    private final LongSupplier nanoTime;
    private final Map<TableName, TableSeries> tables = new ConcurrentHashMap<>();
    private volatile Predicate<TableName> exists = _ -> false;

    TableRequests(MeterRegistry registry, LongSupplier nanoTime) {
        this.registry = registry;
        this.nanoTime = nanoTime;
    }

    /// Allows series for the existing tables, and removes all others.
    synchronized void retain(Predicate<TableName> existing) {
        exists = existing;
        tables.forEach((table, removed) -> {
            if (!exists.test(table)) {
                tables.remove(table);
                registry.remove(removed.cached);
                for (Series series : List.of(removed.reads, removed.writes)) {
                    registry.remove(series.latency);
                    registry.remove(series.throttled);
                }
            }
        });
    }

    /// Starts a request, and records it for each of its distinct tables when it ends.
    <T> CompletableFuture<T> measure(
            Kind kind, List<TableName> names, Supplier<CompletableFuture<T>> request) {
        long start = nanoTime.getAsLong();
        CompletableFuture<T> reply = request.get();
        var _ =
                reply.whenComplete(
                        (result, failure) -> record(kind, names, start, isCached(result), failure));
        return reply;
    }

    void record(
            Kind kind,
            List<TableName> names,
            long startNanos,
            boolean cached,
            @Nullable Throwable failure) {
        long nanos = nanoTime.getAsLong() - startNanos;
        boolean throttled =
                failure != null
                        && Errors.cause(failure) instanceof RequestFailedException failed
                        && failed.code() == ErrorCode.THROTTLED;
        for (int i = 0; i < names.size(); i++) {
            TableName name = names.get(i);
            TableSeries table = tables.get(name);
            if (table == null && hasCapacityFor(name)) {
                table = register(name);
            }
            if (table != null) {
                Series series = kind == Kind.READ ? table.reads : table.writes;
                if (cached) {
                    table.cached.increment();
                }
                // Throttles are fast, and would make an overloaded table's latency look better.
                if (throttled) {
                    series.throttled.increment();
                } else {
                    series.latency.record(nanos, TimeUnit.NANOSECONDS);
                }
            }
        }
    }

    /// Whether the cache served a read. A batch on several tables never counts, because its
    /// response does not say which of them the cache served.
    private static boolean isCached(@Nullable Object result) {
        return (result instanceof GetReply get && get.info().cached())
                || (result instanceof Page page && page.info().cached())
                || (result instanceof BatchGetReply batch
                        && batch.info().cached()
                        && batch.tables().size() == 1);
    }

    private Counter cached(TableName table) {
        return Counter.builder("kvasir.table.requests.cached")
                .description("Client reads that the cache served wholly or partly")
                .tag("table", table.value())
                .register(registry);
    }

    private boolean hasCapacityFor(TableName name) {
        return tables.size() < TABLES_MAX && exists.test(name);
    }

    /// Checks again under the lock, so that no series outlives `retain`.
    private synchronized @Nullable TableSeries register(TableName name) {
        return hasCapacityFor(name)
                ? tables.computeIfAbsent(
                        name,
                        _ ->
                                new TableSeries(
                                        series(name, "read"), series(name, "write"), cached(name)))
                : tables.get(name);
    }

    private Series series(TableName table, String kind) {
        Tags tags = Tags.of("table", table.value(), "kind", kind);
        return new Series(
                Timer.builder("kvasir.table.requests")
                        .description("Client requests by table, except throttled ones")
                        .tags(tags)
                        .serviceLevelObjectives(BUCKETS)
                        .register(registry),
                Counter.builder("kvasir.table.requests.throttled")
                        .description("Client requests that failed because they were throttled")
                        .tags(tags)
                        .register(registry));
    }
}
