package io.kvasir.jobs.backup;

import io.grpc.Deadline;
import io.kvasir.archive.format.TableArchive;
import io.kvasir.jobs.Lease;
import io.kvasir.model.Versions;
import io.kvasir.model.cluster.Level;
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
    /// @param marker the version if the partitions have stored it as a marker, or else 0
    record Moment(long version, List<Cut> cuts, boolean isFinal, long marker) {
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
        return new Moment(version, cut(version), first.stream().allMatch(Cut::frozen), 0);
    }

    /// Like [#closePresent], for a version that continues an archive. It becomes a marker, if the
    /// cluster has the level for that.
    Moment markPresent(long versionMin, TableArchive.Head head) {
        if (!context.jobs().supports(Level.REVERTED_DISKS)) {
            return closePresent(versionMin);
        }
        List<Cut> first = cut(0);
        long version = Math.max(versionMin, highest(first));
        // Confirming one marker would vouch for the other, and in partitions that lack it.
        long confirmed =
                lacking(first, head).isEmpty() ? Math.max(head.logMarker(), head.baseMarker()) : 0;
        List<Cut> cuts = context.storage().mark(table.range(), version, confirmed, deadlines.get());
        return new Moment(version, cuts, first.stream().allMatch(Cut::frozen), version);
    }

    /// Returns the cuts of the partitions that do not know a marker at the archive's end.
    static List<Cut> lacking(List<Cut> cuts, TableArchive.Head head) {
        return cuts.stream()
                .filter(cut ->
                        !cut.markers().knows(head.logMarker())
                                || !cut.markers().knows(head.baseMarker()))
                .toList();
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
