package io.kvasir.node.app;

import io.kvasir.model.cluster.DiskPressure;
import io.kvasir.model.cluster.DiskReserve;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.assignment.ReplicaPlanner;
import io.kvasir.node.capacity.CapacityMeters;
import io.kvasir.node.feed.IndexFeeder;
import io.kvasir.node.feed.RoutedIndexPartitions;
import io.kvasir.node.pacing.BackgroundPacer.Priority;
import io.kvasir.node.proposer.ClusterClock;
import io.kvasir.node.proposer.DiskAdmission;
import io.kvasir.node.proposer.ProposerClock;
import io.kvasir.node.proposer.ProposerMetrics;
import io.kvasir.node.replica.ChangeLogQuota;
import io.kvasir.node.replica.FaultHandler;
import io.kvasir.node.replica.MergeSteps;
import io.kvasir.node.replica.MergeWork;
import io.kvasir.node.replica.MoveSteps;
import io.kvasir.node.replica.Replicas;
import io.kvasir.node.replica.Salvager;
import io.kvasir.node.replica.SplitSteps;
import io.kvasir.node.scrub.Scrubber;
import io.kvasir.node.service.DiskReads;
import io.kvasir.node.service.GrpcLeaderReadIndex;
import io.kvasir.node.service.GrpcSnapshotSource;
import io.kvasir.node.service.RequestMetrics;
import io.kvasir.node.service.SlowRequestWatch;
import io.kvasir.node.service.StorageService;
import io.kvasir.node.service.TransferService;
import io.kvasir.node.store.Compactor;
import io.kvasir.node.store.NodeStore;
import io.kvasir.node.store.cache.CachedNodeStore;
import io.kvasir.node.store.cache.ItemCache;
import io.kvasir.node.store.rocksdb.Reclaimer;
import io.kvasir.node.store.rocksdb.RocksMetrics;
import io.kvasir.node.store.rocksdb.RocksNodeStore;
import io.kvasir.proto.internal.v1.HeartbeatResponse;
import io.kvasir.proto.internal.v1.NodeDelays;
import io.kvasir.proto.tls.Role;
import io.kvasir.replication.log.BatchingExecutor;
import io.kvasir.replication.ratis.OwnAddress;
import io.kvasir.replication.ratis.RatisConfig;
import io.kvasir.replication.ratis.RatisReplicationServer;
import io.kvasir.replication.ratis.storage.SegmentSalvage;
import io.kvasir.replication.ratis.transport.PeerTls;
import io.kvasir.routing.RoutingCore;
import io.kvasir.runtime.diagnostics.InspectionService;
import io.kvasir.runtime.diagnostics.SlowRequests;
import io.kvasir.runtime.http.DiskSpace;
import io.kvasir.runtime.http.Metrics;
import io.kvasir.runtime.http.ServerHost;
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
import io.soabase.recordbuilder.core.RecordBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A running storage node. This class creates and connects its components, and closes them in
/// reverse order.
public final class StorageNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StorageNode.class);
    private static final String STORAGE_PORT = "storage-port";
    private static final int CORES = Runtime.getRuntime().availableProcessors();
    private static final int PROPOSER_THREADS = Math.max(2, CORES);
    private static final int PAGE_THREADS = Math.max(4, 2 * CORES);

    /// Lookups mostly wait, and a network volume needs many in flight.
    private static final int LOOKUP_THREADS = Math.max(32, 2 * CORES);

    private static final Duration TOKEN_SWEEPS = Duration.ofSeconds(10);
    private static final Duration TTL_SWEEPS = Duration.ofSeconds(1);
    private static final Duration CHANGE_SWEEPS = Duration.ofSeconds(10);
    private static final Duration COUNT_SWEEPS = Duration.ofSeconds(1);
    private static final Duration INDEX_SWEEPS = Duration.ofSeconds(10);
    private static final int FEED_THREADS = 2;

    /// Change logs may use a tenth of the disk.
    private static final int CHANGE_LOG_PART = 10;

    private static final Duration DAMAGE_SWEEPS = Duration.ofSeconds(1);
    private static final Duration LOAD_SAMPLES = Duration.ofSeconds(1);

    private final NodeConfig config;
    private final FaultHandler faults;
    private final Closing parts = new Closing();
    private final NodeThreads threads = new NodeThreads(parts, this::loopFailed);
    private final HeartbeatLoop heartbeats = new HeartbeatLoop(threads);
    private final DelayProbes probes = new DelayProbes(System::nanoTime);
    private final PrometheusMeterRegistry registry;
    private final ServerTls tls;
    private final InspectionService inspection;
    private final Optional<HeldByCluster> held;
    private final ReplicaId self;
    private final RaftMetrics raftMetrics;
    private final SlowRequests slowRequests;
    private final DiskSpace disk;
    private final DiskMonitor diskMonitor;
    private final Replicas replicas;
    private final Salvager salvager;
    private final GrpcLeaderReadIndex leaders;
    private final IndexFeeder indexes;
    private final Assignments assignments;
    private final ClusterClock clusterClock;
    private final ClusterMembership membership;
    private final CapacityMeters capacity;
    private final ActionExecutor executor;
    private final TransferService transfers;
    private final RpcServer rpc;
    private final ServerHost.HttpPort admin;
    private final int raftPort;
    private final HeartbeatExchange exchange;
    private volatile boolean closing;
    private volatile boolean leaving;

    /// Starts a node. It serves its replicas when this returns.
    ///
    /// @throws IllegalStateException if the data directory is in use or belongs to another node
    /// @throws UncheckedIOException if a port cannot be bound or the directory cannot be used
    public static StorageNode start(NodeConfig config) {
        return start(config, ProcessEnd::inDoubt);
    }

    /// Starts a node in a process that it shares with other servers.
    public static StorageNode start(NodeConfig config, ServerHost host) {
        CarrierWatchdog.start();
        return new StorageNode(
                config, ProcessEnd::inDoubt, Hooks.NONE, new DiskSpace(config.data()), host);
    }

    /// Starts a node that reports storage failures and bugs to `faults`.
    public static StorageNode start(NodeConfig config, FaultHandler faults) {
        return start(config, faults, Hooks.NONE);
    }

    /// Starts a node with test hooks.
    public static StorageNode start(NodeConfig config, FaultHandler faults, Hooks hooks) {
        return start(config, faults, hooks, new DiskSpace(config.data()));
    }

    static StorageNode start(NodeConfig config, FaultHandler faults, Hooks hooks, DiskSpace disk) {
        CarrierWatchdog.start();
        return new StorageNode(config, faults, hooks, disk, ServerHost.SEPARATE);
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
    @RecordBuilder
    public record Hooks(
            SplitSteps splitSteps,
            MergeSteps mergeSteps,
            MoveSteps moveSteps,
            boolean losesMemory,
            Duration forgotten,
            InstantSource wallClock,
            Duration indexLag)
            implements StorageNodeHooksBuilder.With {
        public static final Hooks NONE =
                new Hooks(
                        SplitSteps.NONE,
                        MergeSteps.NONE,
                        MoveSteps.NONE,
                        false,
                        ReplicaPlanner.FORGOTTEN,
                        InstantSource.system(),
                        Duration.ZERO);
    }

    private StorageNode(
            NodeConfig config, FaultHandler faults, Hooks hooks, DiskSpace disk, ServerHost host) {
        this.disk = disk;
        this.config = config;
        this.faults = faults;
        slowRequests = new SlowRequests(id().value(), config.timing().slowRequest());
        try {
            DataDirectory directory =
                    parts.add(DataDirectory.open(config.data(), config.id(), new SecureRandom()));
            self = new ReplicaId(config.id(), directory.storageId());
            registry = Metrics.registry("node", config.id().value());
            tls = parts.add(tls(host));
            inspection = inspection();
            held = fetchSettings();
            raftMetrics = new RaftMetrics(registry);
            diskMonitor = new DiskMonitor(disk, config.data(), probes);
            RocksNodeStore rocks =
                    parts.add(RocksNodeStore.open(directory.store(), memory(config, hooks), disk));
            assignments = new Assignments(directory, System::nanoTime);
            clusterClock = clusterClock(config, assignments, hooks.wallClock());
            membership = new ClusterMembership(directory);
            // These threads must outlive logs and proposers, which use them to fail writes at
            // shutdown.
            NetworkThreads network = parts.add(NetworkThreads.start());
            ExecutorService proposers = threads.pool("proposer-", PROPOSER_THREADS);
            RatisReplicationServer raft = parts.add(raft(directory));
            raftPort = raft.port();
            directory.remember(DataDirectory.RAFT_PORT, raftPort);
            BusyTime lookups =
                    new BusyTime(
                            threads.elastic("store-lookup-", LOOKUP_THREADS), System::nanoTime);
            leaders =
                    parts.add(
                            new GrpcLeaderReadIndex(
                                    this::addressOf, membership.cluster(), tls.credentials()));
            replicas = replicas(cached(rocks), raft, proposers, lookups, hooks);
            indexes = indexFeeder(config, hooks);
            capacity = new CapacityMeters(registry, System::nanoTime, heartbeats::reportSoon);
            executor = executor(hooks);
            guardDisk(rocks);
            salvager = new Salvager(replicas, rocks::salvage, new SegmentSalvage(directory.raft()));
            replicas.openStored();
            transfers = parts.add(transfers(hooks));
            rpc = rpc(directory, network, lookups);
            directory.remember(STORAGE_PORT, rpc.port());
            admin = parts.add(admin(host));
            inspection.listensOn(config.host(), rpc.port(), admin.port());
            exchange = exchange(new Utilization(lookups::sample, System::nanoTime));
            heartbeats.start(config.timing().heartbeat(), reporter(hooks), this::reconcile);
            heartbeats.awaitFirstReport();
            startLoops(directory);
            serve();
        } catch (RuntimeException | IOException e) {
            parts.close();
            throw e instanceof RuntimeException failure
                    ? failure
                    : new UncheckedIOException((IOException) e);
        }
    }

    private Optional<HeldByCluster> fetchSettings() {
        return config.overridable().map(own -> HeldByCluster.open(own, tls, parts));
    }

    /// The timing with the cluster's settings.
    private NodeConfig.Timing timing() {
        return held.map(cluster -> cluster.settings().current()).orElse(config).timing();
    }

    private void apply(NodeConfig changed, Scrubber scrubber) {
        scrubber.setPeriod(changed.timing().scrubPeriod());
        slowRequests.setThreshold(changed.timing().slowRequest());
        transfers.setRate(changed.copyBytesPerSecond());
    }

    private InspectionService inspection() {
        InspectionService own = new InspectionService("node", config.id().value(), registry);
        own.addCheck(tls::check);
        return own.share("staleness-max", config.timing().stalenessMax())
                .share("leader-leases", config.timing().leaderLeases())
                .share("scrub-period", config.timing().scrubPeriod());
    }

    private void guardDisk(RocksNodeStore rocks) {
        rocks.paceCompactions(() -> replicas.pacer().share(Priority.COMPACTION));
        replicas.admitBy(
                new DiskAdmission(id().value(), diskMonitor, id -> capacity.of(id).table()));
        disk.bind(registry);
        diskMonitor.bind(registry);
        diskMonitor.start(threads, parts, new Reclaimer(rocks));
        Reclaimer strays = new Reclaimer(rocks);
        Compactor compactor =
                (partition, range) -> diskMonitor.mayFlush() && strays.compact(partition, range);
        threads.every(
                threads.loop("stray-sweep-"), CHANGE_SWEEPS, () -> replicas.sweepStrays(compactor));
        // Closed before its loop, which would wait for a compaction.
        parts.add(strays);
    }

    private void serve() {
        rpc.setServing(true);
        LOG.info(
                "node {} serves on {}, raft on {}, operators on {}:{}",
                self,
                storageAddress(),
                raftAddress(),
                config.host(),
                admin.port());
    }

    private HeartbeatExchange exchange(Utilization diskLoad) {
        Scrubber scrubber =
                new Scrubber(
                        self,
                        replicas,
                        threads.pool("scrub-", 1),
                        clusterClock::millis,
                        config.timing().scrubPeriod(),
                        Scrubber.SLICE_BYTES);
        held.ifPresent(cluster -> cluster.follow(inspection, changed -> apply(changed, scrubber)));
        return new HeartbeatExchange(
                node(),
                replicas,
                indexes,
                scrubber,
                capacity,
                clusterClock,
                membership,
                assignments,
                report -> {
                    report.setServer(inspection.server())
                            .setSelfCheck(inspection.selfCheck())
                            .setTls(tls.status())
                            .setDiskBytes(disk.totalBytes())
                            .setDiskFreeBytes(disk.freeBytes())
                            .setDiskLoad(diskLoad.recent().orElse(0))
                            .setDelays(delays())
                            .addAllDamaged(salvager.reports())
                            .addAllSlowRequests(slowRequests.recent());
                    Utilization.CPU.recent().ifPresent(report::setCpuLoad);
                });
    }

    private NodeDelays delays() {
        return probes.report()
                .setRequestMicros(replicas.pacer().meanLatencyNanos() / 1000)
                .setCopying(
                        transfers.isSending()
                                || replicas.all().stream().anyMatch(each -> each.copiedBytes() > 0))
                .setStopping(leaving)
                .setAvoided(assignments.advice().avoided().contains(id()))
                .build();
    }

    private void startProbes(Path syncFile) {
        threads.every(threads.loop("pause-probe-"), DelayProbes.TICK, probes::tick);
        var second =
                parts.add(
                        new GrpcLeaderReadIndex(
                                this::addressOf, membership.cluster(), tls.credentials()));
        Runnable ping =
                () ->
                        probes.ping(
                                assignments.peers(id(), DelayProbes.PEERS_MAX),
                                leaders::ping,
                                second::ping);
        ScheduledExecutorService pinging = threads.loop("ping-");
        var fast = new OnDemandLoop(pinging, DelayProbes.FAST_PING_PAUSE, threads.guarded(ping));
        threads.every(
                pinging,
                DelayProbes.PING_PAUSE,
                () -> {
                    ping.run();
                    fast.runIf(probes.suspectsLoss());
                });
        threads.every(
                threads.loop("sync-probe-"), DelayProbes.SYNC_PAUSE, () -> probes.sync(syncFile));
    }

    /// A node without a control plane sends no reports, and gets its assignments through [#assign].
    private Runnable reporter(Hooks hooks) {
        if (config.controlPlanes().isEmpty()) {
            return () -> {};
        }
        ControlPlaneLink link =
                parts.add(
                        new ControlPlaneLink(
                                config.controlPlanes(),
                                hooks.wallClock(),
                                RoutingCore.ownNetwork("control-plane-timer", tls.credentials())));
        Duration pause = config.timing().heartbeat();
        threads.every(
                threads.loop("interim-heartbeat-"),
                pause,
                () -> exchange.reportIfOverdue(link, pause.plusSeconds(1), this::delays));
        return () -> exchange.reportTo(link);
    }

    private void reconcile() {
        executor.round(System.nanoTime());
    }

    private NodeStore cached(RocksNodeStore rocks) {
        RocksMetrics.bind(registry, rocks);
        ItemCache items = new ItemCache(config.memory().itemCacheBytes());
        NodeMetrics.bind(registry, items);
        return new CachedNodeStore(rocks, items);
    }

    private ServerTls tls(ServerHost host) {
        ServerTls started =
                ServerTls.start(
                        config.tls(), Role.MEMBER, config.bind(), registry, host.memberTls());
        started.keepNames(List.of(config.host()));
        return started;
    }

    private ServerHost.HttpPort admin(ServerHost host) throws IOException {
        CatchUpProbe catchUp =
                new CatchUpProbe(
                        replicas, this::notReady, this::underReplicated, assignments::gone);
        return host.serve(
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
        return heartbeats.hasReported()
                ? Optional.empty()
                : Optional.of("waiting for the cluster time");
    }

    private OptionalInt underReplicated() {
        return config.controlPlanes().isEmpty() ? OptionalInt.of(0) : assignments.underReplicated();
    }

    private ActionExecutor executor(Hooks hooks) {
        // The next leader resumes an interrupted merge.
        Executor merging = threads.interruptible("merge-");
        return new ActionExecutor(
                new ReplicaPlanner(self, hooks.forgotten()),
                new LeadershipTransfers(
                        self, replicas, diskMonitor, hooks.moveSteps(), heartbeats::reportSoon),
                replicas,
                assignments,
                threads.pool("order-", 1),
                hooks.moveSteps(),
                new MergeWork(
                        new GrpcSnapshotSource(
                                this::addressOf, membership.cluster(), tls.credentials()),
                        hooks.mergeSteps(),
                        registry,
                        new SecureRandom()),
                merging,
                heartbeats::reportSoon);
    }

    private IndexFeeder indexFeeder(NodeConfig config, Hooks hooks) {
        return new IndexFeeder(
                replicas,
                parts.add(
                        new RoutedIndexPartitions(
                                config.controlPlanes(),
                                () ->
                                        RoutingCore.ownNetwork(
                                                "kvasir-feed-timer", tls.credentials()))),
                threads.pool("feed-", FEED_THREADS),
                System::nanoTime,
                () -> disk.totalBytes() / CHANGE_LOG_PART,
                hooks.indexLag());
    }

    private Replicas replicas(
            NodeStore store,
            RatisReplicationServer raft,
            ExecutorService proposers,
            Executor lookups,
            Hooks hooks) {
        return new Replicas(
                self,
                store,
                raft,
                new GrpcSnapshotSource(this::addressOf, membership.cluster(), tls.credentials()),
                leaders,
                faults,
                new BatchingExecutor(proposers),
                lookups,
                new ProposerClock(
                        System::nanoTime,
                        clusterClock::millis,
                        clusterClock::ttlSeconds,
                        heartbeats::hasReported),
                new ProposerMetrics(registry),
                membership::level,
                threads.pool("split-", 1),
                threads.pool("expiry-", 1),
                hooks.splitSteps(),
                hooks.moveSteps());
    }

    private Optional<String> addressOf(NodeId node) {
        return assignments.node(node).map(Node::storageAddress);
    }

    private TransferService transfers(Hooks hooks) {
        return new TransferService(
                replicas, membership.cluster(), config.copyBytesPerSecond(), hooks.mergeSteps());
    }

    private RpcServer rpc(DataDirectory directory, NetworkThreads network, Executor lookups) {
        DiskReads reads = new DiskReads(lookups, threads.elastic("store-read-", PAGE_THREADS));
        StorageService storage =
                new StorageService(
                        replicas,
                        membership.cluster(),
                        reads,
                        threads.elastic("write-decode-", CORES),
                        timing().stalenessMax(),
                        config.timing().electionMin(),
                        new RequestMetrics(registry),
                        new SlowRequestWatch(
                                slowRequests,
                                id -> capacity.of(id).table(),
                                raftMetrics::syncNanos),
                        capacity,
                        MemoryLimit.ofHeap(RpcServer.MESSAGE_BYTES_MAX),
                        indexes,
                        System::nanoTime,
                        network::here,
                        () -> network.later().orElseThrow());
        var tracing = Tracing.start(config.tracing(), "node", config.id().value()).map(parts::add);
        RpcServer server =
                RpcServer.start(
                        network,
                        config.bind(),
                        port(directory, STORAGE_PORT, config.storagePort()),
                        List.of(storage, transfers, inspection),
                        List.copyOf(GrpcTracing.of(tracing)),
                        StorageService.NEVER_BLOCKING,
                        Duration.ZERO,
                        tls.grpc());
        parts.add(server);
        parts.add(storage::closePipelines);
        return server;
    }

    private static RocksNodeStore.Config memory(NodeConfig config, Hooks hooks) {
        return new RocksNodeStore.Config(
                config.memory().blockCacheBytes(),
                config.memory().writeBufferBytes(),
                !hooks.losesMemory());
    }

    private RatisReplicationServer raft(DataDirectory directory) throws IOException {
        int port = port(directory, DataDirectory.RAFT_PORT, config.raftPort());
        new OwnAddress(config.host() + ":" + port, config.bind(), port)
                .requireKnown(directory.raft(), self);
        boolean leases = timing().leaderLeases();
        RatisConfig settings =
                RatisConfig.of(self, config.bind(), port, directory.raft())
                        .withTls(raftTls(tls))
                        .withDisk(diskMonitor)
                        .withLeases(() -> leases && membership.level().has(Level.LEADER_LEASES))
                        .withEntryBytesMax(RatisConfig.LARGE_ENTRY_BYTES_MAX)
                        .withElectionTimeouts(
                                config.timing().electionMin(), config.timing().electionMax());
        return new RatisReplicationServer(settings, faults::fail, raftMetrics);
    }

    private static Optional<PeerTls> raftTls(ServerTls tls) {
        return tls.material()
                .map(material ->
                        new PeerTls(
                                material.keyManager(),
                                tls.memberTrust(),
                                tls.mode().dialsTls(),
                                tls.mode() == TlsMode.REQUIRE,
                                tls.raft()::addPlain,
                                tls.raft()::rejected,
                                tls::track));
    }

    /// Reuses an automatically chosen port, because peers know the node by its ports.
    private static int port(DataDirectory directory, String name, int configured) {
        return configured == 0 ? directory.remembered(name).orElse(0) : configured;
    }

    private void startLoops(DataDirectory directory) {
        startProbes(directory.syncProbe());
        ScheduledExecutorService sweeps = threads.loop("token-sweep-");
        threads.every(sweeps, TOKEN_SWEEPS, replicas::sweepTokens);
        threads.every(sweeps, TOKEN_SWEEPS, replicas::sweepRetention);
        ChangeLogQuota quota =
                new ChangeLogQuota(
                        replicas.all(),
                        this::changeLogBytesMax,
                        () -> diskMonitor.pressure() != DiskPressure.NONE,
                        leaders::trim);
        new NodeMetrics(registry, replicas).bind(indexes, clusterClock, probes, quota);
        ScheduledExecutorService changes = threads.loop("change-sweep-");
        threads.every(changes, CHANGE_SWEEPS, quota::sweep);
        threads.every(changes, CHANGE_SWEEPS, replicas::sweepChanges);
        ScheduledExecutorService samples = threads.loop("load-");
        threads.every(samples, LOAD_SAMPLES, () -> replicas.sampleLoad(System.nanoTime()));
        threads.every(samples, INDEX_SWEEPS, indexes::sweep);
        threads.every(samples, TTL_SWEEPS, replicas::sweepExpired);
        threads.every(threads.loop("count-"), COUNT_SWEEPS, replicas::sweepCounts);
        threads.every(samples, DAMAGE_SWEEPS, replicas::quarantineDamaged);
        threads.every(threads.loop("salvage-"), DAMAGE_SWEEPS, salvager::sweep);
        // Closed before the loops, which would wait for a slow scan.
        parts.add(replicas.pacer());
    }

    private long changeLogBytesMax(long changeBytes) {
        long free = disk.freeBytes() - DiskReserve.of(disk.totalBytes()).resumeBytes();
        return config.changeLogBytesMax() > 0
                ? config.changeLogBytesMax()
                : ChangeLogQuota.defaultLimit(disk.totalBytes(), free, changeBytes);
    }

    private void loopFailed(Throwable cause) {
        if (!closing) {
            faults.fail("a background loop of node " + config.id() + " cannot continue", cause);
        }
    }

    /// Accepts assignments in the form of a heartbeat response.
    public void assign(HeartbeatResponse response) {
        exchange.accept(response, System.nanoTime());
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
        heartbeats.reportSoon();
        new GracefulStop(id(), replicas, leaders).await(executor.handOverAll());
    }

    /// Stops serving, closes the lower layers, and releases the directory lock last.
    @Override
    public void close() {
        closing = true;
        parts.close();
    }
}
