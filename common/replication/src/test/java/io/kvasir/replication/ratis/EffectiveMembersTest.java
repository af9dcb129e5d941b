package io.kvasir.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.Member;
import io.kvasir.replication.ratis.convert.RatisNames;
import java.util.List;
import org.apache.ratis.protocol.RaftPeer;
import org.junit.jupiter.api.Test;

class EffectiveMembersTest {
    private static final List<Member> BEFORE = List.of(member("a"), member("b"), member("c"));
    private static final List<Member> AFTER = List.of(member("a"), member("b"));

    private final EffectiveMembers members = new EffectiveMembers();

    private static Member member(String node) {
        return new Member(new ReplicaId(new NodeId(node), new StorageId("s")), "127.0.0.1:1");
    }

    private List<Member> of(List<Member> latest, long index, long committed) {
        return of(latest, List.of(), index <= committed).all();
    }

    private EffectiveMembers.Members of(
            List<Member> peers, List<Member> former, boolean committed) {
        return members.of(RatisNames.peers(peers), RatisNames.peers(former), committed, null);
    }

    @Test
    void memberHasJoinedOnceFinalConfigurationCommits() {
        List<Member> two = AFTER;
        List<Member> three = BEFORE;
        EffectiveMembers.Members joining = new EffectiveMembers.Members(three, two);

        assertThat(of(three, two, /* committed= */ false)).isEqualTo(joining);
        assertThat(of(three, two, /* committed= */ true)).isEqualTo(joining);
        assertThat(of(three, List.of(), /* committed= */ false)).isEqualTo(joining);
        assertThat(of(three, List.of(), /* committed= */ true).joined()).isEqualTo(three);
    }

    @Test
    void leavingMemberCountsUntilRemovalCommits() {
        assertThat(of(BEFORE, -1, 0)).isEqualTo(BEFORE);
        assertThat(of(AFTER, 10, 9)).isEqualTo(BEFORE);
        assertThat(of(AFTER, 10, 10)).isEqualTo(AFTER);
    }

    @Test
    void forgetsUncommittedConfigurationThatIsLost() {
        assertThat(of(AFTER, 5, 5)).isEqualTo(AFTER);
        assertThat(of(BEFORE, 10, 9)).isEqualTo(BEFORE);
        assertThat(of(AFTER, 5, 9)).isEqualTo(AFTER);
    }

    /// Its node would otherwise delete it while the others may still need its vote.
    @Test
    void restartedReplicaCountsItselfUntilItsRemovalCommits() {
        List<RaftPeer> after = RatisNames.peers(AFTER);
        RaftPeer self = RatisNames.peers(BEFORE).getLast();

        assertThat(members.of(after, List.of(), false, self).all()).isEqualTo(BEFORE);
        assertThat(members.of(after, List.of(), true, self).all()).isEqualTo(AFTER);
    }

    @Test
    void knowsOnlyLoggedConfigurationAfterRestart() {
        assertThat(of(AFTER, 10, 0)).isEqualTo(AFTER);
    }
}
