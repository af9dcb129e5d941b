package io.kvasir.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.testkit.Seed;
import io.kvasir.testkit.checker.Verdict;
import org.junit.jupiter.api.Test;

class CountsSimulationTest {
    @Test
    void countsStayCorrectThroughSplitsCrashesAndElections() {
        for (long seed = 0; seed < 3; seed++) {
            assertThat(new CountsRun(new Seed(seed)).run().failures())
                    .as("seed %d", seed)
                    .isEmpty();
        }
    }

    @Test
    void detectsLeadersThatLoseCounts() {
        assertThat(new CountsRun(new Seed(0), false).run().verdicts().get("counts"))
                .isInstanceOf(Verdict.Violated.class);
    }
}
