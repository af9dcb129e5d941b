package io.kvasir.chaos.workload;

import io.grpc.Deadline;
import io.kvasir.chaos.tls.Connections;
import io.kvasir.chaos.tls.Switchable;
import io.kvasir.client.BatchGet;
import io.kvasir.client.BatchGetResult;
import io.kvasir.client.GetItem;
import io.kvasir.client.GetResult;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.PageResult;
import io.kvasir.client.Query;
import io.kvasir.client.ReplyInfo;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.CacheBound;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableName;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.request.DeleteItem;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.PutItem;
import io.kvasir.routing.request.WriteOptions;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.history.Result;
import io.kvasir.testkit.history.Stamp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Readers of one table through the caches of Java clients and of routers, and a writer that
/// bypasses all of them. Every hit is checked against the age that it states.
final class CacheClients implements AutoCloseable {
    static final String CLIENT_CHECKER = "client-cache";
    static final String ROUTER_CHECKER = "router-cache";
    static final KeySchema SCHEMA = KeySchema.of("pk", KeyType.S, "sk", KeyType.S);

    private static final Duration BOUND = Duration.ofMillis(500);
    private static final long CACHE_BYTES = 1 << 20;
    private static final List<String> COLLECTIONS = List.of("a", "b", "c");
    private static final List<String> MEMBERS = List.of("1", "2", "3");
    private static final int WRITE_ONE_IN = 3;
    private static final int DELETE_ONE_IN = 6;
    private static final Duration LAST_HIT_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration LAST_HIT_PAUSE = Duration.ofMillis(50);

    private record Reader(String checker, Switchable<KvasirClient> connection) {
        KvasirClient client() {
            return connection.get();
        }
    }

    private final String table;
    private final RoutingCore core;
    private final Recorder recorder;
    private final List<Reader> readers;
    private final CacheHistory history = new CacheHistory();
    private int writes;

    /// @param routers a builder of clients for the routers
    /// @param core the writer's routing core, which has no cache
    CacheClients(
            String table,
            KvasirClient.Builder routers,
            Connections connections,
            RoutingCore core,
            Recorder recorder) {
        this.table = table;
        this.core = core;
        this.recorder = recorder;
        this.readers =
                List.of(
                        new Reader(
                                CLIENT_CHECKER,
                                connections.client(routers.cache(CACHE_BYTES, BOUND))),
                        new Reader(
                                CLIENT_CHECKER,
                                connections.directClient(routers.cache(CACHE_BYTES, BOUND))),
                        new Reader(ROUTER_CHECKER, connections.client(routers)));
    }

    /// Enables the routers' cache for the table.
    void open(KvasirClient admin) {
        admin.updateTable(
                table,
                TableChange.builder()
                        .putTags(Map.of(CacheBound.TAG, BOUND.toMillis() + "ms"))
                        .build());
    }

    /// The writer and each reader, to be run on threads of their own.
    List<ClientStep> steps(Function<String, RandomGenerator> randoms) {
        RandomGenerator writing = randoms.apply("cache writer");
        List<ClientStep> steps = new ArrayList<>(List.<ClientStep>of(() -> write(writing)));
        for (Reader reader : readers) {
            RandomGenerator random = randoms.apply("cache reader " + steps.size());
            steps.add(() ->
                    read(reader, pick(COLLECTIONS, random), random.nextInt(MEMBERS.size() + 2)));
        }
        return steps;
    }

    private void write(RandomGenerator random) {
        if (random.nextInt(WRITE_ONE_IN) > 0) {
            return;
        }
        Item key = key(pick(COLLECTIONS, random), pick(MEMBERS, random));
        @Nullable String value = random.nextInt(DELETE_ONE_IN) == 0 ? null : "v" + ++writes;
        TableName name = new TableName(table);
        long invoked = Recorder.now();
        Result result = new Result.Written(Stamp.NONE);
        try {
            Caller caller = Caller.anonymous("verify", deadline());
            DataPlane.await(
                    value == null
                            ? core.data()
                                    .delete(new DeleteItem(name, key, WriteOptions.DEFAULT), caller)
                            : core.data()
                                    .put(
                                            new PutItem(
                                                    name,
                                                    EncodedItem.of(
                                                            key.with(
                                                                    "value",
                                                                    AttributeValue.of(value))),
                                                    WriteOptions.DEFAULT),
                                            caller));
        } catch (RequestFailedException e) {
            recorder.failed("cache writer", e.code(), e.failure().message());
            result =
                    e.code().effect() == ErrorCode.Effect.UNKNOWN
                            ? new Result.Unknown(e.code().name())
                            : new Result.Rejected(e.code().name());
        }
        history.write(name(key), value, invoked, Recorder.now(), result);
    }

    /// @param kind the position of a member to get; beyond them, a query and a batch get
    /// @return whether the read was a hit
    private boolean read(Reader reader, String collection, int kind) {
        List<Item> all = MEMBERS.stream().map(member -> key(collection, member)).toList();
        long invoked = Recorder.now();
        try {
            if (kind < all.size()) {
                GetResult got = reader.client().get(GetItem.from(table, all.get(kind)));
                return record(
                        reader,
                        List.of(all.get(kind)),
                        got.item().stream().toList(),
                        invoked,
                        got.info());
            }
            if (kind == all.size()) {
                PageResult page =
                        reader.client().query(Query.of(table, "pk", AttributeValue.of(collection)));
                return record(reader, all, page.items(), invoked, page.info());
            }
            BatchGetResult batch = reader.client().batchGet(BatchGet.from(table, all));
            return batch.unprocessed().isEmpty()
                    && record(
                            reader,
                            all,
                            batch.items().getOrDefault(table, List.of()),
                            invoked,
                            batch.info());
        } catch (KvasirException e) {
            recorder.failed(reader.checker(), e.code(), e.reason());
            return false;
        }
    }

    private boolean record(
            Reader reader, List<Item> keys, List<Item> found, long invoked, ReplyInfo info) {
        if (info.cached()) {
            Map<String, String> values = new TreeMap<>();
            found.forEach(item -> values.put(name(item), text(item, "value")));
            history.hit(
                    reader.checker(),
                    keys.stream().map(CacheClients::name).toList(),
                    values,
                    invoked,
                    Recorder.now(),
                    info.staleness().toMillis());
        }
        return info.cached();
    }

    /// Waits until each cache serves again, and reports the checkers' results.
    ///
    /// @param whole whether the cluster is healthy; if not, nothing is waited for
    /// @param routersCache whether the routers are known to have their cache enabled
    void finish(boolean whole, boolean routersCache) throws InterruptedException {
        for (Reader reader : readers) {
            long start = Recorder.now();
            while (whole
                    && !read(reader, COLLECTIONS.getFirst(), MEMBERS.size())
                    && Recorder.now() - start < LAST_HIT_TIMEOUT.toNanos()) {
                Thread.sleep(LAST_HIT_PAUSE);
            }
        }
        report(CLIENT_CHECKER);
        if (routersCache || !history.check(ROUTER_CHECKER).equals(new Verdict.Holds(0))) {
            report(ROUTER_CHECKER);
        }
    }

    private void report(String checker) {
        switch (history.check(checker)) {
            case Verdict.Holds(long hits) -> recorder.compared(checker, hits, List.of());
            case Verdict.Violated(String reason, List<String> part) ->
                    recorder.compared(
                            checker, 1, Stream.concat(Stream.of(reason), part.stream()).toList());
            case Verdict.Undecided _ -> recorder.compared(checker, 0, List.of());
        }
    }

    private static Deadline deadline() {
        return Deadline.after(Workload.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static String pick(List<String> from, RandomGenerator random) {
        return from.get(random.nextInt(from.size()));
    }

    private static Item key(String collection, String member) {
        return Item.of("pk", AttributeValue.of(collection)).with("sk", AttributeValue.of(member));
    }

    private static String name(Item item) {
        return text(item, "pk") + "/" + text(item, "sk");
    }

    private static String text(Item item, String attribute) {
        return item.get(attribute) instanceof AttributeValue.StringValue(String text) ? text : "";
    }

    @Override
    public void close() {
        readers.forEach(reader -> reader.connection().close());
    }
}
