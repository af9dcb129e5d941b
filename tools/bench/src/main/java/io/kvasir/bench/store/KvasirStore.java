package io.kvasir.bench.store;

import io.kvasir.bench.application.Applications;
import io.kvasir.bench.workload.Shape;
import io.kvasir.bench.workload.StoreOperation;
import io.kvasir.bench.workload.StoreOperation.Freshness;
import io.kvasir.bench.workload.Workload;
import io.kvasir.client.Consistency;
import io.kvasir.client.Expression;
import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.Query;
import io.kvasir.client.TableAlreadyExistsException;
import io.kvasir.client.TableIndex;
import io.kvasir.client.TransactWrite;
import io.kvasir.client.UpdateItem;
import io.kvasir.engines.fill.ItemBatches;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.AttributeValue.BinaryValue;
import io.kvasir.model.item.AttributeValue.NumberValue;
import io.kvasir.model.item.AttributeValue.StringValue;
import io.kvasir.model.item.Decimal;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/// A store accessed with Kvasir's Java client, through routers or directly on the storage nodes.
public final class KvasirStore implements Store {
    /// The table that most workloads use.
    public static final String ITEMS = "BenchItems";

    private static final int SORTED_KEYS_MAX = 1 << 24;
    private static final String COLLECTIONS = "BenchCollections";
    private static final String KEY = "k";
    private static final String PLACE = "p";
    private static final String VALUE = "v";
    private static final String COUNT = "n";
    private static final NumberValue ONE = new NumberValue(Decimal.of(1));
    private static final NumberValue MINUS_ONE = new NumberValue(Decimal.of(-1));
    private static final Expression BELOW_BOUND =
            Expression.notExists(COUNT)
                    .or(
                            Expression.compared(
                                    COUNT, "<", new NumberValue(Decimal.of(Long.MAX_VALUE))));

    private final KvasirClient client;
    private final FeatureTables features;
    private final DocumentTables documents;
    private final Applications applications;

    private KvasirStore(KvasirClient client) {
        this.client = client;
        this.features = new FeatureTables(client);
        this.documents = new DocumentTables(client);
        this.applications = new Applications(new KvasirApplications(client));
    }

    /// @param direct whether the client routes requests itself
    /// @param tokens whether each write carries an idempotency token
    public static KvasirStore connect(KvasirClient.Builder client, boolean direct, boolean tokens) {
        KvasirClient.Builder builder = direct ? client.direct() : client;
        builder = tokens ? builder : builder.withoutTokens();
        return new KvasirStore(builder.build());
    }

    @Override
    public String whyNot(Workload workload) {
        return "";
    }

    @Override
    public void prepare() {
        create(client, ITEMS, KeySchema.of(KEY, KeyType.S));
        create(client, COLLECTIONS, KeySchema.of(KEY, KeyType.S, PLACE, KeyType.N));
    }

    /// Creates the table for the items of a shape.
    public void prepare(Shape shape) {
        documents.create(shape);
    }

    /// Returns how many partitions a table needs in a run with `wanted`; 1 if it is never split.
    public static int partitions(String table, int wanted) {
        if (table.equals(DocumentTables.table(Shape.TINY))) {
            return Math.max(2, wanted);
        }
        Stream<String> split =
                Stream.concat(
                        Stream.of(
                                ITEMS,
                                KvasirApplications.SESSIONS,
                                KvasirApplications.CARTS,
                                KvasirApplications.FEEDS,
                                KvasirApplications.SHOP),
                        Arrays.stream(Shape.values()).map(DocumentTables::table));
        return split.anyMatch(table::equals) ? wanted : 1;
    }

    static void create(KvasirClient client, String table, KeySchema schema, TableIndex... indexes) {
        try {
            client.createTable(table, schema, List.of(indexes));
        } catch (TableAlreadyExistsException already) {
            // An earlier turn created it.
        }
    }

    /// Writes the items from `from` up to `to` in batches and in storage order, so that each
    /// compaction rewrites only a narrow key range.
    public void load(long from, long to, LongFunction<Bytes> values) throws Exception {
        for (long first = from; first < to; first += SORTED_KEYS_MAX) {
            long[] keys = Keys.inHashOrder(first, (int) Math.min(SORTED_KEYS_MAX, to - first));
            new ItemBatches(client, ITEMS, i -> item(keys[(int) i], values.apply(keys[(int) i])))
                    .put(keys.length);
        }
    }

    @Override
    public Optional<Applications> applications() {
        return Optional.of(applications);
    }

    @Override
    public void perform(StoreOperation operation) throws Exception {
        switch (operation) {
            case StoreOperation.Put(long key, Bytes value) ->
                    client.put(PutItem.into(ITEMS, item(key, value)));
            case StoreOperation.Get(long key, Freshness freshness) ->
                    client.get(GetItem.from(ITEMS, key(key)).consistency(consistency(freshness)));
            case StoreOperation.ReadThenPut(long key, Bytes value, Freshness freshness) -> {
                client.get(GetItem.from(ITEMS, key(key)).consistency(consistency(freshness)));
                client.put(PutItem.into(ITEMS, item(key, value)));
            }
            case StoreOperation.PutIn(long collection, long place, Bytes value) ->
                    client.put(PutItem.into(COLLECTIONS, member(collection, place, value)));
            case StoreOperation.ItemsFrom(long collection, long place, int count) ->
                    client.query(
                            Query.of(COLLECTIONS, KEY, keyText(collection))
                                    .sortKey(PLACE, ">=", new NumberValue(Decimal.of(place)))
                                    .limit(count));
            case StoreOperation.Newest(long collection, int count) ->
                    client.query(
                            Query.of(COLLECTIONS, KEY, keyText(collection))
                                    .descending()
                                    .limit(count));
            case StoreOperation.Count(long counter) ->
                    client.update(
                            UpdateItem.in(ITEMS, Item.of(KEY, counterText(counter)))
                                    .add(COUNT, ONE)
                                    .onlyIf(BELOW_BOUND));
            case StoreOperation.PutAll(List<Long> keys, Bytes value) -> putAll(keys, value);
            case StoreOperation.Transfer(long from, long to) -> transfer(from, to);
            case StoreOperation.UserAction action -> applications.perform(action);
            case StoreOperation.Shaped shaped -> documents.perform(shaped);
            case StoreOperation.Featured featured -> features.perform(featured);
        }
    }

    @Override
    public CompletableFuture<?> start(StoreOperation operation) {
        return switch (operation) {
            case StoreOperation.Put(long key, Bytes value) ->
                    client.async().put(PutItem.into(ITEMS, item(key, value)));
            case StoreOperation.Get(long key, Freshness freshness) ->
                    client.async()
                            .get(GetItem.from(ITEMS, key(key)).consistency(consistency(freshness)));
            default -> Store.super.start(operation);
        };
    }

    private void transfer(long from, long to) {
        UpdateItem debit =
                UpdateItem.in(ITEMS, key(from)).add(COUNT, MINUS_ONE).onlyIf(BELOW_BOUND);
        UpdateItem credit = UpdateItem.in(ITEMS, key(to)).add(COUNT, ONE);
        client.transactWrite(TransactWrite.of().update(debit).update(credit));
    }

    private void putAll(List<Long> keys, Bytes value) {
        TransactWrite puts = TransactWrite.of();
        for (long key : keys) {
            puts = puts.put(PutItem.into(ITEMS, item(key, value)));
        }
        client.transactWrite(puts);
    }

    @Override
    public void close() {
        features.close();
        client.close();
    }

    private static Consistency consistency(Freshness freshness) {
        return switch (freshness) {
            case STRONG -> Consistency.STRONG;
            case EVENTUAL -> Consistency.EVENTUAL;
        };
    }

    private static Item key(long key) {
        return Item.of(KEY, keyText(key));
    }

    private static Item item(long key, Bytes value) {
        LinkedHashMap<String, AttributeValue> attributes = new LinkedHashMap<>();
        attributes.put(KEY, keyText(key));
        attributes.put(VALUE, new BinaryValue(value));
        return new Item(attributes);
    }

    private static Item member(long collection, long place, Bytes value) {
        return item(collection, value).with(PLACE, new NumberValue(Decimal.of(place)));
    }

    private static StringValue keyText(long key) {
        return new StringValue(Keys.text(key));
    }

    private static StringValue counterText(long counter) {
        return new StringValue("counter-" + counter);
    }
}
