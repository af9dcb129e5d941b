package io.kvasir.jobs.transfer;

import com.google.protobuf.ByteString;
import io.kvasir.archive.format.CorruptArchiveException;
import io.kvasir.archive.format.Cursor;
import io.kvasir.archive.format.ItemChange;
import io.kvasir.archive.interchange.ExportFile;
import io.kvasir.archive.interchange.ExportLayout;
import io.kvasir.archive.store.Archives;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.jobs.JobResult;
import io.kvasir.jobs.Lease;
import io.kvasir.jobs.backup.RestorePoints;
import io.kvasir.model.Versions;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ArchiveRecord;
import io.kvasir.proto.internal.v1.ExportState;
import java.io.IOException;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/// One attempt at an export, with a checkpoint after each data file.
final class ExportRun {
    private static final int FILE_ITEM_BYTES = 16 << 20;

    /// Keeps the state within its limit.
    private static final int FILES_MAX = 80_000;

    /// Keys start with a hash, so their first two bytes show the progress.
    private static final int PROGRESS_TOTAL = 1 << 16;

    /// Virtual threads are not preempted, and requests share their carriers.
    private static final int RECORDS_PER_YIELD = 64;

    private final Lease lease;
    private final RestorePoints points;
    private final InstantSource clock;
    private final ExportState.Builder state;
    private final ObjectStore store;
    private final ExportLayout layout;
    private final KeySchema schema;

    private interface Encoder<T> {
        /// Adds a record, and returns its key.
        ByteString add(ExportFile file, T record) throws IOException;
    }

    ExportRun(Lease lease, Archives archives, RestorePoints points, InstantSource clock) {
        this.lease = lease;
        this.points = points;
        this.clock = clock;
        this.state = lease.job().state(ExportState.parser()).toBuilder();
        this.store = archives.get(state.getRequest().getBucket()).store();
        this.layout = new ExportLayout(TransferRecords.publicId(lease.job()), state.getRequest());
        this.schema = ClusterCodec.fromWire(state.getTo().getTable().getKeySchema());
    }

    JobResult run() throws IOException {
        if (state.getComplete()) {
            return JobResult.SUCCEEDED;
        }
        try {
            layout.start(store);
            if (state.hasFrom()) {
                write(
                        points.changes(state.getFrom(), state.getTo(), state.getAfter()),
                        this::addChange);
            } else {
                write(points.items(state.getTo(), state.getAfter()), this::addItem);
            }
            layout.finish(store, state.build(), lease.job().created(), clock.instant());
        } catch (CorruptArchiveException e) {
            return JobResult.failed("CorruptArchive: " + e.getMessage());
        } catch (IOException e) {
            return JobResult.failed(Transfers.permanent(e, lease.job()));
        } catch (RequestFailedException e) {
            return switch (e.code()) {
                case INVALID_RESTORE_TIME, RECOVERY_UNAVAILABLE, TABLE_NOT_FOUND ->
                        JobResult.failed("InvalidExportTime: " + e.failure().message());
                case LIMIT_EXCEEDED -> JobResult.failed("LimitExceeded: " + e.failure().message());
                default -> throw e;
            };
        }
        lease.checkpoint(
                state.setComplete(true).clearFileRecords().clearAfter().build(),
                PROGRESS_TOTAL,
                PROGRESS_TOTAL);
        return JobResult.SUCCEEDED;
    }

    @SuppressWarnings("ThreadPriorityCheck") // See RECORDS_PER_YIELD.
    private <T> void write(Cursor<T> records, Encoder<T> encoder) throws IOException {
        try (records) {
            while (records.hasNext() || state.getFileRecordsCount() == 0) {
                if (state.getFileRecordsCount() == FILES_MAX) {
                    throw new RequestFailedException(
                            ErrorCode.LIMIT_EXCEEDED,
                            "an export can have at most " + FILES_MAX + " data files");
                }
                try (ExportFile file = new ExportFile()) {
                    long end = state.getItemBytes() + FILE_ITEM_BYTES;
                    while (state.getItemBytes() < end && records.hasNext()) {
                        state.setAfter(encoder.add(file, records.next()));
                        if (file.records() % RECORDS_PER_YIELD == 0) {
                            Thread.yield();
                        }
                    }
                    layout.write(store, state.getFileRecordsCount(), file);
                    state.addFileRecords(file.records())
                            .setItems(state.getItems() + file.records());
                }
                lease.checkpoint(
                        state.build(),
                        state.getAfter().isEmpty()
                                ? 0
                                : state.getAfter().asReadOnlyByteBuffer().getChar(),
                        PROGRESS_TOTAL);
            }
        }
    }

    private ByteString addItem(ExportFile file, ArchiveRecord record) throws IOException {
        file.add(counted(record.getItem()));
        return record.getKey();
    }

    private ByteString addChange(ExportFile file, ItemChange change) throws IOException {
        Optional<Item> before = change.oldItem().map(this::counted);
        Optional<Item> after = change.newItem().map(this::counted);
        Optional<Item> either = after.or(() -> before);
        if (either.isPresent()) {
            SequencedMap<String, AttributeValue> keys =
                    new LinkedHashMap<>(either.get().attributes());
            keys.keySet().removeIf(name -> !schema.isKeyAttribute(name));
            file.add(
                    Versions.millis(change.version()) * 1000,
                    new Item(keys),
                    before.filter(_ -> !state.getRequest().getView().equals("NEW_IMAGE")),
                    after);
        }
        return change.key();
    }

    private Item counted(ByteString item) {
        state.setItemBytes(state.getItemBytes() + item.size());
        return ItemCodec.fromBytes(item);
    }
}
