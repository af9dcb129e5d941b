package io.kvasir.jobs.backup;

import io.grpc.Deadline;
import io.kvasir.archive.format.CorruptArchiveException;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.routing.Caller;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The virtual threads of requests and periodic checks. A request ends at its deadline even if an
/// archive hangs.
final class BackupThreads implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackupThreads.class);
    private static final int CALLS_MAX = 256;
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(
                    Thread.ofVirtual().name("kvasir-backup-", 0).factory());
    private final Semaphore calls = new Semaphore(CALLS_MAX);

    /// @param onTimeout OUTCOME_UNKNOWN if the work changes anything
    <T> T call(Caller caller, ErrorCode onTimeout, Callable<T> work) {
        Future<T> result;
        try {
            result = threads.submit(() -> limited(calls, caller, work));
        } catch (RejectedExecutionException e) {
            throw new RequestFailedException(ErrorCode.UNAVAILABLE, "the router is shutting down");
        }
        try {
            return result.get(
                    caller.deadline().timeRemaining(TimeUnit.NANOSECONDS), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw failure(Objects.requireNonNullElse(e.getCause(), e));
        } catch (TimeoutException e) {
            throw new RequestFailedException(
                    onTimeout,
                    caller.operation()
                            + " did not finish in time; an archive or a partition is slow or unreachable");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RequestFailedException(onTimeout, caller.operation() + " was interrupted");
        } finally {
            result.cancel(true);
        }
    }

    static <T> T limited(Semaphore slots, Caller caller, Callable<T> work) throws Exception {
        if (!slots.tryAcquire(
                caller.deadline().timeRemaining(TimeUnit.MILLISECONDS) / 2,
                TimeUnit.MILLISECONDS)) {
            throw new RequestFailedException(
                    ErrorCode.REJECTED, "too many concurrent backup requests; retry later");
        }
        try {
            return work.call();
        } finally {
            slots.release();
        }
    }

    private static RuntimeException failure(Throwable cause) {
        String message = String.valueOf(cause.getMessage());
        return switch (cause) {
            case CorruptArchiveException _ ->
                    new RequestFailedException(ErrorCode.PRECONDITION_FAILED, message);
            case UncheckedIOException _, InterruptedException _ ->
                    new RequestFailedException(ErrorCode.UNAVAILABLE, message);
            case InvalidArgumentException _ ->
                    new RequestFailedException(ErrorCode.INVALID_ARGUMENT, message);
            case RuntimeException other -> other;
            default -> new IllegalStateException(cause);
        };
    }

    /// Polls an accepted request for a short time, so that small tables are done when the call
    /// returns. Never fails.
    <T> T awaitBriefly(
            Caller caller,
            Duration timeMax,
            T accepted,
            UnaryOperator<T> refresh,
            Predicate<T> isDone) {
        long millis =
                Math.min(
                        timeMax.toMillis(),
                        caller.deadline().timeRemaining(TimeUnit.MILLISECONDS) * 3 / 4);
        Caller brief = caller.withDeadline(Deadline.after(millis, TimeUnit.MILLISECONDS));
        T latest = accepted;
        try {
            while (!isDone.test(latest) && !brief.deadline().isExpired()) {
                T known = latest;
                latest =
                        call(
                                brief,
                                ErrorCode.DEADLINE_EXCEEDED,
                                () -> {
                                    Thread.sleep(POLL);
                                    return refresh.apply(known);
                                });
            }
        } catch (RequestFailedException e) {
            LOG.debug("{} continues in the background: {}", caller.operation(), e.getMessage());
        }
        return latest;
    }

    /// Repeats a check until this is closed, and logs the first of consecutive failures.
    void repeat(String action, Duration pause, Runnable check) {
        threads.execute(() -> {
            boolean wasFailing = false;
            while (!threads.isShutdown()) {
                try {
                    Thread.sleep(pause);
                    check.run();
                    wasFailing = false;
                } catch (InterruptedException e) {
                    return;
                } catch (RuntimeException e) {
                    if (!wasFailing && !threads.isShutdown()) {
                        LOG.warn("Cannot {}: {}", action, e.getMessage());
                    }
                    wasFailing = true;
                }
            }
        });
    }

    @Override
    public void close() {
        threads.shutdownNow();
        try {
            var _ = threads.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
