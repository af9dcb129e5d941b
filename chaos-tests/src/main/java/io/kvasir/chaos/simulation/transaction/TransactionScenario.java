package io.kvasir.chaos.simulation.transaction;

import io.kvasir.chaos.simulation.cluster.ClusterScenario;
import io.kvasir.chaos.simulation.cluster.FaultPlan;
import io.kvasir.chaos.simulation.cluster.RouterNetwork;
import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Level;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.proposer.ProposerClock;
import io.kvasir.node.replica.Replicas;
import io.kvasir.node.store.Space;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.history.ListTransaction;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// A scenario in which clients run transactions through routers. Partitions split and merge, nodes
/// crash, clocks step, and a quarter of the runs start during an upgrade.
abstract class TransactionScenario extends ClusterScenario {
    private static final int ROUTERS = 2;
    private static final int SPLITS_MAX = 16;
    private static final int SKEW_MS_MAX = 500;
    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration SWEEPS = Duration.ofSeconds(2);
    private static final Duration RESTART_MAX = Duration.ofSeconds(2);
    private static final Duration UPGRADE_MAX = Duration.ofSeconds(10);

    /// The faults of routers.
    ///
    /// @param deaths the probability that a router dies at each step
    /// @param throttling the probability that a key of a read is throttled
    /// @param backgroundDelayNanos how long routers take to start releasing a commit's locks
    record RouterFaults(
            RouterNetwork.Faults network,
            double deaths,
            double throttling,
            long backgroundDelayNanos) {
        static final RouterFaults NONE = new RouterFaults(RouterNetwork.Faults.NONE, 0, 0, 0);
    }

    final RouterNetwork network;
    final RouterFaults routerFaults;
    final List<Bytes> keys;
    final List<SimulatedRouter> routers = new ArrayList<>();
    final List<ListTransaction> history = new ArrayList<>();
    final VersionHistory versions = new VersionHistory();
    final Clocks clocks;
    private final int keysPerPartition;
    private final List<TransactingClient> clients = new ArrayList<>();
    private long lastId;

    /// The nodes' clocks, which can skip idle time.
    static final class Clocks {
        private final Simulation simulation;
        private final Map<String, Integer> skewsMs = new HashMap<>();
        private Duration skipped = Duration.ZERO;

        Clocks(Simulation simulation) {
            this.simulation = simulation;
        }

        Instant now() {
            return simulation.clock().instant().plus(skipped);
        }

        /// Advances all clocks without running the events of that time.
        void skip(Duration idle) {
            skipped = skipped.plus(idle);
        }

        private ProposerClock of(String node) {
            return new ProposerClock(
                    () -> simulation.nanoTime() + skipped.toNanos(),
                    () -> now().toEpochMilli() + skewsMs.getOrDefault(node, 0));
        }
    }

    /// @param keys ascending
    TransactionScenario(
            Seed seed, RouterFaults routerFaults, List<Bytes> keys, int keysPerPartition) {
        Clocks clocks = new Clocks(new Simulation(seed));
        super(new SimulatedNodes(clocks.simulation, clocks::of), "transactions", SPLITS_MAX);
        this.clocks = clocks;
        this.network = new RouterNetwork(nodes);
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
                        node -> clocks.skewsMs.put(node, random.nextInt(-SKEW_MS_MAX, SKEW_MS_MAX)))
                .add(4, _ -> nodes.heal());
    }

    @Override
    protected void start() {
        boolean upgrades = random.nextInt(4) == 0;
        nodes.setLevel(upgrades ? Level.TOMBSTONES : Level.OF_BUILD);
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
        every(
                SWEEPS,
                () -> {
                    controlPlane.abortMerges();
                    nodes.onEachNode(Replicas::sweepTokens);
                    nodes.onEachNode(Replicas::sweepStrays);
                    nodes.onEachNode(Replicas::sweepChanges);
                });
        for (int i = 0; i < ROUTERS; i++) {
            routers.add(new SimulatedRouter(this, nodes));
        }
    }

    @Override
    protected void startRound(int round) {
        network.setFaults(routerFaults.network());
    }

    @Override
    protected void heal() {
        super.heal();
        network.setFaults(RouterNetwork.Faults.NONE);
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

    final long locks() {
        return controlPlane.serving().stream()
                .mapToLong(
                        leader -> records(leader, Space.TXN.range(leader.state().range())).size())
                .sum();
    }

    /// The number of transaction records that are not finished.
    final long unfinished() {
        return tokens().filter(token ->
                        Maintenance.unfinished(token.getKey(), token.getValue(), Long.MAX_VALUE, 0)
                                != null)
                .count();
    }

    final Stream<Map.Entry<Bytes, Bytes>> tokens() {
        return controlPlane.serving().stream()
                .flatMap(leader -> records(leader, Maintenance.tokens()).entrySet().stream());
    }

    /// Decides whether a router dies before a step. If so, another replaces it soon.
    boolean dies(SimulatedRouter router, int step) {
        boolean dies = isFaulty() && chance(routerFaults.deaths());
        if (dies) {
            simulation.scheduleNanos(
                    random.nextLong(RESTART_MAX.toNanos()),
                    () -> routers.set(routers.indexOf(router), new SimulatedRouter(this, nodes)));
        }
        return dies;
    }

    /// Adds a client, which does nothing until it is told to.
    final TransactingClient addClient(Supplier<SimulatedRouter> routerOfCall, int operations) {
        clients.add(
                new TransactingClient(this, simulation, routerOfCall, clients.size(), operations));
        return clients.getLast();
    }

    final void startClients(int count, int operations) {
        for (int i = 0; i < count; i++) {
            addClient(() -> any(routers), operations).next();
        }
    }

    final boolean areClientsDone() {
        return clients.stream().allMatch(TransactingClient::isDone);
    }

    final long nextId() {
        return ++lastId;
    }

    final Simulation simulation() {
        return simulation;
    }

    final RandomGenerator random() {
        return random;
    }

    final boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    final <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
