package io.kvasir.router.grpc;

import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.Errors;
import io.kvasir.router.access.RequestGuard;
import io.kvasir.router.limit.RequestLimit;
import io.kvasir.router.limit.ResponseBudget;
import io.kvasir.router.metrics.RouterMetrics;
import io.kvasir.routing.Caller;
import io.kvasir.routing.Guard;
import io.kvasir.runtime.trace.GrpcTracing;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A dispatcher that gives every gRPC call a deadline, a slot under the request limit and a latency
/// timer, and converts failures into statuses.
public final class CallDispatcher {
    private static final Logger LOG = LoggerFactory.getLogger(CallDispatcher.class);
    private static final String NAME = "grpc";

    /// Longer deadlines are capped, so that no request holds its slot indefinitely.
    public static final Duration DEADLINE_MAX = Duration.ofSeconds(60);

    /// A tenth of the caller's time, up to this limit, is reserved for delivering the response.
    private static final long RESPONSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

    private final RequestLimit limit;
    private final RouterMetrics metrics;
    private final long timeoutNanosDefault;
    private final LongSupplier nanoTime;

    /// @param deadlineDefault applies to calls without a deadline
    public CallDispatcher(
            RequestLimit limit,
            RouterMetrics metrics,
            Duration deadlineDefault,
            LongSupplier nanoTime) {
        this.limit = limit;
        this.metrics = metrics;
        this.timeoutNanosDefault = TimeUnit.NANOSECONDS.convert(deadlineDefault);
        this.nanoTime = nanoTime;
    }

    /// The asynchronous work of a call. It must not block.
    interface Work<R> {
        CompletableFuture<R> start(Caller caller);
    }

    /// The receiver of a call's result. It is called once, on any thread, and must not block.
    interface Callback<R> {
        void done(R reply);

        void failed(RequestFailure failure);
    }

    /// Runs a unary call.
    <R> void dispatch(String operation, StreamObserver<R> observer, Work<R> work) {
        dispatch(operation, observer, work, failure -> Optional.empty());
    }

    /// Runs a unary call.
    ///
    /// @param inReply converts the failures that are returned in a response instead of a status
    <R> void dispatch(
            String operation,
            StreamObserver<R> observer,
            Work<R> work,
            Function<RequestFailure, Optional<R>> inReply) {
        if (observer instanceof ServerCallStreamObserver<R> call) {
            // Without a handler, responding to a canceled call would throw.
            call.setOnCancelHandler(() -> {});
        }
        Deadline requested = Context.current().getDeadline();
        dispatch(
                operation,
                requested == null
                        ? timeoutNanosDefault
                        : requested.timeRemaining(TimeUnit.NANOSECONDS),
                work,
                new Callback<>() {
                    @Override
                    public void done(R reply) {
                        observer.onNext(reply);
                        observer.onCompleted();
                    }

                    @Override
                    public void failed(RequestFailure failure) {
                        inReply.apply(failure)
                                .ifPresentOrElse(
                                        this::done,
                                        () -> observer.onError(Errors.toStatus(failure)));
                    }
                });
    }

    /// Runs a unary call whose work blocks.
    <R> void dispatchBlocking(
            String operation, StreamObserver<R> observer, Function<Caller, R> work) {
        dispatch(
                operation,
                observer,
                caller ->
                        CompletableFuture.supplyAsync(
                                () -> work.apply(caller), Thread::startVirtualThread));
    }

    /// Starts a streaming call that lasts until the client ends it.
    <R> void begin(String operation, Work<R> work, Callback<R> callback) {
        dispatch(operation, timeoutNanosDefault, work, callback);
    }

    RequestLimit limit() {
        return limit;
    }

    /// The timeout of requests without a deadline.
    long timeoutNanosDefault() {
        return timeoutNanosDefault;
    }

    /// Runs one request.
    ///
    /// @param leftNanos the time until its deadline
    <R> void dispatch(String operation, long leftNanos, Work<R> work, Callback<R> callback) {
        long start = nanoTime.getAsLong();
        try {
            limit.enter();
        } catch (RuntimeException e) {
            end(operation, start, callback, null, e);
            return;
        }
        new Admitted<>(operation, start, deadline(leftNanos), work, callback).run();
    }

    /// A request that holds a slot under the limit until it ends.
    private final class Admitted<R> {
        private final String operation;
        private final long startNanos;
        private final Deadline deadline;
        private final Work<R> work;
        private final Callback<R> callback;
        private final ResponseBudget.Reservation memory = limit.reservation();
        private Guard guard = Guard.NONE;

        Admitted(
                String operation,
                long startNanos,
                Deadline deadline,
                Work<R> work,
                Callback<R> callback) {
            this.operation = operation;
            this.startNanos = startNanos;
            this.deadline = deadline;
            this.work = work;
            this.callback = callback;
        }

        void run() {
            CompletableFuture<R> reply;
            try {
                reply = GrpcTracing.serve(operation, this::start, _ -> null);
            } catch (RuntimeException e) {
                reply = CompletableFuture.failedFuture(e);
            }
            var _ = reply.whenComplete(this::ended);
        }

        private CompletableFuture<R> start() {
            Context call = Context.current();
            @Nullable Function<String, RequestGuard> guards = AccessInterceptor.GUARDS.get(call);
            String principal = "";
            if (guards != null) {
                RequestGuard authenticated = guards.apply(operation);
                principal = authenticated.accessKeyId();
                guard = authenticated;
            } else {
                guard = OpenAccess.GUARD.get(call);
            }
            return work.start(
                    new Caller(
                            principal, operation, deadline, guard, call::isCancelled, "", memory));
        }

        private void ended(@Nullable R value, @Nullable Throwable thrown) {
            limit.leave();
            try {
                guard.end(
                        thrown == null
                                ? RouterMetrics.DONE
                                : Errors.of(Errors.cause(thrown)).code().name());
                end(operation, startNanos, callback, value, thrown);
            } finally {
                memory.close();
            }
        }
    }

    private <R> void end(
            String operation,
            long start,
            Callback<R> callback,
            @Nullable R value,
            @Nullable Throwable thrown) {
        if (value != null) {
            metrics.requested(NAME, operation, RouterMetrics.DONE, nanoTime.getAsLong() - start);
            callback.done(value);
            return;
        }
        Throwable cause =
                thrown == null ? new IllegalStateException("no reply") : Errors.cause(thrown);
        RequestFailure failure = Errors.of(cause);
        if (failure.code() == ErrorCode.INTERNAL) {
            LOG.error("{} failed: {}", operation, failure.message(), cause);
        }
        metrics.requested(NAME, operation, failure.code().name(), nanoTime.getAsLong() - start);
        callback.failed(failure);
    }

    private static Deadline deadline(long leftNanos) {
        long nanos = Math.min(leftNanos, DEADLINE_MAX.toNanos());
        long reserved = Math.min(RESPONSE_NANOS_MAX, Math.max(nanos, 0) / 10);
        return Deadline.after(nanos - reserved, TimeUnit.NANOSECONDS);
    }
}
