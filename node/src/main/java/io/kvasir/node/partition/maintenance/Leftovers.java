package io.kvasir.node.partition.maintenance;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.Merging;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.SplitManifest;
import io.kvasir.node.partition.format.RangeData;
import io.kvasir.node.partition.index.IndexFeeds;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.store.Space;
import java.util.ArrayList;
import java.util.List;

/// A filter for records that remain in a replica's store but no longer belong to its partition:
/// items and associated records of split children, and consumed change records. Each replica
/// deletes them independently, so replicas may differ in them, and snapshots exclude them.
public final class Leftovers {
    private final List<KeyRange> removed = new ArrayList<>();
    private final List<KeyRange> held = new ArrayList<>();
    private final PartitionState state;

    public Leftovers(PartitionState state) {
        this.state = state;
        for (SplitManifest split : state.pendingSplits()) {
            removed.addAll(RangeData.places(split.range()));
        }
        held.add(state.range());
        if (state.merging().orElse(null) instanceof Merging.Receiving receiving) {
            held.add(receiving.range());
        }
    }

    /// @param storeKey the key of a record in the replica's store
    public boolean contains(Bytes storeKey) {
        return storeKey.equals(StrayEntries.MARK)
                || removed.stream().anyMatch(range -> range.contains(storeKey))
                || isObsolete(storeKey)
                || (isOfOneItem(storeKey)
                        && held.stream().noneMatch(range -> isOf(range, storeKey)));
    }

    private boolean isObsolete(Bytes storeKey) {
        if (!Space.CHANGE.holds(storeKey) && !Space.EXPIRY.holds(storeKey)) {
            return false;
        }
        KeyspaceId table = GlobalKey.keyspaceOf(Space.inner(storeKey));
        return state.isDropped(table)
                || IndexFeeds.consumed(state, table)
                        .filter(range -> range.contains(storeKey))
                        .isPresent();
    }

    /// Whether the record refers to one item but does not sort in item order.
    private static boolean isOfOneItem(Bytes storeKey) {
        return Space.EXPIRY.holds(storeKey)
                || Space.LOCAL_INDEX.holds(storeKey)
                || Space.CHANGE.holds(storeKey);
    }

    private static boolean isOf(KeyRange range, Bytes storeKey) {
        return StrayEntries.isOf(range, storeKey) || ChangeRecord.isOf(range, storeKey);
    }
}
