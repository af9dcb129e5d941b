package io.kvasir.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.testkit.Seed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class SimulationsIT {
    @Test
    void replayRunsOneSeedTwice() throws InterruptedException {
        Simulations.Outcome outcome = Simulations.run(new Seed(11), 1, World.distinct(), 2);
        assertThat(outcome.seeds()).isEqualTo(1);
        assertThat(outcome.runs()).as("each world, twice").isEqualTo(2 * World.distinct().size());
        assertThat(outcome.failure()).isEmpty();
    }
}
