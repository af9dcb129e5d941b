package io.kvasir.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.testkit.Seeds;
import org.junit.jupiter.api.Test;

class ClockSimulationTest {
    @Test
    void slowHeartbeatsDoNotSetTheTimeBack() {
        Seeds.each(200, seed -> assertThat(new ClockRun(seed).run().failures()).isEmpty());
    }
}
