package io.kvasir.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.testkit.Seeds;
import io.kvasir.testkit.checker.Verdict;
import org.junit.jupiter.api.Test;

class ClockRunTest {
    @Test
    void timestampsFollowMostClocksThroughRestartsAndElections() {
        Seeds.each(
                100,
                seed ->
                        assertThat(new ClockRun(seed).run().verdicts().values())
                                .noneMatch(Verdict.Violated.class::isInstance));
    }
}
