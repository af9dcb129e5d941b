package io.kvasir.replication;

/// The progress of a snapshot that a replica has been told to install.
///
/// @param index the snapshot's log index; 0 until data arrives
/// @param bytes the bytes received so far
public record SnapshotProgress(long index, long bytes) {
    /// The transfer is queued, or has failed and will be retried.
    public static final SnapshotProgress WAITING = new SnapshotProgress(0, 0);

    public boolean hasBegun() {
        return bytes > 0;
    }
}
