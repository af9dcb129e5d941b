package io.kvasir.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.simulation.cluster.Scenario;
import io.kvasir.node.partition.TtlSweep;
import io.kvasir.node.partition.ttl.TtlKey;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.simulation.Simulation;
import java.util.List;
import org.junit.jupiter.api.Test;

class TtlSimulationTest {
    @Test
    void deletesItemThatAnEarlierReleaseSweptPast() {
        SimulatedRegions world = new SimulatedRegions(new Simulation(new Seed(1)));
        SimulatedRegion region = world.named("a");
        world.expires = false;
        world.rounds(20);
        world.history.write(region, 0, RegionHistory.Kind.EXPIRING);
        world.history.resolve();
        world.simulation.runFor(Scenario.TTL_DELAY_MAX);
        long step = TtlKey.lastOver(region.now().getEpochSecond());
        region.result(
                region.controlPlane
                        .serving()
                        .getFirst()
                        .proposer()
                        .submit((_, _, _) -> List.of(new TtlSweep(step, step).mutation())));
        assertThat(RegionHistory.has(region, 0)).isTrue();

        world.expires = true;
        world.rounds(4);
        assertThat(RegionHistory.has(region, 0)).isFalse();
    }
}
