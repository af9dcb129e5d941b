package io.kvasir.node.replica;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;

/// A staleness bound for a replica's reads, from samples of a time and an index that covers
/// everything acknowledged before that time. A read at or above the index misses no earlier write.
///
/// The time is when this replica *sent* its request, by its own clock. Unsolicited messages from
/// the leader give no bound, because they may have been delayed, especially by a pause of this
/// process.
final class Staleness {
    static final long UNKNOWN = Long.MAX_VALUE;
    private static final int SAMPLES_MAX = 64;

    private final Deque<Sample> samples = new ArrayDeque<>();

    private record Sample(long atNanos, long index) {}

    /// @param atNanos a time before the request to the leader
    /// @param index the applied index of the confirmed leader
    synchronized void confirmed(long atNanos, long index) {
        Sample last = samples.peekLast();
        if (last != null && last.atNanos() - atNanos >= 0) {
            return;
        }
        samples.addLast(new Sample(atNanos, index));
        if (samples.size() > SAMPLES_MAX) {
            samples.removeFirst();
        }
    }

    /// An upper bound of the applied state's staleness, in nanoseconds; UNKNOWN if no sample
    /// applies.
    synchronized long boundNanos(long applied, long nowNanos) {
        for (Iterator<Sample> older = samples.descendingIterator(); older.hasNext(); ) {
            Sample sample = older.next();
            if (sample.index() <= applied) {
                return Math.max(0, nowNanos - sample.atNanos());
            }
        }
        return UNKNOWN;
    }
}
