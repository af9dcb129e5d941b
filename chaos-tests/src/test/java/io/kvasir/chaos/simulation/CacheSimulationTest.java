package io.kvasir.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.simulation.cluster.RunResult;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.checker.Verdict;
import org.junit.jupiter.api.Test;

class CacheSimulationTest {
    @Test
    void hitsStayWithinTheirAgeAndEqualStrongReadsAtRest() {
        for (long seed = 0; seed < 4; seed++) {
            RunResult result = new CacheRun(new Seed(seed)).run();

            assertThat(result.verdicts().get("staleness-bound"))
                    .as("seed %d", seed)
                    .isInstanceOfSatisfying(
                            Verdict.Holds.class,
                            holds -> assertThat(holds.checked()).isGreaterThan(100));
            assertThat(result.verdicts().get("cache-equality"))
                    .as("seed %d", seed)
                    .isEqualTo(new Verdict.Holds(24));
            assertThat(result.failures()).isEmpty();
        }
    }
}
