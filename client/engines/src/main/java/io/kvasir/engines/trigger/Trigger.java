package io.kvasir.engines.trigger;

import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.client.ChangeGroup;
import io.kvasir.client.ItemChange;
import io.kvasir.client.KvasirException;
import io.kvasir.client.TakenChange;
import io.kvasir.client.TakenChanges;
import io.kvasir.engines.trigger.Target.Delivery;
import io.kvasir.engines.trigger.Target.Event;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The delivery of a group's batches to a target. A batch that keeps failing is bisected until the
/// failing change is isolated, and that change is dead-lettered.
public final class Trigger {
    private static final long LEASE_CHECK_MILLIS = 100;
    private static final Duration RETRY_POLL_INTERVAL = Duration.ofSeconds(5);

    private final Attempts attempts;
    private final FailedChanges failed;
    private final Function<TakenChanges, EventFormat> formats;
    private final AtomicLong processed = new AtomicLong();
    private final AtomicLong deadLettered = new AtomicLong();

    /// @param formats returns the event format of a batch
    public Trigger(
            Attempts attempts, FailedChanges failed, Function<TakenChanges, EventFormat> formats) {
        this.attempts = attempts;
        this.failed = failed;
        this.formats = formats;
    }

    public long processed() {
        return processed.get();
    }

    public long deadLettered() {
        return deadLettered.get();
    }

    /// Runs until this thread is interrupted or a member fails.
    public void run(List<ChangeGroup> members) throws Exception {
        try (ExecutorService threads =
                Executors.newThreadPerTaskExecutor(
                        Thread.ofVirtual().name("kvasir-trigger-", 0).factory())) {
            var running = new ExecutorCompletionService<@Nullable Void>(threads);
            for (ChangeGroup member : members) {
                running.submit(() -> consume(member), null);
            }
            running.submit(this::pollForRetries, null);
            try {
                running.take().get();
            } catch (InterruptedException e) {
                // Shutdown was requested.
            } catch (ExecutionException e) {
                throw e.getCause() instanceof Exception cause ? cause : e;
            } finally {
                threads.shutdownNow();
            }
        }
    }

    private void consume(ChangeGroup member) {
        try (member) {
            member.run(changes -> {
                if (changes.isGap()) {
                    attempts.log()
                            .accept(
                                    "changes before "
                                            + changes.changes().getFirst().change().time()
                                            + " may have been missed: the stream discarded them"
                                            + " before the group read them");
                }
                deliverBatch(changes, member::holdsLease);
            });
        }
    }

    private void pollForRetries() {
        try {
            while (true) {
                Thread.sleep(RETRY_POLL_INTERVAL);
                try {
                    redeliverMarked();
                } catch (KvasirException e) {
                    attempts.log()
                            .accept(
                                    "cannot check for dead-lettered changes to retry: "
                                            + e.reason());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Returns when each change is processed or dead-lettered, or when the lease is lost. In that
    /// case the delivery in flight is cancelled, because another member may be ahead of it.
    private void deliverBatch(TakenChanges taken, BooleanSupplier holdsLease) {
        EventFormat format = formats.apply(taken);
        try (ExecutorService worker = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<?> delivery =
                    worker.submit(() -> {
                        List<TakenChange> wanted =
                                taken.changes().stream().filter(format::includes).toList();
                        if (!wanted.isEmpty()) {
                            deliver(format, wanted, holdsLease);
                        }
                        return null;
                    });
            try {
                if (!awaitWhileLeased(delivery, holdsLease)) {
                    attempts.log()
                            .accept(
                                    "abandoned a batch of shard "
                                            + taken.shardId()
                                            + ": its lease is lost or overdue");
                }
            } finally {
                // Unlike cancelling the future, this lets close() wait until the command has ended.
                worker.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CompletionException(e);
        }
    }

    /// @return false if the lease ended before the delivery did
    private static boolean awaitWhileLeased(Future<?> delivery, BooleanSupplier holdsLease)
            throws InterruptedException {
        while (holdsLease.getAsBoolean()) {
            try {
                delivery.get(LEASE_CHECK_MILLIS, TimeUnit.MILLISECONDS);
                return true;
            } catch (TimeoutException e) {
                // Still in flight.
            } catch (ExecutionException e) {
                if (holdsLease.getAsBoolean()) {
                    throw new CompletionException(e.getCause());
                }
            }
        }
        return false;
    }

    /// Retries the dead-lettered changes that `stream failed --retry` has marked.
    private void redeliverMarked() throws InterruptedException {
        failed.redeliver(event -> {
            Optional<String> reason =
                    attempts.deliver(event, attempts.max(), () -> true)
                            .map(Delivery.Rejected::reason);
            if (reason.isPresent()) {
                attempts.log()
                        .accept(
                                "sequence number "
                                        + event.sequenceNumbers().getFirst()
                                        + " failed again and stays dead-lettered");
            }
            return reason;
        });
    }

    private void deliver(EventFormat format, List<TakenChange> batch, BooleanSupplier holdsLease)
            throws InterruptedException {
        Deque<List<TakenChange>> pending = new ArrayDeque<>(List.of(batch));
        boolean isBisected = false;
        while (!pending.isEmpty()) {
            List<TakenChange> changes = pending.pop();
            int size = changes.size();
            Event event =
                    new Event(
                            format.event(changes),
                            changes.stream().map(TakenChange::sequenceNumber).toList());
            int times = isBisected && size > 1 ? 1 : attempts.max();
            Delivery.Rejected rejected = attempts.deliver(event, times, holdsLease).orElse(null);
            if (rejected == null) {
                processed.addAndGet(size);
            } else if (rejected.processed() > 0) {
                processed.addAndGet(rejected.processed());
                pending.push(changes.subList(rejected.processed(), size));
            } else if (size == 1) {
                deadLetter(format, changes.getFirst(), rejected.reason());
            } else {
                // A change that the receiver named is isolated at once.
                int cut = rejected.firstFailed().isPresent() ? 1 : size / 2;
                pending.push(changes.subList(cut, size));
                pending.push(changes.subList(0, cut));
                isBisected = true;
            }
        }
    }

    private void deadLetter(EventFormat format, TakenChange taken, String reason) {
        ItemChange change = taken.change();
        String sequenceNumber = taken.sequenceNumber();
        failed.add(
                new FailedChange(
                        sequenceNumber + "-" + format.id(taken),
                        change.kind().name(),
                        change.key(),
                        reason,
                        Instant.now()),
                format.event(List.of(taken)));
        deadLettered.incrementAndGet();
        attempts.log()
                .accept(
                        "dead-lettered %s of %s, sequence number %s: %s; list such changes with `%s`"
                                .formatted(
                                        change.kind(),
                                        JsonItems.write(change.key(), JsonFormat.PLAIN),
                                        sequenceNumber,
                                        reason,
                                        failed.listCommand()));
    }
}
