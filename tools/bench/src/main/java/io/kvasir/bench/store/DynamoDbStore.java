package io.kvasir.bench.store;

import io.kvasir.bench.application.Applications;
import io.kvasir.bench.workload.StoreOperation;
import io.kvasir.bench.workload.StoreOperation.Freshness;
import io.kvasir.bench.workload.Workload;
import io.kvasir.client.transport.Credentials;
import io.kvasir.model.Bytes;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.TrustManager;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.ResourceInUseException;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItem;

/// A DynamoDB client that uses the standard AWS SDK for Java, with one connection per caller. It
/// calls its endpoints in turn.
public final class DynamoDbStore implements Store {
    static final String ITEMS = "BenchItemsSdk";
    static final String COLLECTIONS = "BenchCollectionsSdk";
    private static final String KEY = "k";
    private static final String PLACE = "p";
    private static final String VALUE = "v";
    static final int CONNECTIONS_MAX = 4096;

    /// The tables that `--partitions` splits.
    public static final Set<String> SPLIT_TABLES =
            Set.of(
                    ITEMS,
                    DynamoDbApplications.SESSIONS,
                    DynamoDbApplications.CARTS,
                    DynamoDbApplications.FEEDS,
                    DynamoDbApplications.SHOP);

    private final RoundRobin<DynamoDbClient> clients;
    private final Applications applications;

    private DynamoDbStore(List<DynamoDbClient> clients) {
        this.clients = new RoundRobin<>(clients);
        this.applications = new Applications(new DynamoDbApplications(this, this.clients::next));
    }

    public static DynamoDbStore connect(List<HttpEndpoint> endpoints) {
        return new DynamoDbStore(endpoints.stream().map(DynamoDbStore::client).toList());
    }

    private static DynamoDbClient client(HttpEndpoint endpoint) {
        Credentials user = endpoint.user().orElse(HttpEndpoint.KEY);
        Apache5HttpClient.Builder http =
                Apache5HttpClient.builder()
                        .maxConnections(CONNECTIONS_MAX)
                        .socketTimeout(Duration.ofSeconds(30));
        endpoint.trust()
                .ifPresent(
                        trust -> http.tlsTrustManagersProvider(() -> new TrustManager[] {trust}));
        return DynamoDbClient.builder()
                .endpointOverride(endpoint.url())
                .region(Region.US_EAST_1)
                .credentialsProvider(
                        StaticCredentialsProvider.create(
                                AwsBasicCredentials.create(user.accessKeyId(), user.secret())))
                .httpClientBuilder(http)
                .build();
    }

    @Override
    public String whyNot(Workload workload) {
        return Store.withApplications(workload);
    }

    @Override
    public Optional<Applications> applications() {
        return Optional.of(applications);
    }

    @Override
    public void prepare() {
        create(
                ITEMS,
                List.of(attribute(KEY, ScalarAttributeType.S)),
                List.of(keyElement(KEY, KeyType.HASH)));
        create(
                COLLECTIONS,
                List.of(
                        attribute(KEY, ScalarAttributeType.S),
                        attribute(PLACE, ScalarAttributeType.N)),
                List.of(keyElement(KEY, KeyType.HASH), keyElement(PLACE, KeyType.RANGE)));
    }

    /// Creates a table unless it exists, and waits until it is active.
    void create(
            String table,
            List<AttributeDefinition> attributes,
            List<KeySchemaElement> keys,
            GlobalSecondaryIndex... indexes) {
        DynamoDbClient client = clients.next();
        try {
            client.createTable(request ->
                    request.tableName(table)
                            .billingMode(BillingMode.PAY_PER_REQUEST)
                            .attributeDefinitions(attributes)
                            .keySchema(keys)
                            .globalSecondaryIndexes(indexes.length == 0 ? null : List.of(indexes)));
        } catch (ResourceInUseException already) {
            // An earlier turn created it.
        }
        client.waiter().waitUntilTableExists(request -> request.tableName(table));
    }

    static AttributeDefinition attribute(String name, ScalarAttributeType type) {
        return AttributeDefinition.builder().attributeName(name).attributeType(type).build();
    }

    static KeySchemaElement keyElement(String name, KeyType type) {
        return KeySchemaElement.builder().attributeName(name).keyType(type).build();
    }

    @Override
    public void perform(StoreOperation operation) throws Exception {
        switch (operation) {
            case StoreOperation.Put(long key, Bytes value) -> put(item(key, value));
            case StoreOperation.Get(long key, Freshness freshness) -> get(key, freshness);
            case StoreOperation.ReadThenPut(long key, Bytes value, Freshness freshness) -> {
                get(key, freshness);
                put(item(key, value));
            }
            case StoreOperation.PutIn(long collection, long place, Bytes value) ->
                    clients.next()
                            .putItem(request ->
                                    request.tableName(COLLECTIONS)
                                            .item(member(collection, place, value)));
            case StoreOperation.ItemsFrom(long collection, long place, int count) ->
                    clients.next()
                            .query(request ->
                                    request.tableName(COLLECTIONS)
                                            .keyConditionExpression("k = :k AND p >= :p")
                                            .expressionAttributeValues(
                                                    Map.of(
                                                            ":k",
                                                            AttributeValue.fromS(
                                                                    Keys.text(collection)),
                                                            ":p",
                                                            AttributeValue.fromN(
                                                                    Long.toString(place))))
                                            .limit(count));
            case StoreOperation.Newest(long collection, int count) ->
                    clients.next()
                            .query(request ->
                                    request.tableName(COLLECTIONS)
                                            .keyConditionExpression("k = :k")
                                            .expressionAttributeValues(
                                                    Map.of(
                                                            ":k",
                                                            AttributeValue.fromS(
                                                                    Keys.text(collection))))
                                            .scanIndexForward(false)
                                            .limit(count));
            case StoreOperation.Count(long counter) -> count(counter);
            case StoreOperation.UserAction action -> applications.perform(action);
            case StoreOperation.Featured _, StoreOperation.Transfer _, StoreOperation.Shaped _ ->
                    throw new IllegalArgumentException("" + operation);
            case StoreOperation.PutAll(List<Long> keys, Bytes value) -> putAll(keys, value);
        }
    }

    private void put(Map<String, AttributeValue> item) {
        clients.next().putItem(request -> request.tableName(ITEMS).item(item));
    }

    private void get(long key, Freshness freshness) {
        clients.next()
                .getItem(request ->
                        request.tableName(ITEMS)
                                .key(Map.of(KEY, AttributeValue.fromS(Keys.text(key))))
                                .consistentRead(freshness == Freshness.STRONG));
    }

    private void count(long counter) {
        clients.next()
                .updateItem(request ->
                        request.tableName(ITEMS)
                                .key(Map.of(KEY, AttributeValue.fromS("counter-" + counter)))
                                .updateExpression("ADD n :one")
                                .conditionExpression("attribute_not_exists(n) OR n < :bound")
                                .expressionAttributeValues(
                                        Map.of(
                                                ":one",
                                                AttributeValue.fromN("1"),
                                                ":bound",
                                                AttributeValue.fromN(
                                                        Long.toString(Long.MAX_VALUE)))));
    }

    private void putAll(List<Long> keys, Bytes value) {
        List<TransactWriteItem> puts =
                keys.stream()
                        .map(key ->
                                TransactWriteItem.builder()
                                        .put(put -> put.tableName(ITEMS).item(item(key, value)))
                                        .build())
                        .toList();
        clients.next().transactWriteItems(request -> request.transactItems(puts));
    }

    @Override
    public void close() {
        clients.all().forEach(DynamoDbClient::close);
    }

    private static Map<String, AttributeValue> item(long key, Bytes value) {
        Map<String, AttributeValue> item = new LinkedHashMap<>();
        item.put(KEY, AttributeValue.fromS(Keys.text(key)));
        item.put(VALUE, AttributeValue.fromB(SdkBytes.fromByteArrayUnsafe(value.array())));
        return item;
    }

    private static Map<String, AttributeValue> member(long collection, long place, Bytes value) {
        Map<String, AttributeValue> item = item(collection, value);
        item.put(PLACE, AttributeValue.fromN(Long.toString(place)));
        return item;
    }
}
