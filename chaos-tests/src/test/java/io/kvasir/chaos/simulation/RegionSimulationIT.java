package io.kvasir.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.testkit.Seed;
import io.kvasir.testkit.Seeds;
import io.kvasir.testkit.checker.Verdict;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class RegionSimulationIT {
    @Test
    void regionsConvergeOnTheHighestAcknowledgedWrites() {
        Seeds.each(4, seed -> assertThat(new RegionRun(seed).run().failures()).isEmpty());
    }

    @Test
    void onlineCheckFindsLostItems() {
        // A run can end with one region, which leaves nothing to compare.
        assertThat(
                        runs(true)
                                .anyMatch(run ->
                                        run.run().failures().isEmpty()
                                                && !run.differencesAfterLoss().isEmpty()))
                .isTrue();
    }

    @Test
    void detectsTombstonesThatAreRemovedTooEarly() {
        assertThat(
                        runs(false)
                                .anyMatch(run ->
                                        run.run().verdicts().get("convergence")
                                                instanceof Verdict.Violated))
                .isTrue();
    }

    private static Stream<RegionRun> runs(boolean keepsTombstones) {
        return LongStream.rangeClosed(1, 5)
                .mapToObj(seed -> {
                    RegionRun run = new RegionRun(new Seed(seed));
                    run.world.keepsTombstones = keepsTombstones;
                    return run;
                });
    }
}
