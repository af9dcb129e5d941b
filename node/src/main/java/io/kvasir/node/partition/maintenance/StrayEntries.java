package io.kvasir.node.partition.maintenance;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.ItemCollections;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.table.LocalIndexKeys;
import io.kvasir.node.partition.KnownTables;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.ttl.TtlKey;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import java.util.ArrayList;
import java.util.List;

/// The index entries that a split or an abandoned merge leaves behind for items outside the
/// partition: expiry index entries, and local index pointers of item collections that were cut.
/// They are harmless but use space. Each replica deletes them independently, and keeps a marker in
/// its store until it is done.
public final class StrayEntries {
    /// Present in the store while stray entries may exist.
    public static final Bytes MARK = PartitionState.meta("stray-notes");

    private StrayEntries() {}

    /// Returns the store key ranges that may contain stray entries, among valid ones.
    ///
    /// @param owned the partition's range
    public static List<KeyRange> places(KeyRange owned) {
        List<KeyRange> places = new ArrayList<>(List.of(Space.EXPIRY.all()));
        Bytes end = owned.end();
        for (Bytes boundary : end == null ? List.of(owned.start()) : List.of(owned.start(), end)) {
            Bytes cut = ItemCollections.cutBy(boundary);
            if (cut != null) {
                places.add(KeyRange.ofPrefix(Space.LOCAL_INDEX.key(cut)));
            }
        }
        return places;
    }

    /// Returns the mutation that sets the marker when a partition's range changes, if one is
    /// needed.
    public static List<Mutation> left(KnownTables tables) {
        return tables.rules().isEmpty()
                ? List.of()
                : List.of(new Mutation.Put(MARK, Checksum.seal(MARK, new byte[Checksum.BYTES])));
    }

    /// Whether stray entries may be deleted now. They must stay until a split's child has been
    /// seeded from this store, and during a merge.
    public static boolean mayGo(PartitionState state) {
        return state.pendingSplits().isEmpty() && state.merging().isEmpty();
    }

    /// Whether the store key is an expiry index entry or a pointer for an item in the range.
    public static boolean isOf(KeyRange range, Bytes storeKey) {
        return (Space.EXPIRY.holds(storeKey) && range.contains(TtlKey.globalKey(storeKey)))
                || (Space.LOCAL_INDEX.holds(storeKey)
                        && range.contains(LocalIndexKeys.itemKey(Space.inner(storeKey))));
    }
}
