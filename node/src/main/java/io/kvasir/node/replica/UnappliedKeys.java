package io.kvasir.node.replica;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.partition.log.Entry;
import io.kvasir.node.store.Space;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.ReplicatedLog.Received;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A cache of the items that a follower's unapplied entries write or lock. Reads fill it, so a
/// replica that serves none decodes no entry twice. Thread-safe: concurrent reads at worst decode
/// the same entry.
final class UnappliedKeys {
    /// The sorted global keys of each entry of the last call. A published map never changes.
    private volatile Map<LogPosition, List<Bytes>> known = Map.of();

    /// The index of the last of these entries that writes or locks an item in the ranges; 0 if none
    /// does.
    long lastIndexWithin(List<Received> entries, List<KeyRange> ranges) {
        if (entries.isEmpty() && known.isEmpty()) {
            return 0;
        }
        Map<LogPosition, List<Bytes>> keys = keysOf(entries);
        for (Received entry : entries.reversed()) {
            List<Bytes> sorted = keys.getOrDefault(entry.position(), List.of());
            if (ranges.stream().anyMatch(range -> hasAny(sorted, range))) {
                return entry.position().index();
            }
        }
        return 0;
    }

    private Map<LogPosition, List<Bytes>> keysOf(List<Received> entries) {
        Map<LogPosition, List<Bytes>> before = known;
        if (before.size() == entries.size()
                && entries.stream().allMatch(each -> before.containsKey(each.position()))) {
            return before;
        }
        Map<LogPosition, List<Bytes>> now = new HashMap<>();
        for (Received each : entries) {
            List<Bytes> keys = before.get(each.position());
            now.put(each.position(), keys == null ? itemKeys(each.entry()) : keys);
        }
        known = now;
        return now;
    }

    private static List<Bytes> itemKeys(Bytes entry) {
        return Entry.keys(entry).stream()
                .filter(key -> Space.ITEM.holds(key) || Space.TXN.holds(key))
                .map(Space::inner)
                .sorted()
                .toList();
    }

    private static boolean hasAny(List<Bytes> sorted, KeyRange range) {
        int found = Collections.binarySearch(sorted, range.start());
        int first = found >= 0 ? found : -found - 1;
        return first < sorted.size() && range.contains(sorted.get(first));
    }
}
