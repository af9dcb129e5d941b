package io.kvasir.chaos.simulation.feature;

import io.kvasir.chaos.simulation.cluster.SimulatedRouter;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexKeys;
import io.kvasir.model.table.IndexProjection;
import io.kvasir.model.table.LocalIndexKeys;
import io.kvasir.node.partition.BulkRules;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.TableStreams;
import io.kvasir.node.partition.TtlRule;
import io.kvasir.node.partition.stream.StreamRule;
import io.kvasir.proto.internal.v1.LogRule;
import io.kvasir.proto.internal.v1.WriteMode;
import io.kvasir.routing.execute.page.LocalIndexRange;
import io.kvasir.routing.request.ReadOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// A table of a [FeatureRun]: its rules, which change during the run, and its keys and items.
///
/// An item has its name in `k`, the global indexes' partition key in `g`, every index's sort key in
/// `n`, and a vector in `e`. All workloads write these, so that every feature sees every write.
final class SimulatedTable {
    static final String NAME = "k";
    private static final String GROUP = "g";
    private static final String NUMBER = "n";
    private static final String OTHER = "x";
    private static final int GROUPS = 4;
    private static final int NUMBERS = 5;

    /// Those of the table and of its global indexes.
    private static final int KEYSPACES = 4;

    private static final List<Integer> COLLECTIONS = List.of(1, 4, 1000);

    final int number;
    final KeyspaceId keyspace;
    final KeyRange range;
    final Index keysOnlyIndex;
    final Index fullIndex;
    final Index vectorIndex;
    final Index localIndex;
    private final Set<Feature> features;
    private final int collections;
    private final List<Index> indexes = new ArrayList<>();
    private Optional<TtlRule> ttl = Optional.empty();
    private TableStreams streams = TableStreams.NONE;
    private BulkRules bulk = BulkRules.NONE;
    private long version = 1;

    /// @param number counts from 0
    SimulatedTable(int number, Set<Feature> features, RandomGenerator random) {
        this.number = number;
        this.features = features;
        keyspace = KeyspaceId.ofCounter(1 + number * KEYSPACES);
        range = GlobalKey.keyspaceRange(keyspace);
        collections = COLLECTIONS.get(random.nextInt(COLLECTIONS.size()));
        List<KeyAttribute> group = List.of(new KeyAttribute(GROUP, KeyType.S));
        List<KeyAttribute> sort = List.of(new KeyAttribute(NUMBER, KeyType.N));
        keysOnlyIndex = globalIndex(1, group, sort, IndexProjection.KEYS_ONLY);
        fullIndex = globalIndex(2, group, List.of(), IndexProjection.ALL);
        vectorIndex =
                globalIndex(3, List.of(), List.of(), IndexProjection.ALL)
                        .with(VectorProbe.DEFINITION);
        localIndex =
                new Index(
                        "local",
                        Index.Scope.LOCAL,
                        KEYSPACES,
                        keyspace,
                        List.of(new KeyAttribute("collection", KeyType.S)),
                        sort,
                        IndexProjection.ALL,
                        Capacity.OnDemand.UNLIMITED,
                        Index.State.ACTIVE);
    }

    private Index globalIndex(
            int index,
            List<KeyAttribute> partition,
            List<KeyAttribute> sort,
            IndexProjection projection) {
        return new Index(
                "index" + index,
                Index.Scope.GLOBAL,
                index,
                KeyspaceId.ofCounter(1 + number * KEYSPACES + index),
                partition,
                sort,
                projection,
                Capacity.OnDemand.UNLIMITED,
                Index.State.CREATING);
    }

    boolean has(Feature feature) {
        return features.contains(feature);
    }

    /// The rules that the control plane assigns now.
    TableRules rules() {
        return new TableRules(version, ttl, indexes, List.of(NAME)).with(streams).with(bulk);
    }

    void add(Index index) {
        version++;
        indexes.add(index);
    }

    void enableTtl(String attribute) {
        version++;
        ttl = Optional.of(new TtlRule(Bytes.utf8(attribute), version, false, Optional.empty()));
    }

    void enable(StreamRule stream) {
        version++;
        streams = new TableStreams(List.of(stream), 0);
    }

    void enable(LogRule log) {
        version++;
        bulk = new BulkRules(Optional.of(log), Optional.empty(), WriteMode.WRITE_MODE_OPEN);
    }

    /// The prefix of the item collection that holds an item.
    Bytes collection(String name) {
        return GlobalKey.itemCollection(
                keyspace, Bytes.utf8("c" + Math.floorMod(name.hashCode(), collections)));
    }

    Bytes key(String name) {
        return collection(name).concat(Bytes.utf8(name));
    }

    /// Generates an item. Some items lack an index key or have one of the wrong type, and there are
    /// so few values that some writes change nothing.
    static Item item(String name, RandomGenerator random) {
        Item item =
                Item.of(NAME, AttributeValue.of(name))
                        .with(OTHER, AttributeValue.of(random.nextInt(2)));
        if (random.nextInt(4) == 0) {
            return item;
        }
        item = VectorProbe.withVector(item, random);
        int group = random.nextInt(GROUPS + 1);
        item = group == GROUPS ? item : item.with(GROUP, AttributeValue.of("group" + group));
        return random.nextInt(10) == 0
                ? item.with(NUMBER, AttributeValue.of("none"))
                : item.with(NUMBER, AttributeValue.of(random.nextInt(NUMBERS)));
    }

    /// Generates the attributes with which an update moves an item within the indexes.
    static Map<String, AttributeValue> indexKeys(RandomGenerator random) {
        return new TreeMap<>(
                Map.of(
                        GROUP, AttributeValue.of("group" + random.nextInt(GROUPS)),
                        NUMBER, AttributeValue.of(random.nextInt(NUMBERS))));
    }

    /// The entries that an index must have for some items, by entry key or local index pointer.
    SequencedMap<Bytes, Item> entries(Index index, Map<Bytes, Item> items) {
        TreeMap<Bytes, Item> entries = new TreeMap<>();
        items.forEach((key, item) -> {
            Optional<Bytes> entry =
                    index.isGlobal()
                            ? IndexKeys.entry(index, item::get, key)
                            : LocalIndexKeys.pointer(index, item.get(NUMBER), key);
            entry.ifPresent(at -> entries.put(at, projected(index, item)));
        });
        return entries;
    }

    private Item projected(Index index, Item item) {
        if (!index.equals(keysOnlyIndex)) {
            return item;
        }
        Item keys = Item.EMPTY;
        for (String name : List.of(NAME, GROUP, NUMBER)) {
            AttributeValue value = item.get(name);
            keys = value == null ? keys : keys.with(name, value);
        }
        return keys;
    }

    /// A strong read of an item collection by the local index.
    SimulatedRouter.Read readByLocalIndex(Bytes collection, boolean backward) {
        KeyRange pointers = KeyRange.ofPrefix(LocalIndexKeys.prefix(localIndex, collection));
        return new SimulatedRouter.Read(
                KeyRange.ofPrefix(collection),
                backward,
                ReadOptions.STRONG,
                Optional.of(new LocalIndexRange(localIndex.number(), pointers, List.of(), false)));
    }
}
