package io.kvasir.bench.store;

import io.kvasir.bench.workload.Feature;
import io.kvasir.bench.workload.StoreOperation;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.Query;
import io.kvasir.client.TableAlreadyExistsException;
import io.kvasir.client.TableIndex;
import io.kvasir.client.UpdateItem;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.AttributeValue.BinaryValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.StreamSettings;
import io.kvasir.model.table.StreamView;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/// The Kvasir tables for feature workloads, one per feature. Each is created on first use, so that
/// it does not affect other measurements.
final class FeatureTables implements AutoCloseable {
    private static final String KEY = "k";
    private static final String PLACE = "p";
    private static final String VALUE = "v";
    private static final String GROUP = "g";
    private static final String SECOND_GROUP = "h";
    private static final String BY_GROUP = "by-group";
    private static final TableIndex GLOBAL = TableIndex.global(BY_GROUP, GROUP, KeyType.S);

    /// The indexes that each table is created with.
    private static final Map<Feature, List<TableIndex>> INDEXES =
            new EnumMap<>(
                    Map.of(
                            Feature.NONE,
                            List.of(),
                            Feature.GLOBAL_INDEX,
                            List.of(GLOBAL),
                            Feature.TWO_GLOBAL_INDEXES,
                            List.of(
                                    GLOBAL,
                                    TableIndex.global("by-second-group", SECOND_GROUP, KeyType.S)),
                            Feature.LOCAL_INDEX,
                            List.of(TableIndex.local("by-place", PLACE, KeyType.N)),
                            Feature.KEYS_ONLY_INDEX,
                            List.of(GLOBAL.showingOnly())));

    private static final Map<Feature, StreamView> STREAMS =
            Map.of(
                    Feature.STREAM_OF_KEYS,
                    StreamView.KEYS_ONLY,
                    Feature.STREAM_OF_IMAGES,
                    StreamView.NEW_AND_OLD_IMAGES);

    private static final Duration SHOWN_TIMEOUT = Duration.ofSeconds(10);
    private static final long LOOK_MILLIS = 1;

    private final KvasirClient client;
    private final Set<Feature> made = ConcurrentHashMap.newKeySet();
    private final ConcurrentMap<String, AwaitedChanges> readers = new ConcurrentHashMap<>();

    FeatureTables(KvasirClient client) {
        this.client = client;
    }

    void perform(StoreOperation.Featured operation) {
        String table = table(operation.feature());
        switch (operation) {
            case StoreOperation.PutWith(Feature _, long key, long place, Bytes value) ->
                    client.put(PutItem.into(table, item(key, place, value)));
            case StoreOperation.UpdateWith(Feature feature, long key, Bytes value) ->
                    client.update(
                            UpdateItem.in(table, key(feature, key))
                                    .set(VALUE, new BinaryValue(value)));
            case StoreOperation.PutUntilShown(long key, long place, Bytes value) -> {
                client.put(PutItem.into(table, item(key, place, value)));
                awaitShown(table, key, place);
            }
            case StoreOperation.PutUntilRead(long key, long place, Bytes value) ->
                    readers.computeIfAbsent(table, name -> new AwaitedChanges(client, name))
                            .perform(
                                    key(operation.feature(), key),
                                    () -> client.put(PutItem.into(table, item(key, place, value))));
        }
    }

    private String table(Feature feature) {
        String name = "Bench-" + feature.name().toLowerCase(Locale.ROOT);
        if (!made.contains(feature)) {
            synchronized (made) {
                if (!made.contains(feature)) {
                    create(name, feature);
                    made.add(feature);
                }
            }
        }
        return name;
    }

    private void create(String name, Feature feature) {
        try {
            client.createTable(
                    name,
                    schema(feature),
                    INDEXES.getOrDefault(feature, List.of()),
                    Optional.ofNullable(STREAMS.get(feature)).map(StreamSettings::new));
        } catch (TableAlreadyExistsException already) {
            // An earlier turn created it.
        }
    }

    /// A local index requires a table with a sort key.
    private static KeySchema schema(Feature feature) {
        return hasCollections(feature)
                ? KeySchema.of(GROUP, KeyType.S, KEY, KeyType.S)
                : KeySchema.of(KEY, KeyType.S);
    }

    private static boolean hasCollections(Feature feature) {
        return feature == Feature.LOCAL_INDEX;
    }

    private static Item key(Feature feature, long key) {
        Item only = Item.of(KEY, AttributeValue.of(Keys.text(key)));
        return hasCollections(feature) ? only.with(GROUP, group(key)) : only;
    }

    private static Item item(long key, long place, Bytes value) {
        return Item.of(KEY, AttributeValue.of(Keys.text(key)))
                .with(GROUP, group(key))
                .with(SECOND_GROUP, group(key))
                .with(PLACE, AttributeValue.of(place))
                .with(VALUE, new BinaryValue(value));
    }

    /// Returns an item's group, which is unique and never changes.
    private static AttributeValue group(long key) {
        return AttributeValue.of("group-" + key);
    }

    /// @throws IllegalStateException if the item does not appear in the index in time
    private void awaitShown(String table, long key, long place) {
        Query entry = Query.of(table, GROUP, group(key)).index(BY_GROUP);
        AttributeValue wanted = AttributeValue.of(place);
        long start = System.nanoTime();
        while (client.query(entry).items().stream()
                .noneMatch(item -> wanted.equals(item.get(PLACE)))) {
            if (System.nanoTime() - start > SHOWN_TIMEOUT.toNanos()) {
                throw new IllegalStateException(
                        "a write did not appear in the index within "
                                + SHOWN_TIMEOUT.toSeconds()
                                + " s");
            }
            try {
                Thread.sleep(LOOK_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            }
        }
    }

    @Override
    public void close() {
        readers.values().forEach(AwaitedChanges::close);
    }
}
