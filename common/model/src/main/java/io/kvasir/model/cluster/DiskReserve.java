package io.kvasir.model.cluster;

/// The free space that a node keeps for deletes, flushes and compactions.
public record DiskReserve(long bytes) {
    /// 2% of a disk, from 512 MB to 2 GB, but at most a quarter; nothing if the size is 0, unknown.
    public static DiskReserve of(long diskBytes) {
        return new DiskReserve(
                Math.min(diskBytes / 4, Math.clamp(diskBytes / 50, 512L << 20, 2L << 30)));
    }

    /// The free space at which rejected writes resume. A compaction borrows less than the gap.
    public long resumeBytes() {
        return bytes + bytes / 2;
    }

    public long ballastBytes() {
        return Math.min(bytes / 4, 32L << 20);
    }

    public DiskPressure pressure(long freeBytes, DiskPressure before) {
        if (freeBytes < bytes / 2) {
            return freeBytes < ballastBytes() / 8 ? DiskPressure.EXHAUSTED : DiskPressure.LOW;
        }
        if (freeBytes < (before.isAtLeast(DiskPressure.FULL) ? resumeBytes() : bytes)) {
            return DiskPressure.FULL;
        }
        return freeBytes < 2 * bytes ? DiskPressure.TIGHT : DiskPressure.NONE;
    }
}
