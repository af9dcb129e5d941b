package io.kvasir.client.transport;

import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.v1.DataGrpc;
import io.kvasir.routing.retry.Backoff;
import io.kvasir.routing.retry.RetryRules;
import io.kvasir.routing.retry.RetryRules.Idempotency;
import io.kvasir.routing.rpc.CallResult;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The client's retry loop. It resends a request until it succeeds, the deadline is near, or a
/// retry would be unsafe.
public final class Retries {
    /// INTERNAL errors are rarely transient, so they get few retries.
    private static final int INTERNAL_FAILURES_MAX = 3;

    private final Transport transport;
    private final Backoff backoff;
    private final ScheduledExecutorService timer;
    private final RandomGenerator random;

    public Retries(
            Transport transport,
            Backoff backoff,
            ScheduledExecutorService timer,
            RandomGenerator random) {
        this.transport = transport;
        this.backoff = backoff;
        this.timer = timer;
        this.random = random;
    }

    /// The kind of a request, which determines whether a retry is safe.
    public enum Kind {
        READ,
        /// An idempotent write: it has a client request token, or names the thing it creates.
        REPEATABLE_WRITE,
        /// A write with the application's own token. It stays in the home region, because it may
        /// repeat an earlier request that took effect there.
        WRITE_WITH_OWN_TOKEN,
        WRITE
    }

    /// Completes with the response or a `RequestFailedException`.
    public <Q, R> CompletableFuture<R> call(
            MethodDescriptor<Q, R> method, Q request, Kind kind, Deadline deadline) {
        return call(method, request, kind, deadline, new Route(), () -> {});
    }

    /// Sends a request whose response can report unprocessed parts.
    ///
    /// @param route shared by the requests that retry those parts
    /// @param onUnknownOutcome called before retrying an attempt that may have had an effect: parts
    ///   that the response then reports as unprocessed may have been applied
    public <Q, R> CompletableFuture<R> call(
            MethodDescriptor<Q, R> method,
            Q request,
            Kind kind,
            Deadline deadline,
            Route route,
            Runnable onUnknownOutcome) {
        Request<Q, R> attempts =
                new Request<>(method, request, kind, deadline, route, onUnknownOutcome);
        attempts.attempt();
        return attempts.reply;
    }

    /// Schedules a step after a backoff.
    ///
    /// @param failures the number of consecutive failures, at least 1
    /// @return false, and nothing runs, if the deadline comes first or the client is closing
    public boolean later(int failures, Deadline deadline, Runnable step) {
        long pause = backoff.pauseNanos(failures, random);
        if (deadline.timeRemaining(TimeUnit.NANOSECONDS) <= pause) {
            return false;
        }
        return after(pause, step);
    }

    private boolean after(long pauseNanos, Runnable step) {
        try {
            var unused = timer.schedule(step, pauseNanos, TimeUnit.NANOSECONDS);
            return true;
        } catch (RejectedExecutionException closing) {
            return false;
        }
    }

    private final class Request<Q, R> {
        private final MethodDescriptor<Q, R> method;
        private final Q request;
        private final Kind kind;
        private final Deadline deadline;
        private final Route route;
        private final Runnable onUnknownOutcome;
        private final CompletableFuture<R> reply = new CompletableFuture<>();
        private int failures;
        private int internalFailures;
        private boolean mayHaveHadEffect;
        private @Nullable RequestFailure before;

        Request(
                MethodDescriptor<Q, R> method,
                Q request,
                Kind kind,
                Deadline deadline,
                Route route,
                Runnable onUnknownOutcome) {
            this.method = method;
            this.request = request;
            this.kind = kind;
            this.deadline = deadline;
            this.route = route;
            this.onUnknownOutcome = onUnknownOutcome;
        }

        void attempt() {
            if (reply.isDone()) {
                return; // The caller gave up.
            }
            var unused =
                    send().whenComplete((result, bug) -> {
                        if (bug != null) {
                            reply.completeExceptionally(bug);
                        } else {
                            ended(result);
                        }
                    });
        }

        private CompletableFuture<CallResult<R>> send() {
            if (transport instanceof Failover regions
                    && kind != Kind.WRITE_WITH_OWN_TOKEN
                    && DataGrpc.SERVICE_NAME.equals(method.getServiceName())) {
                boolean mayShorten = failures == 0 && kind != Kind.WRITE;
                return route.next(regions)
                        .send(
                                method,
                                request,
                                mayShorten ? regions.firstAttempt(deadline) : deadline);
            }
            return transport.send(method, request, deadline);
        }

        private void ended(CallResult<R> result) {
            switch (result) {
                case CallResult.Responded<R> responded -> reply.complete(responded.reply());
                case CallResult.Failed<R> failed ->
                        failed(RetryRules.failureOf(failed, kind != Kind.READ));
            }
        }

        private void failed(RequestFailure failure) {
            failures++;
            internalFailures += failure.code() == ErrorCode.INTERNAL ? 1 : 0;
            Idempotency repeat = kind == Kind.WRITE ? Idempotency.UNSAFE : Idempotency.SAFE;
            long pause =
                    Math.max(backoff.pauseNanos(failures, random), failure.retryAfter().toNanos());
            boolean again =
                    RetryRules.mayRetry(failure, repeat)
                            && deadline.timeRemaining(TimeUnit.NANOSECONDS) > pause
                            && internalFailures < INTERNAL_FAILURES_MAX;
            if (!again) {
                end(failure);
                return;
            }
            before = failure.code() == ErrorCode.DEADLINE_EXCEEDED ? before : failure;
            if (kind != Kind.READ && failure.code().effect() == ErrorCode.Effect.UNKNOWN) {
                mayHaveHadEffect = true;
                route.pin();
                onUnknownOutcome.run();
            }
            if (!after(pause, this::attempt)) {
                end(failure);
            }
        }

        private void end(RequestFailure failure) {
            RequestFailure last = RetryRules.last(explained(failure), mayHaveHadEffect);
            reply.completeExceptionally(new RequestFailedException(last));
        }

        /// Adds the previous error to a deadline failure, which alone explains little.
        private RequestFailure explained(RequestFailure failure) {
            RequestFailure known = before;
            return failure.code() != ErrorCode.DEADLINE_EXCEEDED || known == null
                    ? failure
                    : RequestFailure.of(
                            ErrorCode.DEADLINE_EXCEEDED,
                            "the deadline passed after "
                                    + failures
                                    + " attempts; an earlier one failed with "
                                    + known.messageWithCode());
        }
    }
}
