package io.kvasir.runtime.trace;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// An interceptor for both ends of gRPC calls, which carries W3C trace context in their metadata.
public final class GrpcTracing implements ServerInterceptor, ClientInterceptor {
    private static final Context.Key<Incoming> INCOMING = Context.key("kvasir-trace");

    private record Incoming(Tracing tracing, Tracing.Headers headers) {}

    private final Tracing tracing;

    private GrpcTracing(Tracing tracing) {
        this.tracing = tracing;
    }

    /// Returns the interceptors to install: none if tracing is off.
    public static List<GrpcTracing> of(Optional<Tracing> tracing) {
        return tracing.map(GrpcTracing::new).stream().toList();
    }

    /// Runs one request of the current call as `Tracing.serve` does, if tracing is on.
    public static <T> CompletableFuture<T> serve(
            String name, Supplier<CompletableFuture<T>> work, Function<T, @Nullable String> error) {
        Incoming incoming = INCOMING.get();
        return incoming == null
                ? work.get()
                : incoming.tracing.serve(name, incoming.headers, work, error);
    }

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata metadata, ServerCallHandler<Q, R> next) {
        // A multiplexed call carries the requests of many traces.
        boolean single = call.getMethodDescriptor().getType().clientSendsOneMessage();
        Incoming incoming = new Incoming(tracing, name -> single ? metadata.get(key(name)) : null);
        return Contexts.interceptCall(
                Context.current().withValue(INCOMING, incoming), call, metadata, next);
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
            MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        ClientCall<Q, R> call = next.newCall(method, options);
        Trace request = Trace.current();
        if (request == null) {
            return call;
        }
        return new SimpleForwardingClientCall<>(call) {
            @Override
            public void start(Listener<R> listener, Metadata metadata) {
                Trace attempt =
                        request.child(method.getFullMethodName(), SpanKind.CLIENT)
                                .with("kvasir.peer", next.authority());
                W3CTraceContextPropagator.getInstance()
                        .inject(
                                attempt.context(),
                                metadata,
                                (_, name, value) -> metadata.put(key(name), value));
                super.start(ending(attempt, request, listener), metadata);
            }
        };
    }

    /// Ends the attempt's span, and continues the request on the thread that receives the response.
    private static <R> ClientCall.Listener<R> ending(
            Trace attempt, Trace request, ClientCall.Listener<R> listener) {
        return new SimpleForwardingClientCallListener<>(listener) {
            @Override
            public void onClose(Status status, Metadata trailers) {
                attempt.end(status.isOk() ? null : status.getCode().name());
                request.run(() -> listener.onClose(status, trailers));
            }
        };
    }
}
