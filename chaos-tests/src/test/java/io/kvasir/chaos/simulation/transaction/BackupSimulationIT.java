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

    @Test
    void archiveVerifiesAfterAnInterruptedGarbageCollection() {
        assertThat(new BackupRun(new Seed(0xe04770ca423dac38L)).run().failures()).isEmpty();
    }
}
