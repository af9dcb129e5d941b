package io.kvasir.bench.store;

import io.kvasir.bench.application.Applications;
import io.kvasir.bench.workload.StoreOperation;
import io.kvasir.bench.workload.StoreOperation.Freshness;
import io.kvasir.bench.workload.Workload;
import io.kvasir.model.Bytes;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/// A plain HTTP client for DynamoDB endpoints, which it calls in turn. It sends the requests of
/// [DynamoDbStore], but uses a fraction of the SDK's CPU time.
public final class DynamoDbHttpStore implements Store {
    private final DynamoDbStore sdk;
    private final EventLoop loop = HttpPosts.newLoop();
    private final RoundRobin<HttpPosts> posts;
    private final Applications applications;

    private DynamoDbHttpStore(
            List<HttpEndpoint> endpoints, BiFunction<HttpEndpoint, EventLoop, HttpPosts> protocol) {
        this.sdk = DynamoDbStore.connect(endpoints.subList(0, 1));
        this.posts =
                new RoundRobin<>(
                        endpoints.stream().map(each -> protocol.apply(each, loop)).toList());
        var client =
                new PlainDynamoDbClient((operation, body) -> posts.next().post(operation, body));
        this.applications = new Applications(new DynamoDbApplications(sdk, () -> client));
    }

    public static DynamoDbHttpStore connect(List<HttpEndpoint> endpoints) {
        return new DynamoDbHttpStore(endpoints, Http1Posts::new);
    }

    /// Connects with one HTTP/2 connection to each endpoint, for all callers.
    public static DynamoDbHttpStore connectHttp2(List<HttpEndpoint> endpoints) {
        return new DynamoDbHttpStore(endpoints, Http2Posts::new);
    }

    @Override
    public Optional<Applications> applications() {
        return Optional.of(applications);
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
    public void perform(StoreOperation operation) throws Exception {
        if (operation instanceof StoreOperation.UserAction action) {
            applications.perform(action);
            return;
        }
        try {
            start(operation).get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        }
    }

    @Override
    public Optional<ScheduledExecutorService> eventLoop() {
        return Optional.of(loop);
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
            case StoreOperation.UserAction _ -> Store.super.start(operation);
            case StoreOperation.Featured _, StoreOperation.Transfer _, StoreOperation.Shaped _ ->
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
        return posts.next()
                .post(operation, body)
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
        loop.parent().shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
