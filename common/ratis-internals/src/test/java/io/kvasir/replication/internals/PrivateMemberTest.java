package io.kvasir.replication.internals;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class PrivateMemberTest {
    @Test
    void findsAllMembersInThisRatisVersion() {
        assertThatCode(PrivateMember::requireAll).doesNotThrowAnyException();
    }

    @Test
    void rejectsOtherRatisVersionAndListsMissingMembers() {
        assertThatThrownBy(() -> PrivateMember.resolved(ClassLoader.getPlatformClassLoader()))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll(
                        "Apache Ratis 3.", "ServerState.log", "SegmentedRaftLog.cacheEviction");
    }
}
