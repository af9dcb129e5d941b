package io.kvasir.node.app;

import io.kvasir.model.cluster.DiskPressure;
import io.kvasir.node.app.StorageNode.Hooks;
import io.kvasir.node.assignment.ReplicaPlanner;
import io.kvasir.node.capacity.CapacityMeters;
import io.kvasir.node.feed.IndexFeeder;
import io.kvasir.node.feed.RoutedIndexPartitions;
import io.kvasir.node.proposer.ClusterClock;
import io.kvasir.node.proposer.DiskAdmission;
import io.kvasir.node.proposer.PeerClocks;
import io.kvasir.node.proposer.ProposerClock;
import io.kvasir.node.proposer.ProposerFactory;
import io.kvasir.node.proposer.ProposerMetrics;
import io.kvasir.node.replica.ChangeLogQuota;
import io.kvasir.node.replica.FaultHandler;
import io.kvasir.node.replica.MergeWork;
import io.kvasir.node.replica.ReplicaStorage;
import io.kvasir.node.replica.Replicas;
import io.kvasir.node.replica.Salvager;
import io.kvasir.node.replica.Sweeps;
import io.kvasir.node.scrub.Scrubber;
import io.kvasir.node.service.GrpcLeaderReadIndex;
import io.kvasir.replication.log.BatchingExecutor;
import io.kvasir.replication.ratis.OwnAddress;
import io.kvasir.replication.ratis.RatisConfig;
import io.kvasir.replication.ratis.RatisReplicationServer;
import io.kvasir.replication.ratis.transport.PeerTls;
import io.kvasir.routing.ControlPlaneCalls;
import io.kvasir.routing.RoutingCore;
import io.kvasir.runtime.tls.ServerTls;
import io.kvasir.runtime.tls.TlsMode;
import io.kvasir.runtime.tls.TlsProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;

/// The layer of a node that runs its replicas: the Raft server, proposers, index feeds, sweeps and
/// the executor of assignments.
final class ReplicaHost {
    private static final int CORES = Runtime.getRuntime().availableProcessors();
    private static final int PROPOSER_THREADS = Math.max(2, CORES);
    private static final int FEED_THREADS = 2;

    /// Lookups mostly wait, and a network volume needs many in flight.
    private static final int LOOKUP_THREADS = Math.max(32, 2 * CORES);

    private static final Duration TOKEN_SWEEPS = Duration.ofSeconds(10);
    private static final Duration TTL_SWEEPS = Duration.ofSeconds(1);
    private static final Duration CHANGE_SWEEPS = Duration.ofSeconds(10);
    private static final Duration COUNT_SWEEPS = Duration.ofSeconds(1);
    private static final Duration INDEX_SWEEPS = Duration.ofSeconds(10);
    private static final Duration DAMAGE_SWEEPS = Duration.ofSeconds(1);
    private static final Duration LOAD_SAMPLES = Duration.ofSeconds(1);

    private final NodeRuntime runtime;
    private final NodeThreads threads;
    private final NodeDisk disk;
    private final ClusterView cluster;
    private final HeartbeatLoop heartbeats;
    private final RatisReplicationServer raft;
    private final int raftPort;
    private final RaftMetrics raftMetrics;
    private final BusyTime lookups;
    private final GrpcLeaderReadIndex peers;
    private final CapacityMeters capacity;
    private final Replicas replicas;
    private final IndexFeeder indexes;
    private final ActionExecutor executor;
    private final Salvager salvager;

    /// Starts the Raft server and opens the stored replicas.
    ReplicaHost(
            NodeRuntime runtime,
            NodeDisk disk,
            ClusterView cluster,
            HeartbeatLoop heartbeats,
            FaultHandler faults,
            Hooks hooks)
            throws IOException {
        this.runtime = runtime;
        this.threads = runtime.threads();
        this.disk = disk;
        this.cluster = cluster;
        this.heartbeats = heartbeats;
        raftMetrics = new RaftMetrics(runtime.registry());
        // These threads must outlive the logs, which use them to fail writes at shutdown.
        ExecutorService proposers = threads.pool("proposer-", PROPOSER_THREADS);
        raft = runtime.own(startRaft(faults));
        raftPort = raft.port();
        runtime.directory().remember(DataDirectory.RAFT_PORT, raftPort);
        lookups = new BusyTime(threads.elastic("store-lookup-", LOOKUP_THREADS), System::nanoTime);
        peers = cluster.newPeerClient();
        capacity = new CapacityMeters(runtime.registry(), System::nanoTime, heartbeats::reportSoon);
        var storage =
                new ReplicaStorage(
                        runtime.self(),
                        disk.store(),
                        raft,
                        cluster.newSnapshotSource(),
                        faults,
                        hooks.moveSteps());
        replicas =
                new Replicas(
                        storage,
                        newProposerFactory(proposers),
                        peers,
                        threads.pool("split-", 1),
                        threads.pool("expiry-", 1),
                        hooks.splitSteps());
        indexes = newIndexFeeder(hooks.indexLag());
        executor = newExecutor(hooks);
        disk.startReclaiming(replicas);
        salvager = disk.newSalvager(replicas);
        watchDisk();
        replicas.openStored();
    }

    /// The first exchange of ages precedes the replicas' first votes.
    private void watchDisk() {
        runtime.inspection()
                .addCheck(check ->
                        check.setReverted(
                                        raft.ages().isReverted()
                                                || runtime.directory().wasReverted())
                                .addAllForks(salvager.forks()));
        if (cluster.hasControlPlane()) {
            var calls =
                    new ControlPlaneCalls(
                            runtime.config().controlPlanes(), runtime.tls().credentials());
            Witnesses witnesses =
                    runtime.own(new Witnesses(raft.ages(), calls, cluster.membership()::level));
            if (!raft.stored().isEmpty()) {
                witnesses.tick();
            }
            threads.every(threads.loop("witness-"), Witnesses.TICK, witnesses::tick);
        }
    }

    /// Completes once the disk is known to have gone back in time, and the replicas have stopped.
    CompletableFuture<Void> reverted() {
        return raft.reverted();
    }

    private RatisReplicationServer startRaft(FaultHandler faults) throws IOException {
        NodeConfig config = runtime.config();
        Path logs = runtime.directory().raft();
        int port = runtime.port(DataDirectory.RAFT_PORT, config.raftPort());
        new OwnAddress(config.host() + ":" + port, config.bind(), port)
                .requireKnown(logs, runtime.self());
        boolean leases = runtime.timing().leaderLeases();
        RatisConfig settings =
                RatisConfig.of(runtime.self(), config.bind(), port, logs)
                        .withTls(raftTls(runtime.tls()))
                        .withDisk(disk.monitor())
                        .withEntryAgeMax(Optional.of(config.timing().erasePeriod()))
                        .withLeases(() -> leases)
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
                                tls.betweenServers() == TlsProvider.BORINGSSL,
                                tls.mode().dialsTls(),
                                tls.mode() == TlsMode.REQUIRE,
                                tls.raft()::addPlain,
                                tls.raft()::rejected,
                                tls::track,
                                tls.members()
                                        .map(book ->
                                                new PeerTls.Routes(
                                                        book::resolve,
                                                        book::watch,
                                                        book::trackDialed))));
    }

    private ProposerFactory newProposerFactory(ExecutorService pool) {
        ClusterClock clock = cluster.clock();
        PeerClocks peerClocks = cluster.startPeerClocks(peers);
        return new ProposerFactory(
                new BatchingExecutor(pool),
                lookups,
                new ProposerClock(
                        System::nanoTime,
                        clock::millis,
                        clock::ttlSeconds,
                        () -> peerClocks.mayAssignVersions() && heartbeats.hasReported()),
                new ProposerMetrics(runtime.registry()),
                cluster.membership()::level,
                new DiskAdmission(runtime.config().id().value(), disk.monitor(), this::tableName));
    }

    private IndexFeeder newIndexFeeder(Duration lag) {
        var partitions =
                new RoutedIndexPartitions(
                        runtime.config().controlPlanes(),
                        () ->
                                RoutingCore.ownNetwork(
                                        "kvasir-feed-timer", runtime.tls().credentials()));
        return new IndexFeeder(
                replicas,
                runtime.own(partitions),
                threads.pool("feed-", FEED_THREADS),
                System::nanoTime,
                disk::indexBacklogBytesMax,
                lag);
    }

    private ActionExecutor newExecutor(Hooks hooks) {
        // The next leader resumes an interrupted merge.
        Executor merging = threads.interruptible("merge-");
        return new ActionExecutor(
                new ReplicaPlanner(runtime.self(), hooks.forgotten()),
                new LeadershipTransfers(
                        runtime.self(),
                        replicas,
                        disk.monitor(),
                        hooks.moveSteps(),
                        heartbeats::reportSoon),
                replicas,
                cluster.assignments(),
                threads.pool("order-", 1),
                hooks.moveSteps(),
                new MergeWork(
                        cluster.newSnapshotSource(),
                        hooks.mergeSteps(),
                        runtime.registry(),
                        new SecureRandom()),
                merging,
                heartbeats::reportSoon);
    }

    Scrubber newScrubber() {
        return new Scrubber(
                runtime.self(),
                replicas,
                threads.pool("scrub-", 1),
                cluster.clock()::millis,
                runtime.config().timing().scrubPeriod(),
                Scrubber.SLICE_BYTES);
    }

    /// Starts the periodic maintenance of the replicas, and exports their metrics.
    void startSweeps(DelayProbes probes) {
        Sweeps sweeps = replicas.sweeps();
        ScheduledExecutorService tokens = threads.loop("token-sweep-");
        threads.every(tokens, TOKEN_SWEEPS, sweeps::sweepTokens);
        threads.every(tokens, TOKEN_SWEEPS, sweeps::sweepRetention);
        ChangeLogQuota quota =
                new ChangeLogQuota(
                        replicas.all(),
                        disk::changeLogBytesMax,
                        () -> disk.monitor().pressure().isAtLeast(DiskPressure.FULL),
                        peers::trim);
        new NodeMetrics(runtime.registry(), replicas).bind(indexes, cluster.clock(), probes, quota);
        ScheduledExecutorService changes = threads.loop("change-sweep-");
        threads.every(changes, CHANGE_SWEEPS, quota::sweep);
        threads.every(changes, CHANGE_SWEEPS, sweeps::sweepChanges);
        ScheduledExecutorService samples = threads.loop("load-");
        threads.every(samples, LOAD_SAMPLES, () -> sweeps.sampleLoad(System.nanoTime()));
        threads.every(samples, INDEX_SWEEPS, indexes::sweep);
        threads.every(samples, TTL_SWEEPS, sweeps::sweepExpired);
        threads.every(threads.loop("count-"), COUNT_SWEEPS, sweeps::sweepCounts);
        threads.every(samples, DAMAGE_SWEEPS, replicas::quarantineDamaged);
        threads.every(threads.loop("salvage-"), DAMAGE_SWEEPS, salvager::sweep);
        // Registered after the loops, so that it closes first, which makes paced tasks give up.
        // Stopping the loops would otherwise wait for a slow scan.
        runtime.own(replicas.pacer());
    }

    /// Carries out one round of assignments. None applies to a storage id that is about to end.
    void reconcile() {
        if (raft.ages().isReverted()) {
            return;
        }
        executor.round(System.nanoTime());
        if (replicas.stopped().isEmpty()) {
            runtime.directory().forgetRevert();
        }
    }

    /// Transfers all leaderships, and waits for a bounded time.
    void handOver() {
        new GracefulStop(runtime.config().id(), replicas, peers).await(executor.handOverAll());
    }

    /// @return empty if the name is not known yet
    String tableName(int keyspace) {
        return capacity.of(keyspace).table();
    }

    String raftAddress() {
        return runtime.config().host() + ":" + raftPort;
    }

    RaftMetrics raftMetrics() {
        return raftMetrics;
    }

    BusyTime lookups() {
        return lookups;
    }

    GrpcLeaderReadIndex peers() {
        return peers;
    }

    CapacityMeters capacity() {
        return capacity;
    }

    Replicas replicas() {
        return replicas;
    }

    IndexFeeder indexes() {
        return indexes;
    }

    Salvager salvager() {
        return salvager;
    }
}
