package io.kvasir.jobs.transfer;

import com.google.protobuf.ByteString;
import io.kvasir.archive.format.CorruptArchiveException;
import io.kvasir.archive.format.Cursor;
import io.kvasir.archive.format.HashRanges;
import io.kvasir.archive.format.ItemChange;
import io.kvasir.archive.format.KeySelection;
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
import io.kvasir.proto.internal.v1.ExportPart;
import io.kvasir.proto.internal.v1.ExportPartOrBuilder;
import io.kvasir.proto.internal.v1.ExportState;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/// One attempt at exporting a hash range, with a checkpoint after each data file.
final class RangeExport {
    static final String KIND = "export-part";
    private static final int FILE_ITEM_BYTES = 16 << 20;

    /// A selective filter must not delay checkpoints for ever.
    private static final int READ_BYTES_PER_CHECKPOINT = 256 << 20;

    /// Keeps the state within its limit.
    private static final int FILES_MAX = 10_000;

    /// Virtual threads are not preempted, and requests share their carriers.
    private static final int RECORDS_PER_YIELD = 64;

    private final Lease lease;
    private final RestorePoints points;
    private final ExportPart.Builder part;
    private final ExportState export;
    private final ObjectStore store;
    private final KeySchema schema;
    private final ExportSelection selection;
    private long readBytes;

    private interface Encoder<T> {
        /// Adds a record if it is selected, and returns its key.
        ByteString add(ExportFile file, T record) throws IOException;
    }

    RangeExport(Lease lease, Archives archives, RestorePoints points) {
        this.lease = lease;
        this.points = points;
        this.part = lease.job().state(ExportPart.parser()).toBuilder();
        this.export = part.getExport();
        this.store = archives.get(export.getRequest().getBucket()).store();
        this.schema = ClusterCodec.fromWire(export.getTo().getTable().getKeySchema());
        this.selection =
                ExportSelection.of(
                        export.getRequest().getFilter(),
                        ClusterCodec.fromWire(export.getTo().getTable()));
    }

    JobResult run() throws IOException {
        KeySelection keys =
                selection.narrow(HashRanges.selection(part.getRange(), part.getAfter()));
        try {
            if (export.hasFrom()) {
                write(points.changes(export.getFrom(), export.getTo(), keys), this::addChange);
            } else {
                write(points.items(export.getTo(), keys), this::addItem);
            }
            return JobResult.SUCCEEDED;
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
    }

    @SuppressWarnings("ThreadPriorityCheck") // See RECORDS_PER_YIELD.
    private <T> void write(Cursor<T> records, Encoder<T> encoder) throws IOException {
        ExportLayout layout = new ExportLayout(part.getId(), export.getRequest());
        try (records) {
            do {
                if (part.getFilesCount() == FILES_MAX) {
                    throw new RequestFailedException(
                            ErrorCode.LIMIT_EXCEEDED,
                            "each range of an export can have at most "
                                    + FILES_MAX
                                    + " data files");
                }
                try (ExportFile file = new ExportFile()) {
                    long end = part.getItemBytes() + FILE_ITEM_BYTES;
                    readBytes = 0;
                    for (int read = 1;
                            part.getItemBytes() < end
                                    && readBytes < READ_BYTES_PER_CHECKPOINT
                                    && records.hasNext();
                            read++) {
                        part.setAfter(encoder.add(file, records.next()));
                        if (read % RECORDS_PER_YIELD == 0) {
                            Thread.yield();
                        }
                    }
                    // As in DynamoDB, an export without items has an empty file.
                    if (file.records() > 0
                            || (!records.hasNext()
                                    && part.getFilesCount() == 0
                                    && part.getRange().getIndex() == 0)) {
                        part.addFiles(
                                layout.write(store, part.getRange(), part.getFilesCount(), file));
                    }
                }
                lease.checkpoint(part.build(), progress(part), 0);
            } while (records.hasNext());
        }
    }

    /// From 0 to [ExportRun#PROGRESS_PER_PART].
    static long progress(ExportPartOrBuilder part) {
        return (long)
                (HashRanges.fraction(part.getRange(), part.getAfter())
                        * ExportRun.PROGRESS_PER_PART);
    }

    private ByteString addItem(ExportFile file, ArchiveRecord record) throws IOException {
        Item item = read(record.getItem());
        if (selection.includes(record.getKey(), item)) {
            file.add(selection.project(item));
            part.setItemBytes(part.getItemBytes() + record.getItem().size());
        }
        return record.getKey();
    }

    /// The filter tests the latest image. Keys are complete, whatever the projection.
    private ByteString addChange(ExportFile file, ItemChange change) throws IOException {
        long readBefore = readBytes;
        Optional<Item> before = change.oldItem().map(this::read);
        Optional<Item> after = change.newItem().map(this::read);
        Optional<Item> latest =
                after.or(() -> before).filter(item -> selection.includes(change.key(), item));
        if (latest.isPresent()) {
            SequencedMap<String, AttributeValue> keys =
                    new LinkedHashMap<>(latest.get().attributes());
            keys.keySet().removeIf(name -> !schema.isKeyAttribute(name));
            file.add(
                    Versions.millis(change.version()) * 1000,
                    new Item(keys),
                    before.filter(_ -> !export.getRequest().getView().equals("NEW_IMAGE"))
                            .map(selection::project),
                    after.map(selection::project));
            part.setItemBytes(part.getItemBytes() + readBytes - readBefore);
        }
        return change.key();
    }

    private Item read(ByteString item) {
        readBytes += item.size();
        return ItemCodec.fromBytes(item);
    }
}
