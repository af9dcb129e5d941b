package io.kvasir.node.replica;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.bulk.LogTrims;
import io.kvasir.node.partition.format.KeyRanges;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.store.Space;
import io.kvasir.runtime.time.DueQueue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// The sizes of the changes that one replica retains, by table. A table is measured when it is
/// written, and then ever more rarely, because flushes and compactions still change its size.
/// Blocks on disk I/O; single-threaded.
final class ChangeLogSizes {
    private static final SweepTrigger TRIGGER = SweepTrigger.onPut(Space.CHANGE);

    private final Replica replica;
    private final Map<KeyspaceId, Log> logs = new LinkedHashMap<>();
    private long bytes;
    private long storedBytes;
    private @Nullable DueQueue<KeyspaceId> due;

    /// The number of updates, which is the unit of due times.
    private long round;

    /// A state of the current epoch. All later changes are the replica's own.
    private PartitionState settled;

    /// The retained changes of one table.
    ///
    /// @param first the lowest retained version
    /// @param firstOwn the version from which all records are the replica's own
    /// @param bytes the size from `firstOwn` on
    /// @param mixedBytes the size before it, which includes copies of another partition's changes
    /// @param storedBytes the space of all its records, including obsolete ones
    /// @param sinceRound the update since which that space is unchanged
    record Log(
            Replica replica,
            KeyspaceId table,
            long first,
            long firstOwn,
            long bytes,
            long mixedBytes,
            long storedBytes,
            long sinceRound) {
        long bytesFrom(long version) {
            return ChangeLogSizes.bytesFrom(replica, table, version);
        }
    }

    ChangeLogSizes(Replica replica) {
        this.replica = replica;
        this.settled = replica.state();
    }

    long bytes() {
        return bytes;
    }

    long storedBytes() {
        return storedBytes;
    }

    /// The logs that are not empty.
    List<Log> logs() {
        return List.copyOf(logs.values());
    }

    /// Measures the tables that are due.
    void update() {
        DueQueue<KeyspaceId> current = replica.dueTables(TRIGGER);
        if (current != due) {
            // A new queue starts with only the tables that have rules. Add the logs measured
            // before, or those of tables whose rules are gone would keep their old size.
            logs.keySet().forEach(table -> current.schedule(table, DueQueue.NOW));
            due = current;
        }
        current.runDue(++round, this::measure);
    }

    /// Measures all logs that are not empty.
    void refresh() {
        logs().forEach(log -> measure(log.table));
    }

    /// @return the round in which the table is due again
    private long measure(KeyspaceId table) {
        PartitionState state = replica.state();
        if (!state.descriptor().equals(settled.descriptor())) {
            settled = state;
        }
        Log before = logs.remove(table);
        if (before != null) {
            bytes -= before.bytes;
            storedBytes -= before.storedBytes;
        }
        OptionalLong retained =
                state.tables()
                        .rules(table)
                        .map(LogTrims::firstRetained)
                        .orElse(OptionalLong.empty());
        // The neighbour of a sealed replica takes its changes over, and counts them.
        if (retained.isEmpty()
                || !state.overlaps(table)
                || state.isDropped(table)
                || state.isSealed()) {
            return DueQueue.NEVER;
        }
        boolean isMixed =
                KeyRanges.sharedTables(state.range()).contains(table)
                        && StraySweeps.mayHoldAny(replica.store(), state);
        long first = retained.getAsLong();
        long firstOwn = Math.max(first, isMixed ? firstOwn(state) : 0);
        long stored = bytesFrom(replica, table, 0);
        if (stored == 0) {
            return DueQueue.NEVER;
        }
        long since = before != null && before.storedBytes == stored ? before.sinceRound : round;
        long own = bytesFrom(replica, table, firstOwn);
        long mixed = isMixed ? Math.max(0, bytesFrom(replica, table, first) - own) : 0;
        Log log = new Log(replica, table, first, firstOwn, own, mixed, stored, since);
        logs.put(table, log);
        bytes += log.bytes;
        storedBytes += stored;
        return isMixed ? DueQueue.NOW : round + (round - since);
    }

    /// The version after the last possible copy of another partition's changes, which a log has
    /// after a split or during a merge.
    private long firstOwn(PartitionState state) {
        return state.merging().isPresent() ? Long.MAX_VALUE : settled.hybridTime() + 1;
    }

    private static long bytesFrom(Replica replica, KeyspaceId table, long version) {
        Bytes position = ChangeRecord.position(version, Bytes.EMPTY);
        return replica.store().storedBytes(ChangeRecord.ofTable(table, position));
    }
}
