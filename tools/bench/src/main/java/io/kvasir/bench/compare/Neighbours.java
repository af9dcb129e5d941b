package io.kvasir.bench.compare;

import io.kvasir.bench.load.Call;
import io.kvasir.bench.load.ClosedLoop;
import io.kvasir.bench.load.OpenLoop;
import io.kvasir.bench.load.Window;
import io.kvasir.bench.store.DynamoDbHttpStore;
import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.Scan;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.DoubleSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/// A measurement of a quiet table beside a few callers with large requests, through one API.
///
/// @param quiet the quiet table's client
/// @param busy the neighbour's client, which has its own connections
/// @param rate the quiet table's requests per second, half of them reads
/// @param waiting the requests that wait for a window in the router
record Neighbours(Api quiet, Api busy, int rate, int callers, DoubleSupplier waiting) {
    private static final String QUIET = "Quiet";
    private static final String SCANNED = "Scanned";
    private static final String LARGE = "Large";
    private static final int SMALL_BYTES = 1024;
    private static final int LARGE_BYTES = 350 * 1024;
    private static final int LARGE_ITEMS = 100;

    /// Each segment fills a page. Callers take them in turn, because a router merges equal scans.
    static final int SEGMENTS = 12;

    private static final int ITEMS = SEGMENTS * 1100;
    private static final int LOADERS = 128;

    private static final int IN_FLIGHT_MAX = 1024;

    enum Neighbour {
        NONE,
        SCAN,
        LARGE_PUTS,
        OWN_SCAN
    }

    /// @param waiting the router's waiting requests at the end
    record Figures(Window reads, Window writes, Window neighbour, double waiting) {}

    /// The blocking requests of the measurement.
    interface Api {
        void get(String table, int key) throws IOException;

        void put(String table, int key, byte[] value) throws IOException;

        void scan(String table, int segment) throws IOException;
    }

    record Grpc(KvasirClient client) implements Api {
        @Override
        public void get(String table, int key) {
            client.get(GetItem.from(table, ClusterBenchmark.key(key)).strong());
        }

        @Override
        public void put(String table, int key, byte[] value) {
            AttributeValue binary = AttributeValue.of(Bytes.ofOwned(value));
            client.put(PutItem.into(table, ClusterBenchmark.key(key).with("v", binary)));
        }

        @Override
        public void scan(String table, int segment) {
            client.scan(Scan.of(table).segment(segment, SEGMENTS));
        }
    }

    record DynamoDb(DynamoDbHttpStore http) implements Api {
        @Override
        public void get(String table, int key) throws IOException {
            post(
                    "GetItem",
                    """
                    {"TableName":"%s","Key":{"k":{"N":"%s"}},"ConsistentRead":true}
                    """
                            .formatted(table, key));
        }

        @Override
        public void put(String table, int key, byte[] value) throws IOException {
            post(
                    "PutItem",
                    """
                    {"TableName":"%s","Item":{"k":{"N":"%s"},"v":{"B":"%s"}}}
                    """
                            .formatted(table, key, Base64.getEncoder().encodeToString(value)));
        }

        @Override
        public void scan(String table, int segment) throws IOException {
            post(
                    "Scan",
                    """
                    {"TableName":"%s","Segment":%s,"TotalSegments":%s}
                    """
                            .formatted(table, segment, SEGMENTS));
        }

        private void post(String operation, String body) throws IOException {
            String error = http.post(operation, body.getBytes(StandardCharsets.UTF_8)).join();
            if (!error.isEmpty()) {
                throw new IOException(error);
            }
        }
    }

    static void createTables(KvasirClient client) {
        client.createTable(LARGE, ClusterBenchmark.SCHEMA);
        for (String table : List.of(QUIET, SCANNED)) {
            client.createTable(table, ClusterBenchmark.SCHEMA);
            RandomGenerator random = new SplittableRandom();
            IntStream.range(0, ITEMS)
                    .mapToObj(key ->
                            PutItem.into(table, ClusterBenchmark.item(key, SMALL_BYTES, random)))
                    .gather(Gatherers.mapConcurrent(LOADERS, put -> client.put(put)))
                    .forEach(_ -> {});
        }
    }

    /// Sends each kind of request in turn.
    void warmUp(Duration time) throws InterruptedException {
        Call small =
                random -> {
                    read(random);
                    write(random);
                };
        for (Call call : List.of(small, call(Neighbour.LARGE_PUTS), call(Neighbour.SCAN), small)) {
            try (var _ = ClosedLoop.start(call, callers, new SplittableRandom())) {
                Thread.sleep(time.dividedBy(4));
            }
        }
    }

    /// Runs the quiet table alone for an eighth of `time`, and beside its neighbour for half of it,
    /// before measuring.
    Figures measure(Neighbour neighbour, Duration time) throws InterruptedException {
        SplittableRandom random = new SplittableRandom();
        try (OpenLoop reads =
                        OpenLoop.start(
                                this::read, Math.ceilDiv(rate, 2), IN_FLIGHT_MAX, random.split());
                OpenLoop writes =
                        OpenLoop.start(
                                this::write,
                                Math.ceilDiv(rate, 2),
                                IN_FLIGHT_MAX,
                                random.split())) {
            Thread.sleep(time.dividedBy(8));
            boolean isAlone = neighbour == Neighbour.NONE;
            try (ClosedLoop load =
                    ClosedLoop.start(call(neighbour), isAlone ? 0 : callers, random)) {
                Thread.sleep(isAlone ? Duration.ZERO : time.dividedBy(2));
                Window.sinceLast(writes, Duration.ZERO);
                Window.sinceLast(load, Duration.ZERO);
                Window read = Window.measure(reads, time, () -> Duration.ZERO);
                return new Figures(
                        read,
                        Window.sinceLast(writes, read.time()),
                        Window.sinceLast(load, read.time()),
                        waiting.getAsDouble());
            }
        }
    }

    private Call call(Neighbour neighbour) {
        AtomicInteger turn = new AtomicInteger();
        return switch (neighbour) {
            case NONE -> _ -> {};
            case SCAN -> _ -> busy.scan(SCANNED, turn.getAndIncrement() % SEGMENTS);
            case OWN_SCAN -> _ -> busy.scan(QUIET, turn.getAndIncrement() % SEGMENTS);
            case LARGE_PUTS ->
                    random ->
                            busy.put(
                                    LARGE, random.nextInt(LARGE_ITEMS), value(LARGE_BYTES, random));
        };
    }

    private void read(RandomGenerator random) throws IOException {
        quiet.get(QUIET, random.nextInt(ITEMS));
    }

    private void write(RandomGenerator random) throws IOException {
        quiet.put(QUIET, random.nextInt(ITEMS), value(SMALL_BYTES, random));
    }

    private static byte[] value(int bytes, RandomGenerator random) {
        byte[] value = new byte[bytes];
        random.nextBytes(value);
        return value;
    }
}
