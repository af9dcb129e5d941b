package io.kvasir.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.testkit.Seed;
import java.util.EnumSet;
import org.junit.jupiter.api.Test;

class SimulationsIT {
    @Test
    void replayRunsOneSeedTwice() throws InterruptedException {
        Simulations.Outcome outcome =
                Simulations.run(new Seed(11), 1, EnumSet.allOf(World.class), 2);
        assertThat(outcome.seeds()).isEqualTo(1);
        assertThat(outcome.runs()).as("each world, twice").isEqualTo(2 * World.values().length);
        assertThat(outcome.failure()).isEmpty();
    }
}
