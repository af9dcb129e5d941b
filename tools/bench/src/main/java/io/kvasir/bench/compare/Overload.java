package io.kvasir.bench.compare;

import io.kvasir.bench.load.Flood;
import io.kvasir.bench.load.GrpcFlood;
import io.kvasir.bench.load.HttpFlood;
import io.kvasir.bench.load.OpenLoop;
import io.kvasir.bench.load.Window;
import io.kvasir.bench.servers.KvasirServers;
import io.kvasir.bench.store.DynamoDbHttpStore;
import io.kvasir.bench.store.HttpEndpoint;
import io.kvasir.cli.option.ClientSecurity;
import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.transport.Connector;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.v1.PutItemRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/// A measurement of how an overloaded table affects a quiet one, in two temporary tables.
///
/// @param phase the duration of each of the three main measurements
/// @param factor the offered load, as a multiple of the measured capacity
/// @param connections the busy table's connections
/// @param dynamoDb the endpoint that both tables' requests use; empty for gRPC
record Overload(
        Duration warmUp,
        Duration phase,
        double factor,
        int connections,
        Optional<HttpEndpoint> dynamoDb,
        Preparation split,
        Consumer<String> progress) {
    private static final String KEY = "k";
    private static final int KEYS = 10_000;
    private static final int VALUE_BYTES = 1024;
    private static final int SATURATING_PUTS = 1024;
    private static final int QUIET_PER_SECOND = 200;
    private static final int QUIET_IN_FLIGHT_MAX = 2048;

    /// The splitting of the busy table.
    interface Preparation {
        void apply(String table) throws InterruptedException;
    }

    /// @param capacity the busy table's puts per second before the overload
    /// @param alone the quiet table without other load
    /// @param beside the quiet table during the overload
    /// @param after the quiet table after the overload
    /// @param capacityAfter the busy table's puts per second after the overload
    record Figures(
            double capacity,
            Window alone,
            Flood.Rates flood,
            Window beside,
            Window after,
            double capacityAfter) {}

    Figures run(List<String> routers, ClientSecurity security)
            throws IOException, InterruptedException, ExecutionException {
        String suffix = "-" + UUID.randomUUID();
        String busy = "BenchBusy" + suffix;
        String quiet = "BenchQuiet" + suffix;
        try (KvasirClient client = security.applyTo(KvasirServers.client(routers)).build();
                Connector connector = Connector.toRouters(security.connector())) {
            client.createTable(busy, KeySchema.of(KEY, KeyType.S));
            client.createTable(quiet, KeySchema.of(KEY, KeyType.S));
            split.apply(busy);
            try (Flood flood = flood(routers, connector, busy);
                    DynamoDbHttpStore http =
                            dynamoDb.map(one -> DynamoDbHttpStore.connect(List.of(one)))
                                    .orElse(null);
                    OpenLoop load =
                            OpenLoop.start(
                                    http == null
                                            ? random -> readOrWrite(client, quiet, random)
                                            : random -> readOrWrite(http, quiet, random),
                                    QUIET_PER_SECOND,
                                    QUIET_IN_FLIGHT_MAX,
                                    new SplittableRandom())) {
                return measure(flood, load);
            } finally {
                client.deleteTable(busy);
                client.deleteTable(quiet);
            }
        }
    }

    private Flood flood(List<String> routers, Connector connector, String table) {
        if (dynamoDb.isEmpty()) {
            return new GrpcFlood(routers, connector, connections, puts(table));
        }
        RandomGenerator random = new SplittableRandom();
        return new HttpFlood(
                DynamoDbHttpStore.connect(List.of(dynamoDb.get())),
                connections,
                IntStream.range(0, KEYS).mapToObj(key -> putJson(table, key, random)).toList());
    }

    private Figures measure(Flood flood, OpenLoop quiet)
            throws IOException, InterruptedException, ExecutionException {
        Duration half = phase.dividedBy(2);
        progress.accept("warming up");
        flood.saturate(SATURATING_PUTS, warmUp);
        progress.accept("measuring the capacity");
        double capacity = flood.saturate(SATURATING_PUTS, phase).succeeded();
        if (capacity == 0) {
            throw new IOException(
                    "no put succeeded within %d s; the last error: %s"
                            .formatted(phase.toSeconds(), flood.lastError()));
        }
        progress.accept("measuring the quiet table alone");
        flood.drain();
        quiet.awaitDue(phase);
        Window alone = window(quiet, phase);
        progress.accept("overloading the busy table");
        FutureTask<Flood.Rates> rates =
                new FutureTask<>(() -> flood.offer(factor * capacity, phase));
        Thread.ofPlatform().name("bench-flood").start(rates);
        Window beside = window(quiet, phase);
        Flood.Rates flooded = rates.get();
        progress.accept("measuring the recovery");
        Thread.sleep(half);
        Window after = window(quiet, half);
        double capacityAfter = flood.saturate(SATURATING_PUTS, half).succeeded();
        return new Figures(capacity, alone, flooded, beside, after, capacityAfter);
    }

    private static Window window(OpenLoop load, Duration time) throws InterruptedException {
        return Window.measure(load, time, () -> Duration.ZERO);
    }

    private static void readOrWrite(KvasirClient client, String table, RandomGenerator random) {
        int key = random.nextInt(KEYS);
        if (random.nextBoolean()) {
            client.put(PutItem.into(table, item(key, random)));
        } else {
            client.get(GetItem.from(table, key(key)).strong());
        }
    }

    private static void readOrWrite(DynamoDbHttpStore http, String table, RandomGenerator random)
            throws IOException {
        int key = random.nextInt(KEYS);
        String get =
                """
                {"TableName":"%s","Key":{"k":{"S":"key-%d"}},"ConsistentRead":true}
                """
                        .formatted(table, key);
        CompletableFuture<String> error =
                random.nextBoolean()
                        ? http.post("PutItem", putJson(table, key, random))
                        : http.post("GetItem", get.getBytes(StandardCharsets.UTF_8));
        if (!error.join().isEmpty()) {
            throw new IOException(error.join());
        }
    }

    private static byte[] putJson(String table, int key, RandomGenerator random) {
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        return """
        {"TableName":"%s","Item":{"k":{"S":"key-%d"},"v":{"B":"%s"}}}
        """
                .formatted(table, key, Base64.getEncoder().encodeToString(value))
                .getBytes(StandardCharsets.UTF_8);
    }

    private static List<PutItemRequest> puts(String table) {
        RandomGenerator random = new SplittableRandom();
        return IntStream.range(0, KEYS)
                .mapToObj(key ->
                        PutItemRequest.newBuilder()
                                .setTable(table)
                                .setItem(ItemCodec.toWire(item(key, random)))
                                .build())
                .toList();
    }

    private static Item key(int number) {
        return Item.of(KEY, AttributeValue.of("key-" + number));
    }

    private static Item item(int number, RandomGenerator random) {
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        return key(number).with("v", AttributeValue.of(Bytes.ofOwned(value)));
    }
}
