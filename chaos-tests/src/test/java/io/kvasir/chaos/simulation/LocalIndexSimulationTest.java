package io.kvasir.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.testkit.Seed;
import io.kvasir.testkit.checker.Verdict;
import org.junit.jupiter.api.Test;

class LocalIndexSimulationTest {
    @Test
    void localIndexMatchesItemsThroughSplitsAndMerges() {
        for (long seed = 0; seed < 3; seed++) {
            assertThat(new LocalIndexRun(new Seed(seed)).run().failures())
                    .as("seed %d", seed)
                    .isEmpty();
        }
    }

    /// With this seed, a crash keeps a merge's first entry and loses the writes after it.
    @Test
    void crashAtMergeStartLeavesNoStalePointersOfNeighbour() {
        assertThat(new LocalIndexRun(new Seed(110)).run().failures()).isEmpty();
    }

    @Test
    void detectsItemMissingFromIndex() {
        assertThat(new LocalIndexRun(new Seed(1), false).run().verdicts().get("local-index"))
                .isInstanceOf(Verdict.Violated.class);
    }
}
