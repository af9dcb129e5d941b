package io.kvasir.jobs.backup;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.kvasir.archive.format.DataWriter;
import io.kvasir.archive.format.HashRanges;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ArchiveFile;
import io.kvasir.proto.internal.v1.ArchiveRecord;
import io.kvasir.proto.internal.v1.CaptureTarget;
import io.kvasir.proto.internal.v1.HashRange;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.proto.internal.v1.LogCopy;
import io.kvasir.proto.internal.v1.LogRecord;
import io.kvasir.proto.internal.v1.ScanState;
import io.kvasir.proto.v1.CopyProgress;
import io.kvasir.routing.bulk.LogPage;
import io.kvasir.routing.bulk.LogRead;
import io.kvasir.routing.bulk.ScanPage;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// A writer of a live table's items and changes to an archive.
///
/// @param deadlines supplies the deadline of each storage call
record RangeCopier(BackupContext context, CaptureTarget target, Supplier<Deadline> deadlines) {
    /// @param version see [TableArchive#writer]
    DataWriter writer(long version, List<ArchiveFile> earlier) {
        return target.getBackupId().isEmpty()
                ? context.tableArchive(target.getArchive(), target.getTableId())
                        .writer(version, earlier, context.random())
                : context.catalog(target.getArchive())
                        .writer(target.getBackupId(), earlier, context.random());
    }

    /// Continues the scan of a range by one data object.
    ScanState scan(HashRange range, ScanState scan) {
        DataWriter writer = writer(scan.getFrom(), scan.getFilesList());
        ScanState.Builder next = scan.toBuilder();
        CopyProgress.Builder progress = next.getProgressBuilder();
        KeyRange keys = HashRanges.keys(target.getKeyspace(), range);
        Bytes last =
                keys.start()
                        .first(GlobalKey.KEYSPACE_BYTES)
                        .concat(ItemCodec.fromWire(scan.getAfter()));
        Optional<KeyRange> rest =
                Optional.ofNullable(scan.getAfter().isEmpty() ? keys : keys.behind(last, false));
        while (rest.isPresent() && !writer.isFull()) {
            ScanPage page = context.storage().scan(rest.get(), 0, false, deadlines.get());
            for (ItemRecord item : page.records()) {
                ArchiveRecord record = keyOf(item).setItem(item.getItem()).build();
                writer.add(record);
                next.setAfter(record.getKey());
                CopyEstimates.count(progress, record);
            }
            rest = page.rest();
        }
        progress.setFraction(rest.isEmpty() ? 1 : HashRanges.fraction(range, next.getAfter()));
        return next.clearFiles().addAllFiles(writer.flush()).setComplete(rest.isEmpty()).build();
    }

    /// Completes a copy of the log: of old images for a backup, and of new ones for recovery.
    ///
    /// @param checkpoint receives the progress after each data object but the last
    LogCopy copy(LogCopy start, Consumer<LogCopy> checkpoint) {
        LogCopy.Builder copy = start.toBuilder();
        DataWriter writer = writer(copy.getTo(), start.getFilesList());
        while (copy.getReadsCount() > 0) {
            copyPage(copy, writer);
            if (writer.isFull() && copy.getReadsCount() > 0) {
                checkpoint.accept(copy.clearFiles().addAllFiles(writer.flush()).build());
            }
        }
        return copy.clearFiles().addAllFiles(writer.flush()).build();
    }

    private void copyPage(LogCopy.Builder copy, DataWriter writer) {
        LogCopy.Read read = copy.getReads(copy.getReadsCount() - 1);
        KeyRange keys =
                new KeyRange(
                        ItemCodec.fromWire(read.getStart()),
                        read.hasEnd() ? ItemCodec.fromWire(read.getEnd()) : null);
        LogPage page =
                context.storage()
                        .readLog(
                                new LogRead(keys, read.getPosition(), copy.getPositionMax()),
                                deadlines.get());
        for (LogRecord change : page.records()) {
            if (change.getCommit() > copy.getAfter() && change.getCommit() <= copy.getTo()) {
                ArchiveRecord.Builder record =
                        keyOf(change.getState()).setVersion(change.getCommit());
                (target.getBackupId().isEmpty() ? newImage(change) : oldImage(change))
                        .ifPresent(record::setItem);
                writer.add(record.build());
                copy.setBytes(copy.getBytes() + record.getKey().size() + record.getItem().size());
            }
        }
        copy.removeReads(copy.getReadsCount() - 1);
        Bytes end = page.range().end();
        if (end != null && keys.contains(end)) {
            copy.addReads(read(new KeyRange(end, keys.end()), read.getPosition()));
        }
        if (page.more()) {
            copy.addReads(read(page.range(), page.position()));
        }
    }

    static LogCopy.Read read(KeyRange keys, long position) {
        LogCopy.Read.Builder read =
                LogCopy.Read.newBuilder()
                        .setStart(ItemCodec.toWire(keys.start()))
                        .setPosition(position);
        Bytes end = keys.end();
        return (end == null ? read : read.setEnd(ItemCodec.toWire(end))).build();
    }

    private static Optional<ByteString> newImage(LogRecord change) {
        return change.getState().hasItem()
                ? Optional.of(change.getState().getItem())
                : Optional.empty();
    }

    private static Optional<ByteString> oldImage(LogRecord change) {
        if (!change.getOldImageRecorded()) {
            throw new RequestFailedException(
                    ErrorCode.TRIMMED,
                    "the change log stopped recording old images during the backup");
        }
        return change.hasOldImage() ? Optional.of(change.getOldImage()) : Optional.empty();
    }

    static ArchiveRecord.Builder keyOf(ItemRecord item) {
        return ArchiveRecord.newBuilder().setKey(item.getKey().substring(GlobalKey.KEYSPACE_BYTES));
    }
}
