package io.kvasir.jobs.backup;

import io.kvasir.proto.internal.v1.ArchiveRecord;
import io.kvasir.proto.v1.CopyProgress;

/// The progress arithmetic of scans and restores.
final class CopyEstimates {
    private CopyEstimates() {}

    static void count(CopyProgress.Builder progress, ArchiveRecord record) {
        progress.setItems(progress.getItems() + 1)
                .setBytes(progress.getBytes() + record.getItem().size());
    }

    static CopyProgress at(CopyProgress.Builder progress, double fraction, long elapsedMs) {
        if (fraction > 0) {
            progress.setEtaMs((long) (Math.max(0, elapsedMs) * (1 - fraction) / fraction));
        }
        return progress.setFraction(fraction).build();
    }
}
