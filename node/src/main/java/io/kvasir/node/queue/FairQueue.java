package io.kvasir.node.queue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// A bounded queue with one FIFO lane per keyspace, served by deficit round robin. An item waits
/// for at most one turn of each other lane, however long those lanes are.
///
/// The lanes share the capacity, so a lone keyspace can use all of it. When the queue is full, the
/// longest lane loses its newest item. Thread-safe.
public final class FairQueue<T> {
    /// The lane that never loses an item to another lane. No table has this keyspace.
    public static final int PROTECTED = 0;

    /// The work that a lane may do in one turn.
    public static final int TURN_BYTES = 64 * 1024;

    /// The charge for taking any item, so that a turn has at most 64 items.
    public static final int ITEM_BYTES = 1024;

    private final int capacity;
    private final ToIntFunction<T> keyspace;
    private final Map<Integer, Lane<T>> lanes = new HashMap<>();

    /// The lanes that have items, in serving order. The first one has its turn.
    private final ArrayDeque<Lane<T>> round = new ArrayDeque<>();

    private volatile int size;

    private static final class Lane<T> {
        final int keyspace;
        final ArrayDeque<T> items = new ArrayDeque<>(2);

        /// The bytes left in the lane's turn; negative after an item larger than the rest.
        long credit = TURN_BYTES;

        Lane(int keyspace) {
            this.keyspace = keyspace;
        }
    }

    /// @param keyspace returns the lane of an item
    public FairQueue(int capacity, ToIntFunction<T> keyspace) {
        this.capacity = capacity;
        this.keyspace = keyspace;
    }

    /// Appends items to their lanes.
    ///
    /// @return the items, new or already queued, that did not fit; the caller must reject them
    public synchronized List<T> addAll(List<T> items) {
        List<T> rejected = new ArrayList<>(0);
        for (T item : items) {
            int key = keyspace.applyAsInt(item);
            if (size < capacity) {
                size++;
            } else {
                Lane<T> longest = longerThan(key);
                if (longest == null) {
                    rejected.add(item);
                    continue;
                }
                rejected.add(longest.items.removeLast());
                retireIfEmpty(longest);
            }
            lane(key).items.add(item);
        }
        return rejected;
    }

    /// Removes the next item, or returns null if there is none.
    public synchronized @Nullable T poll() {
        if (size == 0) {
            return null;
        }
        Lane<T> lane = round.getFirst();
        while (lane.credit <= 0) {
            lane.credit += TURN_BYTES;
            round.add(round.removeFirst());
            lane = round.getFirst();
        }
        T item = lane.items.removeFirst();
        lane.credit -= ITEM_BYTES;
        size--;
        retireIfEmpty(lane);
        return item;
    }

    /// Charges a lane for the work that a removed item has caused, as far as it exceeds
    /// `ITEM_BYTES`. A lane that has become empty is not charged.
    public void charge(T item, long bytes) {
        if (bytes > ITEM_BYTES && size > 0) {
            synchronized (this) {
                Lane<T> lane = lanes.get(keyspace.applyAsInt(item));
                if (lane != null) {
                    lane.credit -= bytes - ITEM_BYTES;
                }
            }
        }
    }

    public int size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    private Lane<T> lane(int key) {
        Lane<T> lane = lanes.get(key);
        if (lane == null) {
            lane = new Lane<>(key);
            lanes.put(key, lane);
            round.add(lane);
        }
        return lane;
    }

    /// Returns the lane that must make space for a new item of this keyspace, or null if the new
    /// item must be rejected.
    private @Nullable Lane<T> longerThan(int key) {
        Lane<T> own = lanes.get(key);
        // Count the new item in its own lane. Otherwise two lanes of nearly equal length would keep
        // displacing each other's items.
        int length = key == PROTECTED ? 0 : own == null ? 1 : own.items.size() + 1;
        if (length > capacity / 2) {
            return null;
        }
        Lane<T> longest = null;
        for (Lane<T> lane : round) {
            if (lane.keyspace != PROTECTED && lane.items.size() > length) {
                longest = lane;
                length = lane.items.size();
            }
        }
        return longest;
    }

    private void retireIfEmpty(Lane<T> lane) {
        if (lane.items.isEmpty()) {
            lanes.remove(lane.keyspace);
            round.remove(lane);
        }
    }
}
