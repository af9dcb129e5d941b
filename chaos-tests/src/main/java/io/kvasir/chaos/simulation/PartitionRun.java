package io.kvasir.chaos.simulation;

import io.kvasir.chaos.simulation.cluster.ClusterScenario;
import io.kvasir.chaos.simulation.cluster.FaultPlan;
import io.kvasir.chaos.simulation.cluster.ReplicaComparison;
import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.node.replica.Replica;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.checker.Checker;
import io.kvasir.testkit.checker.Durability;
import io.kvasir.testkit.checker.Linearizability;
import io.kvasir.testkit.checker.LogOrder;
import io.kvasir.testkit.checker.ReplicaEquality;
import io.kvasir.testkit.checker.SessionGuarantees;
import io.kvasir.testkit.checker.StalenessBound;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.history.FinalItem;
import io.kvasir.testkit.history.History;
import io.kvasir.testkit.history.Operation;
import io.kvasir.testkit.history.ReplicaChecksum;
import io.kvasir.testkit.simulation.ClusterOptions;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/// A simulation of one partition on three nodes. Clients write and read while replicas crash, are
/// cut off from each other and lose their disks.
final class PartitionRun extends ClusterScenario {
    private static final List<Checker> CHECKERS =
            List.of(
                    new Linearizability(Linearizability.Limits.DEFAULT),
                    new LogOrder(),
                    new Durability(),
                    new SessionGuarantees(),
                    new StalenessBound(),
                    new ReplicaEquality());

    /// Like `ROUGH`, but appends also reach the log late, some in a later term of the same leader.
    private static final ClusterOptions LATE =
            SimulatedNodes.ROUGH.withSubmitDelayMax(Duration.ofMillis(60));

    private static final int CLIENTS = 6;
    private static final int STEPS = 60;
    private static final int STEP_MS_MAX = 700;

    private final List<Operation> recorded = new ArrayList<>();
    private final List<SimulatedClient> clients = new ArrayList<>();

    /// With every other seed, appends reach the log late.
    PartitionRun(Seed seed) {
        this(seed, (seed.value() & 1) == 0 ? SimulatedNodes.ROUGH : LATE);
    }

    PartitionRun(Seed seed, ClusterOptions options) {
        super(new SimulatedNodes(new Simulation(seed), options), "nemesis", 0);
    }

    @Override
    protected FaultPlan faults() {
        return new FaultPlan(nodes.names, 1, STEPS)
                .add(2, this::crashOrRestart)
                .add(1, nodes.cluster::isolate)
                .add(1, node -> nodes.cluster.block(node, nodes.names.get(random.nextInt(3))))
                .add(1, this::wipe)
                .add(1, node -> nodes.elect(SimulatedNodes.PARTITION, node))
                .add(2, _ -> nodes.leader().ifPresent(this::loseAndRegain))
                .add(2, _ -> nodes.cluster.heal());
    }

    @Override
    protected void start() {
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(new SimulatedClient(i, nodes, recorded));
        }
        clients.forEach(SimulatedClient::start);
    }

    @Override
    protected void afterFault(int step) {
        pause(STEP_MS_MAX);
    }

    @Override
    protected void settle() {
        nodes.settle();
        simulation.runFor(Duration.ofSeconds(1));
        clients.forEach(SimulatedClient::stop);
        // Long enough for the last attempt under a token.
        simulation.runFor(Duration.ofSeconds(30));
        nodes.settle();
    }

    @Override
    protected void check(Map<String, Verdict> verdicts) {
        History history = history();
        CHECKERS.forEach(checker -> verdicts.put(checker.name(), checker.check(history)));
    }

    /// Lets another node lead briefly, so that the first leader's in-flight appends may arrive in
    /// its later term.
    private void loseAndRegain(String leader) {
        nodes.names.stream()
                .filter(name -> !name.equals(leader) && nodes.isRunning(name))
                .findFirst()
                .ifPresent(other -> {
                    nodes.elect(SimulatedNodes.PARTITION, other);
                    pause(30);
                    if (nodes.isRunning(leader)) {
                        nodes.elect(SimulatedNodes.PARTITION, leader);
                    }
                });
    }

    /// Wipes a disk only if all other nodes hold all data: losing a majority of disks is a declared
    /// data loss.
    private void wipe(String node) {
        boolean whole = nodes.names.stream().allMatch(nodes::isRunning) && nodes.isWhole();
        if (whole) {
            nodes.cluster.heal();
            nodes.crash(node);
            nodes.restartWiped(node);
            simulation.runUntil(nodes::isWhole, SimulatedNodes.SOON);
        }
    }

    History history() {
        Replica leader = nodes.leader().flatMap(nodes::replica).orElseThrow();
        TreeSet<String> keys = new TreeSet<>();
        recorded.forEach(operation -> keys.add(operation.key()));
        List<FinalItem> finals =
                keys.stream().map(key -> SimulatedClient.stored(leader, key)).toList();
        List<ReplicaChecksum> checksums =
                nodes.names.stream()
                        .map(name ->
                                ReplicaComparison.checksum(name, nodes.replica(name).orElseThrow()))
                        .toList();
        return History.of(recorded).withFinalItems(finals).withChecksums(checksums);
    }

    /// The number of replicas rebuilt from a snapshot.
    int copies() {
        return nodes.copies();
    }
}
