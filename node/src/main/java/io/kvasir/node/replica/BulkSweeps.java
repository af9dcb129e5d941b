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
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.bulk.Obsolescence;
import io.kvasir.node.proposer.DeletionBatches;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.runtime.time.DueQueue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// A sweeper that has leaders delete one kind of records once their table's rules no longer need
/// them: tombstones, or the marks of bulk updates. Blocks on disk I/O.
final class BulkSweeps {
    private static final int RECORDS_PER_BATCH_MAX = 10_000;
    private static final int BATCHES_PER_SWEEP_MAX = 32;

    private final SweepTrigger trigger = SweepTrigger.onRules();

    private final Map<PartitionId, Map<KeyspaceId, Pass>> passes = new ConcurrentHashMap<>();

    private final Space space;
    private final Obsolescence records;
    private final BackgroundPacer pacer;

    /// One pass over a table's records. Another follows when its rules or the partition change.
    ///
    /// @param rest the store keys that remain; null if the pass is complete
    private record Pass(Epoch epoch, long rulesVersion, @Nullable KeyRange rest) {}

    BulkSweeps(Space space, Obsolescence records, BackgroundPacer pacer) {
        this.space = space;
        this.records = records;
        this.pacer = pacer;
    }

    void forget(PartitionId partition) {
        passes.remove(partition);
    }

    void sweep(Replica leader) {
        leader.dueTables(trigger)
                .runDue(
                        DueQueue.NOW,
                        table -> sweep(leader, table) ? DueQueue.NEVER : DueQueue.NOW);
    }

    /// @return whether a pass under the table's current rules is complete
    private boolean sweep(Replica leader, KeyspaceId table) {
        PartitionState state = leader.state();
        Map<KeyspaceId, Pass> known =
                passes.computeIfAbsent(leader.partition(), _ -> new HashMap<>());
        Pass pass = known.remove(table);
        TableRules rules = state.tables().rules(table).orElse(null);
        KeyRange owned = state.range().intersection(GlobalKey.keyspaceRange(table));
        if (rules == null || owned == null) {
            return true;
        }
        if (pass == null
                || !pass.epoch.equals(state.epoch())
                || (pass.rest == null && pass.rulesVersion != rules.version())) {
            pass = new Pass(state.epoch(), rules.version(), space.range(owned));
        }
        KeyRange rest = sweepRecords(leader, pass.rest);
        known.put(table, new Pass(pass.epoch, pass.rulesVersion, rest));
        return rest == null && pass.rulesVersion == rules.version();
    }

    /// @return the store keys that remain, or null
    private @Nullable KeyRange sweepRecords(Replica leader, @Nullable KeyRange from) {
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
                                if (records.isObsolete(leader.state().tables(), key, value)) {
                                    obsolete.add(key);
                                }
                                return seen.size() < RECORDS_PER_BATCH_MAX;
                            });
            for (List<Bytes> keys : DeletionBatches.of(obsolete)) {
                if (!DeletionBatches.isDone(
                        leader.proposer()
                                .submit((state, _, view) -> records.sweep(state, keys, view)))) {
                    return rest;
                }
            }
            rest = seen.size() < RECORDS_PER_BATCH_MAX ? null : rest.behind(seen.getLast(), false);
        }
        return rest;
    }
}
