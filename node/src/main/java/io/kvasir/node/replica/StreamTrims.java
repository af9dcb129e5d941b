package io.kvasir.node.replica;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.TableStreams;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Tier;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// A sweeper that has leaders log, in steps, the trim point of changes past their stream's
/// retention. Blocks on disk I/O.
final class StreamTrims {
    /// The limit of skipped changes of other partitions, left behind by a split.
    private static final int PASSED_MAX = 1000;

    private final Map<Place, Long> horizons = new ConcurrentHashMap<>();

    private record Place(PartitionId partition, KeyspaceId table) {}

    void forget(PartitionId partition) {
        horizons.keySet().removeIf(place -> place.partition.equals(partition));
    }

    /// @param nowMs a lower bound of the cluster time; 0 if unknown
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
        long bound =
                trimPoint(
                        leader.store(), leader.state().range(), table, streams.trimmed(), horizon);
        var _ =
                leader.proposer()
                        .submit((state, _, view) ->
                                TableStreams.trim(state, table, horizon, bound, view))
                        .thenAccept(done -> {
                            if (done) {
                                horizons.put(place, horizon);
                            }
                        });
    }

    /// The version below which changes are removed; 0: there is nothing to remove.
    ///
    /// The partition's last change before `horizon` stays, so that the checkpoint of an idle reader
    /// stays valid. The result lies just above the newest removed change: readers between that and
    /// the kept one have lost nothing, and must not be rejected.
    ///
    /// @param owned the partition's keys
    /// @param from the previous trim point
    static long trimPoint(
            StoreReader store, KeyRange owned, KeyspaceId table, long from, long horizon) {
        long[] kept = {horizon};
        int[] passed = {0};
        store.scan(
                new KeyRange(start(table, from), start(table, horizon)),
                Direction.BACKWARD,
                Tier.DISK,
                (key, _) -> {
                    boolean isOwn = owned.contains(ChangeRecord.globalKey(key));
                    if (isOwn) {
                        kept[0] = ChangeRecord.version(key);
                    }
                    return !isOwn && ++passed[0] < PASSED_MAX;
                });
        long[] point = {0};
        if (from < kept[0]) {
            store.scan(
                    new KeyRange(start(table, from), start(table, kept[0])),
                    Direction.BACKWARD,
                    Tier.DISK,
                    (key, _) -> {
                        point[0] = ChangeRecord.version(key) + 1;
                        return false;
                    });
        }
        return point[0];
    }

    private static Bytes start(KeyspaceId table, long version) {
        return ChangeRecord.ofTable(table, ChangeRecord.position(version, Bytes.EMPTY)).start();
    }
}
