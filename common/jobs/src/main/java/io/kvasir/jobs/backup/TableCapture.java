package io.kvasir.jobs.backup;

import io.grpc.Deadline;
import io.kvasir.jobs.Lease;
import io.kvasir.model.Versions;
import io.kvasir.proto.internal.v1.CaptureTarget;
import io.kvasir.proto.internal.v1.LogCopy;
import io.kvasir.routing.bulk.Cut;
import java.util.List;
import java.util.function.Supplier;

/// The cuts of a live table, which fix the versions that scans and log copies cover.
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

    /// Plans the copy of the changes committed after a version and up to a moment. No change has a
    /// log position below its commit version, so that version is also the position to read from.
    ///
    /// @param bytesPerMs the expected rate of changes
    LogCopy plan(long after, Moment until, double bytesPerMs) {
        return LogCopy.newBuilder()
                .setAfter(after)
                .setTo(until.version())
                .setPositionMax(until.cuts().stream().mapToLong(Cut::present).max().orElseThrow())
                .setParts(
                        context.parts()
                                .applyAsInt(
                                        (long)
                                                (bytesPerMs
                                                        * Versions.millis(
                                                                until.version() - after))))
                .addReads(RangeCopier.read(table.range(), after))
                .build();
    }

    /// @param backupId empty for point-in-time recovery
    CaptureTarget target(String archive, String backupId) {
        return CaptureTarget.newBuilder()
                .setArchive(archive)
                .setTableId(table.id())
                .setKeyspace(table.definition().getKeyspace())
                .setBackupId(backupId)
                .build();
    }
}
