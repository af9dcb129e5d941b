package io.kvasir.chaos.simulation;

import io.kvasir.chaos.simulation.cluster.ClusterScenario;
import io.kvasir.chaos.simulation.cluster.FaultPlan;
import io.kvasir.chaos.simulation.cluster.ScriptedControlPlane;
import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.TtlRule;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.partition.ttl.TtlKey;
import io.kvasir.node.proposer.ClusterClock;
import io.kvasir.node.proposer.ProposerClock;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Sweeps;
import io.kvasir.node.store.Space;
import io.kvasir.replication.ReadIndexResult;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.checker.TtlTimes;
import io.kvasir.testkit.checker.TtlTimes.Seen;
import io.kvasir.testkit.checker.TtlTimes.Written;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/// A simulation of two tables with TTL. Items are repeatedly written with past and future
/// expiration times, while the partition splits, nodes crash and the network is partitioned. One
/// node's clock is a day ahead, which must neither delete items early nor advance versions.
final class TtlRun extends ClusterScenario {
    /// Their order as keys differs from their order as signed numbers.
    private static final List<KeyspaceId> TABLES =
            List.of(KeyspaceId.ofCounter(1), KeyspaceId.ofCounter(2));

    private static final Bytes ATTRIBUTE = Bytes.utf8("until");
    private static final String WRONG_CLOCK = "b";
    private static final Duration AHEAD = Duration.ofDays(1);
    private static final Duration SWEEPS = Duration.ofSeconds(1);
    private static final Duration PAUSE_MAX = Duration.ofMillis(100);
    private static final int KEYS = 300;
    private static final int TTL_SECONDS_MAX = 40;
    private static final int STEPS = 40;
    private static final int STEP_MS_MAX = 2_000;
    private static final long VERSION_OFF_MS_MAX = 1_000;
    private static final int CHILDREN_MAX = 3;

    private final boolean usesClusterTime;
    private final Map<String, ClusterClock> clocks;
    private final List<Written> written = new ArrayList<>();
    private final List<Seen> seen = new ArrayList<>();
    private final List<String> misdated = new ArrayList<>();

    TtlRun(Seed seed) {
        this(seed, true);
    }

    /// @param usesClusterTime if false, nodes trust their own clocks, which the checker must detect
    TtlRun(Seed seed, boolean usesClusterTime) {
        Simulation simulation = new Simulation(seed);
        Map<String, ClusterClock> clocks = new TreeMap<>();
        for (String name : List.of("a", "b", "c")) {
            long aheadMs = name.equals(WRONG_CLOCK) ? AHEAD.toMillis() : 0;
            clocks.put(
                    name,
                    new ClusterClock(
                            simulation::nanoTime,
                            () -> simulation.clock().instant().toEpochMilli() + aheadMs,
                            usesClusterTime));
        }
        Function<String, ProposerClock> proposerClocks =
                name -> {
                    ClusterClock clock = Objects.requireNonNull(clocks.get(name));
                    return new ProposerClock(
                            simulation::nanoTime, clock::millis, clock::ttlSeconds);
                };
        super(new SimulatedNodes(simulation, proposerClocks), "expiry", CHILDREN_MAX);
        this.clocks = clocks;
        this.usesClusterTime = usesClusterTime;
    }

    @Override
    protected FaultPlan faults() {
        return new FaultPlan(nodes.names, 1, STEPS)
                .add(2, _ -> controlPlane.split(key(random.nextInt(KEYS))))
                .add(1, this::crashOrRestart)
                .add(1, nodes.cluster::isolate)
                .add(3, this::elect)
                .add(3, _ -> nodes.cluster.heal());
    }

    @Override
    protected void start() {
        receiveClusterTime();
        every(SWEEPS, this::sweep);
        every(SWEEPS, this::assignRules);
        repeat(PAUSE_MAX, this::isFaulty, this::write);
    }

    @Override
    protected void afterFault(int step) {
        pause(STEP_MS_MAX);
        readAll();
    }

    @Override
    protected void settle() {
        simulation.runFor(TIMEOUT.plusSeconds(TTL_SECONDS_MAX).plus(TtlTimes.DELETED_WITHIN));
        readAll();
        simulation.runFor(TIMEOUT);
    }

    @Override
    protected void check(Map<String, Verdict> verdicts) {
        verdicts.put("expiry", verdict());
        checkReplicas(verdicts);
    }

    private Verdict verdict() {
        if (!misdated.isEmpty()) {
            return new Verdict.Violated("versions are over a second off", misdated);
        }
        List<String> strays = strays();
        return strays.isEmpty()
                ? TtlTimes.check(written, seen)
                : new Verdict.Violated("TTL entries remain for items of other partitions", strays);
    }

    private long nowMs() {
        return simulation.clock().instant().toEpochMilli();
    }

    private void receiveClusterTime() {
        if (usesClusterTime) {
            clocks.values().forEach(clock -> clock.update(nowMs(), 0, simulation.nanoTime()));
        }
    }

    private void sweep() {
        receiveClusterTime();
        nodes.sweep(Sweeps::sweepExpired);
        nodes.sweep(Sweeps::sweepStrays);
        nodes.sweep(Sweeps::sweepRetention);
        nodes.sweep(Sweeps::sweepChanges);
    }

    /// Applies the control plane's assignments, as a node does.
    private void assignRules() {
        TableRules rules =
                new TableRules(
                        1, Optional.of(new TtlRule(ATTRIBUTE, 1, false, Optional.of(Bytes.EMPTY))));
        for (Replica leader : nodes.leaders()) {
            TABLES.stream()
                    .filter(table -> leader.state().tables().rules(table).isEmpty())
                    .forEach(table -> ScriptedControlPlane.proposeRules(leader, table, rules));
        }
    }

    private static Bytes key(int number) {
        return GlobalKey.of(
                TABLES.get(number % TABLES.size()), Bytes.utf8("item" + number), Bytes.EMPTY);
    }

    private void write() {
        int item = random.nextInt(KEYS);
        if (controlPlane.leader(key(item)).isEmpty()) {
            return;
        }
        // Some items have already expired when they are written.
        long until = nowMs() / 1000 + random.nextInt(TTL_SECONDS_MAX + 5) - 5;
        long begunMs = nowMs();
        Written write = new Written(item, until, begunMs);
        written.add(write);

        WriteCommand command =
                plainWrite(key(item), put(Item.of("until", AttributeValue.of(until))));
        submit(
                command,
                outcome -> {
                    if (outcome instanceof WriteOutcome.Done done) {
                        write.acknowledge(nowMs());
                        checkVersion(write, begunMs, done.version());
                    }
                });
    }

    private void checkVersion(Written write, long begunMs, long version) {
        long datedMs = HybridTime.millis(version);
        if (datedMs < begunMs - VERSION_OFF_MS_MAX || datedMs > nowMs() + VERSION_OFF_MS_MAX) {
            misdated.add(write + " has the time " + datedMs);
        }
    }

    /// Reads all items with strong consistency.
    private void readAll() {
        long begunMs = nowMs();
        for (Replica leader : nodes.leaders()) {
            simulation.when(
                    leader.log().readBarrier(),
                    barrier -> {
                        if (barrier instanceof ReadIndexResult.Passed) {
                            readAll(leader, begunMs);
                        }
                    });
        }
    }

    private void readAll(Replica leader, long begunMs) {
        for (int item = 0; item < KEYS; item++) {
            Bytes key = key(item);
            if (leader.state().range().contains(key)) {
                boolean there = leader.get(Space.ITEM.key(key)) != null;
                seen.add(new Seen(item, there, begunMs, nowMs()));
            }
        }
    }

    /// Finds TTL entries that a replica keeps for items it does not hold.
    private List<String> strays() {
        List<String> strays = new ArrayList<>();
        for (String name : nodes.names) {
            for (Replica replica : nodes.replicas(name).orElseThrow().all()) {
                records(replica, Space.EXPIRY.all()).keySet().stream()
                        .filter(key -> !replica.state().range().contains(TtlKey.globalKey(key)))
                        .forEach(key -> strays.add(name + " " + replica.partition() + " " + key));
            }
        }
        return strays;
    }
}
