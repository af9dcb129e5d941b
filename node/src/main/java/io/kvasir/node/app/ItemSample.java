package io.kvasir.node.app;

import io.kvasir.model.Bytes;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyType;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.KeyCandidates;
import io.kvasir.proto.internal.v1.StoredKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A sample of one replica's items, reduced to the attributes that can be their keys.
final class ItemSample {
    /// The limits for each keyspace.
    private static final int ITEMS_MAX = 64;

    private static final int BYTES_MAX = 1 << 20;

    private final Map<Integer, StoredKeys> keys = new TreeMap<>();
    private final Map<Integer, Integer> bytes = new HashMap<>();

    /// Samples the first items of each keyspace in a range. Blocks on disk I/O.
    void addStored(StoreReader store, KeyRange range) {
        KeyRange left = range;
        while (left != null) {
            List<Bytes> full = new ArrayList<>();
            store.scan(
                    Space.ITEM.range(left),
                    Direction.FORWARD,
                    Tier.ONCE,
                    (key, value) -> {
                        if (!add(key, value)) {
                            full.add(Space.inner(key));
                        }
                        return full.isEmpty();
                    });
            Bytes next =
                    full.isEmpty()
                            ? null
                            : GlobalKey.keyspaceRange(GlobalKey.keyspaceOf(full.getFirst())).end();
            left = next == null ? null : range.intersection(new KeyRange(next, null));
        }
    }

    /// @return false if the keyspace's sample is full
    boolean add(Bytes storeKey, Bytes value) {
        Bytes key = Space.inner(storeKey);
        int keyspace = GlobalKey.keyspaceOf(key).value();
        StoredKeys before = keys.get(keyspace);
        if (before != null
                && (before.getItems() >= ITEMS_MAX
                        || bytes.getOrDefault(keyspace, 0) >= BYTES_MAX)) {
            return false;
        }
        bytes.merge(keyspace, value.length(), Integer::sum);
        keys.merge(keyspace, candidates(key, attributes(storeKey, value)), KeyCandidates::common);
        return true;
    }

    Map<Integer, StoredKeys> byKeyspace() {
        return keys;
    }

    private static Item attributes(Bytes storeKey, Bytes value) {
        try {
            return ItemCodec.fromBytes(
                    ItemCodec.toWire(StoredItem.decode(storeKey, value).attributes()));
        } catch (InvalidArgumentException | CorruptionException indexEntryOrCorrupt) {
            return Item.EMPTY;
        }
    }

    private static StoredKeys candidates(Bytes key, Item item) {
        if (item.isEmpty()) {
            return StoredKeys.getDefaultInstance();
        }
        Bytes sortKey = GlobalKey.sortKeyOf(key);
        return StoredKeys.newBuilder()
                .setItems(1)
                .addAllPartitionKeys(matching(item, GlobalKey.partitionKeyOf(key)))
                .addAllSortKeys(sortKey.isEmpty() ? List.of("") : matching(item, sortKey))
                .build();
    }

    private static List<String> matching(Item item, Bytes key) {
        List<String> found = new ArrayList<>();
        item.attributes()
                .forEach((name, value) -> {
                    for (KeyType type : KeyType.values()) {
                        if (type.name().equals(value.typeName())
                                && GlobalKey.ordered(name, type, value).equals(key)) {
                            found.add(name + ":" + type);
                        }
                    }
                });
        return found;
    }
}
