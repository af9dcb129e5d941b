package io.kvasir.replication.ratis;

import java.util.ArrayDeque;

/// The tail of a log that is retained for lagging followers. It is limited by an entry count and by
/// bytes. Both grow with the state's size, because a more expensive snapshot justifies a longer
/// log. Bytes are counted in chunks, from when the log was opened.
final class RetainedEntries {
    static final long PIECE_BYTES = 4L << 20;

    /// The retained bytes may reach 1/`STATE_PART` of the state.
    static final int STATE_PART = 4;

    /// One entry may be retained for this much state.
    private static final long STATE_BYTES_PER_ENTRY = 16 << 10;

    private final RatisConfig.Retention limits;

    /// The last index of each chunk.
    private final ArrayDeque<Long> pieceEnds = new ArrayDeque<>();

    private long pieceBytes;
    private long last;
    private long released;

    RetainedEntries(RatisConfig.Retention limits) {
        this.limits = limits;
    }

    synchronized void applied(long index, int entryBytes) {
        last = index;
        pieceBytes += entryBytes;
        if (pieceBytes >= PIECE_BYTES) {
            pieceBytes = 0;
            pieceEnds.add(index);
        }
    }

    /// @param entriesMax the entries that the heap has space for
    /// @return the first index to retain
    synchronized long first(long stateBytes, long entriesMax) {
        long bytes = Math.max(limits.bytes(), stateBytes / STATE_PART);
        long pieces = Math.ceilDiv(bytes, PIECE_BYTES);
        while (pieceEnds.size() > pieces) {
            released = pieceEnds.remove();
        }
        long entries = Math.max(limits.entries(), stateBytes / STATE_BYTES_PER_ENTRY);
        return Math.max(released, last - Math.min(entries, entriesMax)) + 1;
    }
}
