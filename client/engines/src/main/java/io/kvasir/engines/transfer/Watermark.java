package io.kvasir.engines.transfer;

import java.util.TreeMap;

/// The end of the contiguous prefix of completed batches, which may finish in any order.
final class Watermark {
    private record Done(long record, long bytes, long imported, long rejected) {}

    private final TreeMap<Long, Done> ahead = new TreeMap<>();
    private Checkpoint reached;
    private long bytes;
    private long next;

    Watermark(Checkpoint start) {
        this.reached = start;
    }

    /// @param sequence the batch's number, consecutive from 0
    /// @param record the number of its last record, from 1
    /// @param read the source bytes read so far
    synchronized void done(long sequence, long record, long read, long imported, long rejected) {
        ahead.put(sequence, new Done(record, read, imported, rejected));
        while (!ahead.isEmpty() && ahead.firstKey() == next) {
            Done batch = ahead.pollFirstEntry().getValue();
            reached =
                    new Checkpoint(
                            reached.table(),
                            reached.source(),
                            batch.record(),
                            reached.imported() + batch.imported(),
                            reached.rejected() + batch.rejected());
            bytes = batch.bytes();
            next++;
        }
    }

    synchronized Checkpoint reached() {
        return reached;
    }

    synchronized long bytes() {
        return bytes;
    }
}
