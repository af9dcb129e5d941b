package io.kvasir.jobs.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.jobs.Job;
import io.kvasir.proto.internal.v1.GroupMember.Phase;
import io.kvasir.proto.internal.v1.LinkState;
import io.kvasir.proto.internal.v1.ReplicaGroup;
import io.kvasir.proto.v1.TableReplica;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/// The errors that a region shows for a copy that runs in another.
class PeerErrorsTest {
    private final SettingsRegion us = region("us");
    private final SettingsRegion eu = region("eu");

    @Test
    void showsTheErrorOfAJoiningRegionUntilItRecovers() {
        LinkJobs.NONE.reconcile(eu.region, eu.replica());
        failCopy("cannot reach us");
        assertThat(errorSeenFromUs()).isEqualTo("cannot reach us");

        failCopy("");
        assertThat(errorSeenFromUs()).isEmpty();
    }

    private void failCopy(String error) {
        for (Job job : eu.region.jobs().list(Link.JOB, "")) {
            LinkState failing = job.state(LinkState.parser()).toBuilder().setError(error).build();
            eu.region.jobs().update(Link.JOB, job.id(), _ -> failing);
        }
    }

    private String errorSeenFromUs() {
        Region linked =
                new Region(
                        "us",
                        us,
                        null,
                        us.region.jobs(),
                        _ -> new LocalPeer(eu.region),
                        Duration.ofDays(1));
        Coordinator coordinator =
                new Coordinator(linked, Coordinator.replica(us.table()).orElseThrow());
        // The first round creates the links.
        coordinator.step();
        coordinator.step();
        LocalReplica replica = us.replica();
        return LinkJobs.of(linked, "us")
                .withStatus(
                        TableReplica.getDefaultInstance(),
                        replica.routeTo(replica.peers().getFirst()),
                        linked)
                .getError();
    }

    private static SettingsRegion region(String name) {
        ReplicaGroup.Builder group = ReplicaGroup.newBuilder().setId("group");
        group.addMembersBuilder().setId("eu").setRegion("eu").setPhase(Phase.JOINING);
        group.addMembersBuilder().setId("us").setRegion("us").setPhase(Phase.ACTIVE);
        return new SettingsRegion(name, group.build(), () -> Instant.ofEpochSecond(1_800_000_000));
    }
}
