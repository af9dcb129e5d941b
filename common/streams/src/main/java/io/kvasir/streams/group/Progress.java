package io.kvasir.streams.group;

import io.kvasir.streams.Position;
import java.time.Instant;

/// A group's progress in one shard.
///
/// @param position all changes before it are processed
/// @param isEnded the whole shard is processed
/// @param lease the current or last lease, which changes with the holder and with the position;
///   empty if the shard was never leased
/// @param leasedUntil when the lease expires
record Progress(Position position, boolean isEnded, String lease, Instant leasedUntil) {
    static Progress none(Position start) {
        return new Progress(start, false, "", Instant.EPOCH);
    }

    boolean isLeased(Instant now) {
        return leasedUntil.isAfter(now);
    }
}
