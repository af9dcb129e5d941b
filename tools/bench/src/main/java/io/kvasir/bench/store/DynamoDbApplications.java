package io.kvasir.bench.store;

import static io.kvasir.bench.store.DynamoDbStore.attribute;
import static io.kvasir.bench.store.DynamoDbStore.keyElement;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromL;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromM;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromN;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;

import io.kvasir.bench.application.ApplicationTables;
import io.kvasir.bench.application.CartLine;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.ConditionalCheckFailedException;
import software.amazon.awssdk.services.dynamodb.model.GetItemResponse;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.ProjectionType;
import software.amazon.awssdk.services.dynamodb.model.Put;
import software.amazon.awssdk.services.dynamodb.model.QueryRequest;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItem;
import software.amazon.awssdk.services.dynamodb.model.TransactionCanceledException;
import software.amazon.awssdk.services.dynamodb.model.Update;
import software.amazon.awssdk.services.dynamodb.model.UpdateItemRequest;

/// The schema and requests of [KvasirApplications] in DynamoDB's API, on tables of their own.
///
/// @param sdk creates the tables
/// @param clients returns the client for the next request
record DynamoDbApplications(DynamoDbStore sdk, Supplier<DynamoDbClient> clients)
        implements ApplicationTables {
    static final String SESSIONS = "BenchSessionsSdk";
    static final String CARTS = "BenchCartsSdk";
    static final String FEEDS = "BenchFeedsSdk";
    static final String SHOP = "BenchShopSdk";
    private static final String BY_CUSTOMER = "by-customer";
    private static final String KEY = "k";
    private static final String TIME = "at";
    private static final String TEXT = "body";
    private static final String VERSION = "version";
    private static final String LINES = "lines";
    private static final String STOCK = "stock";
    private static final String CUSTOMER = "customer";

    @Override
    public void create() {
        AttributeDefinition key = attribute(KEY, ScalarAttributeType.S);
        AttributeDefinition time = attribute(TIME, ScalarAttributeType.N);
        KeySchemaElement byKey = keyElement(KEY, KeyType.HASH);
        KeySchemaElement byTime = keyElement(TIME, KeyType.RANGE);
        sdk.create(SESSIONS, List.of(key), List.of(byKey));
        sdk.create(CARTS, List.of(key), List.of(byKey));
        sdk.create(FEEDS, List.of(key, time), List.of(byKey, byTime));
        sdk.create(
                SHOP,
                List.of(key, attribute(CUSTOMER, ScalarAttributeType.S), time),
                List.of(byKey),
                GlobalSecondaryIndex.builder()
                        .indexName(BY_CUSTOMER)
                        .keySchema(keyElement(CUSTOMER, KeyType.HASH), byTime)
                        .projection(all -> all.projectionType(ProjectionType.ALL))
                        .build());
    }

    @Override
    public void putSession(long key, Row session) {
        put(SESSIONS, item(id(key), VERSION, session));
    }

    @Override
    public Optional<Row> session(long key) {
        return get(SESSIONS, key).map(item -> row(item, VERSION));
    }

    @Override
    public boolean renewSession(long key, long version, long time) {
        return update(
                UpdateItemRequest.builder()
                        .tableName(SESSIONS)
                        .key(key(key))
                        .updateExpression("SET #version = :next, #time = :time")
                        .conditionExpression("#version = :read")
                        .expressionAttributeNames(Map.of("#version", VERSION, "#time", TIME))
                        .expressionAttributeValues(
                                Map.of(
                                        ":read", number(version),
                                        ":next", number(version + 1),
                                        ":time", number(time))));
    }

    @Override
    public void putCart(long key, List<CartLine> lines) {
        AttributeValue list = fromL(lines.stream().map(DynamoDbApplications::map).toList());
        put(CARTS, Map.of(KEY, id(key), LINES, list));
    }

    @Override
    public List<CartLine> cart(long key) {
        return get(CARTS, key).stream()
                .flatMap(cart -> value(cart, LINES).l().stream())
                .map(map -> line(map.m()))
                .toList();
    }

    @Override
    public boolean setLine(long cart, int index, CartLine line) {
        return update(
                UpdateItemRequest.builder()
                        .tableName(CARTS)
                        .key(key(cart))
                        .updateExpression("SET #lines[" + index + "] = :line")
                        .conditionExpression("attribute_exists(k)")
                        .expressionAttributeNames(Map.of("#lines", LINES))
                        .expressionAttributeValues(Map.of(":line", map(line))));
    }

    @Override
    public void post(long feed, Row post) {
        put(FEEDS, item(id(feed), TIME, post));
    }

    @Override
    public List<Row> newestPosts(long feed, int count) {
        return newest(
                QueryRequest.builder().tableName(FEEDS).consistentRead(true), KEY, feed, count);
    }

    @Override
    public void putProduct(long key, long stock) {
        put(SHOP, Map.of(KEY, id(key), STOCK, number(stock)));
    }

    @Override
    public boolean order(long product, long customer, Row order) {
        Update take =
                Update.builder()
                        .tableName(SHOP)
                        .key(key(product))
                        .updateExpression("ADD stock :taken")
                        .conditionExpression("stock > :none")
                        .expressionAttributeValues(Map.of(":taken", number(-1), ":none", number(0)))
                        .build();
        Map<String, AttributeValue> placed =
                new HashMap<>(item(fromS("order" + order.number()), TIME, order));
        placed.put(CUSTOMER, id(customer));
        placed.put("product", id(product));
        Put add =
                Put.builder()
                        .tableName(SHOP)
                        .item(placed)
                        .conditionExpression("attribute_not_exists(k)")
                        .build();
        List<TransactWriteItem> both =
                List.of(
                        TransactWriteItem.builder().update(take).build(),
                        TransactWriteItem.builder().put(add).build());
        try {
            clients.get().transactWriteItems(request -> request.transactItems(both));
            return true;
        } catch (TransactionCanceledException withoutEffect) {
            return false;
        }
    }

    @Override
    public List<Row> newestOrders(long customer, int count) {
        return newest(
                QueryRequest.builder().tableName(SHOP).indexName(BY_CUSTOMER),
                CUSTOMER,
                customer,
                count);
    }

    private void put(String table, Map<String, AttributeValue> item) {
        clients.get().putItem(request -> request.tableName(table).item(item));
    }

    private Optional<Map<String, AttributeValue>> get(String table, long key) {
        GetItemResponse response =
                clients.get()
                        .getItem(request ->
                                request.tableName(table).key(key(key)).consistentRead(true));
        return response.hasItem() ? Optional.of(response.item()) : Optional.empty();
    }

    private boolean update(UpdateItemRequest.Builder update) {
        try {
            clients.get().updateItem(update.build());
            return true;
        } catch (ConditionalCheckFailedException withoutEffect) {
            return false;
        }
    }

    private List<Row> newest(QueryRequest.Builder query, String keyName, long key, int count) {
        QueryRequest request =
                query.keyConditionExpression(keyName + " = :key")
                        .expressionAttributeValues(Map.of(":key", id(key)))
                        .scanIndexForward(false)
                        .limit(count)
                        .build();
        return clients.get().query(request).items().stream().map(item -> row(item, TIME)).toList();
    }

    private static AttributeValue map(CartLine line) {
        return fromM(
                Map.of(
                        "sku", fromS(line.sku()),
                        "quantity", number(line.quantity()),
                        "added", number(line.added())));
    }

    private static CartLine line(Map<String, AttributeValue> map) {
        return new CartLine(
                value(map, "sku").s(),
                Long.parseLong(value(map, "quantity").n()),
                Long.parseLong(value(map, "added").n()));
    }

    private static Map<String, AttributeValue> item(
            AttributeValue key, String numberName, Row row) {
        return Map.of(KEY, key, numberName, number(row.number()), TEXT, fromS(row.text()));
    }

    private static Row row(Map<String, AttributeValue> item, String numberName) {
        return new Row(Long.parseLong(value(item, numberName).n()), value(item, TEXT).s());
    }

    private static AttributeValue value(Map<String, AttributeValue> item, String name) {
        return Objects.requireNonNull(item.get(name), name);
    }

    private static AttributeValue number(long value) {
        return fromN(Long.toString(value));
    }

    private static Map<String, AttributeValue> key(long key) {
        return Map.of(KEY, id(key));
    }

    private static AttributeValue id(long key) {
        return fromS(Keys.text(key));
    }
}
