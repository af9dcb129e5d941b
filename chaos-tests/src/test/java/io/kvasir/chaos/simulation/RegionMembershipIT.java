package io.kvasir.chaos.simulation;

import static io.kvasir.chaos.simulation.RegionHistory.Kind.DELETE;
import static io.kvasir.chaos.simulation.RegionHistory.Kind.EXPIRING;
import static io.kvasir.chaos.simulation.RegionHistory.Kind.PUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.testkit.Seed;
import io.kvasir.testkit.checker.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Changes of a global table's replicas during cuts, one scenario at a time.
@Tag("long")
class RegionMembershipIT {
    private static final int ROUNDS_MAX = 200;

    /// Enough for a change of replicas to complete, or for a write to be settled.
    private static final int ROUNDS = 30;

    private final RegionRun run = new RegionRun(new Seed(1));
    private final SimulatedRegions world = run.world;
    private final RegionOperator operator = run.operator;
    private final SimulatedRegion a = world.named("a");
    private final SimulatedRegion b = world.named("b");
    private final SimulatedRegion c = world.named("c");
    private final SimulatedRegion d = world.named("d");

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void lastReplicaHasTheWritesOfOneThatLeftAtTheSameTime(boolean deletesTable) {
        start(b);
        world.isolate(List.of(a));
        write(a, 1, PUT);
        write(b, 2, PUT);
        if (deletesTable) {
            operator.deleteTable(a);
        } else {
            operator.remove(a, a);
        }
        operator.remove(b, b);
        world.rounds(ROUNDS);
        world.heal();
        await(() -> !a.isGlobal() && !b.isGlobal());

        assertThat(a.isOpen()).isEqualTo(!deletesTable);
        assertThat(b.isOpen()).isTrue();
        assertConverges();
    }

    @Test
    void replicaWaitsForALeavingOneThatMayBeTheLast() {
        start(b, c);
        world.isolate(List.of(b));
        write(a, 1, PUT);
        operator.remove(b, b);
        world.heal();
        world.cut(a, b);
        operator.deleteTable(a);
        world.rounds(ROUNDS);
        operator.deleteTable(c);
        world.rounds(ROUNDS);
        assertThat(a.isOpen()).as("b lacks its write").isTrue();

        assertConverges(b);
    }

    @Test
    void leavingReplicaKeepsTheLastCopyUntilALostPeerIsRemoved() {
        start(b);
        world.isolate(List.of(a));
        operator.deleteTable(a);
        loseTable(b);
        assertThat(a.isOpen()).isTrue();

        operator.remove(a, b);
        await(() -> a.table().isEmpty());
    }

    @Test
    void leavingReplicaPassesOnTheWritesOfALostPeer() {
        start(b, c);
        world.cut(b, c);
        write(b, 1, PUT);
        await(() -> RegionHistory.has(a, 1));
        world.isolate(List.of(b));
        operator.remove(a, a);
        loseTable(b);
        assertThat(a.isOpen()).as("c lacks the write").isTrue();

        world.atomically(() -> c.routers.membership().remove(SimulatedRegion.TABLE, "b", true));
        await(() -> a.table().isEmpty());
        assertThat(RegionHistory.has(c, 1)).isTrue();
    }

    /// Has the region return as an empty one.
    private void loseTable(SimulatedRegion region) {
        world.atomically(() -> region.table().ifPresent(region::delete));
        world.heal();
        world.rounds(ROUNDS);
    }

    @Test
    void deletesTheTableEverywhereIfAllRegionsDo() {
        start(b, c);
        world.isolate(List.of(a));
        List.of(a, b, c)
                .forEach(region -> region.routers.membership().leave(SimulatedRegion.TABLE));
        world.heal();
        await(() -> world.all.stream().allMatch(region -> region.table().isEmpty()));
    }

    @Test
    void joinerThatTheOthersNeverLearnedOfRevivesNoItem() {
        start(b, d);
        world.isolate(List.of(a, c));
        write(a, 1, PUT);
        operator.add(a, c);
        world.rounds(ROUNDS);
        operator.force(b, a);
        write(b, 0, DELETE);
        world.rounds(ROUNDS);
        await(() -> b.isSwept() && d.isSwept());

        assertConverges(b, c, d);
    }

    @Test
    void joinerThatOneRegionCannotReachCopiesOnceItCan() {
        start(b);
        world.cut(b, c);
        operator.add(a, c);
        world.rounds(ROUNDS);
        assertThat(c.isOpen()).isFalse();

        assertConverges(a, b, c);
    }

    @Test
    void joinersAreDeletedWhenTheirOnlySourceIsRemoved() {
        start();
        operator.add(a, b);
        operator.add(a, c);
        world.isolate(List.of(a));
        world.rounds(ROUNDS);
        operator.force(a, a);

        assertConverges(a);
        assertThat(b.table()).isEmpty();
        assertThat(c.table()).isEmpty();
    }

    @Test
    void joinerIsNoSourceOnceItLeaves() {
        start();
        operator.add(a, b);
        operator.add(a, c);
        operator.force(a, a);
        operator.remove(c, c);

        assertConverges(a);
    }

    @Test
    void joinerCopiesASourceThatGotDeleteTable() {
        start();
        operator.add(a, b);
        a.routers.membership().leave(SimulatedRegion.TABLE);

        assertConverges(b);
    }

    @Test
    void rejectsAddingAReplicaFromTheOtherSideOfAForcedRemoval() {
        start(b);
        operator.add(a, c);
        await(c::isOpen);
        world.isolate(List.of(b, d));
        b.routers.membership().remove(SimulatedRegion.TABLE, "a", true);
        operator.add(b, d);
        b.routers.membership().remove(SimulatedRegion.TABLE, "c", true);
        world.history.giveUp(b);
        await(d::isOpen);
        world.heal();

        assertThatThrownBy(() -> d.routers.membership().add(SimulatedRegion.TABLE, "c"))
                .hasMessageContaining("already exists and is not a replica");
    }

    /// @param removesThird otherwise the cut outlasts the change log
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void ttlDeletionReachesARegionThatHasToScan(boolean removesThird) {
        start(b, c);
        world.expires = false;
        write(a, 1, EXPIRING);
        world.rounds(ROUNDS);
        world.isolate(List.of(a));
        world.simulation.runFor(Duration.ofSeconds(30));
        await(() -> {
            a.deleteExpired();
            return !RegionHistory.has(a, 1);
        });
        if (removesThird) {
            operator.force(b, c);
        } else {
            world.simulation.runFor(Duration.ofSeconds(30));
        }
        world.rounds(4);

        assertThat(RegionHistory.has(b, 1)).isTrue();
        assertConverges();
        assertThat(RegionHistory.has(b, 1)).isFalse();
    }

    @Test
    void recoveryCompletesTheTransactionsThatTheHistoryCounts() {
        start(b);
        for (int key = 0; key < RegionHistory.KEYS; key++) {
            world.history.write(a, key, PUT);
        }
        for (int i = 0; i < ROUNDS; i++) {
            world.simulation.runFor(Duration.ofSeconds(1));
            b.routers.work();
        }

        assertConverges(a, b);
    }

    /// Starts with one settled item in region a and these others.
    private void start(SimulatedRegion... replicas) {
        await(a::isSwept);
        write(a, 0, PUT);
        for (SimulatedRegion replica : replicas) {
            operator.add(a, replica);
            await(replica::isOpen);
        }
        world.rounds(ROUNDS);
    }

    private void write(SimulatedRegion region, int key, RegionHistory.Kind kind) {
        world.history.write(region, key, kind);
        world.history.resolve();
    }

    private void await(BooleanSupplier condition) {
        for (int i = 0; i < ROUNDS_MAX && !condition.getAsBoolean(); i++) {
            world.round();
        }
        assertThat(condition.getAsBoolean()).isTrue();
    }

    private void assertConverges(SimulatedRegion... survivors) {
        world.faulty = false;
        world.heal();
        run.settle();
        assertThat(world.history.check(world.expires)).isInstanceOf(Verdict.Holds.class);
        assertThat(run.errors()).isEmpty();
        if (survivors.length > 0) {
            assertThat(world.history.survivors()).containsExactly(survivors);
        }
    }
}
