package io.kvasir.router.cache;

import io.kvasir.cache.CacheCounts;
import io.kvasir.cache.ChangeLists;
import io.kvasir.cache.ReplyCache;
import io.kvasir.cache.SystemEnvironment;
import io.kvasir.model.table.CacheBound;
import io.kvasir.router.limit.RequestLimit;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.RoutingCore;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The router's one cache, with its metrics and the data planes of both APIs.
public final class RouterCache implements AutoCloseable {
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("kvasir-cache-timer").factory());
    private final RoutingCore core;
    private final RequestLimit limit;
    private final @Nullable ReplyCache cache;
    private final Timer hitAges;

    /// @param limit guards the requests that the cache passes on
    /// @param bytesMax 0 disables the cache
    public RouterCache(
            RoutingCore core, RequestLimit limit, long bytesMax, MeterRegistry registry) {
        this.core = core;
        this.limit = limit;
        this.cache =
                bytesMax == 0
                        ? null
                        : new ReplyCache(
                                bytesMax,
                                new SystemEnvironment(new ChangeLists(core)::list, timer));
        this.hitAges =
                Timer.builder("kvasir.cache.hit.age")
                        .description("Staleness reported by cache hits")
                        .publishPercentileHistogram()
                        .minimumExpectedValue(Duration.ofMillis(10))
                        .maximumExpectedValue(CacheBound.MAX)
                        .register(registry);
        if (cache != null) {
            count(registry, cache, "hit", CacheCounts::hits);
            count(registry, cache, "miss", CacheCounts::misses);
            count(registry, cache, "bypass", CacheCounts::bypasses);
            Gauge.builder("kvasir.cache.bytes", cache, each -> each.counts().bytes())
                    .description("The approximate memory of cached results")
                    .register(registry);
        }
    }

    private static void count(
            MeterRegistry registry,
            ReplyCache cache,
            String result,
            ToLongFunction<CacheCounts> count) {
        FunctionCounter.builder(
                        "kvasir.cache.reads", cache, each -> count.applyAsLong(each.counts()))
                .description("Eventual reads of cached tables")
                .tag("result", result)
                .register(registry);
    }

    /// The cached form of `RoutingCore.data`.
    public DataPlane data() {
        return cached(limit.guard(core.data()), false);
    }

    /// The cached form of `RoutingCore.dataWithExpired`.
    public DataPlane dataWithExpired() {
        return cached(limit.guard(core.dataWithExpired()), true);
    }

    private DataPlane cached(DataPlane data, boolean withExpired) {
        return cache == null
                ? data
                : new CachedDataPlane(
                        data,
                        cache,
                        name -> core.map().table(name),
                        withExpired,
                        millis -> hitAges.record(millis, TimeUnit.MILLISECONDS));
    }

    @Override
    public void close() {
        timer.shutdownNow();
        if (cache != null) {
            cache.close();
        }
    }
}
