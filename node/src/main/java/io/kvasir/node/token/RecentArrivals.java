package io.kvasir.node.token;

import io.kvasir.node.partition.maintenance.Maintenance;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/// A sliding minimum of the expiry times of the records that a replica has applied within the
/// retention period, by its monotonic clock. A record with a lower expiry time is none of these, so
/// it is old enough to delete, however wrong the clock that dated it. Thread-safe.
final class RecentArrivals {
    private static final long SLOT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long RETAINED_NANOS =
            TimeUnit.MILLISECONDS.toNanos(Maintenance.REMEMBERED_MS);

    private final Deque<Slot> slots = new ArrayDeque<>();

    /// The records that arrived before `endNanos`.
    private record Slot(long endNanos, long expiryMsMin) {}

    synchronized void add(long expiresAtMs, long nowNanos) {
        Slot last = slots.peekLast();
        if (last == null || nowNanos - last.endNanos >= 0) {
            trim(nowNanos);
            slots.addLast(new Slot(nowNanos + SLOT_NANOS, expiresAtMs));
        } else if (expiresAtMs < last.expiryMsMin) {
            slots.addLast(new Slot(slots.removeLast().endNanos, expiresAtMs));
        }
    }

    /// Records the arrival of records whose expiry times are unknown.
    void addUnknown(long nowNanos) {
        add(Long.MIN_VALUE + 1, nowNanos);
    }

    /// The highest expiry time that only old records have.
    synchronized long horizonMs(long nowNanos) {
        trim(nowNanos);
        return slots.stream().mapToLong(Slot::expiryMsMin).min().orElse(Long.MAX_VALUE) - 1;
    }

    private void trim(long nowNanos) {
        while (!slots.isEmpty() && nowNanos - slots.getFirst().endNanos >= RETAINED_NANOS) {
            slots.removeFirst();
        }
    }
}
