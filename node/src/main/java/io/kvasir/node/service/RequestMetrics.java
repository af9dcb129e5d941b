package io.kvasir.node.service;

import io.kvasir.model.error.ErrorCode;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.Locale;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Request counts and latencies, by operation and outcome.
public final class RequestMetrics {
    private final MeterRegistry registry;
    private final ConcurrentHashMap<Kind, Timer> timers = new ConcurrentHashMap<>();

    private record Kind(String operation, int code) {}

    public RequestMetrics(MeterRegistry registry) {
        this.registry = registry;
    }

    /// @param code the request-level error code; 0 for success
    void record(String operation, int code, long nanos) {
        Kind kind = new Kind(operation, code);
        Timer timer = timers.get(kind);
        (timer != null ? timer : timers.computeIfAbsent(kind, this::timer))
                .record(nanos, TimeUnit.NANOSECONDS);
    }

    private Timer timer(Kind kind) {
        return Timer.builder("kvasir.storage.requests")
                .description("Requests to the storage service")
                .tag("operation", kind.operation())
                .tag(
                        "outcome",
                        kind.code() == 0
                                ? "ok"
                                : ErrorCode.of(kind.code()).name().toLowerCase(Locale.ROOT))
                .publishPercentileHistogram()
                .register(registry);
    }
}
