package io.kvasir.chaos.simulation.cluster;

import io.grpc.ServerMethodDefinition;
import io.grpc.stub.StreamObserver;
import io.kvasir.model.Safeguard;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.capacity.CapacityMeters;
import io.kvasir.node.feed.IndexBarriers;
import io.kvasir.node.proposer.DiskAdmission;
import io.kvasir.node.proposer.ProposerClock;
import io.kvasir.node.proposer.ProposerFactory;
import io.kvasir.node.proposer.ProposerMetrics;
import io.kvasir.node.replica.FaultHandler;
import io.kvasir.node.replica.MoveSteps;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.ReplicaExport;
import io.kvasir.node.replica.ReplicaStorage;
import io.kvasir.node.replica.Replicas;
import io.kvasir.node.replica.SnapshotSource;
import io.kvasir.node.replica.SplitSteps;
import io.kvasir.node.replica.Sweeps;
import io.kvasir.node.service.ClusterIdCheck;
import io.kvasir.node.service.DiskReads;
import io.kvasir.node.service.RequestMetrics;
import io.kvasir.node.service.SlowRequestWatch;
import io.kvasir.node.service.StorageService;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.StoreReader;
import io.kvasir.proto.internal.v1.ReplicaChunk;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReadIndexResult;
import io.kvasir.replication.ReplicatedLog.MembershipResult;
import io.kvasir.runtime.limit.MemoryLimit;
import io.kvasir.testkit.simulation.ClusterOptions;
import io.kvasir.testkit.simulation.SimulatedCluster;
import io.kvasir.testkit.simulation.SimulatedServer;
import io.kvasir.testkit.simulation.Simulation;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/// A set of simulated nodes that all replicate every partition.
public final class SimulatedNodes {
    /// A log that rejects and duplicates appends, loses track of their outcome, and is truncated
    /// early.
    public static final ClusterOptions ROUGH =
            ClusterOptions.DEFAULT
                    .withAppendShares(0.02, 0.02, 0.02)
                    .withFlushes(Duration.ofMillis(300), 5)
                    .withReadIndexConfirmed(!Safeguard.READ_FENCE.isOff())
                    .withLogSynced(!Safeguard.LOG_SYNC.isOff());

    public static final PartitionId PARTITION = new PartitionId(7);
    public static final Duration SOON = Duration.ofSeconds(60);
    private static final GroupId GROUP = new GroupId(PARTITION.value());
    private static final Epoch EPOCH = new Epoch(1);
    private static final Duration TURN_DELAY_MAX = Duration.ofNanos(500_000);

    /// The parent keeps running during this delay, so the child's replicas are created from
    /// different states of it.
    private static final Duration SPLIT_DELAY_MAX = Duration.ofMillis(300);

    private static final Duration FLUSH_DELAY = Duration.ofMillis(5);
    private static final Duration EVENTUAL_BOUND = Duration.ofMillis(500);
    private static final Duration ADD_MEMBER_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration ADD_MEMBER_INTERVAL = Duration.ofMillis(200);
    private static final Duration BARRIER_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration MESSAGE_DELAY = Duration.ofMillis(3);

    public final Simulation simulation;
    public final SimulatedCluster cluster;
    public final SimulatedNetwork network;
    public final List<String> names;

    /// Fatal errors of nodes; each is a bug.
    public final List<String> errors = new ArrayList<>();

    private final BiFunction<SimulatedNodes, SimulatedHost, Agent> agents;
    private final RandomGenerator random;
    private final TreeMap<String, MemoryDisk> disks = new TreeMap<>();
    private final TreeMap<String, Replicas> replicas = new TreeMap<>();
    private final TreeMap<String, StorageService> services = new TreeMap<>();
    private final TreeMap<String, IndexBarriers> barriers = new TreeMap<>();
    private final MemoryDisk.Delay flushes;
    private Level level = Level.OF_BUILD;
    private BiConsumer<StoreReader, List<Mutation>> writeObserver = (_, _) -> {};
    private Consumer<KeyRange> scanObserver = _ -> {};
    private Front front = (_, service) -> service.bindService().getMethods();
    private LongSupplier diskDelayNanos = () -> 0;
    private int copies;
    private boolean isAddingMember;

    /// What a running node knows of the cluster.
    interface Agent {
        ProposerClock clock();

        Level level();

        default ClusterIdCheck cluster() {
            return new ClusterIdCheck(Optional.empty());
        }

        /// Called before the node opens its stored replicas.
        default void start(Replicas replicas, CapacityMeters capacity) {}
    }

    /// The agent of a node that a scenario directs.
    private record Scripted(SimulatedNodes nodes, ProposerClock clock) implements Agent {
        @Override
        public Level level() {
            return nodes.level;
        }
    }

    /// The methods through which a node's service is reached.
    public interface Front {
        Collection<ServerMethodDefinition<?, ?>> of(String node, StorageService service);
    }

    /// Three nodes for one partition that does not split.
    public SimulatedNodes(Simulation simulation, ClusterOptions options) {
        this(simulation, options, false, _ -> correctClock(simulation), "a", "b", "c");
    }

    /// Three nodes with a rough log, whose partitions may split.
    public SimulatedNodes(Simulation simulation) {
        this(simulation, _ -> correctClock(simulation));
    }

    public SimulatedNodes(Simulation simulation, Function<String, ProposerClock> clocks) {
        this(simulation, ROUGH, true, clocks, "a", "b", "c");
    }

    /// @param flushesAtOnce set if partitions split, because creating a child blocks on the disk
    /// @param clocks supplies each node's clock
    public SimulatedNodes(
            Simulation simulation,
            ClusterOptions options,
            boolean flushesAtOnce,
            Function<String, ProposerClock> clocks,
            String... names) {
        this(
                simulation,
                options,
                flushesAtOnce,
                (nodes, host) -> new Scripted(nodes, clocks.apply(host.name)),
                List.of(names));
        List<Member> members = members();
        for (String name : names) {
            run(cluster.server(name)).found(PARTITION, EPOCH, KeyRange.ALL, members, false);
        }
    }

    /// Nodes with empty disks, none of which runs yet.
    static SimulatedNodes empty(
            Simulation simulation, BiFunction<SimulatedNodes, SimulatedHost, Agent> agents) {
        SimulatedNodes nodes =
                new SimulatedNodes(simulation, ROUGH, true, agents, List.of("a", "b", "c"));
        nodes.names.forEach(nodes.cluster::crash);
        return nodes;
    }

    private SimulatedNodes(
            Simulation simulation,
            ClusterOptions options,
            boolean flushesAtOnce,
            BiFunction<SimulatedNodes, SimulatedHost, Agent> agents,
            List<String> names) {
        this.simulation = simulation;
        this.agents = agents;
        flushes =
                flushesAtOnce ? Runnable::run : action -> simulation.schedule(FLUSH_DELAY, action);
        cluster = new SimulatedCluster(simulation, options);
        random = simulation.random("nodes");
        network = new SimulatedNetwork(cluster, names.toString());
        this.names = names;
        for (String name : names) {
            cluster.start(name);
            disks.put(name, newDisk());
        }
    }

    /// A clock under which nothing expires.
    private static ProposerClock correctClock(Simulation simulation) {
        return new ProposerClock(
                simulation::nanoTime, () -> simulation.clock().instant().toEpochMilli(), () -> 0);
    }

    private MemoryDisk newDisk() {
        return new MemoryDisk(
                (store, mutations) -> writeObserver.accept(store, mutations),
                range -> scanObserver.accept(range));
    }

    /// A bug fails the run even if the node can continue.
    private FaultHandler faultsOf(SimulatedServer server) {
        return new FaultHandler() {
            @Override
            public void fail(String message, Throwable cause) {
                errors.add(server.node() + ": " + message + ": " + cause);
            }

            @Override
            public void report(String message, Throwable cause) {
                fail(message, cause);
            }
        };
    }

    private Replicas run(SimulatedServer server) {
        SimulatedHost host = network.start(server.node());
        Agent agent = agents.apply(this, host);
        ProposerClock clock = agent.clock();
        ReplicaStorage storage =
                new ReplicaStorage(
                        server.member().replica(),
                        disk(server.node()).mount(flushes, server::isRunning),
                        server,
                        snapshotSourceFor(server),
                        faultsOf(server),
                        MoveSteps.NONE);
        ProposerFactory proposers =
                new ProposerFactory(
                        server.executor("proposers", TURN_DELAY_MAX),
                        server.executor("prefetches", TURN_DELAY_MAX),
                        new ProposerClock(
                                clock.nanos(),
                                clock.wallMillis(),
                                clock.ttlSeconds(),
                                clock.isSet(),
                                new VirtualTimers(simulation, () -> true)),
                        new ProposerMetrics(new CompositeMeterRegistry()),
                        agent::level,
                        DiskAdmission.NONE);
        Replicas running =
                new Replicas(
                        storage,
                        proposers,
                        (leader, partition) ->
                                readBarrier(server.node(), leader.value(), partition)
                                        .thenApply(index -> new LogPosition(0, index)),
                        server.executor("splits", SPLIT_DELAY_MAX),
                        server.executor("expiry", TURN_DELAY_MAX),
                        SplitSteps.NONE);
        replicas.put(server.node(), running);
        CapacityMeters capacity =
                new CapacityMeters(new CompositeMeterRegistry(), simulation::nanoTime, () -> {});
        services.put(server.node(), service(host, agent, running, capacity));
        serve(server.node());
        agent.start(running, capacity);
        return running;
    }

    private StorageService service(
            SimulatedHost host, Agent agent, Replicas running, CapacityMeters capacity) {
        Executor disk =
                read -> {
                    long delayNanos = diskDelayNanos.getAsLong();
                    if (delayNanos == 0) {
                        read.run();
                    } else {
                        host.after(delayNanos, read);
                    }
                };
        return new StorageService(
                running,
                agent.cluster(),
                new DiskReads(disk, disk),
                Runnable::run,
                EVENTUAL_BOUND,
                // Scenarios that call a service directly expect its response at once.
                Duration.ZERO,
                new RequestMetrics(new CompositeMeterRegistry()),
                SlowRequestWatch.OFF,
                capacity,
                new MemoryLimit(Long.MAX_VALUE),
                (leader, wanted, nanosMax) -> barriersOf(host.name).pass(leader, wanted, nanosMax),
                agent.clock().nanos(),
                () -> Runnable::run,
                () -> task -> host.after(0, task));
    }

    private void serve(String name) {
        service(name)
                .ifPresent(
                        service -> network.host(name).orElseThrow().serve(front.of(name, service)));
    }

    public void serveThrough(Front newFront) {
        front = newFront;
        names.forEach(this::serve);
    }

    Node node(String name) {
        Member member = cluster.server(name).member();
        return new Node(
                member.replica().node(),
                member.replica().storage(),
                SimulatedNetwork.address(name),
                member.raftAddress(),
                "");
    }

    /// The cluster feature version.
    public Level level() {
        return level;
    }

    public void setLevel(Level newLevel) {
        level = newLevel;
    }

    /// Reports every mutation that any replica writes to its store.
    public void observeWrites(Consumer<Mutation> observer) {
        observeBatches((_, mutations) -> mutations.forEach(observer));
    }

    /// Like [#observeWrites], by atomic batches, each with the store as it is before the batch.
    public void observeBatches(BiConsumer<StoreReader, List<Mutation>> observer) {
        writeObserver = observer;
    }

    /// Reports the store keys of every scan on any replica.
    public void observeScans(Consumer<KeyRange> observer) {
        scanObserver = observer;
    }

    /// Calls a method of a node's service directly.
    public static <Q, R> CompletableFuture<R> invoke(
            BiConsumer<Q, StreamObserver<R>> method, Q request) {
        CompletableFuture<R> response = new CompletableFuture<>();
        method.accept(request, new Observer<>(response::complete, response::completeExceptionally));
        return response;
    }

    /// An observer for a direct call, whose failure is a fatal error of the node.
    public <R> StreamObserver<R> observer(Consumer<R> receiver) {
        return new Observer<>(receiver, failure -> errors.add("a call failed: " + failure));
    }

    private record Observer<R>(Consumer<R> receiver, Consumer<Throwable> failed)
            implements StreamObserver<R> {
        @Override
        public void onNext(R response) {
            receiver.accept(response);
        }

        @Override
        public void onError(Throwable failure) {
            failed.accept(failure);
        }

        @Override
        public void onCompleted() {}
    }

    private IndexBarriers barriersOf(String name) {
        return barriers.getOrDefault(name, (_, _, _) -> CompletableFuture.completedFuture(false));
    }

    /// Makes readers of global indexes on a node wait for the given index feeds.
    public void readIndexBy(String name, IndexBarriers indexes) {
        barriers.put(name, indexes);
    }

    /// The initial partition.
    Partition whole() {
        List<ReplicaId> members =
                names.stream().map(name -> cluster.server(name).member().replica()).toList();
        return new Partition(PARTITION, EPOCH, KeyRange.ALL, members, Optional.empty());
    }

    /// The service that handles router requests on a node, if the node is running.
    public Optional<StorageService> service(String name) {
        return Optional.ofNullable(services.get(name)).filter(_ -> isRunning(name));
    }

    private MemoryDisk disk(String name) {
        MemoryDisk disk = disks.get(name);
        if (disk == null) {
            throw new IllegalArgumentException("no node " + name);
        }
        return disk;
    }

    private SnapshotSource snapshotSourceFor(SimulatedServer receiver) {
        return (node, partition, appliedIndexMin, reader) -> {
            sendSnapshot(reach(receiver, node, partition), appliedIndexMin, reader);
            copies++;
        };
    }

    /// @throws IOException unless the replica is running and can send to the receiver
    Replica reach(SimulatedServer receiver, NodeId node, PartitionId partition) throws IOException {
        return replica(node.value(), partition)
                .filter(_ ->
                        receiver.isRunning() && cluster.canReach(node.value(), receiver.node()))
                .orElseThrow(() -> new IOException(node + " is out of reach"));
    }

    /// Takes the whole snapshot first, because the store changes while a reader blocks.
    static void sendSnapshot(
            Replica source, long appliedIndexMin, SnapshotSource.ChunkReader reader)
            throws IOException {
        List<ReplicaChunk> chunks = new ArrayList<>();
        if (!ReplicaExport.run(source.store(), appliedIndexMin, chunks::add)) {
            throw new IOException("the source has not applied " + appliedIndexMin + " yet");
        }
        for (ReplicaChunk chunk : chunks) {
            reader.accept(chunk);
        }
    }

    /// The request and the response are each delayed, and lost if the link is down at that time.
    private CompletableFuture<Long> readBarrier(
            String caller, String leader, PartitionId partition) {
        CompletableFuture<Long> index = new CompletableFuture<>();
        simulation.schedule(BARRIER_TIMEOUT, () -> lost(index));
        simulation.schedule(
                MESSAGE_DELAY,
                () -> {
                    Optional<Replica> replica = replica(leader, partition);
                    if (replica.isEmpty() || !cluster.canReach(caller, leader)) {
                        lost(index);
                        return;
                    }
                    simulation.when(
                            replica.get().log().readBarrier(),
                            result ->
                                    simulation.schedule(
                                            MESSAGE_DELAY,
                                            () -> respond(index, result, caller, leader)));
                });
        return index;
    }

    private void respond(
            CompletableFuture<Long> index, ReadIndexResult result, String caller, String leader) {
        if (result instanceof ReadIndexResult.Passed(long applied)
                && cluster.canReach(leader, caller)) {
            index.complete(applied);
        } else {
            lost(index);
        }
    }

    private static void lost(CompletableFuture<Long> index) {
        index.completeExceptionally(new IOException("no leader responded"));
    }

    public boolean isRunning(String name) {
        return cluster.server(name).isRunning();
    }

    /// Simulates cold caches: from now on, no stored data is in memory.
    public void haveColdDisks() {
        disks.values().forEach(MemoryDisk::cool);
    }

    /// Delays the reads that need the disk, so that their partition can change after their
    /// admission.
    public void delayDiskReads(LongSupplier nanos) {
        diskDelayNanos = nanos;
    }

    /// The partition's replica on a node, if the node is running.
    public Optional<Replica> replica(String name) {
        return replica(name, PARTITION);
    }

    public Optional<Replica> replica(String name, PartitionId partition) {
        return replicas(name).map(replica -> replica.get(partition));
    }

    /// All replicas on a node, if the node is running.
    public Optional<Replicas> replicas(String name) {
        return Optional.ofNullable(replicas.get(name)).filter(_ -> isRunning(name));
    }

    /// Runs an action on the replicas of each running node.
    public void onEachNode(Consumer<Replicas> action) {
        names.forEach(name -> replicas(name).ifPresent(action));
    }

    /// Runs a sweep on each running node.
    public void sweep(Consumer<Sweeps> sweep) {
        onEachNode(each -> sweep.accept(each.sweeps()));
    }

    /// The replicas of all partitions that consider themselves leaders.
    public List<Replica> leaders() {
        return names.stream()
                .flatMap(name -> replicas(name).stream())
                .flatMap(hosted -> hosted.all().stream())
                .filter(replica -> replica.leadership().ready())
                .toList();
    }

    /// The node whose replica leads in the highest term, if any.
    public Optional<String> leader() {
        return cluster.leader(GROUP).map(SimulatedServer::node);
    }

    public Optional<String> leader(PartitionId partition) {
        return cluster.leader(new GroupId(partition.value())).map(SimulatedServer::node);
    }

    /// @return whether the node now leads the partition
    public boolean elect(PartitionId partition, String name) {
        return cluster.elect(new GroupId(partition.value()), name);
    }

    /// The number of replicas rebuilt from a snapshot.
    public int copies() {
        return copies;
    }

    public void crash(String name) {
        cluster.crash(name);
        network.host(name).ifPresent(SimulatedHost::kill);
        disk(name).crash(random);
    }

    public void restart(String name) {
        run(cluster.start(name)).openStored();
    }

    /// Takes a snapshot of a partition on all disks, unless a node lacks a running replica.
    ///
    /// @return puts it back; all nodes must be stopped then
    public Optional<Runnable> snapshot(PartitionId partition) {
        if (names.stream().anyMatch(name -> replica(name, partition).isEmpty())) {
            return Optional.empty();
        }
        List<Runnable> reverts = new ArrayList<>();
        for (String name : names) {
            reverts.add(disk(name).snapshot(partition));
            reverts.add(cluster.snapshot(name, new GroupId(partition.value())));
        }
        return Optional.of(() -> reverts.forEach(Runnable::run));
    }

    /// Restarts a crashed node on an empty disk, and has the leader add it under its new identity.
    public void restartWiped(String name) {
        disks.put(name, newDisk());
        run(cluster.startWiped(name)).join(PARTITION, KeyRange.ALL);
        addMember();
    }

    private void addMember() {
        isAddingMember = true;
        simulation.schedule(
                ADD_MEMBER_INTERVAL,
                () ->
                        leader().flatMap(this::replica)
                                .ifPresentOrElse(this::addMemberThrough, this::addMember));
    }

    /// A crashed leader never responds, so the request is retried after a timeout with the current
    /// leader.
    private void addMemberThrough(Replica leader) {
        Simulation.Event again = simulation.schedule(ADD_MEMBER_TIMEOUT, this::addMember);
        simulation.when(
                leader.log().changeMembers(members()),
                result -> {
                    again.cancel();
                    if (result instanceof MembershipResult.Done) {
                        isAddingMember = false;
                    } else {
                        addMember();
                    }
                });
    }

    private List<Member> members() {
        return names.stream().map(name -> cluster.server(name).member()).toList();
    }

    /// Whether the group consists of the current nodes, and no membership change is in progress.
    public boolean isWhole() {
        return !isAddingMember
                && leader().flatMap(this::replica)
                        .map(leader -> leader.status().members().equals(members()))
                        .orElse(false);
    }

    /// Heals the network and restarts crashed nodes.
    public void heal() {
        cluster.heal();
        names.stream().filter(name -> !isRunning(name)).forEach(this::restart);
    }

    /// Heals all faults and waits until all replicas have applied the same entries.
    public void settle() {
        heal();
        boolean settled =
                simulation.runUntil(() -> isWhole() && areAtOneIndex() && isReady(), SOON);
        if (!settled) {
            throw new AssertionError(
                    "the replicas did not become equal: "
                            + names.stream().map(n -> replica(n).orElseThrow().status()).toList());
        }
    }

    private boolean isReady() {
        return leader().flatMap(this::replica).map(r -> r.leadership().ready()).orElse(false);
    }

    private boolean areAtOneIndex() {
        return names.stream()
                        .map(name -> replica(name).orElseThrow().state().applied())
                        .distinct()
                        .count()
                == 1;
    }
}
