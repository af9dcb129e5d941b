package io.kvasir.node.replica;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.ChangeRecord;
import io.kvasir.node.partition.TableStreams;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Tier;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Has leaders say in the log, step by step, which changes are older than streams keep them. Blocks
/// on the disk.
final class StreamTrims {
    /// What a split has left of other partitions' changes is passed over, up to so many.
    private static final int PASSED_MAX = 1000;

    private final Map<Place, Long> horizons = new ConcurrentHashMap<>();

    private record Place(PartitionId partition, KeyspaceId table) {}

    void forget(PartitionId partition) {
        horizons.keySet().removeIf(place -> place.partition.equals(partition));
    }

    /// @param nowMs no later than the cluster's time; 0: not known
    void sweep(Replica leader, long nowMs) {
        leader.state()
                .tables()
                .rules()
                .forEach((keyspace, rules) -> {
                    if (!rules.streams().all().isEmpty()) {
                        sweep(leader, new KeyspaceId(keyspace), rules.streams(), nowMs);
                    }
                });
    }

    private void sweep(Replica leader, KeyspaceId table, TableStreams streams, long nowMs) {
        Place place = new Place(leader.partition(), table);
        long horizon = streams.horizon(nowMs);
        if (horizon <= streams.trimmed() || horizon <= horizons.getOrDefault(place, 0L)) {
            return;
        }
        long last = last(leader, table, streams.trimmed(), horizon);
        var _ =
                leader.proposer()
                        .submit((state, _, view) ->
                                TableStreams.trim(state, table, horizon, last, view))
                        .thenAccept(done -> {
                            if (done) {
                                horizons.put(place, horizon);
                            }
                        });
    }

    private static long last(Replica leader, KeyspaceId table, long from, long to) {
        KeyRange held = leader.state().range();
        long[] last = {0};
        int[] passed = {0};
        leader.store()
                .scan(
                        new KeyRange(start(table, from), start(table, to)),
                        Direction.BACKWARD,
                        Tier.DISK,
                        (key, _) -> {
                            boolean isOwn = held.contains(ChangeRecord.globalKey(key));
                            if (isOwn || passed[0]++ == 0) {
                                last[0] = ChangeRecord.version(key);
                            }
                            return !isOwn && passed[0] < PASSED_MAX;
                        });
        return last[0];
    }

    private static Bytes start(KeyspaceId table, long version) {
        return ChangeRecord.ofTable(table, ChangeRecord.position(version, Bytes.EMPTY)).start();
    }
}
