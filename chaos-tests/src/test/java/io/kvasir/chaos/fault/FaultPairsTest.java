package io.kvasir.chaos.fault;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FaultPairsTest {
    @Test
    void noPairDisablesTwoNodes() {
        for (FaultKind first : FaultKind.values()) {
            for (FaultKind second : FaultPairs.partners(first)) {
                int shared = FaultPairs.shareNode(first, second) ? 1 : 0;
                assertThat(first.replicasLost() + second.replicasLost() - shared)
                        .as("%s with %s", first, second)
                        .isLessThan(2);
                assertThat(second.destroys() || first.isTimed()).isFalse();
            }
        }
    }

    @Test
    void pairsRepairFaultsButNoTwoNetworkFaults() {
        assertThat(FaultPairs.partners(FaultKind.DISK_HUNG)).contains(FaultKind.PACKET_LOSS);
        assertThat(FaultPairs.partners(FaultKind.MOVE)).contains(FaultKind.DISK_FULL);
        assertThat(FaultPairs.partners(FaultKind.COPY_SLOW))
                .contains(FaultKind.KILL_CONTROL_LEADER)
                .doesNotContain(FaultKind.PACKET_LOSS);
    }
}
