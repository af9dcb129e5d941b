package io.kvasir.chaos.simulation.transaction;

import io.grpc.MethodDescriptor;
import io.kvasir.chaos.simulation.cluster.Clocks;
import io.kvasir.chaos.simulation.cluster.ClusterScenario;
import io.kvasir.chaos.simulation.cluster.FaultPlan;
import io.kvasir.chaos.simulation.cluster.SimulatedHost;
import io.kvasir.chaos.simulation.cluster.SimulatedNetwork;
import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.chaos.simulation.cluster.SimulatedRouter;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.evaluation.LockQueue;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.replica.Sweeps;
import io.kvasir.node.store.Space;
import io.kvasir.proto.internal.v1.StorageGrpc;
import io.kvasir.proto.internal.v1.TransactRequest;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.routing.events.RoutingEvents;
import io.kvasir.testkit.history.ListTransaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// A scenario in which clients run transactions through routers. Partitions split and merge, nodes
/// crash, clocks step, and a quarter of the runs start during an upgrade.
public abstract class TransactionScenario extends ClusterScenario {
    private static final int ROUTERS = 2;
    private static final int SPLITS_MAX = 16;
    private static final int SKEW_MS_MAX = 500;
    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration SWEEPS = Duration.ofSeconds(2);
    private static final Duration RESTART_MAX = Duration.ofSeconds(2);
    private static final Duration UPGRADE_MAX = Duration.ofSeconds(10);

    private static final Duration TOKENS_EXPIRED = Duration.ofMinutes(11);

    /// Longer than a recovery, which may write a record again, and than a sweep.
    private static final Duration QUIET = Duration.ofSeconds(15);

    private static final Set<MethodDescriptor<?, ?>> PERIODIC =
            Set.of(ClusterGrpc.getWatchMapMethod(), StorageGrpc.getListLocksMethod());

    /// The faults of routers.
    ///
    /// @param deaths the probability that a router dies before each message
    /// @param throttling the probability that a key of a read is throttled
    /// @param releaseDelayNanos how long the release of a commit's locks is delayed
    public record RouterFaults(
            SimulatedNetwork.Faults network,
            double deaths,
            double throttling,
            long releaseDelayNanos) {
        static final RouterFaults NONE = new RouterFaults(SimulatedNetwork.Faults.NONE, 0, 0, 0);
    }

    final SimulatedNetwork network;
    final RouterFaults routerFaults;
    final List<Bytes> keys;
    final List<SimulatedRouter> routers = new ArrayList<>();
    final List<ListTransaction> history = new ArrayList<>();
    public final VersionHistory versions = new VersionHistory();
    public final Clocks clocks;
    private final int keysPerPartition;
    private final List<TransactingClient> clients = new ArrayList<>();
    private long lastId;

    /// @param keys ascending
    protected TransactionScenario(
            Clocks clocks, RouterFaults routerFaults, List<Bytes> keys, int keysPerPartition) {
        super(new SimulatedNodes(clocks.simulation, clocks::of), "transactions", SPLITS_MAX);
        this.clocks = clocks;
        this.network = nodes.network;
        this.routerFaults = routerFaults;
        this.keys = keys;
        this.keysPerPartition = keysPerPartition;
        nodes.observeWrites(versions::record);
    }

    /// @param weight gives the weight of each kind of fault, from its usual one
    final FaultPlan nodeFaults(int rounds, int steps, IntUnaryOperator weight) {
        return new FaultPlan(nodes.names, rounds, steps)
                .add(weight.applyAsInt(3), _ -> controlPlane.split(any(keys)))
                .add(weight.applyAsInt(3), _ -> controlPlane.merge())
                .add(weight.applyAsInt(4), this::elect)
                .add(weight.applyAsInt(1), this::crashOrRestart)
                .add(weight.applyAsInt(1), nodes.cluster::isolate)
                .add(
                        weight.applyAsInt(1),
                        node -> clocks.skew(node, random.nextInt(-SKEW_MS_MAX, SKEW_MS_MAX)))
                .add(4, _ -> nodes.heal());
    }

    @Override
    protected void start() {
        start(/* upgrades= */ random.nextInt(4) == 0);
    }

    /// @param upgrades whether the run begins at the previous release's cluster level
    protected final void start(boolean upgrades) {
        nodes.setLevel(upgrades ? Level.MINIMUM : Level.OF_BUILD);
        for (int i = keysPerPartition; i < keys.size(); i += keysPerPartition) {
            Bytes start = keys.get(i);
            while (controlPlane
                    .leader(start)
                    .filter(leader -> leader.state().range().start().equals(start))
                    .isEmpty()) {
                controlPlane.split(start);
                simulation.runFor(TICK);
                awaitAllKeysServed();
            }
        }
        simulation.scheduleNanos(
                random.nextLong(UPGRADE_MAX.toNanos()), () -> nodes.setLevel(Level.OF_BUILD));
        every(SWEEPS, this::sweep);
        if (upgrades || routerFaults.throttling() > 0 || routerFaults.releaseDelayNanos() > 0) {
            nodes.serveThrough(new FaultyStorage(this, nodes));
        }
        for (int i = 0; i < ROUTERS; i++) {
            routers.add(newRouter());
        }
        await(() -> routers.stream().allMatch(each -> each.core.map().isComplete()), "no map");
        network.observe((sender, method) -> {
            if (isFaulty() && !PERIODIC.contains(method)) {
                beforeMessage(sender);
            }
        });
    }

    @Override
    protected final long nodeNanos() {
        return clocks.nanos();
    }

    private void sweep() {
        controlPlane.abortMerges();
        nodes.sweep(Sweeps::sweepTokens);
        sweepLeftovers();
    }

    /// Deletes what splits have left behind, and the changes that nothing retains.
    protected void sweepLeftovers() {
        nodes.sweep(Sweeps::sweepStrays);
        nodes.sweep(Sweeps::sweepRetention);
        nodes.sweep(Sweeps::sweepChanges);
    }

    /// A router that gets current maps. It may have died.
    public final SimulatedRouter anyRouter() {
        return any(routers);
    }

    private SimulatedRouter newRouter() {
        return controlPlane.router(
                new RoutingEvents() {
                    @Override
                    public void called(
                            NodeId node, PartitionId partition, Object request, long nanos) {
                        if (request instanceof TransactRequest
                                && nanos >= LockQueue.WAIT_MAX.toNanos()) {
                            simulation.count("a step outlasts the lock wait");
                        }
                    }
                });
    }

    @Override
    protected void startRound(int round) {
        network.setFaults(routerFaults.network());
    }

    @Override
    protected void heal() {
        super.heal();
        network.setFaults(SimulatedNetwork.Faults.NONE);
    }

    /// Waits until no client, message or merge is in flight, and recovery has ended all
    /// transactions or had its time.
    @Override
    protected void settle() {
        await(this::areClientsDone, "the clients are not done");
        long until = simulation.nanoTime() + SimulatedNodes.SOON.toNanos();
        do {
            simulation.runFor(TICK);
        } while (simulation.nanoTime() < until
                && !(network.isIdle() && controlPlane.isWhole() && locks() + unfinished() == 0));
        awaitAllKeysServed();
    }

    /// What finished transactions and expired tokens have left behind. Lets the tokens expire.
    protected final List<String> leftovers() {
        long locks = locks();
        long unfinished = unfinished();
        long tokens = expiredTokens();
        return locks + unfinished + tokens == 0
                ? List.of()
                : List.of(
                        "%d locks, %d unfinished records, %d expired records"
                                .formatted(locks, unfinished, tokens));
    }

    final long locks() {
        return controlPlane.serving().stream()
                .mapToLong(
                        leader -> records(leader, Space.TXN.range(leader.state().range())).size())
                .sum();
    }

    /// The number of transaction records that are not finished.
    final long unfinished() {
        return tokens().filter(
                        token -> Maintenance.unfinished(token.getKey(), token.getValue()) != null)
                .count();
    }

    /// The number of tokens that the sweeps leave after their retention. A clock that was ahead has
    /// dated some of them later by as much.
    long expiredTokens() {
        simulation.runFor(QUIET);
        clocks.skip(TOKENS_EXPIRED.plusMillis(clocks.aheadMsMax()));
        simulation.runFor(QUIET);
        // Even a healed cluster's log fails some appends, and each delays a deletion by seconds.
        var _ = becomesTrue(() -> tokens().findAny().isEmpty());
        return tokens().count();
    }

    final Stream<Map.Entry<Bytes, Bytes>> tokens() {
        return controlPlane.serving().stream()
                .flatMap(leader -> records(leader, Maintenance.tokens()).entrySet().stream());
    }

    /// Decides whether a router dies before it sends a message. If so, another replaces it soon.
    void beforeMessage(SimulatedHost sender) {
        int at = routers.stream().map(router -> router.host).toList().indexOf(sender);
        if (at >= 0 && sender.isAlive() && chance(routerFaults.deaths())) {
            sender.kill();
            simulation.scheduleNanos(
                    random.nextLong(RESTART_MAX.toNanos()), () -> routers.set(at, newRouter()));
        }
    }

    /// Adds a client, which does nothing until it is told to.
    final TransactingClient addClient(Supplier<SimulatedRouter> routerOfCall, int operations) {
        clients.add(
                new TransactingClient(this, simulation, routerOfCall, clients.size(), operations));
        return clients.getLast();
    }

    protected final void startClients(int count, int operations) {
        for (int i = 0; i < count; i++) {
            addClient(this::anyRouter, operations).next();
        }
    }

    protected final boolean areClientsDone() {
        return clients.stream().allMatch(TransactingClient::isDone);
    }

    final long nextId() {
        return ++lastId;
    }

    public final RandomGenerator random() {
        return random;
    }

    public final boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    public final <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
