package io.kvasir.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.simulation.cluster.RunResult;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.Seeds;
import io.kvasir.testkit.checker.Verdict;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class GlobalIndexSimulationIT {
    @Test
    void indexMatchesTableAfterFaults() {
        Seeds.each(5, seed -> assertThat(new GlobalIndexRun(seed).run().failures()).isEmpty());
    }

    @Test
    void detectsStrongReadThatDoesNotWaitForIndex() {
        assertThat(
                        LongStream.range(0, 20)
                                .anyMatch(seed ->
                                        new GlobalIndexRun(new Seed(seed), false)
                                                        .run()
                                                        .verdicts()
                                                        .get("index-reads")
                                                instanceof Verdict.Violated))
                .isTrue();
    }

    @Test
    void detectsSearchThatDoesNotWaitForIndex() {
        assertThat(
                        LongStream.range(0, 20)
                                .anyMatch(seed ->
                                        new GlobalIndexRun(new Seed(seed), false)
                                                        .run()
                                                        .verdicts()
                                                        .get("vector-search")
                                                instanceof Verdict.Violated))
                .isTrue();
    }

    @Test
    void unresponsiveIndexPartitionDoesNotBlockOthers() {
        GlobalIndexRun.OutageVerdicts silence = new GlobalIndexRun(new Seed(1)).runSilence();
        assertThat(silence.others()).isInstanceOf(Verdict.Holds.class);
        assertThat(silence.silent()).isInstanceOf(Verdict.Violated.class);
        assertThat(silence.afterwards()).isInstanceOf(Verdict.Holds.class);
    }

    @Test
    void slowIndexAppliesBackpressureToWrites() {
        GlobalIndexRun.Slowness slowness = new GlobalIndexRun(new Seed(1)).runSlowness();
        assertThat(slowness.rejected())
                .isNotEmpty()
                .allSatisfy(
                        message -> assertThat(message).contains("index2", "s behind its table"));
        assertThat(slowness.lag()).isLessThan(Duration.ofSeconds(20));
        assertThat(slowness.afterwards()).isInstanceOf(Verdict.Holds.class);
    }

    /// Without pauses the backfill takes less than twice as long. Its smallest share is a quarter.
    @Test
    void backfillYieldsToSlowWritersWithoutStarving() {
        Duration alone = new GlobalIndexRun(new Seed(1)).runBackfill(4_000, false);
        Duration beside = new GlobalIndexRun(new Seed(1)).runBackfill(4_000, true);
        assertThat(beside).isBetween(alone.multipliedBy(2), alone.multipliedBy(10));
    }

    /// Uses a seed with which partitions also merge.
    @Test
    void sameSeedGivesSameRun() {
        long seed = 0;
        GlobalIndexRun first = new GlobalIndexRun(new Seed(seed));
        RunResult result = first.run();
        while (first.controlPlane().merges() == 0) {
            first = new GlobalIndexRun(new Seed(++seed));
            result = first.run();
        }
        GlobalIndexRun second = new GlobalIndexRun(new Seed(seed));
        assertThat(second.run()).isEqualTo(result);
        assertThat(first.controlPlane().splits()).isPositive();
    }
}
