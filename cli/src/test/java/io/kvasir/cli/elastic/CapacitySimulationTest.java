package io.kvasir.cli.elastic;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.capacity.CapacityShares;
import io.kvasir.control.capacity.Enforcement;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.EntryStamp;
import io.kvasir.control.state.Evaluator;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableSettings;
import io.kvasir.node.capacity.CapacityMeters;
import io.kvasir.node.capacity.Ticket;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.Seeds;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/// A deterministic simulation of one provisioned table: the nodes' meters, the control plane's
/// shares, and heartbeats between them, under demand that moves as it does when leaders change.
class CapacitySimulationTest {
    private static final int LIMIT = 100;
    private static final int TICKS_PER_SECOND = 20;
    private static final long TICK_NANOS = 1_000_000_000L / TICKS_PER_SECOND;
    private static final int COST_MAX = 3;
    private static final int SEEDS = 10;

    private static final class World {
        final RandomGenerator random;
        final Enforcement enforcement;
        final List<CapacityMeters> nodes = new ArrayList<>();
        final List<SimpleMeterRegistry> registries = new ArrayList<>();
        final List<Integer> phases = new ArrayList<>();
        final double[] weights;
        final int keyspace;

        /// The units granted in each second.
        final List<Double> granted = new ArrayList<>();

        ClusterState state = ClusterState.EMPTY;
        CapacityShares shares;
        boolean controlPlaneIsUp = true;
        long tick;
        long throttled;
        double offered;

        World(Seed seed, Enforcement enforcement) {
            this.random = seed.random("capacity");
            this.enforcement = enforcement;
            this.shares = new CapacityShares(enforcement);
            this.weights = new double[1 + random.nextInt(12)];
            for (int i = 0; i < weights.length; i++) {
                run(
                        new Command.RegisterNode(
                                new Node(id(i), new StorageId("s" + i), "h:1", "h:2", "")));
                registries.add(new SimpleMeterRegistry());
                nodes.add(new CapacityMeters(registries.getLast(), this::nanos, () -> {}));
                phases.add(random.nextInt(TICKS_PER_SECOND));
            }
            TableName name = new TableName("Orders");
            run(
                    new Command.CreateTable(
                            name,
                            KeySchema.of("id", KeyType.S),
                            TableSettings.DEFAULT.withCapacity(
                                    new Capacity.Provisioned(LIMIT, LIMIT)),
                            List.of(),
                            Optional.empty(),
                            "id",
                            "",
                            Instant.EPOCH));
            keyspace = state.table(name).orElseThrow().table().keyspace().value();
            nodes.forEach(node -> node.of(keyspace));
            run(1, 0);
            moveDemand();
        }

        private static NodeId id(int node) {
            return new NodeId("n" + node);
        }

        private void run(Command command) {
            state = state.apply(EntryStamp.NONE, Evaluator.evaluate(state, command).records());
        }

        long nanos() {
            return tick * TICK_NANOS;
        }

        /// Puts all demand on one node, or spreads it unevenly over all.
        void moveDemand() {
            boolean isSpread = random.nextBoolean();
            Arrays.setAll(weights, _ -> isSpread ? random.nextDouble() : 0);
            weights[random.nextInt(weights.length)] = 1;
        }

        void replaceControlPlaneLeader() {
            shares = new CapacityShares(enforcement);
        }

        /// @param load the offered units as a multiple of the limit
        /// @return the granted units as a multiple of the limit
        double run(int seconds, double load) {
            double all = 0;
            for (int second = 0; second < seconds; second++) {
                double units = 0;
                for (int i = 0; i < TICKS_PER_SECOND; i++) {
                    tick++;
                    heartbeats();
                    offered += load * LIMIT / TICKS_PER_SECOND;
                    while (offered > 0) {
                        units += write();
                    }
                }
                granted.add(units);
                all += units;
            }
            return all / seconds / LIMIT;
        }

        private void heartbeats() {
            for (int i = 0; i < nodes.size(); i++) {
                if (tick % TICKS_PER_SECOND == phases.get(i)) {
                    var uses = nodes.get(i).report();
                    if (controlPlaneIsUp) {
                        nodes.get(i).accept(shares.allocate(state, id(i), uses, nanos()));
                    }
                }
            }
        }

        private int write() {
            int cost = 1 + random.nextInt(COST_MAX);
            offered -= cost;
            double point = random.nextDouble() * Arrays.stream(weights).sum();
            int node = 0;
            while (node < weights.length - 1 && point >= weights[node]) {
                point -= weights[node++];
            }
            Ticket ticket = nodes.get(node).of(keyspace).write();
            if (ticket.isThrottled()) {
                ticket.countThrottled();
                throttled++;
                return 0;
            }
            ticket.settle(cost, List.of());
            return cost;
        }

        double metric(String name) {
            return registries.stream()
                    .flatMap(registry ->
                            registry.find(name).tag("table", "Orders").functionCounters().stream())
                    .mapToDouble(FunctionCounter::count)
                    .sum();
        }
    }

    @Test
    void noIntervalExceedsTheLimitByMoreThanTheBurst() {
        Seeds.each(
                SEEDS,
                seed -> {
                    World world = new World(seed, Enforcement.ALL);
                    for (int phase = 0; phase < 40; phase++) {
                        world.moveDemand();
                        switch (world.random.nextInt(8)) {
                            case 0 -> world.run(400, 0);
                            case 1 -> world.replaceControlPlaneLeader();
                            case 2, 3 -> world.run(1 + world.random.nextInt(3), 30);
                            default -> world.run(1 + world.random.nextInt(60), 5);
                        }
                    }
                    double excess = 0;
                    double excessMax = 0;
                    for (double units : world.granted) {
                        excess = Math.max(0, excess + units - 1.05 * LIMIT);
                        excessMax = Math.max(excessMax, excess);
                    }
                    assertThat(excessMax).isLessThan(1.05 * LIMIT * 320);
                    assertThat(world.throttled).isPositive();
                    assertThat(world.metric("kvasir.table.throttled"))
                            .isEqualTo((double) world.throttled);
                });
    }

    @Test
    void overloadedTableGetsItsLimitWhereverTheDemandIs() {
        Seeds.each(
                SEEDS,
                seed -> {
                    World world = new World(seed, Enforcement.ALL);
                    world.run(60, 10);
                    for (int move = 0; move < 4; move++) {
                        world.moveDemand();
                        world.run(20, 10);
                        assertThat(world.run(30, 10)).isBetween(0.95, 1.06);
                    }
                });
    }

    @Test
    void demandThatMovesEverySecondGainsNothing() {
        Seeds.each(
                SEEDS,
                seed -> {
                    World world = new World(seed, Enforcement.ALL);
                    double granted = 0;
                    for (int second = 0; second < 300; second++) {
                        world.moveDemand();
                        granted += world.run(1, 10);
                    }
                    assertThat(granted).isLessThan(1.05 * 300 + 10 * world.nodes.size());
                });
    }

    @Test
    void tableAtEightyPercentIsNotThrottledOnceSharesHaveSettled() {
        Seeds.each(
                SEEDS,
                seed -> {
                    World world = new World(seed, Enforcement.ALL);
                    for (int move = 0; move < 6; move++) {
                        world.moveDemand();
                        world.run(20, 0.8);
                        long before = world.throttled;
                        world.run(60, 0.8);
                        assertThat(world.throttled).isEqualTo(before);
                    }
                });
    }

    @Test
    void idleTableAccumulatesFiveMinutesOfBurst() {
        Seeds.each(
                SEEDS,
                seed -> {
                    World world = new World(seed, Enforcement.ALL);
                    Arrays.fill(world.weights, 1);
                    world.run(1000, 0);
                    assertThat(world.run(10, 60) * 10).isBetween(150.0, 320.0);
                });
    }

    @Test
    void sharesHoldWithoutControlPlane() {
        Seeds.each(
                SEEDS,
                seed -> {
                    World world = new World(seed, Enforcement.ALL);
                    world.run(60, 10);
                    world.controlPlaneIsUp = false;
                    assertThat(world.run(60, 10)).isBetween(0.95, 1.06);
                });
    }

    @Test
    void unenforcedLimitOnlyCountsWhatItWouldThrottle() {
        Seeds.each(
                SEEDS,
                seed -> {
                    World enforced = new World(seed, Enforcement.ALL);
                    World counted = new World(seed, Enforcement.OFF);
                    enforced.run(60, 10);
                    double granted = counted.run(60, 10) * 60 * LIMIT;

                    assertThat(counted.throttled).isZero();
                    assertThat(counted.metric("kvasir.table.over.limit"))
                            .isPositive()
                            .isEqualTo((double) enforced.throttled);
                    assertThat(Math.round(counted.metric("kvasir.table.consumed.units")))
                            .isEqualTo(Math.round(granted));
                });
    }
}
