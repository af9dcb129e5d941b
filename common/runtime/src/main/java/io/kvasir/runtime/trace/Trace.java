package io.kvasir.runtime.trace;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A span of a sampled request. The thread's current one is kept apart from OpenTelemetry's
/// context, which belongs to the application if the server is embedded.
public final class Trace {
    private static final ThreadLocal<@Nullable Trace> CURRENT = new ThreadLocal<>();

    private final Tracer tracer;
    private final Span span;

    Trace(Tracer tracer, Span span) {
        this.tracer = tracer;
        this.span = span;
    }

    /// Returns the span of the thread's request, or null if it is not sampled or has ended. So
    /// background work that a request started does not extend its trace forever.
    public static @Nullable Trace current() {
        Trace current = CURRENT.get();
        return current != null && current.span.isRecording() ? current : null;
    }

    /// Returns a task that continues the thread's request on another thread.
    public static Runnable continued(Runnable task) {
        Trace current = current();
        return current == null ? task : () -> current.run(task);
    }

    /// Records asynchronous work as a span of the thread's request, if that is sampled.
    public static <T> CompletableFuture<T> timed(String name, CompletableFuture<T> work) {
        Trace current = current();
        if (current == null) {
            return work;
        }
        Trace child = current.child(name);
        return work.whenComplete((_, _) -> child.end(null));
    }

    void run(Runnable task) {
        Trace before = makeCurrent(this);
        try {
            task.run();
        } finally {
            makeCurrent(before);
        }
    }

    /// @return the span to restore afterwards
    static @Nullable Trace makeCurrent(@Nullable Trace trace) {
        Trace before = CURRENT.get();
        CURRENT.set(trace);
        return before;
    }

    /// Starts a span within this one.
    public Trace child(String name) {
        return child(name, SpanKind.INTERNAL);
    }

    Trace child(String name, SpanKind kind) {
        return new Trace(
                tracer,
                tracer.spanBuilder(name).setParent(context()).setSpanKind(kind).startSpan());
    }

    Context context() {
        return Context.root().with(span);
    }

    public Trace with(String attribute, long value) {
        span.setAttribute(attribute, value);
        return this;
    }

    Trace with(String attribute, String value) {
        span.setAttribute(attribute, value);
        return this;
    }

    /// @param error the type of the failure, never its message, which can hold user data; null for
    ///   success
    public void end(@Nullable String error) {
        if (error != null) {
            span.setStatus(StatusCode.ERROR).setAttribute("error.type", error);
        }
        span.end();
    }
}
