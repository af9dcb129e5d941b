package io.kvasir.node.partition.maintenance;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.ItemCollections;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.LocalIndexKeys;
import io.kvasir.node.partition.Descriptor;
import io.kvasir.node.partition.KnownTables;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.format.ByteWriter;
import io.kvasir.node.partition.format.KeyRanges;
import io.kvasir.node.partition.ttl.TtlKey;
import io.kvasir.node.store.Checksum;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The records that a split or a merge leaves behind because they do not sort in item order: change
/// records, expiry index entries, and local index pointers of item collections that were cut. Those
/// of items outside the partition, or of dropped tables, are never served. Each replica deletes
/// them independently.
public final class StrayEntries {
    /// The key of the record that names the partition and epoch in which this store was last
    /// cleaned. Releases up to 0.4.0 read it differently: any value makes them delete stray index
    /// entries, and they never delete stray change records.
    public static final Bytes MARK = PartitionState.meta("stray-notes");

    /// The spaces whose records sort by table, and then by time.
    public static final List<Space> BY_TIME = List.of(Space.CHANGE, Space.EXPIRY);

    private StrayEntries() {}

    /// Returns the mutation that marks a store as clean until its epoch ends.
    public static Mutation.Put cleaned(Descriptor partition) {
        byte[] value =
                new ByteWriter(Checksum.BYTES + 2 * Long.BYTES)
                        .skip(Checksum.BYTES)
                        .fixed64(partition.partition().value())
                        .fixed64(partition.epoch().value())
                        .toArray();
        return new Mutation.Put(MARK, Checksum.seal(MARK, value));
    }

    /// Whether the strays of all earlier epochs are deleted and compacted away.
    public static boolean isClean(StoreReader store, PartitionState state) {
        return store.get(MARK, Tier.DISK) instanceof Lookup.Found(Bytes mark)
                && mark.equals(cleaned(state.descriptor()).value());
    }

    /// Returns the store key ranges that contain only strays.
    public static List<KeyRange> ofForeignTables(KeyRange owned) {
        return BY_TIME.stream()
                .flatMap(space -> KeyRanges.foreignTables(owned).stream().map(space::range))
                .toList();
    }

    /// Returns the store key ranges of the pointers of all item collections that have no key in a
    /// range. A split or an abandoned merge leaves those of the collection that its far end cuts.
    public static List<KeyRange> ofForeignCollections(KeyRange owned) {
        return KeyRanges.beyond(ItemCollections.around(owned)).stream()
                .map(Space.LOCAL_INDEX::range)
                .toList();
    }

    /// Whether a range's end cuts an item collection that its start does not cut.
    public static boolean endCutsAnotherCollection(KeyRange range) {
        return Optional.ofNullable(range.end())
                .map(ItemCollections::cutBy)
                .filter(cut -> !cut.equals(ItemCollections.cutBy(range.start())))
                .isPresent();
    }

    /// Returns the store key ranges in which strays and valid records are interleaved.
    public static List<KeyRange> ofSharedTables(KeyRange owned) {
        List<KeyRange> places = cutCollections(owned);
        for (KeyspaceId table : KeyRanges.sharedTables(owned)) {
            BY_TIME.forEach(space -> places.add(space.range(GlobalKey.keyspaceRange(table))));
        }
        return places;
    }

    /// Returns the store key ranges that may contain stray index entries, among valid ones.
    ///
    /// @param owned the partition's range
    public static List<KeyRange> places(KeyRange owned) {
        List<KeyRange> places = cutCollections(owned);
        places.addFirst(Space.EXPIRY.all());
        return places;
    }

    private static List<KeyRange> cutCollections(KeyRange owned) {
        List<KeyRange> places = new ArrayList<>();
        Bytes end = owned.end();
        for (Bytes boundary : end == null ? List.of(owned.start()) : List.of(owned.start(), end)) {
            Bytes cut = ItemCollections.cutBy(boundary);
            if (cut != null) {
                places.add(KeyRange.ofPrefix(Space.LOCAL_INDEX.key(cut)));
            }
        }
        return places;
    }

    /// Returns the mutation that makes a replica of any release look for strays, if one is needed.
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
