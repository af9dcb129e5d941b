package io.kvasir.node.replica;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.pacing.BackgroundPacer;
import io.kvasir.node.pacing.BackgroundPacer.Priority;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.bulk.LogTrims;
import io.kvasir.node.partition.bulk.Tombstones;
import io.kvasir.node.proposer.SystemCommand;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Tier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// A sweeper that has leaders trim change logs and delete obsolete tombstones. Blocks on disk I/O.
final class BulkSweeps {
    private static final int TOMBSTONES_PER_BATCH_MAX = 10_000;
    private static final int BATCHES_PER_SWEEP_MAX = 32;

    private final Map<PartitionId, Map<Integer, Pass>> passes = new ConcurrentHashMap<>();

    private final BackgroundPacer pacer;

    /// One pass over a table's tombstones. Another follows when its rules or the partition change.
    ///
    /// @param rest the store keys that remain; null if the pass is complete
    private record Pass(Epoch epoch, long rulesVersion, @Nullable KeyRange rest) {}

    BulkSweeps(BackgroundPacer pacer) {
        this.pacer = pacer;
    }

    void forget(PartitionId partition) {
        passes.remove(partition);
    }

    /// @param nowMs a lower bound of the cluster time; 0 if unknown
    void sweep(Replica leader, long nowMs) {
        PartitionState state = leader.state();
        Map<Integer, Pass> known = passes.computeIfAbsent(leader.partition(), _ -> new HashMap<>());
        known.keySet().retainAll(state.tables().rules().keySet());
        state.tables()
                .rules()
                .forEach((keyspace, rules) -> {
                    KeyspaceId table = new KeyspaceId(keyspace);
                    trim(leader, table, nowMs);
                    Pass pass = known.get(keyspace);
                    if (pass == null
                            || !pass.epoch.equals(state.epoch())
                            || (pass.rest == null && pass.rulesVersion != rules.version())) {
                        KeyRange owned = state.range().intersection(GlobalKey.keyspaceRange(table));
                        pass =
                                new Pass(
                                        state.epoch(),
                                        rules.version(),
                                        owned == null ? null : Space.TOMBSTONE.range(owned));
                    }
                    known.put(
                            keyspace,
                            new Pass(
                                    pass.epoch,
                                    pass.rulesVersion,
                                    sweepTombstones(leader, pass.rest)));
                });
    }

    private static void trim(Replica leader, KeyspaceId table, long nowMs) {
        long due = LogTrims.due(leader.state(), leader.store(), table, nowMs);
        if (due != 0) {
            var _ =
                    leader.proposer()
                            .submit(
                                    SystemCommand.exclusive(
                                            (state, _, _) -> LogTrims.trim(state, table, due)));
        }
    }

    /// @return the store keys that remain, or null
    private @Nullable KeyRange sweepTombstones(Replica leader, @Nullable KeyRange from) {
        BackgroundPacer.Task task = pacer.begin(Priority.NORMAL);
        KeyRange rest = from;
        for (int batch = 0;
                rest != null && batch < BATCHES_PER_SWEEP_MAX && task.pause();
                batch++) {
            List<Bytes> seen = new ArrayList<>();
            List<Bytes> obsolete = new ArrayList<>();
            leader.store()
                    .scan(
                            rest,
                            Direction.FORWARD,
                            Tier.DISK,
                            (key, value) -> {
                                seen.add(key);
                                if (Tombstones.isObsolete(leader.state().tables(), key, value)) {
                                    obsolete.add(key);
                                }
                                return seen.size() < TOMBSTONES_PER_BATCH_MAX;
                            });
            for (List<Bytes> keys : TokenSweeps.entries(obsolete)) {
                if (!TokenSweeps.isDone(
                        leader.proposer()
                                .submit((state, _, view) -> Tombstones.sweep(state, keys, view)))) {
                    return rest;
                }
            }
            rest =
                    seen.size() < TOMBSTONES_PER_BATCH_MAX
                            ? null
                            : rest.behind(seen.getLast(), false);
        }
        return rest;
    }
}
