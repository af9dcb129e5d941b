package io.kvasir.router.metrics;

import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.RequestKeyspaces;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.router.limit.ResponseBudget;
import io.kvasir.router.limit.UnsentResponses;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.events.RoutingEvents;
import io.kvasir.routing.map.ClusterMap;
import io.kvasir.routing.map.MapCache;
import io.kvasir.runtime.diagnostics.SlowRequests;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// The router's metrics: client requests by API, operation and outcome, and storage calls by node
/// and reason.
public final class RouterMetrics implements RoutingEvents {
    /// The outcome of a successful request.
    public static final String DONE = "done";

    private record RequestKey(String api, String operation, String outcome) {}

    private record AttemptKey(NodeId node, String method, boolean responded) {}

    private static final Duration LATENCY_MIN = Duration.ofNanos(100_000);
    private static final Duration LATENCY_MAX = Duration.ofSeconds(30);
    private static final int SERIES_MAX = 10_000;

    private final MeterRegistry registry;
    private final TableRequests tables;
    private final ConcurrentHashMap<RequestKey, Timer> requests = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<AttemptKey, Timer> attempts = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<ErrorCode, Counter> redirects = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<ErrorCode, Counter> retries = new ConcurrentHashMap<>();
    private final AtomicLong mapVersion = new AtomicLong();
    private final AtomicLong partitions = new AtomicLong();
    private final AtomicLong nodes = new AtomicLong();

    private final SlowRequests slow;
    private volatile Supplier<ClusterMap> map = () -> ClusterMap.EMPTY;

    public RouterMetrics(MeterRegistry registry) {
        this(registry, SlowRequests.OFF);
    }

    public RouterMetrics(MeterRegistry registry, SlowRequests slow) {
        this.slow = slow;
        this.registry = registry;
        this.tables = new TableRequests(registry, System::nanoTime);
        Gauge.builder("kvasir.map.version", mapVersion, AtomicLong::get)
                .description("Version of the cached partition map")
                .register(registry);
        Gauge.builder("kvasir.map.partitions", partitions, AtomicLong::get)
                .description("Partitions in the cached map")
                .register(registry);
        Gauge.builder("kvasir.map.nodes", nodes, AtomicLong::get)
                .description("Storage nodes in the cached map")
                .register(registry);
        // Register these up front, so that the first event shows as an increase.
        var _ = redirects(ErrorCode.NOT_LEADER);
        var _ = retries(ErrorCode.UNAVAILABLE);
        var _ = unknownMembers("GetItem");
    }

    /// Records a completed client request.
    ///
    /// @param api `grpc` or `dynamodb`; the label keeps its released name for compatibility
    /// @param outcome `DONE` or the name of the error code
    public void requested(String api, String operation, String outcome, long nanos) {
        RequestKey key = new RequestKey(api, operation, outcome);
        Timer known = requests.get(key);
        (known != null ? known : requests.computeIfAbsent(key, this::timer))
                .record(nanos, TimeUnit.NANOSECONDS);
    }

    private Timer timer(RequestKey key) {
        return histogram("kvasir.requests", "Client requests by API")
                .tag("door", key.api())
                .tag("operation", key.operation())
                .tag("outcome", key.outcome())
                .register(registry);
    }

    public void unknownMember(String operation) {
        unknownMembers(operation).increment();
    }

    private Counter unknownMembers(String operation) {
        return Counter.builder("kvasir.requests.unknown.members")
                .description(
                        "Members of DynamoDB requests that were ignored because they are unknown")
                .tag("operation", operation)
                .register(registry);
    }

    /// Keeps metrics by table for the tables in the map.
    public void followTables(MapCache cache) {
        map = cache::map;
        Predicate<TableName> exists = table -> cache.map().table(table).isPresent();
        var _ = cache.watch(_ -> tables.retain(exists));
        tables.retain(exists);
    }

    /// Returns a data plane whose requests are measured by table.
    public DataPlane measuring(DataPlane data) {
        return new MeasuredDataPlane(data, tables);
    }

    /// Registers a gauge that is evaluated on each scrape.
    public void gauge(String name, String description, IntSupplier value) {
        Gauge.builder(name, value, IntSupplier::getAsInt)
                .description(description)
                .strongReference(true)
                .register(registry);
    }

    public void measure(ResponseBudget responses) {
        Gauge.builder("kvasir.responses.reserved.bytes", responses, ResponseBudget::bytes)
                .description("The memory reserved for responses that are being fetched")
                .register(registry);
        gauge(
                "kvasir.responses.waiting",
                "Requests that wait for memory for their responses",
                responses::waiting);
    }

    public void measure(UnsentResponses unsent) {
        Gauge.builder("kvasir.responses.unsent.bytes", unsent::bytes)
                .description("Size of the responses that clients have not read yet")
                .register(registry);
        FunctionCounter.builder("kvasir.responses.dropped", unsent, UnsentResponses::dropped)
                .description("Unread responses whose clients were disconnected to free memory")
                .register(registry);
    }

    @Override
    public void attempted(NodeId node, String method, long nanos, boolean responded) {
        if (attempts.size() > SERIES_MAX) {
            return;
        }
        AttemptKey key = new AttemptKey(node, method, responded);
        Timer known = attempts.get(key);
        (known != null ? known : attempts.computeIfAbsent(key, this::timer))
                .record(nanos, TimeUnit.NANOSECONDS);
    }

    private Timer timer(AttemptKey key) {
        return histogram("kvasir.storage.calls", "Calls to storage nodes")
                .tag("node", key.node().value())
                .tag("method", key.method())
                .tag("answered", Boolean.toString(key.responded()))
                .register(registry);
    }

    @Override
    public void called(NodeId node, PartitionId partition, Object request, long nanos) {
        int keyspace = slow.isSlow(nanos) ? RequestKeyspaces.of(request) : RequestKeyspaces.NONE;
        if (keyspace != RequestKeyspaces.NONE) {
            slow.record(
                    nanos,
                    entry ->
                            entry.setTable(
                                            map.get()
                                                    .owner(new KeyspaceId(keyspace))
                                                    .map(table -> table.name().value())
                                                    .orElse(""))
                                    .setOperation(request instanceof ReadRequest ? "read" : "write")
                                    .setPartition(partition.toString())
                                    .setNode(node.value())
                                    .putStages("node_call", SlowRequests.millis(nanos)));
        }
    }

    @Override
    public void redirected(ErrorCode correction) {
        redirects(correction).increment();
    }

    private Counter redirects(ErrorCode correction) {
        return redirects.computeIfAbsent(
                correction,
                code ->
                        Counter.builder("kvasir.redirects")
                                .description("Redirects received from storage nodes")
                                .tag("correction", code.name())
                                .register(registry));
    }

    @Override
    public void retried(ErrorCode reason) {
        retries(reason).increment();
    }

    private Counter retries(ErrorCode reason) {
        return retries.computeIfAbsent(
                reason,
                code ->
                        Counter.builder("kvasir.retries")
                                .description("Retries of failed attempts")
                                .tag("reason", code.name())
                                .register(registry));
    }

    @Override
    public void mapChanged(long version, int partitionCount, int nodeCount) {
        mapVersion.set(version);
        partitions.set(partitionCount);
        nodes.set(nodeCount);
    }

    private static Timer.Builder histogram(String name, String description) {
        return Timer.builder(name)
                .description(description)
                .publishPercentileHistogram()
                .minimumExpectedValue(LATENCY_MIN)
                .maximumExpectedValue(LATENCY_MAX);
    }
}
