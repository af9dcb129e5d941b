package io.kvasir.control.observed;

/// The load on a replica.
///
/// @param readUnits,writeUnits per second, over the last few seconds; only the leader counts writes
/// @param unsplittableReason leader only: why a split would not spread the load; empty if it would,
///   or there is no load
/// @param copiedBytes,copyBytes progress and approximate size of the initial snapshot being
///   received; 0 if there is none
/// @param settled leader only: it has measured long enough since its election for the rates to be
///   stable
public record ReplicaLoad(
        double readUnits,
        double writeUnits,
        String unsplittableReason,
        long copiedBytes,
        long copyBytes,
        boolean settled) {
    public static final ReplicaLoad NONE = new ReplicaLoad(0, 0, "", 0, 0, true);
}
