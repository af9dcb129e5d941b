package io.kvasir.replication.progress;

import io.kvasir.model.cluster.DiskPressure;
import io.kvasir.replication.SnapshotProgress;
import org.jspecify.annotations.Nullable;

/// A follower's own state, from its latest response.
///
/// @param disk reported only from `FULL`
/// @param freeBytes reported only with `disk`, and not by servers up to 0.4.0
/// @param snapshot null unless it installs one; it accepts no entries meanwhile
public record FollowerReport(
        DiskPressure disk, long freeBytes, @Nullable SnapshotProgress snapshot) {
    public static final FollowerReport NONE = new FollowerReport(DiskPressure.NONE, 0, null);

    public boolean isLowOnSpace() {
        return disk.isAtLeast(DiskPressure.LOW);
    }
}
