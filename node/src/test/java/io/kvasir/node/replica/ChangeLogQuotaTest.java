package io.kvasir.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ChangeLogQuotaTest {
    @Test
    void onlyTheLargestLogsShrink() {
        assertThat(ChangeLogQuota.largestAllowed(List.of(900L, 10L, 500L, 30L), 640))
                .isEqualTo(300);
        assertThat(ChangeLogQuota.largestAllowed(List.of(900L, 100L), 640)).isEqualTo(540);
        assertThat(ChangeLogQuota.largestAllowed(List.of(5L, 5L), 10)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void defaultLimitFollowsTheSpaceThatOtherDataLeaves() {
        assertThat(ChangeLogQuota.defaultLimit(1000, 300, 500)).isEqualTo(600);
        assertThat(ChangeLogQuota.defaultLimit(1000, 0, 20)).as("on a full disk").isEqualTo(100);
        assertThat(ChangeLogQuota.defaultLimit(0, 0, 20)).isEqualTo(Long.MAX_VALUE);
    }
}
