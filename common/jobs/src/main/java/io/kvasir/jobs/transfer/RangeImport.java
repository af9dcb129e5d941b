package io.kvasir.jobs.transfer;

import com.google.common.base.Ascii;
import io.kvasir.archive.interchange.ImportObject;
import io.kvasir.archive.store.Archives;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.archive.text.SourceRecord;
import io.kvasir.jobs.JobResult;
import io.kvasir.jobs.Lease;
import io.kvasir.jobs.backup.PacedFill;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemValidator;
import io.kvasir.model.table.IndexValues;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.Table;
import io.kvasir.proto.Errors;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ImportState;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.routing.ManagedTables;
import io.kvasir.routing.bulk.BulkStorage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// One attempt at importing a range of objects, with a checkpoint after each batch. As in DynamoDB,
/// invalid records are skipped.
final class RangeImport {
    static final String KIND = "import-part";
    private static final int BATCH_BYTES = 1 << 20;
    private static final int BATCH_RECORDS_MAX = 4096;

    static final int ERROR_SAMPLES_MAX = 20;
    private static final int ERROR_CHARS_MAX = 500;

    private final Lease lease;
    private final ManagedTables tables;
    private final PacedFill fill;
    private final ImportRights rights;
    private final ImportState.Builder state;
    private final ObjectStore store;
    private final List<ItemRecord> batch = new ArrayList<>();
    private long batchBytes;

    RangeImport(
            Lease lease,
            Archives archives,
            ManagedTables tables,
            BulkStorage bulk,
            ImportRights rights) {
        this.rights = rights;
        this.lease = lease;
        this.tables = tables;
        this.fill = new PacedFill(bulk::fill, () -> lease.caller().deadline());
        this.state = lease.job().state(ImportState.parser()).toBuilder();
        this.store = archives.get(state.getRequest().getBucket()).store();
    }

    JobResult run() throws IOException {
        Optional<Table> table = ImportRun.table(tables, state, lease);
        if (table.isEmpty()) {
            return JobResult.failed(ImportRun.DELETED);
        }
        try {
            String first = state.getFirstObjects(0);
            long done = 0;
            for (ObjectStore.Entry object :
                    ImportRun.dataObjects(store.list(state.getRequest().getPrefix()))) {
                String key = object.key();
                if (ImportObject.isMarker(object)
                        || key.compareTo(first) < 0
                        || (!state.getObjectEnd().isEmpty()
                                && key.compareTo(state.getObjectEnd()) >= 0)) {
                    continue;
                }
                if (key.compareTo(state.getObject()) > 0) {
                    state.setObject(key)
                            .setObjectRecords(0)
                            .setBytesBeforeObject(state.getPlainBytes());
                }
                if (key.equals(state.getObject())) {
                    Optional<String> denial = ImportRun.denial(rights, state, key);
                    if (denial.isPresent()) {
                        return JobResult.failed(denial.get());
                    }
                    read(table.get(), done);
                }
                done += object.bytes();
            }
            flush(done);
            return JobResult.SUCCEEDED;
        } catch (IOException e) {
            return JobResult.failed(Transfers.permanent(e, lease.job()));
        } catch (InvalidArgumentException e) {
            return JobResult.failed("S3InvalidKey: " + e.getMessage());
        }
    }

    private void read(Table table, long doneBefore) throws IOException {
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
                    flush(Math.max(lease.job().done(), doneBefore + object.position()));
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
            case SourceRecord.Good(long line, Item item, _) -> {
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

    private void flush(long done) {
        fill.write(batch);
        lease.checkpoint(
                state.setImported(state.getImported() + batch.size()).setDoneBytes(done).build(),
                done,
                0);
        batch.clear();
        batchBytes = 0;
    }
}
