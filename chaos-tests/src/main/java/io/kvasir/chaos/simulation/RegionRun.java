package io.kvasir.chaos.simulation;

import com.google.protobuf.ByteString;
import io.kvasir.chaos.simulation.cluster.FaultPlan;
import io.kvasir.chaos.simulation.cluster.Scenario;
import io.kvasir.jobs.region.ReplicaCheck;
import io.kvasir.model.Bytes;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Table;
import io.kvasir.node.partition.TtlSweep;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.proto.v1.CheckReplicasResponse;
import io.kvasir.proto.v1.TableReplica;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// A simulation of a multi-active table, on the real links, coordinators and storage nodes. Regions
/// have skewed clocks, stay away beyond the log's retention, join, leave and are removed by force.
final class RegionRun extends Scenario {
    private static final int ROUNDS = 200;
    private static final int QUIET_ROUNDS_MAX = 1_000;

    final SimulatedRegions world;
    final RegionOperator operator;

    private final RegionHistory history;

    RegionRun(Seed seed) {
        super(new Simulation(seed), "region faults");
        world = new SimulatedRegions(simulation);
        operator = new RegionOperator(world);
        history = world.history;
    }

    @Override
    protected FaultPlan faults() {
        return new FaultPlan(world.all.stream().map(region -> region.name).toList(), 1, ROUNDS)
                .add(2, in(SimulatedRegion::injectFault))
                .add(1, in(region -> region.routers.restart()))
                .add(2, _ -> world.deliverLateCall())
                .add(1, in(this::cutOrHeal))
                .add(1, in(region -> region.provision(new Capacity.Provisioned(world.nextId(), 1))))
                .add(1, in(_ -> compare(world.any(history.survivors()))))
                .add(8, in(_ -> operator.operate()));
    }

    private Consumer<String> in(Consumer<SimulatedRegion> fault) {
        return name -> world.attempt(() -> fault.accept(world.named(name)));
    }

    @Override
    protected void start() {
        world.faulty = true;
        operator.start();
    }

    @Override
    protected void afterFault(int step) {
        world.round();
    }

    @Override
    protected boolean isFinished() {
        return !history.violations.isEmpty();
    }

    @Override
    protected void heal() {
        world.faulty = false;
        if (random.nextBoolean()) {
            disableTtlDuringCut();
        }
        world.heal();
    }

    @Override
    protected void settle() {
        awaitRest();
        world.deliverLateCalls();
        awaitRest();
    }

    @Override
    protected void check(Map<String, Verdict> verdicts) {
        verdicts.put("convergence", history.check(world.expires));
    }

    @Override
    protected List<String> errors() {
        return world.all.stream().flatMap(region -> region.nodes.errors.stream()).toList();
    }

    /// Lets items expire on one side of a cut that outlasts the log. Only a scan can then delete
    /// them on the other side.
    private void disableTtlDuringCut() {
        world.isolate(List.of(world.any(history.survivors())));
        for (int i = 0; i < 2; i++) {
            simulation.runFor(Duration.ofSeconds(TtlSweep.STEP_SECONDS));
            world.rounds(2);
            world.expires = false;
        }
    }

    /// Drops one region's items after the run, and returns the differences that the online check
    /// finds.
    List<String> differencesAfterLoss() {
        SimulatedRegion region = history.survivors().getFirst();
        for (int number = 0; number < RegionHistory.KEYS; number++) {
            Bytes key = RegionHistory.key(region.table().orElseThrow(), number);
            region.result(
                    region.holder(key)
                            .proposer()
                            .submit((_, _, _) ->
                                    List.of(new Mutation.Delete(Space.ITEM.key(key)))));
        }
        world.attempt(() -> compare(region));
        return history.violations;
    }

    private void cutOrHeal(SimulatedRegion region) {
        if (world.isCut()) {
            if (world.random.nextInt(3) == 0) {
                world.heal();
            }
        } else if (world.random.nextInt(4) == 0) {
            world.all.stream()
                    .filter(other -> !other.equals(region) && world.random.nextInt(4) != 0)
                    .forEach(other -> world.cut(region, other));
        }
    }

    private void compare(SimulatedRegion region) {
        ByteString position = ByteString.EMPTY;
        do {
            CheckReplicasResponse page =
                    new ReplicaCheck(region.routers.region, SimulatedRegion.TABLE).page(position);
            page.getDifferencesList()
                    .forEach(difference ->
                            history.violations.add(
                                    "the online check reported the versions "
                                            + difference.getVersionsList()));
            position = page.getNext();
        } while (!position.isEmpty());
    }

    /// Runs until all items have expired that ever will, all changes of replicas are complete, all
    /// writes are settled, and all tombstones are gone.
    private void awaitRest() {
        simulation.runFor(TTL_DELAY_MAX.plusSeconds(RegionHistory.LIFETIME_SECONDS_MAX));
        Instant latest = Collections.max(world.all.stream().map(SimulatedRegion::now).toList());
        long version = HybridTime.ofMillis(latest.plusSeconds(3).toEpochMilli());
        for (int i = 0; history.violations.isEmpty() && !isAtRest(version); i++) {
            if (i == QUIET_ROUNDS_MAX) {
                throw new AssertionError(
                        "the regions did not come to rest: "
                                + world.all.stream().map(SimulatedRegion::replicas).toList());
            }
            operator.deleteLeftovers();
            world.round();
            simulation.runFor(Duration.ofSeconds(1));
        }
    }

    private boolean isAtRest(long version) {
        List<SimulatedRegion> survivors = history.survivors();
        return world.all.stream().allMatch(region -> region.table().isEmpty() || region.isOpen())
                && survivors.stream().allMatch(member -> isAtRest(member, survivors, version));
    }

    private static boolean isAtRest(
            SimulatedRegion member, List<SimulatedRegion> survivors, long version) {
        if (!member.isSwept() || HybridTime.ofMillis(member.now().toEpochMilli()) < version) {
            return false;
        }
        Table table = member.table().orElseThrow();
        return Math.max(1, member.replicas().size()) == survivors.size()
                && member.replicas().stream()
                        .allMatch(replica -> replica.getState() == TableReplica.State.ACTIVE)
                && table.settings().equals(survivors.getFirst().table().orElseThrow().settings())
                && (!table.managed().isReplicated()
                        || table.managed().replication().orElseThrow().settled() > version);
    }
}
