package io.kvasir.node.service;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.ItemCollections;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.LocalIndexKeys;
import io.kvasir.node.partition.format.StoredValue;
import io.kvasir.node.partition.index.LocalIndexPointers;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.ScanEnd;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.RangeRead;
import io.kvasir.proto.internal.v1.ReadResponse;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A page read in local secondary index order, with pointers and items from one store snapshot.
/// Stale pointers are skipped.
final class PointedPage {
    /// The number of stale or other indexes' pointers that a page skips before it ends early.
    static final int PASSED_OVER_MAX = 10_000;

    private final RangePageBuilder page;
    private final KeyRange owned;
    private final Index index;
    private final Tier tier;
    private final Direction direction;
    private final @Nullable KeyRange pointers;
    private int passedOver;
    private boolean tierSuffices = true;

    /// @param owned the part of the requested range that the partition holds
    PointedPage(RangePageBuilder page, RangeRead read, KeyRange owned, Index index, Tier tier) {
        this.page = page;
        this.owned = owned;
        this.index = index;
        this.tier = tier;
        direction = read.getBackward() ? Direction.BACKWARD : Direction.FORWARD;
        pointers =
                ClusterCodec.range(read.getLocalIndex().getStart(), read.getLocalIndex().getEnd())
                        .intersection(ItemCollections.around(owned));
    }

    /// @return empty if the tier is insufficient
    Optional<ReadResponse.Builder> read(PartitionStore store) {
        if (pointers == null) {
            return Optional.of(page.finish());
        }
        ScanEnd end =
                store.atOneMoment(moment ->
                        moment.scan(
                                Space.LOCAL_INDEX.range(pointers),
                                direction,
                                tier,
                                (key, _) -> visit(moment, Space.inner(key))));
        return end == ScanEnd.NOT_CACHED || !tierSuffices || page.isTooLong()
                ? Optional.empty()
                : Optional.of(page.finish());
    }

    private boolean visit(StoreReader moment, Bytes pointer) {
        Bytes itemKey = LocalIndexKeys.itemKey(pointer);
        if (LocalIndexKeys.number(pointer) == index.number() && owned.contains(itemKey)) {
            Bytes key = Space.ITEM.key(itemKey);
            Lookup found = moment.get(key, tier);
            if (found instanceof Lookup.NotCached) {
                tierSuffices = false;
                return false;
            }
            if (found instanceof Lookup.Found(Bytes value)) {
                StoredValue item = new StoredValue(key, value);
                if (pointer.equals(
                        LocalIndexPointers.of(index, item.get().attributes(), itemKey))) {
                    return page.take(key, item, pointer);
                }
            }
        }
        return passOver(pointer);
    }

    private boolean passOver(Bytes pointer) {
        passedOver++;
        if (tier == Tier.CACHE && passedOver >= Reader.BRIEF_ITEMS_MAX) {
            tierSuffices = false;
            return false;
        }
        if (passedOver >= PASSED_OVER_MAX) {
            page.endAt(pointer);
            return false;
        }
        return true;
    }
}
