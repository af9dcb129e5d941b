package io.kvasir.routing.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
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
    void prefersResponsiveThenLocalReplicas() {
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
    void usesASlowLocalReplicaOnlyIfNoOtherResponds() {
        NodeLoad slow = new NodeLoad(0, 1, true, false, true);
        assertThat(TargetChoice.choose(List.of(slow, load(90, false, false)), RANDOM)).isEqualTo(1);
        assertThat(TargetChoice.choose(List.of(slow, load(0, true, true)), RANDOM)).isZero();
    }

    private static NodeLoad load(int inFlight, boolean near, boolean avoided) {
        return new NodeLoad(inFlight, 1_000_000, near, avoided, false);
    }
}
