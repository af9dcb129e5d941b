package io.kvasir.replication.ratis.storage;

import java.util.function.IntSupplier;

/// The heap budget for the log entries of a server, shared equally by its groups.
///
/// @param limitBytes the budget of all groups for applied entries
/// @param groups the current number of groups
public record EntryMemory(long limitBytes, IntSupplier groups) {
    /// More is useless: a follower that lags this far is sent whole segments.
    private static final long GROUP_BYTES_MAX = 4L << 20;

    /// The largest window, which fills a link of 100 MB/s with a round trip of 80 ms.
    private static final long WINDOW_BYTES_MAX = 8L << 20;

    /// The total of the windows that exceed half of [#groupBytes]. It does not grow with the heap,
    /// because a follower may have much less memory than its leader.
    private static final long LARGE_WINDOWS_BYTES_MAX = 32L << 20;

    /// Ratis indexes every entry of a log on the heap, cached or not, with about this many bytes.
    private static final long INDEX_BYTES = 200;

    private static final long HEAP_ENTRIES = Runtime.getRuntime().maxMemory() / INDEX_BYTES;

    /// The limit on the entries that one group retains for lagging followers.
    public long retainedEntriesMax() {
        return Math.max(1000, HEAP_ENTRIES / 8 / Math.max(1, groups.getAsInt()));
    }

    /// The limit on the further entries that all groups hold for followers that are being repaired.
    public static long heldEntriesMax() {
        return HEAP_ENTRIES / 4;
    }

    /// One group's budget for applied entries. They are cached for slightly lagging followers;
    /// other followers are served from the log files.
    public long groupBytes() {
        return Math.min(GROUP_BYTES_MAX, limitBytes / Math.max(1, groups.getAsInt()));
    }

    /// The limit on the entries that a leader has in flight to one follower, and on the committed
    /// entries that a follower has not applied. One entry may exceed it.
    public long windowBytes() {
        long share =
                Math.min(limitBytes / 2, LARGE_WINDOWS_BYTES_MAX) / Math.max(1, groups.getAsInt());
        return Math.clamp(share, groupBytes() / 2, WINDOW_BYTES_MAX);
    }
}
