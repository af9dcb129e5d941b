package io.kvasir.runtime.time;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/// A priority queue of keys by due time, which holds each key once. Keys that are not due cost
/// nothing. The caller supplies the time, in any unit, so a clock that jumps needs no rescheduling.
/// Thread-safe.
public final class DueQueue<K> {
    /// Due whatever the time is.
    public static final long NOW = Long.MIN_VALUE;

    /// Not due until the key is scheduled again.
    public static final long NEVER = Long.MAX_VALUE;

    private final Map<K, Entry<K>> byKey = new HashMap<>();
    private final TreeSet<Entry<K>> byTime =
            new TreeSet<>(
                    Comparator.<Entry<K>>comparingLong(Entry::time)
                            .thenComparingLong(Entry::sequence));
    private long sequence;

    private record Entry<K>(K key, long time, long sequence) {}

    /// Makes a key due at `time`, unless it is already due earlier.
    public synchronized void schedule(K key, long time) {
        Entry<K> known = byKey.get(key);
        if (time >= (known == null ? NEVER : known.time)) {
            return;
        }
        if (known != null) {
            byTime.remove(known);
        }
        Entry<K> entry = new Entry<>(key, time, sequence++);
        byKey.put(key, entry);
        byTime.add(entry);
    }

    /// The earliest due time; [#NEVER] if the queue is empty.
    public synchronized long nextTime() {
        return byTime.isEmpty() ? NEVER : byTime.first().time;
    }

    /// Removes the keys that are due, and returns them by due time, then in scheduling order.
    public synchronized List<K> takeDue(long now) {
        List<K> due = new ArrayList<>();
        while (!byTime.isEmpty() && byTime.first().time <= now) {
            K key = byTime.removeFirst().key;
            byKey.remove(key);
            due.add(key);
        }
        return due;
    }

    /// Runs work once for each key that is due, without holding a lock. A key that is scheduled
    /// meanwhile stays scheduled. If the work throws, the unfinished keys stay due.
    ///
    /// @param work returns the key's next due time
    public void runDue(long now, ToLongFunction<K> work) {
        List<K> due = takeDue(now);
        int done = 0;
        try {
            for (K key : due) {
                schedule(key, work.applyAsLong(key));
                done++;
            }
        } finally {
            due.subList(done, due.size()).forEach(key -> schedule(key, NOW));
        }
    }
}
