package io.kvasir.jobs.region;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.jobs.Job;
import io.kvasir.proto.internal.v1.GroupMember;
import io.kvasir.proto.internal.v1.GroupMember.Phase;
import io.kvasir.proto.internal.v1.LinkState;
import io.kvasir.proto.internal.v1.PeerGossipRequest;
import io.kvasir.proto.internal.v1.PeerReadRequest;
import io.kvasir.proto.internal.v1.PeerRoute;
import io.kvasir.proto.internal.v1.ReplicaGroup;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/// What a link's secret allows, in a table of `us` and `eu` that `ap` has left.
class LinkedPeerTest {
    private final SettingsRegion us =
            new SettingsRegion(
                    "us",
                    ReplicaGroup.newBuilder()
                            .setId("group")
                            .addMembers(member("ap", "ap", Phase.REMOVED))
                            .addMembers(member("eu", "eu", Phase.ACTIVE))
                            .addMembers(member("us", "us", Phase.ACTIVE))
                            .build(),
                    () -> Instant.ofEpochSecond(1_800_000_000));
    private final LocalPeer user = new LocalPeer(us.region);

    @Test
    void aRegionSpeaksOnlyForItsOwnMember() {
        LocalPeer former = user.calledBy("ap");
        var read = PeerReadRequest.newBuilder().setRoute(route("eu")).build();
        var leave = gossip("eu", "eu").toBuilder().setLeave(true).build();

        assertThatThrownBy(() -> former.requirePeer(route("eu")))
                .hasMessageContaining("not the replica");
        assertThatThrownBy(() -> former.scan(read)).hasMessageContaining("change of its replicas");
        assertThatThrownBy(() -> former.gossip(leave)).hasMessageContaining("caller's region");
        assertThat(us.replica().phase()).isEqualTo(Phase.ACTIVE);
        user.calledBy("eu").requirePeer(route("eu"));
        user.requirePeer(route("eu"));
    }

    @Test
    void aFormerReplicaReturnsOnlyThroughAMember() {
        LocalPeer former = user.calledBy("ap");
        PeerGossipRequest again = gossip("again", "ap");

        assertThatThrownBy(() -> former.gossip(again)).hasMessageContaining("does not list");
        assertThatThrownBy(() -> former.gossip(gossip("again", "sa")))
                .hasMessageContaining("caller's region");
        assertThat(us.replica().memberIn("ap")).isEmpty();

        user.calledBy("eu").gossip(again.toBuilder().setRoute(route("eu")).build());
        assertThat(former.gossip(again).getMember()).isEqualTo("us");
    }

    @Test
    void aRegionCannotLeaveUnderAnotherNameAndReturn() {
        user.calledBy("sa").gossip(gossip("new", "sa"));
        LocalPeer eu = user.calledBy("eu");
        PeerGossipRequest.Builder renamed = gossip("eu", "other").toBuilder();
        renamed.getGroupBuilder().getMembersBuilder(0).setPhase(Phase.REMOVED);

        eu.gossip(renamed.build());

        assertThat(us.replica().memberIn("eu")).isEmpty();
        assertThatThrownBy(() -> eu.gossip(gossip("again", "eu")))
                .hasMessageContaining("does not list");
    }

    /// Its region would otherwise remove this replica without having read its policy.
    @Test
    void aNewMemberIsNotToldThatThereIsNoReplica() {
        assertThatThrownBy(() -> user.calledBy("sa").requirePeer(route("new")))
                .hasMessageContaining("TABLE_IN_USE");
        assertThatThrownBy(() -> user.calledBy("ap").requirePeer(route("ap")))
                .hasMessageContaining("TABLE_NOT_FOUND");
    }

    @Test
    void aNewRegionIntroducesItself() {
        user.calledBy("sa").gossip(gossip("new", "sa"));

        assertThat(us.replica().memberIn("sa")).isPresent();
    }

    @Test
    void aLinkedRegionLearnsThatReplicationFailsButNotWhy() {
        LinkJobs.NONE.reconcile(us.region, us.replica());
        for (Job job : us.region.jobs().list(Link.JOB, "")) {
            LinkState failing =
                    job.state(LinkState.parser()).toBuilder().setError("refused").build();
            us.region.jobs().update(Link.JOB, job.id(), _ -> failing);
        }

        assertThat(user.gossip(gossip("eu", "eu")).getError()).contains("refused");
        assertThat(user.calledBy("eu").gossip(gossip("eu", "eu")).getError())
                .isNotEmpty()
                .doesNotContain("refused");
    }

    private PeerGossipRequest gossip(String id, String region) {
        return PeerGossipRequest.newBuilder()
                .setRoute(route(id))
                .setGroup(
                        ReplicaGroup.newBuilder()
                                .setId("group")
                                .addMembers(member(id, region, Phase.JOINING)))
                .build();
    }

    private PeerRoute route(String from) {
        return us.replica().routeTo(us.replica().self()).toBuilder().setFrom(from).build();
    }

    private static GroupMember member(String id, String region, Phase phase) {
        return GroupMember.newBuilder().setId(id).setRegion(region).setPhase(phase).build();
    }
}
