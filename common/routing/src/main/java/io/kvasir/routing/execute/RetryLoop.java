package io.kvasir.routing.execute;

import io.grpc.Deadline;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.routing.execute.call.Attempt;
import io.kvasir.routing.execute.call.AttemptTimeouts;
import io.kvasir.routing.execute.call.RetrySchedule;
import io.kvasir.routing.map.ClusterMap;
import io.kvasir.routing.retry.RetryRules;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// The retry loop of every request to a partition. A subclass finds the partition, builds the
/// request and handles the response.
///
/// Leaders change and partitions split all the time, so the cached map is often slightly wrong, and
/// clients should not notice that. But retries must not swamp a cluster that is already slow, or
/// apply a write twice. Each attempt looks at the map again, and a failed one leads to one of three
/// things:
///
/// - *An immediate retry*, if the failure has revealed a better target, such as the new leader, or
///   if a read that any replica can serve got no response. A request gets at most two immediate
///   retries, so nodes that point at each other cause no storm.
/// - *A retry after a pause*, for other transient failures. By default, the limit of the pause
///   starts at 5 ms and doubles up to 250 ms. The pause is random, between half the limit and the
///   limit, unless the node requests a longer one.
/// - *The end of the request*, if [#mayRetry] forbids a retry, if the deadline would pass during
///   the pause, or if the failure is `INTERNAL` and the request has already paused three times.
///
/// Invariants:
///
/// - A loop has one attempt in flight at a time, so its state needs no lock, although it runs on
///   whichever thread delivers a response or a timer.
/// - [RetryRules] lets a write with an unknown outcome be resent only if it cannot be applied
///   twice.
/// - An exception in a subclass ends the request with an internal error, instead of leaving it
///   without a response.
///
/// Example: a strong read goes to node A, which has crashed. After a pause of 2.5 to 5 ms, the loop
/// tries another replica, on node B. B responds that C is the leader now, which corrects the map,
/// and the third attempt goes to C at once. Had no leader been elected by the deadline, the caller
/// would have got `UNAVAILABLE`.
public abstract class RetryLoop {
    private static final Attempt.Failed<?> NO_MAP =
            new Attempt.Failed<>(
                    RequestFailure.of(ErrorCode.UNAVAILABLE, "the partition map is not known yet"),
                    false);

    protected final Execution execution;
    protected final Deadline deadline;
    private final RetrySchedule schedule;

    protected RetryLoop(Execution execution, Deadline deadline) {
        this.execution = execution;
        this.deadline = deadline;
        this.schedule = execution.newRetrySchedule();
    }

    /// Creates a loop for a part of another loop's request. It inherits the failures so far.
    RetryLoop(RetryLoop parent) {
        this.execution = parent.execution;
        this.deadline = parent.deadline;
        this.schedule = parent.schedule.fork();
    }

    /// Sends one attempt, and passes it to `onResponse`.
    ///
    /// @param map a complete map
    protected abstract void send(ClusterMap map);

    /// Ends the request. An earlier attempt may have taken effect, whatever this failure says.
    protected abstract void fail(RequestFailure failure);

    /// Whether the request may be resent after this failure. A write must override this.
    protected boolean mayRetry(RequestFailure failure) {
        return RetryRules.mayRetryRead(failure);
    }

    /// Makes an attempt now.
    protected final void attempt() {
        try {
            ClusterMap map = execution.cache().map();
            if (map.isComplete()) {
                send(map);
            } else {
                retryOrFail(NO_MAP);
            }
        } catch (RuntimeException bug) {
            abort(bug);
        }
    }

    /// Passes an attempt's response to the handler, or its failure to `retryOrFail`.
    protected final <R> void onResponse(CompletableFuture<Attempt<R>> sent, Consumer<R> handler) {
        onResult(
                sent,
                attempt -> {
                    switch (attempt) {
                        case Attempt.Responded<R> response -> handler.accept(response.reply());
                        case Attempt.Failed<R> failed -> retryOrFail(failed);
                    }
                });
    }

    /// Continues the loop on the thread that completes a future.
    protected final <T> void onResult(CompletableFuture<T> future, Consumer<T> handler) {
        var unused =
                future.whenComplete((result, thrown) -> {
                    if (thrown != null) {
                        abort(thrown);
                        return;
                    }
                    try {
                        handler.accept(result);
                    } catch (RuntimeException bug) {
                        abort(bug);
                    }
                });
    }

    /// Retries at once, retries after a backoff, or fails the request.
    protected void retryOrFail(Attempt.Failed<?> failed) {
        RequestFailure failure = failed.failure();
        long pauseNanos = schedule.next(failed, deadline);
        if (pauseNanos == RetrySchedule.GIVE_UP) {
            fail(schedule.ended(failure));
        } else if (!mayRetry(failure)) {
            // The error code is passed on as it is, not mapped to UNAVAILABLE, because a
            // transaction's coordinator chooses its next step by it.
            fail(failure);
        } else if (pauseNanos == 0) {
            attempt();
        } else {
            execution.events().retried(failure.code());
            if (!execution.after(pauseNanos, this::attempt)) {
                fail(schedule.ended(failure));
            }
        }
    }

    /// The number of backoffs so far, which rotates attempts through the replicas.
    protected final int failures() {
        return schedule.failures();
    }

    /// The deadline of the next attempt at a key range.
    ///
    /// @param waitMillis how long the node itself may wait
    protected final Deadline rangeDeadline(long waitMillis) {
        return AttemptTimeouts.of(execution.timeouts().range(), failures(), deadline)
                .offset(waitMillis, TimeUnit.MILLISECONDS)
                .minimum(deadline);
    }

    /// Ends the request after a bug. Its effect is unknown, whatever was thrown.
    private void abort(Throwable bug) {
        fail(execution.internalError(bug));
    }
}
