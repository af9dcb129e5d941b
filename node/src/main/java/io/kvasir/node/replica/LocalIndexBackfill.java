package io.kvasir.node.replica;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Index;
import io.kvasir.node.pacing.BackgroundPacer;
import io.kvasir.node.pacing.BackgroundPacer.Priority;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.count.Counts;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.index.LocalIndexPointers;
import io.kvasir.node.proposer.SystemCommand;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.runtime.time.DueQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A leader's backfill of local index pointers for items that predate the table's rules. A pointer
/// that a concurrent write makes stale is harmless. Only the end is recorded, so a new leader or
/// epoch starts over. Blocks on disk I/O and replication.
final class LocalIndexBackfill {
    private static final int ITEMS_PER_ENTRY_MAX = 1000;
    private static final int ENTRY_BYTES_MAX = 256 << 10;
    private static final SweepTrigger RULES = SweepTrigger.onRules();

    private final Replica replica;
    private final PartitionState begun;
    private final KeyspaceId table;
    private final TableRules rules;
    private final List<Mutation> pointers = new ArrayList<>();
    private int items;
    private int bytes;
    private Bytes last = Bytes.EMPTY;

    private LocalIndexBackfill(
            Replica replica, PartitionState begun, KeyspaceId table, TableRules rules) {
        this.replica = replica;
        this.begun = begun;
        this.table = table;
        this.rules = rules;
    }

    static void sweep(Replica replica, BackgroundPacer pacer) {
        replica.dueTables(RULES).runDue(DueQueue.NOW, table -> sweep(replica, table, pacer));
    }

    /// @return the table's next due time; it stays due until its rules record the backfill's end
    private static long sweep(Replica replica, KeyspaceId table, BackgroundPacer pacer) {
        PartitionState state = replica.state();
        TableRules rules = state.tables().rules(table).orElse(null);
        if (rules == null || !rules.lacksPointers()) {
            return DueQueue.NEVER;
        }
        new LocalIndexBackfill(replica, state, table, rules).run(pacer.begin(Priority.NORMAL));
        return DueQueue.NOW;
    }

    private void run(BackgroundPacer.Task task) {
        KeyRange left = begun.range().intersection(GlobalKey.keyspaceRange(table));
        while (left != null) {
            pointers.clear();
            items = 0;
            bytes = 0;
            replica.store().scan(Space.ITEM.range(left), Direction.FORWARD, Tier.BULK, this::visit);
            List<Mutation> entry = List.copyOf(pointers);
            if (!(entry.isEmpty() || commit((_, _, _) -> entry)) || !task.pause()) {
                return;
            }
            left = isFull() ? left.intersection(new KeyRange(last.successor(), null)) : null;
        }
        commit((state, _, view) -> finish(state, view));
    }

    private boolean visit(Bytes key, Bytes value) {
        last = Space.inner(key);
        Bytes attributes = StoredItem.decode(key, value).attributes();
        for (Index index : rules.localIndexes()) {
            Bytes pointer = LocalIndexPointers.of(index, attributes, last);
            if (pointer != null) {
                pointers.add(LocalIndexPointers.put(pointer));
                bytes += pointer.length();
            }
        }
        items++;
        return !isFull();
    }

    private boolean isFull() {
        return items >= ITEMS_PER_ENTRY_MAX || bytes >= ENTRY_BYTES_MAX;
    }

    /// Marks the local indexes as active. It also requests a recount of the table, because the
    /// stored sizes of the indexes lack the backfilled items.
    private List<Mutation> finish(PartitionState state, Function<Bytes, @Nullable Bytes> view) {
        List<Mutation> mutations = new ArrayList<>(Counts.invalidate(state, table, view));
        mutations.add(
                TableRules.of(table, view).withLocalIndexes(Index.State.ACTIVE).mutation(table));
        return mutations;
    }

    /// @return whether the step took effect
    private boolean commit(SystemCommand step) {
        return replica.proposer()
                .submit(
                        SystemCommand.exclusive((state, nowMs, view) ->
                                state.epoch().equals(begun.epoch()) && !state.isDropped(table)
                                        ? step.evaluate(state, nowMs, view)
                                        : List.of()))
                .join();
    }
}
