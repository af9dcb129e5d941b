package io.kvasir.chaos.simulation.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.testkit.Seeds;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class BackupSimulationIT {
    @Test
    void restoresEqualTheHistoryUnderFaultsOrReportAGap() {
        List<Integer> failedRestores = new ArrayList<>();
        List<Integer> histories = new ArrayList<>();

        Seeds.each(
                4,
                seed -> {
                    BackupRun run = new BackupRun(seed);
                    assertThat(run.run().failures()).isEmpty();
                    failedRestores.add(run.simulation().countOf("a restore fails"));
                    histories.add(run.simulation().countOf("a history has begun"));
                });

        assertThat(failedRestores).anyMatch(count -> count > 0);
        assertThat(histories).anyMatch(count -> count > 0);
    }
}
