package io.kvasir.node.partition.index;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.partition.stream.ChangeRecord.IndexChange;
import io.kvasir.node.store.Mutation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/// The log entry that repairs items in a global index that is in use.
///
/// A repair must not write to the index itself. Between its read of an item and its write of the
/// entry, a client could change or delete the item, and the repair would bring the old entry back.
/// It therefore carries no values. It only logs a change record, as if the item had been written.
/// The index's feed then does what it does for any change: it sends the item's state at that time,
/// in order with all other changes, and deletes the named entry unless that is the current one.
///
/// The records have no part for streams or backups, and the items keep their versions. Repairing a
/// correct item, or repairing one twice, changes nothing.
public final class IndexRepairs {
    private IndexRepairs() {}

    /// An item to send to the index again.
    ///
    /// @param item its global key; the item need not exist
    /// @param entry the global key of an index entry of it that may be obsolete; empty for none
    public record Repair(Bytes item, Bytes entry) {}

    /// Returns the change records. Must be proposed as an exclusive entry, which gives them a
    /// version of their own, after every position of the feed.
    ///
    /// @return empty unless the partition owns all the items and feeds the index
    public static List<Mutation> records(
            PartitionState state, KeyspaceId table, KeyspaceId index, List<Repair> repairs) {
        if (!isFed(state, table, index)
                || !repairs.stream().allMatch(repair -> state.range().contains(repair.item))) {
            return List.of();
        }
        SequencedMap<Bytes, List<IndexChange>> byItem = new LinkedHashMap<>();
        for (Repair repair : repairs) {
            byItem.computeIfAbsent(repair.item, _ -> new ArrayList<>())
                    .add(new IndexChange(index, repair.entry));
        }
        List<Mutation> records = new ArrayList<>();
        byItem.forEach((item, changes) ->
                records.add(new ChangeRecord(item, state.hybridTime(), changes).mutation()));
        return records;
    }

    /// Whether the partition maintains this global index of a table.
    public static boolean isFed(PartitionState state, KeyspaceId table, KeyspaceId index) {
        return state.tables().rules(table).flatMap(rules -> rules.feed(index)).isPresent();
    }
}
