package io.kvasir.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Runs of three machines of `kvasir start`, each with one fault that takes minutes to heal.
@Tag("soak")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class MachineFaultsIT {
    private static final Topology MACHINES =
            new Topology(1, false, Duration.ZERO, Optional.empty(), /* machines= */ true);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void aRevertedMachineLosesNothing() throws Exception {
        passes("machine-revert,-machine-revert-outage");
    }

    @Test
    void aRevertedMachineLosesNothingDuringAnOutage() throws Exception {
        passes("machine-revert-outage");
    }

    @Test
    void aTakeOverKeepsAllThatTheSurvivorHas() throws Exception {
        passes("machine-take-over");
    }

    private void passes(String faults) throws Exception {
        ShortRun run = ShortRun.passed(directory, 0.2, faults, BackendKind.PROCESSES, MACHINES);
        assertThat(run.report().resolve("faults.jsonl")).isNotEmptyFile();
    }
}
