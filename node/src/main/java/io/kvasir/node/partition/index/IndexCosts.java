package io.kvasir.node.partition.index;

import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.capacity.CapacityUnits;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexUnits;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.format.StoredItem;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The write capacity that a write consumes in its table's indexes, by DynamoDB's rules. Putting,
/// deleting or changing an entry costs as much as an item of its size. Changing its key costs a
/// delete and a put, and an unchanged entry costs nothing. A vector index reports bytes instead.
public final class IndexCosts {
    private IndexCosts() {}

    /// @param itemKey the item's global key
    /// @param before null if the item did not exist
    /// @param after null if the item no longer exists
    /// @return the cost in each index that the write changes
    public static List<IndexUnits> of(
            TableRules rules,
            Bytes itemKey,
            @Nullable StoredItem before,
            @Nullable StoredItem after) {
        List<IndexUnits> costs = new ArrayList<>();
        for (Index index : rules.indexes()) {
            boolean isUnchanged =
                    before != null
                            && after != null
                            && IndexEntry.isSameIn(rules, index, before, after);
            if (index.state() != Index.State.DELETING && !isUnchanged) {
                Optional<IndexEntry> old = entry(rules, index, itemKey, before);
                Optional<IndexEntry> present = entry(rules, index, itemKey, after);
                double units = units(old, present);
                if (units > 0 && index.isVector()) {
                    int bytes =
                            Math.max(
                                    present.or(() -> old).orElseThrow().sizeBytes(),
                                    Limits.VECTOR_METERED_BYTES_MIN);
                    costs.add(new IndexUnits(index.name(), index.scope(), 0, bytes));
                } else if (units > 0) {
                    costs.add(new IndexUnits(index.name(), index.scope(), units));
                }
            }
        }
        return costs;
    }

    private static Optional<IndexEntry> entry(
            TableRules rules, Index index, Bytes itemKey, @Nullable StoredItem item) {
        return item == null ? Optional.empty() : IndexEntry.of(rules, index, itemKey, item);
    }

    private static double units(Optional<IndexEntry> old, Optional<IndexEntry> present) {
        if (old.isPresent() && present.isPresent()) {
            IndexEntry from = old.get();
            IndexEntry to = present.get();
            if (from.key().equals(to.key())) {
                return from.isSame(to)
                        ? 0
                        : CapacityUnits.ofWrite(from.sizeBytes(), to.sizeBytes(), false);
            }
        }
        return units(old) + units(present);
    }

    private static double units(Optional<IndexEntry> entry) {
        return entry.map(one -> CapacityUnits.ofWrite(0, one.sizeBytes(), false)).orElse(0.0);
    }
}
