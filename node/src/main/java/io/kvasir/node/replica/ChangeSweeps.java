package io.kvasir.node.replica;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.index.IndexFeeds;
import io.kvasir.node.partition.maintenance.StrayEntries;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Tier;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/// A sweeper that range-deletes the change records which all indexes have consumed. Blocks on disk
/// I/O.
final class ChangeSweeps {
    private final Map<PartitionId, Swept> swept = new ConcurrentHashMap<>();

    /// @param ends the end of the deleted records, by the start key of a table's records
    private record Swept(Epoch epoch, Map<Bytes, Bytes> ends) {}

    void forget(PartitionId partition) {
        swept.remove(partition);
    }

    void sweep(Replica replica) {
        PartitionState state = replica.state();
        if (state.tables().rules().isEmpty() || !StrayEntries.mayGo(state)) {
            return;
        }
        Swept known =
                swept.compute(
                        replica.partition(),
                        (_, before) ->
                                before != null && before.epoch.equals(state.epoch())
                                        ? before
                                        : new Swept(state.epoch(), new HashMap<>()));
        for (KeyRange removedRange : IndexFeeds.consumed(state)) {
            // Not from the beginning: it would go through all that was removed before.
            Bytes end = Objects.requireNonNull(removedRange.end());
            Bytes before = known.ends.getOrDefault(removedRange.start(), removedRange.start());
            // A new index has consumed nothing yet.
            Bytes from = before.compareTo(end) > 0 ? removedRange.start() : before;
            if (from.compareTo(end) < 0) {
                KeyRange rest = new KeyRange(from, end);
                if (!holdsAny(replica, rest) || replica.removeDelivered(rest)) {
                    known.ends.put(removedRange.start(), end);
                }
            }
        }
    }

    private static boolean holdsAny(Replica replica, KeyRange range) {
        boolean[] any = {false};
        replica.store()
                .scan(
                        range,
                        Direction.FORWARD,
                        Tier.DISK,
                        (_, _) -> {
                            any[0] = true;
                            return false;
                        });
        return any[0];
    }
}
