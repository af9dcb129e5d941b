package io.kvasir.bench.store;

import io.kvasir.bench.workload.StoreOperation;
import io.kvasir.bench.workload.StoreOperation.Freshness;
import io.kvasir.bench.workload.Workload;
import io.kvasir.model.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Collectors;

/// A plain HTTP client for a DynamoDB endpoint. It sends the requests of [DynamoDbStore], but built
/// as text and unsigned, so it uses a fraction of the SDK's CPU time. The endpoint must not verify
/// signatures.
public final class DynamoDbHttpStore implements Store {
    private static final String TARGET_PREFIX = "DynamoDB_20120810.";
    private static final String UNSIGNED =
            "AWS4-HMAC-SHA256 Credential=bench/20260101/us-east-1/dynamodb/aws4_request,"
                    + " SignedHeaders=host, Signature=none";

    private final DynamoDbStore sdk;
    private final HttpPosts posts;

    private DynamoDbHttpStore(DynamoDbStore sdk, HttpPosts posts) {
        this.sdk = sdk;
        this.posts = posts;
    }

    public static DynamoDbHttpStore connect(HttpEndpoint endpoint) {
        return new DynamoDbHttpStore(DynamoDbStore.connect(endpoint), new Http1Posts(endpoint));
    }

    /// Connects with one HTTP/2 connection for all callers.
    public static DynamoDbHttpStore connectHttp2(HttpEndpoint endpoint) {
        return new DynamoDbHttpStore(DynamoDbStore.connect(endpoint), new Http2Posts(endpoint));
    }

    @Override
    public String whyNot(Workload workload) {
        return sdk.whyNot(workload);
    }

    @Override
    public void prepare() {
        sdk.prepare();
    }

    @Override
    public void perform(StoreOperation operation) throws IOException, InterruptedException {
        try {
            start(operation).get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        }
    }

    @Override
    public Optional<ScheduledExecutorService> eventLoop() {
        return Optional.of(posts.loop);
    }

    @Override
    public CompletableFuture<?> start(StoreOperation operation) {
        return switch (operation) {
            case StoreOperation.Put(long key, Bytes value) -> put(key, value);
            case StoreOperation.Get(long key, Freshness freshness) -> get(key, freshness);
            case StoreOperation.ReadThenPut(long key, Bytes value, Freshness freshness) ->
                    get(key, freshness).thenCompose(_ -> put(key, value));
            case StoreOperation.PutIn(long collection, long place, Bytes value) ->
                    send(
                            "PutItem",
                            """
                            {"TableName":"%s","Item":{"k":{"S":"%s"},"p":{"N":"%d"},"v":{"B":"%s"}}}
                            """
                                    .formatted(
                                            DynamoDbStore.COLLECTIONS,
                                            Keys.text(collection),
                                            place,
                                            base64(value)));
            case StoreOperation.ItemsFrom(long collection, long place, int count) ->
                    send(
                            "Query",
                            """
                            {"TableName":"%s","KeyConditionExpression":"k = :k AND p >= :p",
                            "ExpressionAttributeValues":{":k":{"S":"%s"},":p":{"N":"%d"}},
                            "Limit":%d}
                            """
                                    .formatted(
                                            DynamoDbStore.COLLECTIONS,
                                            Keys.text(collection),
                                            place,
                                            count));
            case StoreOperation.Newest(long collection, int count) ->
                    send(
                            "Query",
                            """
                            {"TableName":"%s","KeyConditionExpression":"k = :k",
                            "ExpressionAttributeValues":{":k":{"S":"%s"}},
                            "ScanIndexForward":false,"Limit":%d}
                            """
                                    .formatted(
                                            DynamoDbStore.COLLECTIONS,
                                            Keys.text(collection),
                                            count));
            case StoreOperation.Count(long counter) -> count("counter-" + counter);
            case StoreOperation.Featured _,
                    StoreOperation.Transfer _,
                    StoreOperation.Shaped _,
                    StoreOperation.UserAction _ ->
                    throw new IllegalArgumentException("" + operation);
            case StoreOperation.PutAll(List<Long> keys, Bytes value) -> putAll(keys, value);
        };
    }

    private CompletableFuture<?> put(long key, Bytes value) {
        return send("PutItem", item(key, value));
    }

    private static String item(long key, Bytes value) {
        return """
        {"TableName":"%s","Item":{"k":{"S":"%s"},"v":{"B":"%s"}}}\
        """
                .formatted(DynamoDbStore.ITEMS, Keys.text(key), base64(value));
    }

    private static String base64(Bytes value) {
        return Base64.getEncoder().encodeToString(value.array());
    }

    private CompletableFuture<?> get(long key, Freshness freshness) {
        return send(
                "GetItem",
                """
                {"TableName":"%s","Key":{"k":{"S":"%s"}},"ConsistentRead":%b}
                """
                        .formatted(
                                DynamoDbStore.ITEMS,
                                Keys.text(key),
                                freshness == Freshness.STRONG));
    }

    private CompletableFuture<?> count(String key) {
        return send(
                "UpdateItem",
                """
                {"TableName":"%s","Key":{"k":{"S":"%s"}},
                "UpdateExpression":"ADD n :one",
                "ConditionExpression":"attribute_not_exists(n) OR n < :bound",
                "ExpressionAttributeValues":{":one":{"N":"1"},":bound":{"N":"%d"}}}
                """
                        .formatted(DynamoDbStore.ITEMS, key, Long.MAX_VALUE));
    }

    private CompletableFuture<?> putAll(List<Long> keys, Bytes value) {
        return send(
                "TransactWriteItems",
                keys.stream()
                        .map(key -> "{\"Put\":" + item(key, value) + "}")
                        .collect(Collectors.joining(",", "{\"TransactItems\":[", "]}")));
    }

    private CompletableFuture<?> send(String operation, String body) {
        return post(operation, body.getBytes(StandardCharsets.ISO_8859_1))
                .thenAccept(error -> {
                    if (!error.isEmpty()) {
                        throw new CompletionException(new IOException(error));
                    }
                });
    }

    /// @return completes with the status and body of an error response; empty on success
    public CompletableFuture<String> post(String operation, byte[] body) {
        Map<String, String> headers =
                Map.of(
                        "x-amz-target",
                        TARGET_PREFIX + operation,
                        "x-amz-date",
                        "20260101T000000Z",
                        "authorization",
                        UNSIGNED,
                        "content-type",
                        "application/x-amz-json-1.0");
        return posts.post(headers, body)
                .thenApply(reply ->
                        reply.status() == 200
                                ? ""
                                : reply.status()
                                        + " "
                                        + new String(reply.body().array(), StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        sdk.close();
        posts.close();
    }
}
