package io.kvasir.testkit.checker;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A checker that items exist until their TTL expires and are deleted soon after. Each item is
/// written repeatedly and never deleted explicitly. Times come from an accurate clock and are in
/// milliseconds unless stated otherwise.
public final class TtlTimes {
    /// The maximum delay between an item's expiration and its deletion in a healthy cluster.
    public static final Duration DELETED_WITHIN = Duration.ofSeconds(60);

    private TtlTimes() {}

    /// One write of an item. An unacknowledged write may take effect at any time after it began.
    public static final class Written {
        private final int item;
        private final long untilSeconds;
        private final long begunMs;
        private long doneMs = Long.MAX_VALUE;

        public Written(int item, long untilSeconds, long begunMs) {
            this.item = item;
            this.untilSeconds = untilSeconds;
            this.begunMs = begunMs;
        }

        public void acknowledge(long atMs) {
            doneMs = atMs;
        }

        private boolean isDueAt(long nowMs) {
            return untilSeconds * 1000 <= nowMs;
        }

        private boolean isGoneAt(long nowMs) {
            return isDueAt(nowMs) && begunMs <= nowMs;
        }

        @Override
        public String toString() {
            return "item " + item + " until " + untilSeconds + " at " + begunMs + " to " + doneMs;
        }
    }

    /// The result of a linearizable read of an item.
    public record Seen(int item, boolean there, long begunMs, long endedMs) {}

    /// Checks the reads against the writes. Late deletion is checked only for reads in the final
    /// second, long after all faults have ended.
    ///
    /// @param seen the reads in time order
    public static Verdict check(List<Written> written, List<Seen> seen) {
        Map<Integer, List<Written>> byItem = new HashMap<>();
        written.forEach(
                write -> byItem.computeIfAbsent(write.item, _ -> new ArrayList<>()).add(write));
        long lastMs = seen.isEmpty() ? 0 : seen.getLast().endedMs() - 1000;
        for (Seen read : seen) {
            List<Written> last = last(byItem.getOrDefault(read.item(), List.of()), read);
            boolean isWritten = last.stream().anyMatch(write -> write.doneMs < read.begunMs());
            if (!read.there()
                    && isWritten
                    && last.stream().noneMatch(write -> write.isDueAt(read.endedMs()))) {
                return violated("an item was missing before its expiration time", last, read);
            }
            long lateMs = read.begunMs() - DELETED_WITHIN.toMillis();
            if (read.there()
                    && read.endedMs() >= lastMs
                    && last.stream().allMatch(write -> write.isGoneAt(lateMs))) {
                return violated("an item still existed long after its expiration time", last, read);
            }
        }
        return new Verdict.Holds(seen.size());
    }

    /// Returns the writes that the read could have observed: those not overwritten by a strictly
    /// later write that completed before the read began.
    private static List<Written> last(List<Written> writes, Seen read) {
        return writes.stream()
                .filter(write -> write.begunMs <= read.endedMs())
                .filter(write ->
                        writes.stream()
                                .noneMatch(later ->
                                        later.begunMs > write.doneMs
                                                && later.doneMs < read.begunMs()))
                .toList();
    }

    private static Verdict violated(String reason, List<Written> writes, Seen read) {
        List<String> part = new ArrayList<>();
        writes.forEach(write -> part.add(write.toString()));
        part.add(read.toString());
        return new Verdict.Violated(reason, part);
    }
}
