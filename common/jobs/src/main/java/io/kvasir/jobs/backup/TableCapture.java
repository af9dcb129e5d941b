package io.kvasir.jobs.backup;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.kvasir.archive.format.DataWriter;
import io.kvasir.archive.format.KeySelection;
import io.kvasir.jobs.Lease;
import io.kvasir.model.Bytes;
import io.kvasir.model.Versions;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ArchiveFile;
import io.kvasir.proto.internal.v1.ArchiveRecord;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.proto.internal.v1.LogRecord;
import io.kvasir.proto.internal.v1.ScanState;
import io.kvasir.proto.v1.CopyProgress;
import io.kvasir.routing.bulk.Cut;
import io.kvasir.routing.bulk.LogPage;
import io.kvasir.routing.bulk.LogRead;
import io.kvasir.routing.bulk.ScanPage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/// A reader of a live table's items and changes as archive records.
///
/// @param deadlines supplies the deadline of each storage call
record TableCapture(BackupContext context, LiveTable table, Supplier<Deadline> deadlines) {
    /// A version at or below which nothing can commit any more.
    ///
    /// @param isFinal whether the table is deleted, and has no later write
    record Moment(long version, List<Cut> cuts, boolean isFinal) {
        /// The log has all changes after this version.
        long since() {
            return cuts.stream().mapToLong(Cut::since).max().orElseThrow();
        }
    }

    TableCapture(BackupContext context, LiveTable table, Lease lease) {
        this(context, table, () -> lease.caller().deadline());
    }

    /// Returns a version at the end of a millisecond that covers every write so far.
    long present() {
        return highest(cut(0));
    }

    /// Closes the present version, or `versionMin` if that is higher.
    Moment closePresent(long versionMin) {
        List<Cut> first = cut(0);
        long version = Math.max(versionMin, highest(first));
        return new Moment(version, cut(version), first.stream().allMatch(Cut::frozen));
    }

    List<Cut> cut(long closedMin) {
        return context.storage()
                .cut(table.range(), closedMin, table.rulesVersion(), deadlines.get());
    }

    private static long highest(List<Cut> cuts) {
        return Versions.endOf(
                Versions.millis(cuts.stream().mapToLong(Cut::present).max().orElseThrow()));
    }

    /// Copies the changes committed after a version and up to a moment. No change has a log
    /// position below its commit version, so that version is also the position to read from.
    List<ArchiveFile> copyLog(
            long after,
            Moment until,
            Function<LogRecord, Optional<ByteString>> image,
            DataWriter writer) {
        Deque<LogRead> reads = new ArrayDeque<>();
        until.cuts().forEach(cut -> reads.add(new LogRead(cut.range(), after, cut.present())));
        while (!reads.isEmpty()) {
            LogRead read = reads.pop();
            LogPage page = context.storage().readLog(read, deadlines.get());
            for (LogRecord change : page.records()) {
                if (change.getCommit() > after && change.getCommit() <= until.version()) {
                    ArchiveRecord.Builder record =
                            keyOf(change.getState()).setVersion(change.getCommit());
                    image.apply(change).ifPresent(record::setItem);
                    writer.add(record.build());
                }
            }
            if (writer.isFull()) {
                writer.flush();
            }
            Bytes end = page.range().end();
            if (end != null && read.range().contains(end)) {
                reads.push(
                        new LogRead(
                                new KeyRange(end, read.range().end()), read.after(), read.until()));
            }
            if (page.more()) {
                reads.push(new LogRead(page.range(), page.position(), read.until()));
            }
        }
        return writer.flush();
    }

    /// Continues a scan by one data object.
    ScanState scan(ScanState scan, DataWriter writer) {
        ScanState.Builder next = scan.toBuilder();
        CopyProgress.Builder progress = scan.getProgress().toBuilder();
        Bytes last = table.range().start().concat(ItemCodec.fromWire(scan.getAfter()));
        Optional<KeyRange> rest = Optional.ofNullable(table.range().behind(last, false));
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
        return next.clearFiles()
                .addAllFiles(writer.flush())
                .setComplete(rest.isEmpty())
                .setProgress(
                        CopyEstimates.at(
                                progress,
                                rest.isEmpty() ? 1 : KeySelection.fraction(next.getAfter()),
                                context.nowMs() - scan.getStartedAtMs()))
                .build();
    }

    private static ArchiveRecord.Builder keyOf(ItemRecord item) {
        return ArchiveRecord.newBuilder().setKey(item.getKey().substring(GlobalKey.KEYSPACE_BYTES));
    }
}
