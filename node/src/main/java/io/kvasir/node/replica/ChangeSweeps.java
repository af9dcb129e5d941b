package io.kvasir.node.replica;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.index.IndexFeeds;
import io.kvasir.node.partition.maintenance.StrayEntries;
import io.kvasir.runtime.time.DueQueue;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/// A sweeper that range-deletes the change records which no index, stream or log needs any more.
/// Only a change of a table's rules releases any. Blocks on disk I/O.
final class ChangeSweeps {
    private static final SweepTrigger TRIGGER = SweepTrigger.onRules();

    private final Map<PartitionId, Swept> swept = new ConcurrentHashMap<>();

    /// @param ends the end of each table's deleted records
    private record Swept(Epoch epoch, Map<KeyspaceId, Bytes> ends) {}

    void forget(PartitionId partition) {
        swept.remove(partition);
    }

    void sweep(Replica replica) {
        if (StrayEntries.mayGo(replica.state())) {
            replica.dueTables(TRIGGER)
                    .runDue(
                            DueQueue.NOW,
                            table -> sweep(replica, table) ? DueQueue.NEVER : DueQueue.NOW);
        }
    }

    /// @return whether the table is done
    private boolean sweep(Replica replica, KeyspaceId table) {
        PartitionState state = replica.state();
        Swept known =
                swept.compute(
                        replica.partition(),
                        (_, before) ->
                                before != null && before.epoch.equals(state.epoch())
                                        ? before
                                        : new Swept(state.epoch(), new HashMap<>()));
        KeyRange consumed = IndexFeeds.consumed(state, table).orElse(null);
        if (consumed == null || !state.overlaps(table)) {
            known.ends.remove(table);
            return true;
        }
        // Resume where the last sweep ended. Seeking from the start of the log would step over all
        // records that were deleted before.
        Bytes end = Objects.requireNonNull(consumed.end());
        Bytes before = known.ends.getOrDefault(table, consumed.start());
        // The consumed range can shrink, because a new index has consumed nothing yet.
        Bytes from = before.compareTo(end) > 0 ? consumed.start() : before;
        if (from.compareTo(end) < 0) {
            KeyRange rest = new KeyRange(from, end);
            if (StoreKeys.first(replica.store(), rest).isPresent()
                    && !replica.removeDelivered(table, rest)) {
                return false;
            }
            known.ends.put(table, end);
        }
        return true;
    }
}
