package io.kvasir.jobs.backup;

import io.kvasir.proto.internal.v1.ArchiveRecord;
import io.kvasir.proto.v1.CopyProgress;
import java.util.List;

/// The progress arithmetic of scans and restores.
final class CopyEstimates {
    private CopyEstimates() {}

    static void count(CopyProgress.Builder progress, ArchiveRecord record) {
        progress.setItems(progress.getItems() + 1)
                .setBytes(progress.getBytes() + record.getItem().size());
    }

    /// Combines the progress of equal ranges.
    static CopyProgress sum(List<CopyProgress> ranges, long elapsedMs) {
        double fraction =
                ranges.stream().mapToDouble(CopyProgress::getFraction).average().orElse(0);
        CopyProgress.Builder progress =
                CopyProgress.newBuilder()
                        .setItems(ranges.stream().mapToLong(CopyProgress::getItems).sum())
                        .setBytes(ranges.stream().mapToLong(CopyProgress::getBytes).sum());
        if (fraction > 0) {
            progress.setEtaMs((long) (Math.max(0, elapsedMs) * (1 - fraction) / fraction));
        }
        return progress.setFraction(fraction).build();
    }
}
