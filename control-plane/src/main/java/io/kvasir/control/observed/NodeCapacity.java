package io.kvasir.control.observed;

import io.kvasir.model.cluster.DiskReserve;
import java.util.OptionalDouble;
import java.util.OptionalInt;

/// The resources that a node reported.
///
/// @param diskBytes,diskFreeBytes of its data disk; 0 if unknown
/// @param capacity how many more replicas fit in its memory; empty if unknown
/// @param cpuLoad recent CPU utilization of its machine, 0 to 1; empty if unknown
/// @param diskLoad the share of recent time in which requests waited for its disk
public record NodeCapacity(
        long diskBytes,
        long diskFreeBytes,
        OptionalInt capacity,
        OptionalDouble cpuLoad,
        double diskLoad) {
    /// The fraction of a disk that must stay free, if that is more than the node's reserve.
    private static final double DISK_FREE_MIN = 0.02;

    public static final NodeCapacity UNKNOWN = ofCapacity(OptionalInt.empty());

    /// Whether the bytes fit on the disk; true if its size is unknown.
    public boolean hasDiskFor(long bytes) {
        return diskBytes == 0
                || diskFreeBytes - bytes
                        > Math.max(diskBytes * DISK_FREE_MIN, (double) resumeBytes());
    }

    /// The free space below which the node may be rejecting writes.
    public long resumeBytes() {
        return DiskReserve.of(diskBytes).resumeBytes();
    }

    /// 0 to 1; 1 if unknown.
    public double diskFreeShare() {
        return diskBytes == 0 ? 1 : (double) diskFreeBytes / diskBytes;
    }

    /// A capacity of which only the replica headroom is known.
    public static NodeCapacity ofCapacity(OptionalInt capacity) {
        return new NodeCapacity(0, 0, capacity, OptionalDouble.empty(), 0);
    }
}
