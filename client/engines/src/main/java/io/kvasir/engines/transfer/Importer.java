package io.kvasir.engines.transfer;

import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.archive.text.RecordCondition;
import io.kvasir.archive.text.SourceRecord;
import io.kvasir.client.BatchWrite;
import io.kvasir.client.BatchWriteResult;
import io.kvasir.client.Expression;
import io.kvasir.client.InvalidRequestException;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.PutItem;
import io.kvasir.formats.source.OpenedSource;
import io.kvasir.model.Limits;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemSize;
import io.kvasir.model.key.KeySchema;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;

/// A pipeline that writes a source's records to a table in batches of 25, in file order, with a
/// bounded number in flight. The client retries a failed write under the same token until the
/// timeout. The import then stops, and can resume from its watermark.
final class Importer {
    private static final int BATCH_BYTES_MAX = 2 * 1024 * 1024;

    private final KvasirClient client;
    private final String table;
    private final Duration timeout;
    private final RejectedLines rejectedLines;
    private final LongConsumer acknowledged;
    private final Semaphore slots;
    private final int concurrency;
    private final InFlightKeys inFlight;
    private final DuplicateKeys duplicates = new DuplicateKeys(Runtime.getRuntime().maxMemory());
    private final Watermark watermark;
    private final AtomicLong imported = new AtomicLong();
    private final AtomicReference<Optional<String>> failure =
            new AtomicReference<>(Optional.empty());
    private final long skipped;

    private Batch batch = new Batch(0);

    /// @param acknowledged called with the number of items in each response
    Importer(
            KvasirClient client,
            KeySchema schema,
            ImportSettings settings,
            Checkpoint from,
            RejectedLines rejectedLines,
            LongConsumer acknowledged) {
        this.client = client;
        this.table = from.table();
        this.timeout = settings.timeout();
        this.concurrency = settings.concurrency();
        this.rejectedLines = rejectedLines;
        this.acknowledged = acknowledged;
        this.slots = new Semaphore(settings.concurrency());
        this.inFlight = new InFlightKeys(schema);
        this.watermark = new Watermark(from);
        this.skipped = from.record();
        this.imported.set(from.imported());
    }

    /// @param number of the record in the source, from 1
    private record Put(long number, long line, Item item, Optional<RecordCondition> condition) {}

    /// A batch of puts with distinct keys, and the rejected records between them.
    private static final class Batch {
        private final long sequence;
        private final List<Put> puts = new ArrayList<>();
        private final Set<List<AttributeValue>> keys = new HashSet<>();
        private long bytes;
        private long lastRecord;
        private long lastLine;
        private long read;
        private long imported;
        private long rejected;
        private long taken;
        private boolean hasFailed;

        Batch(long sequence) {
            this.sequence = sequence;
        }

        boolean isFull() {
            return puts.size() == Limits.BATCH_WRITE_OPERATIONS_MAX || bytes > BATCH_BYTES_MAX;
        }

        boolean isEmpty() {
            return lastRecord == 0;
        }
    }

    /// The number of items imported so far, including those of a resumed run.
    long imported() {
        return imported.get();
    }

    Watermark watermark() {
        return watermark;
    }

    /// Reads the source to its end or to the first failure, then waits for all batches in flight.
    Optional<String> run(OpenedSource source) throws InterruptedException {
        try {
            long number = 0;
            Optional<SourceRecord> record = source.next();
            while (record.isPresent() && failure.get().isEmpty()) {
                number++;
                if (number > skipped) {
                    take(number, record.get(), source.bytesRead());
                } else {
                    skip(record.get());
                }
                record = source.next();
            }
        } catch (IOException e) {
            flush();
            failure.compareAndSet(
                    Optional.empty(),
                    Optional.of("cannot read the rest of the input: " + reason(e)));
        }
        if (failure.get().isEmpty()) {
            flush();
        }
        slots.acquire(concurrency);
        slots.release(concurrency);
        return failure.get();
    }

    /// Warnings about duplicate keys; call it after `run`.
    List<String> warnings() {
        return duplicates.warnings();
    }

    /// A record that an earlier run imported: later records may still repeat its key.
    private void skip(SourceRecord record) {
        if (record instanceof SourceRecord.Good good && good.condition().isEmpty()) {
            try {
                duplicates.add(inFlight.keyOf(good.item()), good.line());
            } catch (InvalidArgumentException e) {
                // It has no key, and the earlier run rejected it.
            }
        }
    }

    private static String reason(IOException e) {
        return e.getClass() == IOException.class ? String.valueOf(e.getMessage()) : e.toString();
    }

    private void take(long number, SourceRecord record, long read) throws InterruptedException {
        switch (record) {
            case SourceRecord.Bad bad ->
                    reject(number, bad.line(), bad.reason(), bad.text(), batch);
            case SourceRecord.Good good ->
                    take(new Put(number, good.line(), good.item(), good.condition()));
        }
        batch.taken++;
        batch.lastRecord = number;
        batch.lastLine = record.line();
        batch.read = read;
        if (batch.isFull()) {
            flush();
        }
    }

    private void take(Put put) throws InterruptedException {
        List<AttributeValue> key;
        try {
            key = inFlight.keyOf(put.item());
        } catch (InvalidArgumentException e) {
            reject(put, String.valueOf(e.getMessage()), batch);
            return;
        }
        if (put.condition().isEmpty()) {
            duplicates.add(key, put.line());
        }
        if (batch.keys.contains(key)) {
            flush();
        }
        batch.keys.add(key);
        batch.puts.add(put);
        batch.bytes += ItemSize.of(put.item());
    }

    private void flush() throws InterruptedException {
        Batch full = batch;
        if (full.isEmpty()) {
            return;
        }
        batch = new Batch(full.sequence + 1);
        inFlight.acquire(full.keys);
        slots.acquire();
        Thread.ofVirtual()
                .name("import-" + full.sequence)
                .start(() -> {
                    try {
                        send(full);
                    } catch (Throwable e) {
                        // Even after an OutOfMemoryError, the batch must not count as imported.
                        fail(full, e);
                    } finally {
                        inFlight.release(full.keys);
                        slots.release();
                    }
                });
    }

    private void send(Batch full) {
        if (!full.puts.isEmpty() && !sentTogether(full)) {
            full.puts.stream().takeWhile(_ -> !full.hasFailed).forEach(put -> sendAlone(full, put));
        }
        if (full.imported + full.rejected == full.taken) {
            watermark.done(full.sequence, full.lastRecord, full.read, full.imported, full.rejected);
        }
    }

    /// False if the puts must be sent one by one: a batch has no conditions, and one bad item makes
    /// all of it invalid.
    private boolean sentTogether(Batch full) {
        if (full.puts.stream().anyMatch(put -> put.condition().isPresent())) {
            return false;
        }
        try {
            List<BatchWrite.Put> puts =
                    full.puts.stream().map(put -> new BatchWrite.Put(table, put.item())).toList();
            settle(full, client.batchWrite(BatchWrite.of(puts).timeout(timeout)));
            return true;
        } catch (InvalidRequestException e) {
            return false;
        }
    }

    @SuppressWarnings(
            "ReferenceEquality") // Compares by identity, because two records may have equal items.
    private void settle(Batch full, BatchWriteResult result) {
        acknowledged(full, full.puts.size() - result.unprocessed().size());
        for (BatchWriteResult.Unprocessed undone : result.unprocessed()) {
            for (Put record : full.puts) {
                boolean same =
                        undone.write() instanceof BatchWrite.Put put && put.item() == record.item();
                if (same) {
                    rejected(full, record, undone.reason());
                }
            }
        }
    }

    private void sendAlone(Batch full, Put record) {
        Expression condition =
                record.condition()
                        .map(given ->
                                new Expression(given.expression(), given.names(), given.values()))
                        .orElse(Expression.NONE);
        try {
            var _ =
                    client.put(
                            PutItem.into(table, record.item()).onlyIf(condition).timeout(timeout));
            acknowledged(full, 1);
        } catch (KvasirException e) {
            rejected(full, record, e);
        }
    }

    private void rejected(Batch full, Put record, KvasirException reason) {
        boolean itsOwnFault =
                reason.code() == ErrorCode.INVALID_ARGUMENT
                        || reason.code() == ErrorCode.ITEM_TOO_LARGE
                        || reason.code() == ErrorCode.CONDITION_FAILED;
        if (itsOwnFault) {
            reject(record, reason.reason(), full);
        } else {
            fail(full, reason);
        }
    }

    private void acknowledged(Batch full, int items) {
        full.imported += items;
        imported.addAndGet(items);
        acknowledged.accept(items);
    }

    private void reject(Put put, String reason, Batch of) {
        String text =
                put.condition()
                        .map(condition -> condition.written(put.item()))
                        .orElseGet(() -> JsonItems.write(put.item(), JsonFormat.DYNAMODB));
        reject(put.number(), put.line(), reason, text, of);
    }

    private void reject(long number, long line, String reason, String text, Batch of) {
        rejectedLines.add(number, line, reason, text);
        of.rejected++;
    }

    private void fail(Batch full, Throwable cause) {
        full.hasFailed = true;
        String message =
                "stopped at the batch that ends with line "
                        + full.lastLine
                        + ": "
                        + (cause instanceof KvasirException ? cause.getMessage() : cause);
        failure.compareAndSet(Optional.empty(), Optional.of(message));
    }
}
