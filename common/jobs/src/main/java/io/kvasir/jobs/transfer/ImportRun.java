package io.kvasir.jobs.transfer;

import com.google.common.base.Ascii;
import io.kvasir.archive.interchange.ExportLayout;
import io.kvasir.archive.interchange.ImportObject;
import io.kvasir.archive.store.Archives;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.archive.text.SourceRecord;
import io.kvasir.jobs.JobResult;
import io.kvasir.jobs.Lease;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemValidator;
import io.kvasir.model.table.IndexValues;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.Errors;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ImportState;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.routing.ManagedTables;
import io.kvasir.routing.bulk.BulkStorage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// One attempt at an import, with a checkpoint after each batch. As in DynamoDB, invalid records
/// are skipped: the import then fails, but its table keeps the valid items.
final class ImportRun {
    private static final int BATCH_BYTES = 1 << 20;
    private static final int BATCH_RECORDS_MAX = 4096;
    private static final int OBJECTS_MAX = 50_000;
    private static final int ERROR_SAMPLES_MAX = 20;
    private static final int ERROR_CHARS_MAX = 500;
    private static final Duration ACTIVE_POLL = Duration.ofMillis(250);

    private final Lease lease;
    private final ManagedTables tables;
    private final BulkStorage bulk;
    private final ImportState.Builder state;
    private final ObjectStore store;
    private final List<ItemRecord> batch = new ArrayList<>();
    private long batchBytes;

    ImportRun(Lease lease, Archives archives, ManagedTables tables, BulkStorage bulk) {
        this.lease = lease;
        this.tables = tables;
        this.bulk = bulk;
        this.state = lease.job().state(ImportState.parser()).toBuilder();
        this.store = archives.get(state.getRequest().getBucket()).store();
    }

    JobResult run() throws IOException {
        Optional<Table> table =
                tables.find(new TableName(state.getRequest().getTable().getTable()), lease.caller())
                        .filter(found ->
                                found.id().equals(state.getTableId())
                                        && found.state() != Table.State.DELETING);
        if (!state.getFilled()) {
            if (table.isEmpty()) {
                return JobResult.failed(Transfers.CANCELLED + ": the table was deleted");
            }
            try {
                state.setFailure(fill(table.get()));
            } catch (IOException e) {
                state.setFailure(Transfers.permanent(e, lease.job()));
            } catch (InvalidArgumentException e) {
                state.setFailure("S3InvalidKey: " + e.getMessage());
            }
            lease.checkpoint(state.setFilled(true).build());
        }
        boolean hasFailed = !state.getFailure().isEmpty();
        if (table.isPresent() && table.get().state() == Table.State.CREATING) {
            if (hasFailed && state.getImported() == 0) {
                tables.delete(table.get(), lease.caller());
            } else if (tables.finishFill(table.get(), lease.caller()).state()
                    == Table.State.CREATING) {
                return JobResult.again(ACTIVE_POLL);
            }
        }
        return hasFailed ? JobResult.failed(state.getFailure()) : JobResult.SUCCEEDED;
    }

    /// Returns the failure; empty for success.
    private String fill(Table table) throws IOException {
        String prefix = state.getRequest().getPrefix();
        List<ObjectStore.Entry> listed = store.list(prefix);
        List<ObjectStore.Entry> objects =
                listed.stream()
                        .filter(object ->
                                !ExportLayout.isMetadata(object.key())
                                        && !object.key().endsWith(".DS_Store"))
                        .toList();
        Optional<String> notOne = ExportLayout.whyNotOneExport(store, listed);
        if (notOne.isPresent()) {
            return "S3InvalidKey: " + notOne.get();
        }
        if (objects.size() > OBJECTS_MAX) {
            return "LimitExceeded: "
                    + objects.size()
                    + " objects have the prefix; the limit is "
                    + OBJECTS_MAX;
        }
        Optional<String> missing = ExportLayout.missingFile(store, listed);
        if (missing.isPresent()) {
            return "S3NoSuchKey: the export's manifest lists "
                    + ErrorText.value(missing.get())
                    + ", which is not under the prefix";
        }
        long total = objects.stream().mapToLong(ObjectStore.Entry::bytes).sum();
        long done = 0;
        for (ObjectStore.Entry object : objects) {
            if (object.key().compareTo(state.getObject()) > 0) {
                state.setObject(object.key())
                        .setObjectRecords(0)
                        .setBytesBeforeObject(state.getPlainBytes());
            }
            if (object.key().equals(state.getObject())) {
                read(table, done, total);
            }
            done += object.bytes();
        }
        flush(total, total);
        return state.getErrors() == 0
                ? ""
                : "ItemValidationError: Some of the items failed validation checks and were not imported.";
    }

    private void read(Table table, long doneBefore, long total) throws IOException {
        try (ImportObject object =
                new ImportObject(store.open(state.getObject()), state.getRequest())) {
            long count = 0;
            for (var next = object.next(); next.isPresent(); next = object.next()) {
                lease.check();
                countBytes(object);
                if (++count > state.getObjectRecords()) {
                    state.setObjectRecords(count);
                    add(table, next.get());
                }
                if (batchBytes >= BATCH_BYTES || count % BATCH_RECORDS_MAX == 0) {
                    flush(Math.max(lease.job().done(), doneBefore + object.position()), total);
                }
            }
            countBytes(object);
        }
    }

    private void countBytes(ImportObject object) {
        state.setPlainBytes(
                Math.max(
                        state.getPlainBytes(), state.getBytesBeforeObject() + object.plainBytes()));
    }

    private void add(Table table, SourceRecord record) {
        switch (record) {
            case SourceRecord.Bad bad -> reject(bad.line(), bad.reason());
            case SourceRecord.Good(long line, Item item) -> {
                try {
                    IndexValues.require(IndexValues.Source.ITEM, table.indexes(), item::get);
                    batch.add(
                            ItemRecord.newBuilder()
                                    .setKey(ItemCodec.toWire(ItemKeys.ofItem(table, item)))
                                    .setSizeBytes((int) ItemValidator.requireItem(item))
                                    .setItem(ItemCodec.toBytes(item))
                                    .build());
                    batchBytes += batch.getLast().getSerializedSize();
                } catch (InvalidArgumentException | RequestFailedException e) {
                    reject(line, Errors.of(e).message());
                }
            }
        }
    }

    private void reject(long line, String reason) {
        state.setErrors(state.getErrors() + 1);
        if (state.getErrorSamplesCount() < ERROR_SAMPLES_MAX) {
            state.addErrorSamples(
                    state.getObject()
                            + ", line "
                            + line
                            + ": "
                            + Ascii.truncate(reason, ERROR_CHARS_MAX, "..."));
        }
    }

    private void flush(long done, long total) {
        if (!batch.isEmpty()) {
            bulk.fill(List.copyOf(batch), lease.caller().deadline());
        }
        lease.checkpoint(
                state.setImported(state.getImported() + batch.size()).build(), done, total);
        batch.clear();
        batchBytes = 0;
    }
}
