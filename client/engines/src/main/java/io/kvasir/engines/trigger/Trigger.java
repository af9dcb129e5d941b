package io.kvasir.cli.trigger;

import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.cli.trigger.Target.Delivery;
import io.kvasir.cli.trigger.Target.Event;
import io.kvasir.client.ItemChange;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.TableDescription;
import io.kvasir.client.TakenChange;
import io.kvasir.client.TakenChanges;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.dynamodb.operation.stream.StreamRecords;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.stream.Change;
import io.kvasir.routing.stream.SequenceNumbers;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/// The delivery of a group's batches to a target. A batch that keeps failing is bisected until the
/// failing change is isolated, and that change is dead-lettered.
final class Trigger {
    private static final long LEASE_CHECK_MILLIS = 100;

    private final KvasirClient client;
    private final Attempts attempts;
    private final FailedChanges failed;
    private final TableArn arns;
    private final AtomicLong processed = new AtomicLong();
    private final AtomicLong setAside = new AtomicLong();

    private volatile TableDescription table;

    Trigger(
            KvasirClient client,
            TableDescription table,
            Attempts attempts,
            FailedChanges failed,
            TableArn arns) {
        this.client = client;
        this.table = table;
        this.attempts = attempts;
        this.failed = failed;
        this.arns = arns;
    }

    long processed() {
        return processed.get();
    }

    long setAside() {
        return setAside.get();
    }

    /// Returns when each change is processed or dead-lettered, or when the lease is lost. In that
    /// case the delivery in flight is cancelled, because another member may be ahead of it.
    void deliverBatch(TakenChanges taken, BooleanSupplier holdsLease) {
        StreamRecords records =
                new StreamRecords(
                        table.name(), table.id(), stream(taken.stream()), taken.shardId(), arns);
        List<Change> changes = taken.changes().stream().map(Trigger::asRecorded).toList();
        try (ExecutorService worker = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<?> delivery =
                    worker.submit(() -> {
                        deliver(records, changes, holdsLease);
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
    void redeliverMarked() throws InterruptedException {
        failed.redeliver(event -> {
            Optional<String> reason =
                    attempts.deliver(event, attempts.max(), () -> true)
                            .map(Delivery.Refused::reason);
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

    private void deliver(StreamRecords records, List<Change> batch, BooleanSupplier holdsLease)
            throws InterruptedException {
        Deque<List<Change>> pending = new ArrayDeque<>(List.of(batch));
        boolean isBisected = false;
        while (!pending.isEmpty()) {
            List<Change> changes = pending.pop();
            int size = changes.size();
            Event event =
                    new Event(
                            records.event(changes),
                            changes.stream()
                                    .map(each -> SequenceNumbers.of(each.position()))
                                    .toList());
            int times = isBisected && size > 1 ? 1 : attempts.max();
            Delivery.Refused refused = attempts.deliver(event, times, holdsLease).orElse(null);
            if (refused == null) {
                processed.addAndGet(size);
            } else if (refused.processed() > 0) {
                processed.addAndGet(refused.processed());
                pending.push(changes.subList(refused.processed(), size));
            } else if (size == 1) {
                deadLetter(records, changes.getFirst(), refused.reason());
            } else {
                // A change that the receiver named is isolated at once.
                int cut = refused.firstFailed().isPresent() ? 1 : size / 2;
                pending.push(changes.subList(cut, size));
                pending.push(changes.subList(0, cut));
                isBisected = true;
            }
        }
    }

    private void deadLetter(StreamRecords records, Change change, String reason) {
        String sequenceNumber = SequenceNumbers.of(change.position());
        failed.add(
                new FailedChange(
                        sequenceNumber + "-" + records.id(change),
                        change.kind().name(),
                        change.key().item(),
                        reason,
                        Instant.now()),
                records.event(List.of(change)));
        setAside.incrementAndGet();
        attempts.log()
                .accept(
                        "dead-lettered %s of %s, sequence number %s: %s; list such changes with `%s`"
                                .formatted(
                                        change.kind(),
                                        JsonItems.write(change.key().item(), JsonFormat.PLAIN),
                                        sequenceNumber,
                                        reason,
                                        failed.listCommand()));
    }

    /// Re-enabling creates a new stream, so the cached table description may be outdated.
    private ChangeStream stream(int number) {
        return find(number)
                .or(() -> {
                    table = client.describeTable(table.name());
                    return find(number);
                })
                .orElseThrow(() ->
                        new InvalidArgumentException(
                                "table "
                                        + table.name()
                                        + " has no stream "
                                        + number
                                        + " any more"));
    }

    private Optional<ChangeStream> find(int number) {
        return table.streams().stream().filter(stream -> stream.number() == number).findFirst();
    }

    private static Change asRecorded(TakenChange taken) {
        ItemChange change = taken.change();
        return new Change(
                SequenceNumbers.position(taken.sequenceNumber()).orElseThrow(),
                Change.Kind.valueOf(change.kind().name()),
                change.expired(),
                EncodedItem.of(change.key()),
                change.oldItem().map(EncodedItem::of),
                change.newItem().map(EncodedItem::of));
    }
}
