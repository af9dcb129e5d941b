package io.kvasir.routing.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TargetChoiceTest {
    private static final Random RANDOM = new Random(11);

    @Test
    void rarelyChoosesTheBusiestReplica() {
        List<NodeLoad> loads =
                List.of(load(100, true, false), load(1, true, false), load(2, true, false));
        int busiest = 0;
        for (int i = 0; i < 3_000; i++) {
            busiest += TargetChoice.choose(loads, RANDOM) == 0 ? 1 : 0;
        }
        // Only where it was drawn twice: one in nine.
        assertThat(busiest).isBetween(200, 470);
    }

    @Test
    void prefersResponsiveThenNearReplicas() {
        assertThat(
                        TargetChoice.choose(
                                List.of(load(0, false, false), load(90, true, false)), RANDOM))
                .isEqualTo(1);
        assertThat(
                        TargetChoice.choose(
                                List.of(load(0, true, true), load(90, false, false)), RANDOM))
                .isEqualTo(1);
        assertThat(TargetChoice.choose(List.of(load(0, true, true)), RANDOM)).isZero();
    }

    @Test
    void usesASlowNearReplicaOnlyIfNoOtherResponds() {
        NodeLoad slow = new NodeLoad(0, 1, false, true, false, true);
        assertThat(TargetChoice.choose(List.of(slow, load(90, false, false)), RANDOM)).isEqualTo(1);
        assertThat(TargetChoice.choose(List.of(slow, load(0, true, true)), RANDOM)).isZero();
    }

    @Test
    void choosesTheLocalReplicaExceptForProbes() {
        assertThat(localShare(new NodeLoad(2, 1_000_000, true, true, false, false)))
                .isBetween(0.97, 0.999);
    }

    @Test
    void keepsAFastLocalReplicaBesideUnmeasuredOnes() {
        NodeLoad unmeasured = new NodeLoad(0, 0, false, true, false, false);
        NodeLoad local = new NodeLoad(1, 100_000, true, true, false, false);
        assertThat(share(List.of(local, unmeasured, unmeasured))).isGreaterThan(0.97);
    }

    @Test
    void leavesALocalReplicaThatLagsIsSlowOrIsMuchBusier() {
        assertThat(localShare(new NodeLoad(0, 1, true, true, true, false))).isZero();
        assertThat(localShare(new NodeLoad(0, 1, true, true, false, true))).isZero();
        assertThat(localShare(new NodeLoad(9, 1_000_000, true, true, false, false)))
                .isBetween(0.05, 0.2);
        assertThat(localShare(new NodeLoad(0, 9_000_000, true, true, false, false)))
                .isBetween(0.05, 0.2);
    }

    private static double localShare(NodeLoad local) {
        return share(List.of(local, load(0, true, false), load(0, true, false)));
    }

    /// The share of choices that fall on the first candidate.
    private static double share(List<NodeLoad> loads) {
        Random random = new Random(11);
        return IntStream.range(0, 3_000)
                        .filter(_ -> TargetChoice.choose(loads, random) == 0)
                        .count()
                / 3_000.0;
    }

    private static NodeLoad load(int inFlight, boolean near, boolean avoided) {
        return new NodeLoad(inFlight, 1_000_000, false, near, avoided, false);
    }
}
