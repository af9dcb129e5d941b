package io.kvasir.client;

import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.kvasir.client.transport.Retries;
import io.kvasir.client.transport.Retries.Kind;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.Errors;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/// The calls of the asynchronous API. Each gets a deadline and retries, and completes on a callback
/// thread with a result or a [KvasirException]. An invalid request fails its future.
final class AsyncCalls {
    private final Retries retries;
    private final ClientConfig config;
    private final Executor callbacks;

    AsyncCalls(Retries retries, ClientConfig config, Executor callbacks) {
        this.retries = retries;
        this.config = config;
        this.callbacks = callbacks;
    }

    /// Calls a method of an administrative service, with the default timeout.
    <Q, R, T> CompletableFuture<T> admin(
            MethodDescriptor<Q, R> method, Supplier<Q> request, Function<R, T> result) {
        return send(method, request, BlockingCalls.adminKind(method), Optional.empty(), result);
    }

    <Q, R, T> CompletableFuture<T> send(
            MethodDescriptor<Q, R> method,
            Supplier<Q> request,
            Kind kind,
            Optional<Duration> timeout,
            Function<R, T> result) {
        return send(method, request, kind, timeout, result, KvasirException::of);
    }

    <Q, R, T> CompletableFuture<T> send(
            MethodDescriptor<Q, R> method,
            Supplier<Q> request,
            Kind kind,
            Optional<Duration> timeout,
            Function<R, T> result,
            Function<RequestFailure, KvasirException> exception) {
        try {
            return deliver(
                    retries.call(method, request.get(), kind, deadline(timeout)),
                    result,
                    exception);
        } catch (InvalidArgumentException invalid) {
            return rejected(invalid);
        }
    }

    /// Runs a call that sends its own requests.
    <R, T> CompletableFuture<T> run(Supplier<CompletableFuture<R>> call, Function<R, T> result) {
        try {
            return deliver(call.get(), result, KvasirException::of);
        } catch (InvalidArgumentException invalid) {
            return rejected(invalid);
        }
    }

    Retries retries() {
        return retries;
    }

    /// The kind of a write that supports an idempotency token.
    Kind writeKind(Optional<String> clientRequestToken) {
        if (clientRequestToken.isPresent()) {
            return Kind.WRITE_WITH_OWN_TOKEN;
        }
        return config.tokens() ? Kind.REPEATABLE_WRITE : Kind.WRITE;
    }

    Deadline deadline(Optional<Duration> timeout) {
        return Deadline.after(timeout.orElse(config.timeout()).toNanos(), TimeUnit.NANOSECONDS);
    }

    private static <T> CompletableFuture<T> rejected(InvalidArgumentException invalid) {
        return CompletableFuture.failedFuture(KvasirException.of(Errors.of(invalid)));
    }

    private <R, T> CompletableFuture<T> deliver(
            CompletableFuture<R> reply,
            Function<R, T> result,
            Function<RequestFailure, KvasirException> exception) {
        CompletableFuture<T> delivered =
                reply.handleAsync(
                        (value, thrown) -> {
                            if (thrown == null) {
                                return result.apply(value);
                            }
                            throw asKvasir(thrown, exception);
                        },
                        callbacks);
        var unused =
                delivered.whenComplete((value, thrown) -> {
                    if (delivered.isCancelled()) {
                        reply.cancel(false);
                    }
                });
        return delivered;
    }

    private static RuntimeException asKvasir(
            Throwable thrown, Function<RequestFailure, KvasirException> exception) {
        Throwable cause = Errors.cause(thrown);
        if (cause instanceof RequestFailedException failed) {
            return exception.apply(failed.failure());
        }
        return cause instanceof RuntimeException unchecked
                ? unchecked
                : new CompletionException(cause);
    }
}
