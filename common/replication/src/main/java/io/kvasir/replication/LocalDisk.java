package io.kvasir.replication;

import io.kvasir.model.cluster.DiskPressure;

/// The state of the disk that holds a server's logs and state machines. No method blocks.
public interface LocalDisk {
    LocalDisk AMPLE = () -> DiskPressure.NONE;

    DiskPressure pressure();

    /// How long a small write has been waiting for the disk; 0 if none is.
    default long stalledNanos() {
        return 0;
    }

    default long freeBytes() {
        return Long.MAX_VALUE;
    }

    /// The bytes that can be written before the pressure is `FULL`.
    default long spareBytes() {
        return 0;
    }

    /// Whether the unflushed state fits on the disk.
    default boolean mayFlush() {
        return true;
    }
}
