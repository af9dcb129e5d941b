package io.kvasir.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.node.partition.ExpirySweep;
import io.kvasir.node.partition.ttl.ExpiryKey;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.checker.ExpiryTimes;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.simulation.Simulation;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ExpirySimulationTest {
    @Test
    void deletesItemsOnlyAfterTheyExpire() {
        for (long seed = 0; seed < 3; seed++) {
            assertThat(new ExpiryRun(new Seed(seed)).run().failures())
                    .as("seed %d", seed)
                    .isEmpty();
        }
    }

    @Test
    void deletesItemThatAnEarlierReleaseSweptPast() {
        SimulatedRegions world = new SimulatedRegions(new Simulation(new Seed(1)));
        SimulatedRegion region = world.named("a");
        world.expires = false;
        world.rounds(20);
        world.history.write(region, 0, RegionHistory.Kind.EXPIRING);
        world.history.resolve();
        world.simulation.runFor(ExpiryTimes.DELETED_WITHIN);
        long step = ExpiryKey.lastOver(region.now().getEpochSecond());
        region.result(
                region.controlPlane
                        .serving()
                        .getFirst()
                        .proposer()
                        .submit((_, _, _) -> List.of(new ExpirySweep(step, step).mutation())));
        assertThat(RegionHistory.has(region, 0)).isTrue();

        world.expires = true;
        world.rounds(4);
        assertThat(RegionHistory.has(region, 0)).isFalse();
    }

    @Test
    void detectsNodesThatTrustClockOneDayAhead() {
        assertThat(LongStream.range(0, 10))
                .anyMatch(seed ->
                        new ExpiryRun(new Seed(seed), false).run().verdicts().get("expiry")
                                instanceof Verdict.Violated);
    }
}
