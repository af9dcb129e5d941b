package io.kvasir.node.replica;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.runtime.time.DueQueue;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// A replica's queues of tables that need background work, one per [SweepTrigger], fed by the
/// entries that it applies. The queues are not stored: an event that can affect every table
/// discards them, and a new queue starts with all tables due.
final class DueTables {
    private final Map<SweepTrigger, Slot> queues = new ConcurrentHashMap<>();

    private static final class Slot {
        final DueQueue<KeyspaceId> queue = new DueQueue<>();
        volatile boolean filled;
    }

    /// @param initial the keyspaces that are due if the queue is new
    DueQueue<KeyspaceId> of(SweepTrigger trigger, Supplier<Collection<Integer>> initial) {
        // Register first: an entry is then either visible to `initial` or reported to the queue.
        Slot slot = queues.computeIfAbsent(trigger, _ -> new Slot());
        // Concurrent callers each fill it, so that none gets an incomplete queue.
        if (!slot.filled) {
            initial.get()
                    .forEach(table -> slot.queue.schedule(new KeyspaceId(table), DueQueue.NOW));
            slot.filled = true;
        }
        return slot.queue;
    }

    /// Makes all tables due. The cause must already be visible to all threads.
    void reset() {
        queues.clear();
    }

    /// Records an entry that is already visible in the store and the state.
    void applied(PartitionState before, PartitionState after, List<Mutation> mutations) {
        if (isReshaped(before, after)) {
            reset();
            return;
        }
        queues.forEach((trigger, slot) -> {
            for (int i = 0; i < mutations.size(); i++) {
                schedule(trigger, slot.queue, mutations.get(i));
            }
        });
    }

    /// Whether the range has changed, or a merge has begun or ended.
    static boolean isReshaped(PartitionState before, PartitionState after) {
        return !before.epoch().equals(after.epoch())
                || before.merging().isPresent() != after.merging().isPresent();
    }

    private static void schedule(
            SweepTrigger trigger, DueQueue<KeyspaceId> queue, Mutation mutation) {
        KeyspaceId ruled = TableRules.changedBy(mutation);
        if (ruled != null) {
            queue.schedule(ruled, DueQueue.NOW);
        } else if (mutation instanceof Mutation.Put put && trigger.space.holds(put.key())) {
            long time = trigger.dueTime.applyAsLong(put);
            if (time != DueQueue.NEVER) {
                queue.schedule(table(put.key()), time);
            }
        }
    }

    /// The keyspace that follows a store key's space prefix.
    static KeyspaceId table(Bytes storeKey) {
        return new KeyspaceId(Space.keyspace(storeKey));
    }
}
