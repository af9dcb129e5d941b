package io.kvasir.runtime.trace;

import io.kvasir.proto.Errors;
import io.opentelemetry.api.metrics.MeterProvider;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A server's sampler and OTLP exporter. Spans wait in a bounded queue and are dropped when it is
/// full, so a slow collector delays no request.
public final class Tracing implements AutoCloseable {
    private static final Duration EXPORT_INTERVAL = Duration.ofSeconds(1);
    private static final long CLOSE_SECONDS_MAX = 2;

    /// The headers of a request.
    @FunctionalInterface
    public interface Headers {
        /// @param name in lower case
        @Nullable String get(String name);
    }

    private final SdkTracerProvider provider;
    private final Tracer tracer;

    private Tracing(URI endpoint, int sampleOneIn, String role, String id) {
        var exporter =
                OtlpHttpSpanExporter.builder()
                        .setEndpoint(endpoint.toString())
                        .setMeterProvider(MeterProvider.noop())
                        .build();
        provider =
                SdkTracerProvider.builder()
                        .addResource(
                                Resource.builder()
                                        .put("service.name", "kvasir-" + role)
                                        .put("service.instance.id", id)
                                        .build())
                        .setSampler(
                                Sampler.parentBased(
                                        Sampler.traceIdRatioBased(
                                                sampleOneIn == 0 ? 0 : 1.0 / sampleOneIn)))
                        .addSpanProcessor(
                                BatchSpanProcessor.builder(exporter)
                                        .setScheduleDelay(EXPORT_INTERVAL)
                                        .build())
                        .build();
        tracer = provider.get("io.kvasir");
    }

    /// @return empty if tracing is off
    public static Optional<Tracing> start(TracingConfig config, String role, String id) {
        return config.endpoint()
                .map(endpoint -> new Tracing(endpoint, config.sampleOneIn(), role, id));
    }

    /// Runs a request, in a server span if it is sampled.
    ///
    /// @param error returns the type of the failure that a response carries, or null
    public <T> CompletableFuture<T> serve(
            String name,
            Headers headers,
            Supplier<CompletableFuture<T>> work,
            Function<T, @Nullable String> error) {
        Context parent =
                W3CTraceContextPropagator.getInstance()
                        .extract(Context.root(), headers, (_, header) -> headers.get(header));
        Span span =
                tracer.spanBuilder(name).setParent(parent).setSpanKind(SpanKind.SERVER).startSpan();
        Trace trace = new Trace(tracer, span);
        Trace before = Trace.makeCurrent(trace);
        try {
            CompletableFuture<T> response = work.get();
            return span.isRecording()
                    ? response.whenComplete((value, thrown) ->
                            trace.end(thrown == null ? error.apply(value) : errorType(thrown)))
                    : response;
        } catch (RuntimeException e) {
            trace.end(errorType(e));
            throw e;
        } finally {
            Trace.makeCurrent(before);
        }
    }

    private static String errorType(Throwable thrown) {
        return Errors.of(Errors.cause(thrown)).code().name();
    }

    /// Exports the remaining spans, unless that takes long.
    @Override
    public void close() {
        provider.shutdown().join(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
    }
}
