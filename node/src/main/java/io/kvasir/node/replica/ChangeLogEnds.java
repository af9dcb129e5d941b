package io.kvasir.node.replica;

import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.TableStreams;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.runtime.time.Timers;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/// The latest applied change version of each table, with futures that wait for the next change.
final class ChangeLogEnds {
    private final Map<KeyspaceId, End> ends = new ConcurrentHashMap<>();

    private static final class End {
        final ConditionWaiters readers = new ConditionWaiters();
        final AtomicLong version = new AtomicLong();
    }

    /// Records an entry that was applied to the store and the state, and wakes the readers of the
    /// tables that it affects.
    ///
    /// @return whether it has change records, changes rules or reshapes the partition
    boolean applied(PartitionState before, PartitionState after, List<Mutation> mutations) {
        // Without table rules there are no change records and no readers.
        if (before.tables().rules().isEmpty() && after.tables().rules().isEmpty()) {
            return false;
        }
        Set<KeyspaceId> affected = new LinkedHashSet<>();
        for (Mutation mutation : mutations) {
            KeyspaceId table = TableRules.changedBy(mutation);
            if (mutation instanceof Mutation.Put put && Space.CHANGE.holds(put.key())) {
                table = DueTables.table(put.key());
                end(table).version.accumulateAndGet(ChangeRecord.version(put.key()), Math::max);
            }
            if (table != null) {
                affected.add(table);
            }
        }
        boolean isReshaped = DueTables.isReshaped(before, after);
        if (!isReshaped && affected.isEmpty()) {
            return false;
        }
        (isReshaped ? ends.keySet() : affected).forEach(table -> wake(table, after));
        return true;
    }

    /// Wakes all readers, because a snapshot can contain changes to any table.
    void installed(PartitionState state) {
        ends.forEach((table, end) -> {
            end.version.accumulateAndGet(state.hybridTime(), Math::max);
            wake(table, state);
        });
    }

    private End end(KeyspaceId table) {
        return ends.computeIfAbsent(table, _ -> new End());
    }

    private void wake(KeyspaceId table, PartitionState state) {
        End end = state.tables().rules(table).isPresent() ? ends.get(table) : ends.remove(table);
        if (end != null) {
            end.readers.changed();
        }
    }

    /// Waits for a change to a table after a version. Also ends if the table's streams or the
    /// partition's range change.
    CompletableFuture<Boolean> passes(
            KeyspaceId table,
            long version,
            Supplier<PartitionState> state,
            long nanosMax,
            Timers timers) {
        PartitionState before = state.get();
        TableStreams streams = streams(before, table);
        End end = end(table);
        return end.readers.until(
                () -> {
                    PartitionState now = state.get();
                    // Cap at the partition's version: a merge copies in records with higher
                    // versions, which are not readable yet.
                    return Math.min(end.version.get(), now.hybridTime()) > version
                            || !now.epoch().equals(before.epoch())
                            || now.isSealed()
                            || !streams(now, table).equals(streams);
                },
                nanosMax,
                timers);
    }

    private static TableStreams streams(PartitionState state, KeyspaceId table) {
        return state.tables().rules(table).map(TableRules::streams).orElse(TableStreams.NONE);
    }
}
