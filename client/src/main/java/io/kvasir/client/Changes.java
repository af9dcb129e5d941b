package io.kvasir.client;

import io.kvasir.client.transport.ChangeFeed;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.Errors;
import io.kvasir.proto.v1.WatchRequest;
import io.kvasir.proto.v1.WatchResponse;
import io.kvasir.routing.retry.Backoff;
import io.kvasir.routing.retry.RetryRules;
import io.kvasir.routing.retry.RetryRules.Idempotency;
import java.time.Duration;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A reader of a table's change stream. It returns each change once, and the changes of one item in
/// order. After a lost connection it resumes from its position.
///
/// ```java
/// try (Changes changes = client.changes("Orders")) {
///     for (ItemChange change : changes) {
///         System.out.println(change.kind() + " " + change.key());
///     }
/// }
/// ```
///
/// One thread at a time may read. Any thread may close the reader.
public final class Changes implements Iterable<ItemChange>, AutoCloseable {
    /// Reading fails after this long without a response. An idle stream sends one every few
    /// seconds.
    private static final Duration SILENCE_MAX = Duration.ofMinutes(5);

    /// INTERNAL errors are rarely transient, so they get few retries.
    private static final int INTERNAL_FAILURES_MAX = 3;

    private final Function<WatchRequest, ChangeFeed> feeds;
    private final Backoff backoff;
    private final RandomGenerator random;
    private final Executor threads;
    private final CompletableFuture<Void> closing = new CompletableFuture<>();

    private WatchRequest from;
    private @Nullable ChangeFeed feed;
    private @Nullable CompletableFuture<Optional<WatchResponse>> reply;
    private volatile boolean over;
    private int failures;
    private long lastResponseNanos = System.nanoTime();

    Changes(
            Watch request,
            Function<WatchRequest, ChangeFeed> feeds,
            Backoff backoff,
            RandomGenerator random,
            Executor threads) {
        this.from = request.toWire();
        this.feeds = feeds;
        this.backoff = backoff;
        this.random = random;
        this.threads = threads;
    }

    /// Waits until the cluster has fixed the start position, so that no later change is missed.
    Changes awaitStart(Duration timeout) {
        try {
            if (read(timeout, timeout).isEmpty() && !over) {
                throw KvasirException.of(
                        RequestFailure.of(
                                ErrorCode.DEADLINE_EXCEEDED,
                                "the changes of table "
                                        + from.getTable()
                                        + " could not be read within "
                                        + timeout));
            }
            return this;
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /// Returns the next available changes, waiting up to `timeout` for the first.
    ///
    /// @return an empty list on timeout, or if reading has ended
    /// @throws KvasirException on a non-retryable error, such as a position that was trimmed, or
    ///   after 5 minutes of failed attempts
    public List<ItemChange> next(Duration timeout) {
        long start = System.nanoTime();
        long left = timeout.toNanos();
        while (!isOver()) {
            Optional<List<ItemChange>> changes = read(Duration.ofNanos(left), SILENCE_MAX);
            left = timeout.toNanos() - (System.nanoTime() - start);
            if (changes.isPresent() && !changes.get().isEmpty()) {
                return changes.get();
            }
            if (left <= 0) {
                break;
            }
        }
        return List.of();
    }

    /// Whether reading has ended: the reader was closed or has failed, or the table's stream has
    /// ended.
    public boolean isOver() {
        return over || closing.isDone();
    }

    /// Returns an opaque position after the last changes that [#next] returned, for [Watch#after].
    /// The iterator fetches a page at a time, so its position is the end of the current page.
    public String position() {
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(from.getPosition().toByteArray());
    }

    /// Returns an iterator that blocks for each change and ends when reading ends.
    @Override
    public Iterator<ItemChange> iterator() {
        return new ChangeIterator();
    }

    /// Passes each change to a listener, sequentially, on a separate thread.
    ///
    /// @return a future that completes when reading ends, and fails if reading or the listener
    ///   fails
    public CompletableFuture<Void> listen(Consumer<ItemChange> listener) {
        return CompletableFuture.runAsync(() -> forEach(listener), threads);
    }

    /// Stops reading and unblocks a waiting reader.
    @Override
    public void close() {
        closing.complete(null);
        ChangeFeed left;
        synchronized (this) {
            left = feed;
        }
        if (left != null) {
            left.close();
        }
    }

    /// Reads one response, which may contain no changes.
    ///
    /// @return empty on timeout, or if reading has ended
    private Optional<List<ItemChange>> read(Duration timeout, Duration silenceMax) {
        long start = System.nanoTime();
        while (!isOver()) {
            try {
                WatchResponse next = await(timeout.toNanos() - (System.nanoTime() - start));
                if (next == null) {
                    return Optional.empty();
                }
                failures = 0;
                lastResponseNanos = System.nanoTime();
                from = from.toBuilder().setPosition(next.getPosition()).build();
                return Optional.of(next.getChangesList().stream().map(ItemChange::of).toList());
            } catch (RequestFailedException e) {
                backOffOrFail(e.failure(), silenceMax);
            }
        }
        return Optional.empty();
    }

    private void backOffOrFail(RequestFailure failure, Duration silenceMax) {
        if (closing.isDone()) {
            return;
        }
        failures++;
        long pause = Math.max(backoff.pauseNanos(failures, random), failure.retryAfter().toNanos());
        boolean again =
                RetryRules.mayRetry(failure, Idempotency.SAFE)
                        && (failure.code() != ErrorCode.INTERNAL
                                || failures < INTERNAL_FAILURES_MAX)
                        && System.nanoTime() - lastResponseNanos + pause < silenceMax.toNanos();
        if (!again) {
            over = true;
            throw KvasirException.of(failure);
        }
        rest(pause);
    }

    /// @return null on timeout, or if the stream has ended
    private @Nullable WatchResponse await(long nanos) {
        CompletableFuture<Optional<WatchResponse>> next = pendingResponse();
        try {
            var unused =
                    CompletableFuture.anyOf(next, closing)
                            .get(Math.max(0, nanos), TimeUnit.NANOSECONDS);
            if (!next.isDone()) {
                return null;
            }
            Optional<WatchResponse> response = next.get();
            reply = null;
            over = response.isEmpty();
            return response.orElse(null);
        } catch (TimeoutException e) {
            return null;
        } catch (ExecutionException e) {
            reply = null;
            synchronized (this) {
                feed = null;
            }
            Throwable cause = e.getCause();
            throw Errors.of(cause == null ? e : Errors.cause(cause)).toException();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CompletionException(e);
        }
    }

    private CompletableFuture<Optional<WatchResponse>> pendingResponse() {
        CompletableFuture<Optional<WatchResponse>> present = reply;
        if (present == null) {
            ChangeFeed open;
            synchronized (this) {
                open = feed == null ? feeds.apply(from) : feed;
                feed = open;
            }
            if (closing.isDone()) {
                open.close();
            }
            present = open.next();
            reply = present;
        }
        return present;
    }

    private void rest(long nanos) {
        try {
            closing.get(nanos, TimeUnit.NANOSECONDS);
        } catch (TimeoutException | ExecutionException rested) {
            // The backoff has elapsed.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CompletionException(e);
        }
    }

    private final class ChangeIterator implements Iterator<ItemChange> {
        private Iterator<ItemChange> page = List.<ItemChange>of().iterator();

        @Override
        public boolean hasNext() {
            while (!page.hasNext() && !isOver()) {
                page = Changes.this.next(SILENCE_MAX).iterator();
            }
            return page.hasNext() && !closing.isDone();
        }

        @Override
        public ItemChange next() {
            if (!hasNext()) {
                throw new NoSuchElementException("there are no more changes");
            }
            return page.next();
        }
    }
}
