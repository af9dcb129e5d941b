package io.kvasir.model.cluster;

/// The shortage of free space on a node's disk, in rising order. Nodes exchange the ordinals.
public enum DiskPressure {
    NONE,
    /// Logs are trimmed, and deleted data is compacted away.
    TIGHT,
    /// The reserve is in use: writes that add data are rejected.
    FULL,
    /// Half of the reserve is used: followers receive only entries that cannot commit without them.
    LOW,
    /// Deletes are rejected too.
    EXHAUSTED;

    public boolean isAtLeast(DiskPressure other) {
        return compareTo(other) >= 0;
    }
}
