package io.kvasir.node.partition.maintenance;

import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.SplitManifest;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.evaluation.FeedEvaluator;
import io.kvasir.node.partition.format.RangeData;
import io.kvasir.node.store.Mutation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/// The pruning of the rules and drop markers that a split leaves for tables outside a partition's
/// range. It goes through the log, because a merge's last entry depends on them. It deletes nothing
/// that a lagging replica needs to seed the child, except what the split's manifest preserves.
public final class ForeignTables {
    private ForeignTables() {}

    /// Returns the keyspaces that have rules or a drop marker.
    public static Collection<Integer> known(PartitionState state) {
        return Stream.concat(
                        state.tables().rules().keySet().stream(), state.droppedKeyspaces().stream())
                .toList();
    }

    /// Whether the partition has metadata of a table that it must not keep. That includes the rules
    /// of a dropped table, which a merge can have brought back into the range.
    public static boolean isPrunable(PartitionState state, KeyspaceId table) {
        boolean hasRules = state.tables().rules(table).isPresent();
        return state.overlaps(table)
                ? hasRules && state.isDropped(table)
                : hasRules || state.isDropped(table);
    }

    /// Deletes the metadata of those tables that are still prunable. Must be proposed as an
    /// exclusive entry, from cluster level 10.
    public static List<Mutation> prune(PartitionState state, List<KeyspaceId> tables) {
        List<Mutation> mutations = new ArrayList<>();
        for (KeyspaceId table : tables) {
            if (!isPrunable(state, table)) {
                continue;
            }
            state.tables()
                    .rules(table)
                    .ifPresent(rules -> {
                        mutations.add(new Mutation.Delete(TableRules.key(table)));
                        if (!rules.sessions().open().isEmpty()) {
                            mutations.add(RangeData.deletion(FeedEvaluator.numbers(table)));
                        }
                    });
            if (state.isDropped(table) && !state.overlaps(table)) {
                mutations.add(new Mutation.Delete(PartitionState.droppedKey(table)));
            }
        }
        return mutations;
    }

    /// Undoes the pruning of the tables of pending splits, in a copy of the parent's store from
    /// which their keys are recovered.
    public static List<Mutation> restore(PartitionState parent) {
        List<Mutation> mutations = new ArrayList<>();
        for (SplitManifest split : parent.pendingSplits()) {
            PartitionState child = parent.child(split);
            for (int each : known(child)) {
                KeyspaceId table = new KeyspaceId(each);
                if (child.overlaps(table) && !parent.overlaps(table)) {
                    mutations.add(
                            child.isDropped(table)
                                    ? PartitionState.droppedMutation(table)
                                    : child.tables().rules(table).orElseThrow().mutation(table));
                }
            }
        }
        return mutations;
    }
}
