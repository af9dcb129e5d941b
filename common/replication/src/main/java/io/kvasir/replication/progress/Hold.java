package io.kvasir.replication.progress;

/// A lease that keeps a log from being purged, for a follower that will need it.
///
/// @param index the first entry to keep: the last that the follower has, or will have from its
///   snapshot
public record Hold(long index, long untilNanos) {
    public static final Hold NONE = new Hold(Long.MAX_VALUE, 0);

    public boolean isActive(long nowNanos) {
        return index != Long.MAX_VALUE && untilNanos - nowNanos > 0;
    }
}
