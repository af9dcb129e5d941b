package io.kvasir.chaos.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.cluster.SnapshotPull;
import io.kvasir.chaos.cluster.SnapshotPull.State;
import io.kvasir.chaos.fault.FaultKind;
import io.kvasir.chaos.fault.FaultRecord;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReplicationTest {
    private static final long S = 1_000_000_000;
    private static final SnapshotPull INSTALLED = pull(7, 100, 170, State.INSTALLED, false);
    private static final SnapshotPull ABANDONED = pull(7, 100, 160, State.FAILED, false);
    private static final SnapshotPull AGAIN = pull(7, 200, 270, State.INSTALLED, false);

    @Test
    void missingReplicaIsViolation() {
        assertThat(Replication.check(List.of(), List.of(), Optional.of("p1 lags")).holds())
                .isFalse();
        assertThat(Replication.check(List.of(), List.of(), Optional.empty()).holds()).isTrue();
    }

    @Test
    void repeatedCopyIsViolation() {
        assertThat(Replication.repeats(List.of(INSTALLED, AGAIN), List.of()))
                .containsExactly(
                        "node-1 copied p7 again, 30 s after a copy from node-2 was installed that took 70 s");
        assertThat(mayRepeat(ABANDONED)).isFalse();
    }

    @Test
    void rejectedPullRemovedReplicaAndOtherPartitionAreNoRepeats() {
        assertThat(mayRepeat(pull(7, 100, 105, State.FAILED, false))).isTrue();
        assertThat(mayRepeat(pull(7, 100, 170, State.INSTALLED, true))).isTrue();
        assertThat(mayRepeat(pull(8, 100, 170, State.INSTALLED, false))).isTrue();
    }

    @Test
    void faultOfSourceOrReceiverExcusesRepeat() {
        assertThat(mayRepeat(ABANDONED, fault(FaultKind.KILL_LEADER, "node-2", 150, 165))).isTrue();
        assertThat(mayRepeat(ABANDONED, fault(FaultKind.ISOLATED_FOLLOWER, "node-1", 150, 165)))
                .isTrue();
        assertThat(mayRepeat(INSTALLED, fault(FaultKind.WIPE, "node-1", 190, 195))).isTrue();
    }

    @Test
    void onlyLongPauseExcusesRepeat() {
        assertThat(mayRepeat(ABANDONED, fault(FaultKind.PAUSE_LEADER, "node-2", 140, 145)))
                .isFalse();
        assertThat(mayRepeat(ABANDONED, fault(FaultKind.PAUSE_LEADER, "node-2", 140, 160)))
                .isTrue();
    }

    @Test
    void changeOfLeaderExcusesNothing() {
        assertThat(
                        mayRepeat(
                                ABANDONED,
                                fault(FaultKind.TRANSFER, "partition 7 to node-2", 150, 165),
                                fault(FaultKind.KILL_LEADER, "node-3", 150, 165)))
                .isFalse();
    }

    @Test
    void faultsAtOtherTimesExcuseNothing() {
        assertThat(
                        mayRepeat(
                                INSTALLED,
                                fault(FaultKind.KILL_FOLLOWER, "node-1", 80, 90),
                                fault(FaultKind.KILL_LEADER, "node-2", 180, 190),
                                fault(FaultKind.KILL_FOLLOWER, "node-1", 210, 220)))
                .isFalse();
    }

    @Test
    void wipeExcusesOnlyTheFirstCopy() {
        assertThat(mayRepeat(INSTALLED, fault(FaultKind.COPY_SLOW, "node-1", 90, 280))).isFalse();
    }

    private static boolean mayRepeat(SnapshotPull first, FaultRecord... faults) {
        return Replication.check(List.of(first, AGAIN), List.of(faults), Optional.empty()).holds();
    }

    private static SnapshotPull pull(
            long partition, int from, int to, State state, boolean removed) {
        return new SnapshotPull("node-1", partition, "node-2", from * S, to * S, state, removed);
    }

    private static FaultRecord fault(FaultKind kind, String target, int from, int to) {
        return new FaultRecord(kind, target, from * S, to * S, "", Optional.empty());
    }
}
