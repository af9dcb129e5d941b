package io.kvasir.replication.ratis.storage;

import java.util.ArrayDeque;
import java.util.function.LongSupplier;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.CachedEntries;

/// The window of a log's applied entries that stay cached: those that a follower still lacks, up to
/// a byte limit, counted in chunks. Others are evicted at once, because the garbage collector would
/// copy them during its pauses. Used only within the replica's turns.
public final class RecentEntries {
    public static final long PIECE_BYTES = 64 << 10;

    private final LongSupplier bytesMax;

    /// The last index of each cached chunk.
    private final ArrayDeque<Long> pieceEnds = new ArrayDeque<>();

    private long pieceBytes;

    /// The last evicted index; 0 before anything is applied.
    private long released;

    public RecentEntries(LongSupplier bytesMax) {
        this.bytesMax = bytesMax;
    }

    /// @param replicated the last index that no follower lacks
    public void applied(RaftLog log, long index, int entryBytes, long replicated) {
        if (released == 0) {
            released = index - 1;
        }
        // Ratis may still read the entry at its commit index.
        release(log, Math.min(Math.min(index - 1, replicated), log.getFlushIndex()));
        pieceBytes += entryBytes;
        if (pieceBytes >= PIECE_BYTES) {
            pieceBytes = 0;
            pieceEnds.add(index);
            long pieces = bytesMax.getAsLong() / PIECE_BYTES;
            while (pieceEnds.size() > pieces) {
                release(log, pieceEnds.remove());
            }
        }
    }

    private void release(RaftLog log, long upTo) {
        if (upTo > released) {
            CachedEntries.release(log, released + 1, upTo);
            released = upTo;
        }
    }
}
