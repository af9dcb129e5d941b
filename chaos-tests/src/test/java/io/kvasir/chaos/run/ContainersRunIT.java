package io.kvasir.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvasir.chaos.cluster.Containers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A short run against containers. Requires a local Docker engine.
@Tag("soak")
class ContainersRunIT {
    @TempDir private Path directory;

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void allPropertiesHoldUnderFaultsInContainers() throws Exception {
        Optional<String> missing = Containers.missing();
        assumeTrue(missing.isEmpty(), () -> "not run: " + missing.orElse(""));
        ShortRun run =
                ShortRun.passed(
                        directory, 0.5, "kill-leader,isolated-leader", BackendKind.CONTAINERS);
        assertThat(Files.readAllLines(run.report().resolve("faults.jsonl")))
                .isNotEmpty()
                .noneMatch(line -> line.contains("\"failure\""));
    }
}
