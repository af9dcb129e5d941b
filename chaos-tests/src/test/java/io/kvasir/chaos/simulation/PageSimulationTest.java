package io.kvasir.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.testkit.Seed;
import org.junit.jupiter.api.Test;

class PageSimulationTest {
    @Test
    void staleRoutersRecoverAfterAskingAReplicaThatKnowsNoMembers() {
        assertThat(new PageRun(new Seed(0x9024971a84148c56L)).run().failures()).isEmpty();
    }
}
