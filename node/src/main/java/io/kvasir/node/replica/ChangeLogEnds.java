package io.kvasir.node.replica;

import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.TableStreams;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.runtime.time.Timers;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// The latest applied change version of each table, with futures that wait for the next change.
final class ChangeLogEnds {
    private final Map<KeyspaceId, Long> latest = new ConcurrentHashMap<>();
    private final ConditionWaiters waiting = new ConditionWaiters();

    /// Records mutations that were applied to the store and the state.
    ///
    /// @return whether they include change records
    boolean applied(List<Mutation> mutations) {
        boolean any = false;
        for (Mutation mutation : mutations) {
            if (mutation instanceof Mutation.Put put && Space.CHANGE.holds(put.key())) {
                KeyspaceId table = GlobalKey.keyspaceOf(ChangeRecord.globalKey(put.key()));
                latest.merge(table, ChangeRecord.version(put.key()), Math::max);
                any = true;
            }
        }
        waiting.changed();
        return any;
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
        return waiting.until(
                () -> {
                    PartitionState now = state.get();
                    // A merge copies in records that are ahead of this partition.
                    return Math.min(latest.getOrDefault(table, 0L), now.hybridTime()) > version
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
