package io.kvasir.chaos.simulation.feature;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.simulation.cluster.RunResult;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.Seeds;
import io.kvasir.testkit.checker.Verdict;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class FeatureSimulationIT {
    private static final int SEEDS = 40;

    /// Also fails if these seeds no longer give some checker anything to check.
    @Test
    void everyCheckerHoldsForRandomFeaturesAndFaults() {
        RunFindings all = new RunFindings();

        Seeds.each(
                SEEDS,
                seed -> {
                    RunResult result = FeatureRun.of(seed).run();
                    assertThat(result.failures()).isEmpty();
                    result.verdicts().forEach(all::add);
                });

        assertThat(all.verdicts())
                .containsKeys(
                        "counts",
                        "expiry",
                        "feed-positions",
                        "feed-replays",
                        "index-equality",
                        "index-reads",
                        "local-index",
                        "page-completeness",
                        "replica-equality",
                        "restores",
                        "stream-order",
                        "transactions",
                        "vector-search",
                        "version-times")
                .doesNotContainValue(new Verdict.Holds(0));
    }

    @Test
    void tokensThatAFastClockHasDatedMayStayThatMuchLonger() {
        Mix mix =
                new Mix(
                        List.of(EnumSet.of(Feature.TRANSACTIONS)),
                        EnumSet.of(SimulatedFault.WRONG_CLUSTER_TIME));
        FeatureRun run =
                new FeatureRun(new Seed(1), mix) {
                    @Override
                    protected void afterFault(int step) {
                        nodes.names.forEach(node -> clocks.skew(node, 130_000));
                        super.afterFault(step);
                    }
                };

        assertThat(run.run().failures()).isEmpty();
    }

    /// With this seed, three sweeps in a row get an unknown outcome or have their entry ignored.
    @Test
    void tokensAreDeletedAfterSeveralSweepsHaveFailed() {
        assertThat(FeatureRun.of(new Seed(0x35a8417538f0feeeL)).run().failures()).isEmpty();
    }

    @Test
    void sameSeedGivesSameRunWithAllFeaturesAndFaults() {
        Mix all =
                new Mix(List.of(EnumSet.allOf(Feature.class)), EnumSet.allOf(SimulatedFault.class));

        RunResult first = new FeatureRun(new Seed(1), all).run();

        assertThat(first.failures()).isEmpty();
        assertThat(new FeatureRun(new Seed(1), all).run()).isEqualTo(first);
    }
}
