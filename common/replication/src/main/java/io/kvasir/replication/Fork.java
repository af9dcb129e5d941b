package io.kvasir.replication;

/// Whether a replica holds committed entries that its group has lost. That takes a disk that went
/// back in time while no running server could know. Such a replica never runs again.
public enum Fork {
    NONE,
    /// It has the only copy of those entries, and must not be removed.
    UNSAVED,
    /// Its owner has copied its data for the operator.
    SAVED
}
