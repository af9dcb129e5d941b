package io.kvasir.chaos.simulation.feature;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.simulation.cluster.RunResult;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.Seeds;
import io.kvasir.testkit.checker.Verdict;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class FeatureSimulationIT {
    private static final int SEEDS = 20;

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
                        "durability",
                        "errors",
                        "expiry",
                        "feed-positions",
                        "feed-replays",
                        "gets",
                        "index-equality",
                        "index-reads",
                        "leftovers",
                        "local-index",
                        "log-rules",
                        "pages",
                        "replica-equality",
                        "restores",
                        "snapshots",
                        "stream-order",
                        "vector-search",
                        "version-times",
                        "writes")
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

    /// No sweep can commit during the first 25 s after the tokens have expired.
    @Test
    void tokensAreDeletedAfterSeveralSweepsHaveFailed() {
        FeatureRun run =
                new FeatureRun(new Seed(1), new Mix(List.of(Set.of()), Set.of())) {
                    @Override
                    protected void check(Map<String, Verdict> verdicts) {
                        simulation.schedule(
                                REST, () -> nodes.names.forEach(nodes.cluster::isolate));
                        simulation.schedule(REST.plusSeconds(25), nodes::heal);
                        super.check(verdicts);
                    }
                };

        assertThat(run.run().failures()).isEmpty();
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
