package io.kvasir.chaos.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.model.error.InvalidArgumentException;
import org.junit.jupiter.api.Test;

class FaultKindTest {
    @Test
    void selectsFaultsByNameOrPrefix() {
        assertThat(FaultKind.parse("wipe")).containsExactly(FaultKind.WIPE);
        assertThat(FaultKind.parse("pause"))
                .containsExactly(
                        FaultKind.PAUSE_LEADER,
                        FaultKind.PAUSE_FOLLOWER,
                        FaultKind.PAUSE_MAJORITY,
                        FaultKind.PAUSE_CONTROL_LEADER,
                        FaultKind.PAUSE_ROUTER);
        assertThat(FaultKind.parse("all")).noneMatch(FaultKind::isTimed);
        assertThat(FaultKind.parse("all,timed,overload")).hasSameElementsAs(FaultKind.choice());
        assertThat(FaultKind.parse("none")).isEmpty();
    }

    @Test
    void minusPrefixExcludesFaults() {
        assertThat(FaultKind.parse("kill, -kill-everything, -kill-all-nodes"))
                .contains(FaultKind.KILL_LEADER)
                .doesNotContain(FaultKind.KILL_EVERYTHING, FaultKind.KILL_ALL_NODES);
    }

    @Test
    void controlLeaderKillDoesNotOverlapControlPlaneOutage() {
        assertThat(FaultKind.KILL_EVERYTHING.mayMeet(FaultKind.KILL_CONTROL_LEADER)).isFalse();
        assertThat(FaultKind.KILL_CONTROL_PLANES.mayMeet(FaultKind.KILL_CONTROL_LEADER)).isFalse();
        assertThat(FaultKind.HALVES.mayMeet(FaultKind.KILL_CONTROL_LEADER)).isFalse();
        assertThat(FaultKind.KILL_EVERYTHING.mayMeet(FaultKind.PAUSE_CONTROL_LEADER)).isTrue();
        assertThat(FaultKind.KILL_LEADER.mayMeet(FaultKind.KILL_CONTROL_LEADER)).isTrue();
        assertThat(FaultKind.WIPE.mayMeet(FaultKind.KILL_ROUTER)).isFalse();
    }

    @Test
    void rejectsUnknownFaultName() {
        assertThatThrownBy(() -> FaultKind.parse("kill-leader,meteor"))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContaining("'meteor'")
                .hasMessageContaining("kill-follower");
    }
}
