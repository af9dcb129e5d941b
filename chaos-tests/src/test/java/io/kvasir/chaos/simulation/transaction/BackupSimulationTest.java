package io.kvasir.chaos.simulation.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.testkit.Seed;
import io.kvasir.testkit.Seeds;
import io.kvasir.testkit.checker.Verdict;
import org.junit.jupiter.api.Test;

class BackupSimulationTest {
    @Test
    void restoresEqualTheHistoryUnderFaults() {
        Seeds.each(
                6,
                seed -> assertThat(new BackupRun(seed).play()).isInstanceOf(Verdict.Holds.class));
    }

    @Test
    void sameSeedGivesSameRun() {
        BackupRun first = new BackupRun(new Seed(1));
        BackupRun second = new BackupRun(new Seed(1));

        assertThat(first.play()).isEqualTo(second.play());
        assertThat(first.trace()).isEqualTo(second.trace());
    }
}
