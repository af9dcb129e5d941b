package io.kvasir.chaos.simulation.feature;

import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexKeys;
import io.kvasir.model.table.IndexProjection;
import io.kvasir.model.table.LocalIndexKeys;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableSettings;
import io.kvasir.model.table.TableSettingsBuilder;
import io.kvasir.model.table.TtlStatus;
import io.kvasir.node.partition.BulkRules;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.TableStreams;
import io.kvasir.node.partition.TtlRule;
import io.kvasir.node.partition.stream.StreamRule;
import io.kvasir.proto.internal.v1.LogRule;
import io.kvasir.proto.internal.v1.WriteMode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/// A table of a [FeatureRun]: its rules, which change during the run, and its keys and items.
///
/// An item's key is `p` and `k`. It has the global indexes' partition key in `g`, every index's
/// sort key in `n`, a vector in `e` and its expiration time in `t`. Most items name the request
/// that wrote them in `w`.
final class SimulatedTable {
    static final String COLLECTION = "p";
    static final String NAME = "k";
    static final String GROUP = "g";
    static final String NUMBER = "n";
    static final String OTHER = "x";
    static final String UNTIL = "t";
    static final String WRITER = "w";
    static final int TTL_SECONDS_MAX = 8;
    private static final int GROUPS = 4;
    private static final int NUMBERS = 5;

    /// Those of the table and of its global indexes.
    private static final int KEYSPACES = 4;

    private static final List<Integer> COLLECTIONS = List.of(1, 4, 1000);
    private static final List<Integer> KEY_COUNTS = List.of(8, 24, 80, 240);
    private static final int HOT_KEYS = 4;
    private static final int SKEWED_SHARE = 8;

    final int number;
    final TableName name;
    final KeyspaceId keyspace;
    final KeyRange range;
    final Index keysOnlyIndex;
    final Index fullIndex;
    final Index vectorIndex;
    final Index localIndex;
    private final Set<Feature> features;
    private final int collections;

    /// The names of all items, in key order.
    private final List<String> names;

    private List<String> used;
    private final List<Index> indexes = new ArrayList<>();
    private Optional<TtlRule> ttl = Optional.empty();
    private TableStreams streams = TableStreams.NONE;
    private BulkRules bulk = BulkRules.NONE;
    private long version = 1;
    private TableRules inForce = new TableRules(0, Optional.empty());
    private Optional<Moment> ttlSince = Optional.empty();

    /// @param number counts from 0
    SimulatedTable(int number, Set<Feature> features, RandomGenerator random) {
        this.number = number;
        this.features = features;
        name = new TableName("table-" + number);
        keyspace = KeyspaceId.ofCounter(1 + number * KEYSPACES);
        range = GlobalKey.keyspaceRange(keyspace);
        collections = COLLECTIONS.get(random.nextInt(COLLECTIONS.size()));
        names =
                IntStream.range(0, KEY_COUNTS.get(random.nextInt(KEY_COUNTS.size())))
                        .mapToObj(i -> "item" + i)
                        .sorted(Comparator.comparing(this::key))
                        .toList();
        used = names;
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
                        List.of(new KeyAttribute(COLLECTION, KeyType.S)),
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
        return new TableRules(version, ttl, indexes, List.of(COLLECTION, NAME))
                .with(streams)
                .with(bulk);
    }

    void add(Index index) {
        version++;
        indexes.add(index);
    }

    void enableTtl() {
        version++;
        ttl = Optional.of(new TtlRule(Bytes.utf8(UNTIL), version, false, Optional.empty()));
    }

    void enable(StreamRule stream) {
        version++;
        streams = new TableStreams(List.of(stream), 0);
    }

    void enable(LogRule log) {
        version++;
        bulk = new BulkRules(Optional.of(log), Optional.empty(), WriteMode.WRITE_MODE_OPEN);
    }

    boolean isInForce() {
        return inForce.version() == version;
    }

    /// Notes that all partitions have the current rules, and have finished their backfills.
    void putInForce(Moment now) {
        inForce = rules();
        if (ttl.isPresent() && ttlSince.isEmpty()) {
            ttlSince = Optional.of(now);
        }
    }

    /// Since when all partitions have the TTL rule.
    Optional<Moment> ttlSince() {
        return ttlSince;
    }

    /// The table as routers see it, with the rules that are in force.
    Table definition() {
        return new Table(
                        name,
                        name.value(),
                        keyspace,
                        KeySchema.of(COLLECTION, KeyType.S, NAME, KeyType.S),
                        Table.State.ACTIVE,
                        Instant.EPOCH)
                .with(
                        TableSettingsBuilder.builder(TableSettings.DEFAULT)
                                .timeToLiveAttribute(inForce.ttl().map(_ -> UNTIL))
                                .build())
                .with(inForce.ttl().isPresent() ? TtlStatus.ENABLED : TtlStatus.DISABLED)
                .with(
                        inForce.indexes().stream()
                                .map(index -> index.in(Index.State.ACTIVE))
                                .toList());
    }

    /// The partition key of an item.
    String collection(String item) {
        return "c" + Math.floorMod(item.hashCode(), collections);
    }

    Bytes key(String item) {
        return GlobalKey.of(keyspace, Bytes.utf8(collection(item)), Bytes.utf8(item));
    }

    Item keyAttributes(String item) {
        return Item.of(COLLECTION, AttributeValue.of(collection(item)))
                .with(NAME, AttributeValue.of(item));
    }

    /// Picks the round's items.
    void startRound(RandomGenerator random) {
        int share =
                has(Feature.SKEWED_KEYS)
                        ? Math.max(HOT_KEYS, names.size() / SKEWED_SHARE)
                        : names.size();
        int first = random.nextInt(names.size() - share + 1);
        used = names.subList(first, first + share);
    }

    /// The name of one of the round's items. A few of them get a third of all requests.
    String anyItem(RandomGenerator random) {
        return used.get(
                random.nextInt(3) == 0
                        ? random.nextInt(HOT_KEYS) * used.size() / HOT_KEYS
                        : random.nextInt(used.size()));
    }

    /// Generates an item. Some items lack an index key or have one of the wrong type, and there are
    /// so few values that many writes leave an index unchanged.
    Item item(String item, RandomGenerator random) {
        Item made = keyAttributes(item).with(OTHER, AttributeValue.of(random.nextInt(2)));
        if (random.nextInt(4) == 0) {
            return made;
        }
        made = VectorProbe.withVector(made, random);
        made = random.nextInt(GROUPS + 1) == 0 ? made : made.with(GROUP, anyGroup(random));
        return made.with(
                NUMBER, random.nextInt(30) == 0 ? AttributeValue.of("none") : anyNumber(random));
    }

    static AttributeValue anyGroup(RandomGenerator random) {
        return AttributeValue.of("group" + random.nextInt(GROUPS));
    }

    static AttributeValue anyNumber(RandomGenerator random) {
        return AttributeValue.of(random.nextInt(NUMBERS));
    }

    /// Whether an index may reject the item.
    static boolean isMalformed(Item item) {
        return item.get(NUMBER) instanceof AttributeValue.StringValue
                || (item.get(VectorProbe.DEFINITION.attribute())
                                instanceof AttributeValue.ListValue(var vector)
                        && vector.size() != VectorProbe.DEFINITION.dimensions());
    }

    /// An attribute's value, if it is a number.
    static OptionalLong number(Item item, String attribute) {
        return item.get(attribute) instanceof AttributeValue.NumberValue(var value)
                ? OptionalLong.of(value.value().longValueExact())
                : OptionalLong.empty();
    }

    /// Whether an item's expiration time is at or before a time.
    static boolean isExpired(Item item, long atMs) {
        return number(item, UNTIL).stream().anyMatch(seconds -> seconds * 1000 <= atMs);
    }

    /// An item's place in an index; empty if it has none.
    static Optional<Bytes> position(Index index, Bytes key, Item item) {
        return index.isGlobal()
                ? IndexKeys.entry(index, item::get, key)
                : LocalIndexKeys.pointer(index, item.get(NUMBER), key);
    }

    /// The entries that an index must have for some items, by entry key or local index pointer.
    SequencedMap<Bytes, Item> entries(Index index, Map<Bytes, Item> items) {
        TreeMap<Bytes, Item> entries = new TreeMap<>();
        items.forEach((key, item) ->
                position(index, key, item)
                        .ifPresent(at -> entries.put(at, projected(index, item))));
        return entries;
    }

    static Item projected(Index index, Item item) {
        return index.projection().equals(IndexProjection.ALL)
                ? item
                : only(List.of(COLLECTION, NAME, GROUP, NUMBER), item);
    }

    static Item only(List<String> attributes, Item item) {
        SequencedMap<String, AttributeValue> kept = new LinkedHashMap<>(item.attributes());
        kept.keySet().retainAll(attributes);
        return new Item(kept);
    }
}
