package io.kvasir.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.testkit.Seed;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests that some checker reports a violation when a safeguard is disabled.
@Tag("soak")
class MutationsIT {
    @TempDir private Path directory;

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void detectsSimulatedMutations() throws Exception {
        List<SafeguardMutation> simulated =
                Arrays.stream(SafeguardMutation.values())
                        .filter(mutation ->
                                mutation.means() == SafeguardMutation.Environment.SIMULATION)
                        .toList();
        List<Mutations.Line> lines =
                new Mutations(directory, new Seed(7).fork("mutations"), _ -> {}).run(simulated);
        assertThat(lines)
                .hasSameSizeAs(simulated)
                .allSatisfy(line ->
                        assertThat(line.result())
                                .as("%s: %s", line.mutation(), line.how())
                                .isEqualTo(Mutations.Result.CAUGHT));
    }

    @Test
    void noSafeguardIsOffInThisProcess() {
        assertThat(io.kvasir.model.Safeguard.switchedOff()).isEmpty();
    }
}
