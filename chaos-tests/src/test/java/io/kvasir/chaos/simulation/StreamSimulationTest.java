package io.kvasir.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.simulation.cluster.RunResult;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.Seeds;
import io.kvasir.testkit.checker.Verdict;
import org.junit.jupiter.api.Test;

class StreamSimulationTest {
    @Test
    void readersReceiveEachChangeOnceAndInOrderUnderFaults() {
        Seeds.each(20, seed -> assertThat(new StreamRun(seed).run().failures()).isEmpty());
    }

    @Test
    void detectsUnrecordedChange() {
        assertThat(new StreamRun(new Seed(1), false).run().verdicts().get("stream-order"))
                .isInstanceOf(Verdict.Violated.class);
    }

    @Test
    void eachReplicaKeepsOnlyLastExpiredChange() {
        StreamRun.Retained kept = new StreamRun(new Seed(1)).runUntilTrimmed();
        assertThat(kept.before()).hasSize(3).allMatch(count -> count > 10);
        assertThat(kept.after()).containsExactly(1, 1, 1);
    }

    /// With this seed, a reader queries a partition in its state before a merge, and then the
    /// merged partition.
    @Test
    void readsKeysServedByTwoPartitionsOnce() {
        assertThat(new StreamRun(new Seed(1132)).run().verdicts().get("stream-order"))
                .isInstanceOf(Verdict.Holds.class);
    }

    @Test
    void clockThatIsAheadExpiresNoChange() {
        StreamRun.Retained kept = new StreamRun(new Seed(1)).runWithClocksAhead();
        assertThat(kept.before()).allMatch(count -> count > 10);
        assertThat(kept.after()).isEqualTo(kept.before());
    }

    /// Uses a seed with which partitions also merge.
    @Test
    void sameSeedGivesSameRun() {
        long seed = 0;
        StreamRun first = new StreamRun(new Seed(seed));
        RunResult result = first.run();
        while (first.controlPlane().merges() == 0) {
            first = new StreamRun(new Seed(++seed));
            result = first.run();
        }
        StreamRun second = new StreamRun(new Seed(seed));
        assertThat(second.run()).isEqualTo(result);
        assertThat(first.controlPlane().splits()).isPositive();
    }
}
