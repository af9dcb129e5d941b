package io.kvasir.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.testkit.Seed;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests that the staleness checker catches a cache with broken invalidation.
class CacheMutationsIT {
    @TempDir private Path directory;

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void detectsIgnoredChangesAndLateTokens() throws Exception {
        List<Mutations.Line> lines =
                new Mutations(directory, new Seed(7), _ -> {})
                        .run(
                                List.of(
                                        SafeguardMutation.CACHE_INVALIDATION,
                                        SafeguardMutation.CACHE_TOKEN));

        assertThat(lines)
                .hasSize(2)
                .allSatisfy(line -> {
                    assertThat(line.result()).as("%s", line).isEqualTo(Mutations.Result.CAUGHT);
                    assertThat(line.how()).contains("staleness-bound VIOLATED");
                });
    }
}
