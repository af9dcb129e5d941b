package io.kvasir.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.testkit.Seed;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests that some checker reports a violation when a safeguard is disabled.
@Tag("soak")
class MutationsIT {
    @TempDir private Path directory;

    static Stream<SafeguardMutation> simulated() {
        return Arrays.stream(SafeguardMutation.values()).filter(each -> each.world().isPresent());
    }

    /// The timeout allows for three attempts of ten minutes.
    @ParameterizedTest
    @MethodSource("simulated")
    @Timeout(value = 31, unit = TimeUnit.MINUTES)
    void detectsSimulatedMutation(SafeguardMutation mutation) throws Exception {
        Mutations.Line line =
                new Mutations(directory, new Seed(7).fork("mutations"), System.out::println)
                        .run(List.of(mutation))
                        .getFirst();
        assertThat(line.result()).as("%s", line).isEqualTo(Mutations.Result.CAUGHT);
    }

    @Test
    void noSafeguardIsOffInThisProcess() {
        assertThat(io.kvasir.model.Safeguard.switchedOff()).isEmpty();
    }
}
