package io.kvasir.routing;

import io.grpc.ChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.ExpressionCache;
import io.kvasir.proto.tls.Dialer;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.routing.bulk.BulkStorage;
import io.kvasir.routing.control.ControlPlaneClient;
import io.kvasir.routing.control.TableCatalog;
import io.kvasir.routing.events.RoutingEvents;
import io.kvasir.routing.execute.Execution;
import io.kvasir.routing.execute.index.BarrierRounds;
import io.kvasir.routing.execute.stream.StreamCalls;
import io.kvasir.routing.map.ClusterMap;
import io.kvasir.routing.map.MapCache;
import io.kvasir.routing.map.MapFile;
import io.kvasir.routing.map.MapFileWriter;
import io.kvasir.routing.map.MapWatcher;
import io.kvasir.routing.node.Network;
import io.kvasir.routing.node.NodeConnection;
import io.kvasir.routing.node.OwnNetwork;
import io.kvasir.routing.node.StorageNodes;
import io.kvasir.routing.prepare.Preparation;
import io.kvasir.routing.transaction.run.Transactions;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The running routing core, which owns the map, the connections and the APIs served through them.
/// There is one per process.
public final class RoutingCore implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RoutingCore.class);

    /// Fits 100 items that each fill a log entry.
    private static final int MESSAGE_BYTES_MAX = 128 * 1024 * 1024;

    private static final int WINDOW_BYTES = 4 * 1024 * 1024;

    private static final long SWEEP_SECONDS = 2;
    private static final long CONNECT_POLL_NANOS = 10_000_000;

    private final ScheduledExecutorService timer;
    private @Nullable MapFileWriter mapFileWriter;
    private final Execution execution;
    private final Transactions transactions;
    private final MapCache cache;
    private final StorageNodes nodes;
    private final ControlPlaneClient controlPlane;
    private final MapWatcher watcher;
    private final DataPlane data;
    private final DataPlane dataWithExpired;
    private final StreamCalls streamCalls;
    private final boolean strongIndexReads;
    private final BulkStorage bulk;
    private final TableAdmin tables;
    private final TableCatalog catalog;

    private RoutingCore(RoutingConfig config, RoutingEvents events, Network network) {
        RandomGenerator random = network.random();
        this.timer = network.timer();
        this.cache = new MapCache(events);
        this.nodes = new StorageNodes(network, network::nanoTime);
        this.controlPlane =
                new ControlPlaneClient(
                        config.controlPlanes(), network::connect, config.backoff(), timer, random);
        controlPlane.restrictTo(cache);
        this.watcher = new MapWatcher(controlPlane::all, cache, config.backoff(), timer, random);
        this.catalog = new TableCatalog(cache, controlPlane, network::nanoTime);
        this.execution =
                new Execution(
                        cache,
                        nodes,
                        config.zone(),
                        config.backoff(),
                        config.timeouts(),
                        timer,
                        events,
                        network::nanoTime,
                        random);
        this.transactions = new Transactions(execution, config.backoff(), random);
        execution.settleLocksWith(transactions);
        BarrierRounds barriers = new BarrierRounds(execution);
        ExpressionCache expressions = new ExpressionCache();
        this.data =
                new RoutedDataPlane(
                        catalog,
                        new Preparation(expressions),
                        execution,
                        barriers,
                        transactions,
                        config.strongIndexReads());
        this.dataWithExpired =
                new RoutedDataPlane(
                        catalog,
                        new Preparation(expressions, true),
                        execution,
                        barriers,
                        transactions,
                        config.strongIndexReads());
        this.streamCalls = new StreamCalls(execution);
        this.strongIndexReads = config.strongIndexReads();
        this.bulk = new RoutedBulkStorage(execution);
        this.tables = new ControlPlaneTables(catalog, cache);
    }

    /// Returns immediately. The core serves once it has a map, from the file or a control plane.
    public static RoutingCore start(RoutingConfig config, RoutingEvents events) {
        return start(config, events, ownNetwork("kvasir-routing-timer", config.credentials()));
    }

    /// A network with the default channel configuration, and a timer thread of the given name.
    public static Network ownNetwork(String threadName, ChannelCredentials credentials) {
        return new OwnNetwork(threadName, address -> channel(address, credentials).build());
    }

    /// Like `start(config, events)`, on the caller's network.
    public static RoutingCore start(RoutingConfig config, RoutingEvents events, Network network) {
        RoutingCore core = new RoutingCore(config, events, network);
        config.mapFile().map(MapFile::new).ifPresent(core::keep);
        var unused = core.cache.watch(core.nodes::keepOnly);
        core.watcher.start();
        var unusedSweeps =
                core.timer.scheduleWithFixedDelay(
                        core.transactions::sweep, SWEEP_SECONDS, SWEEP_SECONDS, TimeUnit.SECONDS);
        return core;
    }

    public DataPlane data() {
        return data;
    }

    /// A data plane that returns TTL-expired items until they are deleted, as DynamoDB does,
    /// regardless of the table's setting.
    public DataPlane dataWithExpired() {
        return dataWithExpired;
    }

    /// Reads and writes by global key, below the level of tables.
    public Execution execution() {
        return execution;
    }

    /// Transactions by global key.
    public Transactions transactions() {
        return transactions;
    }

    /// The calls to storage nodes on which streams and caches are built.
    public StreamCalls streamCalls() {
        return streamCalls;
    }

    /// Whether every read of a global index must see all earlier writes.
    public boolean strongIndexReads() {
        return strongIndexReads;
    }

    public BulkStorage bulk() {
        return bulk;
    }

    public TableAdmin tables() {
        return tables;
    }

    public ControlPlaneClient controlPlane() {
        return controlPlane;
    }

    /// The catalog through which all APIs send table requests, so that the leader's responses take
    /// effect here immediately.
    public TableCatalog catalog() {
        return catalog;
    }

    public MapCache cache() {
        return cache;
    }

    public ClusterMap map() {
        return cache.map();
    }

    /// Why requests cannot be served now; empty when they can.
    public Optional<String> notReady() {
        return map().isComplete()
                ? Optional.empty()
                : Optional.of("the partition map is not known yet");
    }

    /// Blocks until the first map has arrived and its nodes are connected or unreachable, or the
    /// time is over. Otherwise the first requests wait for the handshakes.
    public void connect(Duration max) {
        long end = System.nanoTime() + max.toNanos();
        while (System.nanoTime() - end < 0) {
            ClusterMap map = map();
            long connecting =
                    map.nodes().stream()
                            .flatMap(node -> nodes.connection(map, node.id()).stream())
                            .filter(each -> !each.connect())
                            .count();
            if (connecting == 0 && (map.isComplete() || isWatching())) {
                return;
            }
            LockSupport.parkNanos(CONNECT_POLL_NANOS);
        }
    }

    /// Whether the map stream is connected. Without it the core serves from the last map.
    public boolean isWatching() {
        return watcher.isConnected();
    }

    /// The number of requests in flight to storage nodes.
    public int inFlight() {
        return nodes.connections().stream().mapToInt(NodeConnection::inFlight).sum();
    }

    @Override
    public void close() {
        watcher.close();
        if (mapFileWriter != null) {
            mapFileWriter.close();
        }
        // Scheduled retries still run, so that their requests complete.
        timer.shutdown();
        nodes.close();
        controlPlane.close();
    }

    private void keep(MapFile file) {
        file.read().ifPresent(this::restore);
        MapFileWriter writer = new MapFileWriter(file, cache::map, timer);
        mapFileWriter = writer;
        var unused = cache.watch(map -> writer.changed());
    }

    private void restore(MapUpdate kept) {
        try {
            cache.update(kept);
            LOG.info(
                    "Using the cached partition map (version {}) until a newer one arrives",
                    kept.getVersion());
        } catch (InvalidArgumentException e) {
            LOG.warn("The cached partition map file cannot be used: {}", e.getMessage());
        }
    }

    /// The default channel configuration, in plain text.
    public static NettyChannelBuilder channel(String address) {
        return channel(address, TlsMaterial.PLAIN_TEXT);
    }

    /// The default channel configuration, which callers can extend.
    public static NettyChannelBuilder channel(String address, ChannelCredentials credentials) {
        return Dialer.channel(address, credentials, NettyChannelBuilder::forTarget)
                .directExecutor()
                .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                .flowControlWindow(WINDOW_BYTES)
                .keepAliveTime(10, TimeUnit.SECONDS)
                .keepAliveTimeout(5, TimeUnit.SECONDS);
    }
}
