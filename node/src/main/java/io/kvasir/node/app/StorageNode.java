package io.kvasir.node.app;

import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.assignment.Reconciler;
import io.kvasir.node.capacity.CapacityMeters;
import io.kvasir.node.feed.IndexFeeder;
import io.kvasir.node.feed.RoutedIndexPartitions;
import io.kvasir.node.proposer.ClusterClock;
import io.kvasir.node.proposer.ProposerClock;
import io.kvasir.node.proposer.ProposerMetrics;
import io.kvasir.node.replica.FaultHandler;
import io.kvasir.node.replica.MergeSteps;
import io.kvasir.node.replica.MergeWork;
import io.kvasir.node.replica.MoveSteps;
import io.kvasir.node.replica.Replicas;
import io.kvasir.node.replica.SplitSteps;
import io.kvasir.node.service.DiskReads;
import io.kvasir.node.service.GrpcCopySource;
import io.kvasir.node.service.GrpcLeaderFence;
import io.kvasir.node.service.RequestMetrics;
import io.kvasir.node.service.StorageService;
import io.kvasir.node.service.TransferService;
import io.kvasir.node.store.NodeStore;
import io.kvasir.node.store.cache.CachedNodeStore;
import io.kvasir.node.store.cache.ItemCache;
import io.kvasir.node.store.rocksdb.RocksMetrics;
import io.kvasir.node.store.rocksdb.RocksNodeStore;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.internal.v1.HeartbeatResponse;
import io.kvasir.proto.tls.Role;
import io.kvasir.replication.log.Burst;
import io.kvasir.replication.log.TurnQueue;
import io.kvasir.replication.ratis.OwnAddress;
import io.kvasir.replication.ratis.RatisConfig;
import io.kvasir.replication.ratis.RatisReplicationServer;
import io.kvasir.replication.ratis.transport.PeerTls;
import io.kvasir.runtime.diagnostics.InspectionService;
import io.kvasir.runtime.http.AdminServer;
import io.kvasir.runtime.http.DiskSpace;
import io.kvasir.runtime.http.Metrics;
import io.kvasir.runtime.lifecycle.CarrierWatchdog;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.lifecycle.ProcessEnd;
import io.kvasir.runtime.limit.MemoryLimit;
import io.kvasir.runtime.rpc.NetworkThreads;
import io.kvasir.runtime.rpc.RpcServer;
import io.kvasir.runtime.tls.ServerTls;
import io.kvasir.runtime.tls.TlsMode;
import io.kvasir.runtime.trace.GrpcTracing;
import io.kvasir.runtime.trace.Tracing;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A running storage node.
public final class StorageNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StorageNode.class);
    private static final String STORAGE_PORT = "storage-port";
    private static final int CORES = Runtime.getRuntime().availableProcessors();
    private static final int PROPOSER_THREADS = Math.max(2, CORES);
    private static final int READ_THREADS = Math.max(4, 2 * CORES);
    private static final Duration FIRST_REPORT_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration TOKEN_SWEEPS = Duration.ofSeconds(10);
    private static final Duration EXPIRY_SWEEPS = Duration.ofSeconds(1);
    private static final Duration COUNT_SWEEPS = Duration.ofSeconds(1);
    private static final Duration INDEX_SWEEPS = Duration.ofMillis(100);
    private static final int FEED_THREADS = 2;

    /// Change logs may use a tenth of the disk.
    private static final int CHANGE_LOG_PART = 10;

    private static final Duration LOAD_SAMPLES = Duration.ofSeconds(1);
    private static final long CLOSE_SECONDS_MAX = 10;
    private static final long HAND_OVER_SECONDS_MAX = 3;

    private final NodeConfig config;
    private final FaultHandler faults;
    private final Closing parts = new Closing();
    private final PrometheusMeterRegistry registry;
    private final ServerTls tls;
    private final InspectionService inspection;
    private final ReplicaId self;
    private final DiskSpace disk;
    private final Replicas replicas;
    private final IndexFeeder indexes;
    private final OnDemandLoop indexSweeps;
    private final Assignments assignments;
    private final ClusterClock clusterClock;
    private final ClusterMembership membership;
    private final CapacityMeters capacity;
    private final Orders orders;
    private final RpcServer rpc;
    private final AdminServer admin;
    private final int raftPort;
    private final @Nullable ControlPlaneLink controlPlane;
    private final MergeSteps mergeSteps;
    private final MoveSteps moveSteps;

    /// Released when a control plane has responded or has proved unreachable.
    private final CountDownLatch reported = new CountDownLatch(1);

    /// One extra heartbeat reports all partitions that change at about the same time.
    private final AtomicBoolean reportQueued = new AtomicBoolean();

    private volatile @Nullable ScheduledExecutorService heartbeats;
    private volatile boolean closing;
    private volatile boolean leaving;

    /// Starts a node. It serves its replicas when this returns.
    ///
    /// @throws IllegalStateException if the data directory is in use or belongs to another node
    /// @throws UncheckedIOException if a port cannot be bound or the directory cannot be used
    public static StorageNode start(NodeConfig config) {
        return start(config, ProcessEnd::inDoubt);
    }

    /// Starts a node that reports storage failures and bugs to `faults`.
    public static StorageNode start(NodeConfig config, FaultHandler faults) {
        return start(config, faults, Hooks.NONE);
    }

    /// Starts a node with test hooks.
    public static StorageNode start(NodeConfig config, FaultHandler faults, Hooks hooks) {
        CarrierWatchdog.start();
        return new StorageNode(config, faults, hooks);
    }

    /// Hooks that let tests observe and alter a node.
    ///
    /// @param splitSteps notified of split steps
    /// @param mergeSteps notified of merge steps
    /// @param moveSteps notified of replica move steps
    /// @param losesMemory whether closing simulates a crash, keeping only flushed data
    /// @param forgotten how long an unassigned replica waits for a leader before it is removed
    /// @param wallClock replaces the system clock
    /// @param indexLag delays each change on its way to a global secondary index
    public record Hooks(
            SplitSteps splitSteps,
            MergeSteps mergeSteps,
            MoveSteps moveSteps,
            boolean losesMemory,
            Duration forgotten,
            InstantSource wallClock,
            Duration indexLag) {
        static final Hooks NONE = withClock(InstantSource.system());

        public static Hooks withClock(InstantSource wallClock) {
            return new Hooks(
                    SplitSteps.NONE,
                    MergeSteps.NONE,
                    MoveSteps.NONE,
                    false,
                    Reconciler.FORGOTTEN,
                    wallClock,
                    Duration.ZERO);
        }

        public static Hooks withIndexLag(Duration lag) {
            return new Hooks(
                    SplitSteps.NONE,
                    MergeSteps.NONE,
                    MoveSteps.NONE,
                    false,
                    Reconciler.FORGOTTEN,
                    InstantSource.system(),
                    lag);
        }

        public Hooks(
                SplitSteps splitSteps,
                MergeSteps mergeSteps,
                MoveSteps moveSteps,
                boolean losesMemory,
                Duration forgotten) {
            this(
                    splitSteps,
                    mergeSteps,
                    moveSteps,
                    losesMemory,
                    forgotten,
                    InstantSource.system(),
                    Duration.ZERO);
        }

        public Hooks(
                SplitSteps splitSteps,
                MergeSteps mergeSteps,
                MoveSteps moveSteps,
                boolean losesMemory) {
            this(splitSteps, mergeSteps, moveSteps, losesMemory, Reconciler.FORGOTTEN);
        }
    }

    private StorageNode(NodeConfig config, FaultHandler faults, Hooks hooks) {
        this.config = config;
        this.faults = faults;
        try {
            DataDirectory folder =
                    parts.add(DataDirectory.open(config.data(), config.id(), new SecureRandom()));
            self = new ReplicaId(config.id(), folder.storageId());
            registry = Metrics.registry("node", config.id().value());
            tls = parts.add(ServerTls.start(config.tls(), Role.MEMBER, config.bind(), registry));
            inspection = new InspectionService("node", config.id().value(), registry);
            disk = new DiskSpace(config.data());
            disk.bind(registry);
            NodeStore store = store(folder, hooks);
            assignments = new Assignments(folder);
            clusterClock = clusterClock(config, assignments, hooks.wallClock());
            membership = new ClusterMembership(folder);
            // These threads must outlive logs and proposers, which use them to fail writes at
            // shutdown.
            NetworkThreads network = parts.add(NetworkThreads.start());
            ExecutorService proposers = pool("proposer-", PROPOSER_THREADS);
            RatisReplicationServer raft = parts.add(raft(folder));
            raftPort = raft.port();
            folder.remember(DataDirectory.RAFT_PORT, raftPort);
            ExecutorService splits = pool("split-", 1);
            replicas = replicas(store, raft, proposers, splits, hooks);
            NodeMetrics.bind(registry, replicas);
            indexes = indexFeeder(config, hooks);
            NodeMetrics.bind(registry, indexes, clusterClock::millis);
            indexSweeps =
                    new OnDemandLoop(loop("index-"), INDEX_SWEEPS, () -> guarded(indexes::sweep));
            mergeSteps = hooks.mergeSteps();
            moveSteps = hooks.moveSteps();
            capacity = new CapacityMeters(registry, System::nanoTime, this::reportSoon);
            orders = orders(new Reconciler(self, hooks.forgotten()));
            replicas.openStored();
            rpc = parts.add(rpc(folder, network));
            folder.remember(STORAGE_PORT, rpc.port());
            admin = parts.add(admin());
            controlPlane = config.controlPlanes().isEmpty() ? null : parts.add(link(hooks));
            startHeartbeats();
            awaitFirstReport();
            startLoops();
            rpc.setServing(true);
            LOG.info(
                    "node {} serves on {}, raft on {}, operators on {}:{}",
                    self,
                    storageAddress(),
                    raftAddress(),
                    config.host(),
                    admin.port());
        } catch (RuntimeException | IOException e) {
            parts.close();
            throw e instanceof RuntimeException failure
                    ? failure
                    : new UncheckedIOException((IOException) e);
        }
    }

    private ControlPlaneLink link(Hooks hooks) {
        return new ControlPlaneLink(config.controlPlanes(), hooks.wallClock(), tls.credentials());
    }

    private NodeStore store(DataDirectory folder, Hooks hooks) {
        RocksNodeStore rocks =
                parts.add(RocksNodeStore.open(folder.store(), memory(config, hooks)));
        RocksMetrics.bind(registry, rocks);
        ItemCache items = new ItemCache(config.memory().itemCacheBytes());
        NodeMetrics.bind(registry, items);
        return new CachedNodeStore(rocks, items);
    }

    private AdminServer admin() throws IOException {
        CatchUpProbe catchUp =
                new CatchUpProbe(
                        replicas, this::notReady, this::underReplicated, assignments::gone);
        return AdminServer.start(
                config.bind(), config.adminPort(), registry, this::notReady, catchUp, tls.http());
    }

    private static ClusterClock clusterClock(
            NodeConfig config, Assignments assignments, InstantSource wallClock) {
        ClusterClock clock =
                new ClusterClock(
                        System::nanoTime, wallClock::millis, !config.controlPlanes().isEmpty());
        clock.restore(assignments.keptMs());
        return clock;
    }

    private Optional<String> notReady() {
        if (closing || leaving) {
            return Optional.of("the node is stopping");
        }
        return hasReported() ? Optional.empty() : Optional.of("waiting for the cluster time");
    }

    private boolean hasReported() {
        return reported.getCount() == 0;
    }

    private OptionalInt underReplicated() {
        return config.controlPlanes().isEmpty() ? OptionalInt.of(0) : assignments.underReplicated();
    }

    private Orders orders(Reconciler reconciler) {
        ExecutorService merging =
                Executors.newSingleThreadExecutor(Thread.ofPlatform().name("merge-", 0).factory());
        // The next leader resumes an interrupted merge.
        parts.add(merging::shutdownNow);
        return new Orders(
                reconciler,
                new LeadershipTransfers(self, replicas, moveSteps),
                replicas,
                assignments,
                pool("order-", 1),
                moveSteps,
                new MergeWork(
                        new GrpcCopySource(
                                this::addressOf, membership.cluster(), tls.credentials()),
                        mergeSteps,
                        registry,
                        new SecureRandom()),
                merging,
                this::reportSoon);
    }

    private IndexFeeder indexFeeder(NodeConfig config, Hooks hooks) {
        return new IndexFeeder(
                replicas,
                parts.add(new RoutedIndexPartitions(config.controlPlanes(), tls.credentials())),
                pool("feed-", FEED_THREADS),
                System::nanoTime,
                () -> disk.totalBytes() / CHANGE_LOG_PART,
                hooks.indexLag());
    }

    private Replicas replicas(
            NodeStore store,
            RatisReplicationServer raft,
            ExecutorService proposers,
            ExecutorService splits,
            Hooks hooks) {
        return new Replicas(
                self,
                store,
                raft,
                new GrpcCopySource(this::addressOf, membership.cluster(), tls.credentials()),
                parts.add(
                        new GrpcLeaderFence(
                                this::addressOf, membership.cluster(), tls.credentials())),
                faults,
                Burst.passingOn(proposers),
                new ProposerClock(
                        System::nanoTime,
                        clusterClock::millis,
                        clusterClock::expirySeconds,
                        this::hasReported),
                new ProposerMetrics(registry),
                membership::level,
                splits,
                pool("expiry-", 1),
                hooks.splitSteps(),
                hooks.moveSteps());
    }

    private Optional<String> addressOf(NodeId node) {
        return assignments.node(node).map(Node::storageAddress);
    }

    private RpcServer rpc(DataDirectory folder, NetworkThreads network) {
        DiskReads reads = parts.add(new DiskReads(READ_THREADS));
        TransferService transfers =
                parts.add(
                        new TransferService(
                                replicas,
                                membership.cluster(),
                                config.copyBytesPerSecond(),
                                mergeSteps));
        StorageService storage =
                new StorageService(
                        replicas,
                        membership.cluster(),
                        reads,
                        config.timing().stalenessMax(),
                        config.timing().electionMin(),
                        new RequestMetrics(registry),
                        capacity,
                        MemoryLimit.ofHeap(RpcServer.MESSAGE_BYTES_MAX),
                        indexes,
                        System::nanoTime,
                        network::here);
        var tracing = Tracing.start(config.tracing(), "node", config.id().value()).map(parts::add);
        return RpcServer.start(
                network,
                config.bind(),
                port(folder, STORAGE_PORT, config.storagePort()),
                List.of(storage, transfers, inspection),
                List.copyOf(GrpcTracing.of(tracing)),
                StorageService.NEVER_BLOCKING,
                Duration.ZERO,
                tls.grpc());
    }

    private static RocksNodeStore.Config memory(NodeConfig config, Hooks hooks) {
        return new RocksNodeStore.Config(
                config.memory().blockCacheBytes(),
                config.memory().writeBufferBytes(),
                !hooks.losesMemory());
    }

    private RatisReplicationServer raft(DataDirectory folder) throws IOException {
        int port = port(folder, DataDirectory.RAFT_PORT, config.raftPort());
        new OwnAddress(config.host() + ":" + port, config.bind(), port)
                .requireKnown(folder.raft(), self);
        RatisConfig settings =
                RatisConfig.of(self, config.bind(), port, folder.raft())
                        .withTls(raftTls(tls))
                        .withEntryBytesMax(RatisConfig.LARGE_ENTRY_BYTES_MAX)
                        .withElectionTimeouts(
                                config.timing().electionMin(), config.timing().electionMax());
        return new RatisReplicationServer(settings, faults::fail, new RaftMetrics(registry));
    }

    private static Optional<PeerTls> raftTls(ServerTls tls) {
        return tls.material()
                .map(material ->
                        new PeerTls(
                                material.keyManager(),
                                material.trustManager(Role.MEMBER),
                                tls.mode().dialsTls(),
                                tls.mode() == TlsMode.REQUIRE,
                                tls.raft()::addPlain,
                                tls.raft()::rejected));
    }

    /// Reuses an automatically chosen port, because peers know the node by its ports.
    private static int port(DataDirectory folder, String name, int configured) {
        return configured == 0 ? folder.remembered(name).orElse(0) : configured;
    }

    private ExecutorService pool(String name, int threads) {
        ExecutorService pool = TurnQueue.threads(name, threads);
        parts.add(() -> stop(pool));
        return pool;
    }

    private void startLoops() {
        ScheduledExecutorService sweeps = loop("token-sweep-");
        every(sweeps, TOKEN_SWEEPS, replicas::sweepTokens);
        every(sweeps, TOKEN_SWEEPS, replicas::sweepStrays);
        ScheduledExecutorService samples = loop("load-");
        every(samples, LOAD_SAMPLES, () -> replicas.sampleLoad(System.nanoTime()));
        every(samples, EXPIRY_SWEEPS, replicas::sweepExpired);
        every(loop("count-"), COUNT_SWEEPS, replicas::sweepCounts);
    }

    private void startHeartbeats() {
        inspection.listensOn(config.host(), rpc.port(), admin.port());
        ScheduledExecutorService beats = loop("heartbeat-");
        heartbeats = beats;
        every(beats, config.timing().heartbeat(), this::heartbeat);
    }

    /// Waits for the cluster time in the first heartbeat responses. Until then the local clock
    /// would timestamp writes, and a clock that is a day ahead would also skew all later writes. If
    /// no control plane responds, the node serves anyway.
    private void awaitFirstReport() {
        try {
            if (!reported.await(FIRST_REPORT_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
                reported.countDown();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private ScheduledExecutorService loop(String name) {
        ScheduledExecutorService loop =
                Executors.newSingleThreadScheduledExecutor(
                        Thread.ofPlatform().name(name, 0).factory());
        parts.add(() -> stop(loop));
        return loop;
    }

    private void every(ScheduledExecutorService loop, Duration pause, Runnable work) {
        var _ =
                loop.scheduleWithFixedDelay(
                        () -> guarded(work), 0, pause.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void guarded(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | Error e) {
            if (!closing) {
                faults.fail("a background loop of node " + config.id() + " cannot continue", e);
            }
        }
    }

    /// Schedules an immediate heartbeat to report a change that others are waiting for.
    private void reportSoon() {
        ScheduledExecutorService beats = heartbeats;
        try {
            if (beats != null && reportQueued.compareAndSet(false, true)) {
                beats.execute(() -> {
                    reportQueued.set(false);
                    guarded(this::heartbeat);
                });
            }
        } catch (RejectedExecutionException e) {
            LOG.debug("the node is stopping");
        }
    }

    private void heartbeat() {
        if (controlPlane != null) {
            if (!hasReported()) {
                // A process's first RPC takes seconds or times out, so it is no use for the time.
                reportTo(controlPlane);
            }
            reportTo(controlPlane);
        }
        reported.countDown();
        orders.round(System.nanoTime());
        indexSweeps.runIf(indexes.hasIndexes());
    }

    private void reportTo(ControlPlaneLink link) {
        long askedNanos = System.nanoTime();
        link.report(report(link.isRejected())).ifPresent(response -> assign(response, askedNanos));
    }

    private HeartbeatRequest.Builder report(boolean withInventory) {
        HeartbeatRequest.Builder report =
                HeartbeatRequest.newBuilder()
                        .setNode(ClusterCodec.toWire(node()))
                        .addAllReplicas(
                                Reports.wire(
                                        replicas,
                                        self,
                                        indexes,
                                        clusterClock.millis(),
                                        withInventory))
                        .addAllUses(capacity.report())
                        .addAllHotKeys(capacity.reportHotKeys())
                        .setDiskBytes(disk.totalBytes())
                        .setDiskFreeBytes(disk.freeBytes())
                        .setTls(tls.status())
                        .setServer(inspection.server())
                        .setReplicasRoom(replicas.room());
        CpuLoad.MACHINE.recent().ifPresent(report::setCpuLoad);
        membership.tell(report);
        if (withInventory) {
            report.setInventory(RecoveryReports.inventory(replicas, assignments));
        }
        return report;
    }

    /// Accepts assignments in the form of a heartbeat response.
    public void assign(HeartbeatResponse response) {
        assign(response, System.nanoTime());
    }

    private void assign(HeartbeatResponse response, long askedNanos) {
        if (membership.isOwn(response)) {
            clusterClock.update(response.getNowMs(), response.getNowLagMsMax(), askedNanos);
            capacity.accept(response.getSharesList());
            assignments.accept(response.toBuilder().clearShares().build());
        }
    }

    /// This node's advertised identity and addresses.
    public Node node() {
        return new Node(
                config.id(), self.storage(), storageAddress(), raftAddress(), config.zone());
    }

    public NodeId id() {
        return config.id();
    }

    public ReplicaId self() {
        return self;
    }

    public String storageAddress() {
        return config.host() + ":" + rpc.port();
    }

    public String raftAddress() {
        return config.host() + ":" + raftPort;
    }

    public String adminAddress() {
        return config.host() + ":" + admin.port();
    }

    /// The node's replicas, for tests and the console.
    public Replicas replicas() {
        return replicas;
    }

    MeterRegistry meters() {
        return registry;
    }

    /// Transfers all leaderships before a graceful shutdown, to avoid elections. The wait is
    /// bounded; partitions that were not transferred in time hold an election.
    public void handOver() {
        leaving = true;
        try {
            orders.handOverAll().get(HAND_OVER_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.info("node {} is stopping while still a leader: {}", config.id(), e.toString());
        }
    }

    /// Stops serving, closes the lower layers, and releases the directory lock last.
    @Override
    public void close() {
        closing = true;
        parts.close();
    }

    private static void stop(ExecutorService pool) throws InterruptedException {
        pool.shutdown();
        if (!pool.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
            pool.shutdownNow();
        }
    }
}
