package io.kvasir.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.testkit.Seed;
import io.kvasir.testkit.Seeds;
import io.kvasir.testkit.checker.Verdict;
import org.junit.jupiter.api.Test;

class RegionSimulationTest {
    @Test
    void regionsConvergeOnTheHighestAcknowledgedWrites() {
        Seeds.each(
                8,
                seed -> {
                    RegionRun run = new RegionRun(seed);
                    assertThat(run.play()).isInstanceOf(Verdict.Holds.class);
                    assertThat(run.faults()).isEmpty();
                });
    }

    @Test
    void detectsTombstonesThatAreRemovedTooEarly() {
        assertThat(new RegionRun(new Seed(1), false).play()).isInstanceOf(Verdict.Violated.class);
    }
}
