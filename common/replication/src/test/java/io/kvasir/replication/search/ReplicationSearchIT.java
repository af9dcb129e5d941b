package io.kvasir.replication.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.replication.probe.Probe;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The randomized test of the real replication layer; [Trial] says what it does.
///
/// It needs the cores to itself, so `.ci/search` runs it apart from the other tests. The property
/// `kvasir.search.minutes` sets its length, and `kvasir.seed` the seed of its first trial. It ends
/// after `kvasir.search.failures` failed trials, by default one.
@Tag("soak")
final class ReplicationSearchIT {
    /// A run of this length must reach every probe.
    private static final Duration LONG_RUN = Duration.ofMinutes(30);

    @Test
    @Timeout(value = 2, unit = TimeUnit.DAYS)
    void keepsRaftsPropertiesUnderRandomFaults() throws Exception {
        Duration time = Duration.ofMinutes(Long.getLong("kvasir.search.minutes", 1));
        long seed = Search.seed(System.getProperty("kvasir.seed", ""));
        int failuresMax = Integer.getInteger("kvasir.search.failures", 1);

        assertThat(Search.run(seed, time, failuresMax, Path.of("target/search"))).isEmpty();

        assertThat(Journal.COUNTS)
                .containsKeys(
                        "elections",
                        "snapshots",
                        "membership changes",
                        "reads confirmed by a vote");
        if (time.compareTo(LONG_RUN) >= 0) {
            assertThat(Probe.values())
                    .as("probes that the run has missed")
                    .filteredOn(probe -> !Journal.COUNTS.containsKey(probe.name()))
                    .isEmpty();
        }
    }
}
