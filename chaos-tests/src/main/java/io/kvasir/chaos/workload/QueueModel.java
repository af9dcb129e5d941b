package io.kvasir.chaos.workload;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/// The positions of a queue that are known to be present or absent, and since when. Thread-safe.
final class QueueModel {
    private final NavigableMap<Long, Long> presentSince = new TreeMap<>();
    private final Map<Long, Long> absentSince = new HashMap<>();

    /// Positions with a write of unknown outcome, which may take effect at any later time.
    private final Set<Long> unknown = new HashSet<>();

    synchronized void begin(long position) {
        presentSince.remove(position);
        absentSince.remove(position);
    }

    synchronized void acknowledge(long position, boolean present, long nowNanos) {
        if (!unknown.contains(position)) {
            (present ? presentSince : absentSince).put(position, nowNanos);
        }
    }

    synchronized void markUnknown(long position) {
        unknown.add(position);
    }

    /// Compares the first page of a read that has just ended.
    ///
    /// @param asOfNanos the read must see the writes acknowledged before this time
    synchronized List<String> differences(
            List<Long> page, boolean descending, boolean isLast, long asOfNanos) {
        List<String> wrong = new ArrayList<>();
        NavigableMap<Long, Long> ordered = descending ? presentSince.descendingMap() : presentSince;
        if (isLast || !page.isEmpty()) {
            (isLast ? ordered : ordered.headMap(page.getLast()))
                    .forEach((position, since) -> {
                        if (since < asOfNanos && !page.contains(position)) {
                            wrong.add("omits " + position);
                        }
                    });
        }
        for (long position : page) {
            if (absentSince.getOrDefault(position, asOfNanos) < asOfNanos) {
                wrong.add("has the deleted " + position);
            }
        }
        return wrong;
    }
}
