package io.kvasir.chaos.simulation.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.testkit.Seed;
import io.kvasir.testkit.Seeds;
import org.junit.jupiter.api.Test;

class BackupSimulationIT {
    @Test
    void restoresEqualTheHistoryUnderFaults() {
        Seeds.each(3, seed -> assertThat(new BackupRun(seed).run().failures()).isEmpty());
    }

    /// With this seed, the latest state is accepted, and leaves the change log unarchived.
    @Test
    void restoreThatFallsIntoAGapFailsAndSaysSo() {
        BackupRun run = new BackupRun(new Seed(0xaccff9903175e504L));

        assertThat(run.run().failures()).isEmpty();
        assertThat(run.simulation().countOf("a restore fails")).isPositive();
    }

    @Test
    void archiveVerifiesAfterAnInterruptedGarbageCollection() {
        assertThat(new BackupRun(new Seed(0xe04770ca423dac38L)).run().failures()).isEmpty();
    }
}
