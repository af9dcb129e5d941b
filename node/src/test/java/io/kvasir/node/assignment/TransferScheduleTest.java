package io.kvasir.node.assignment;

import static io.kvasir.node.assignment.ThreeMembers.A;
import static io.kvasir.node.assignment.ThreeMembers.B;
import static io.kvasir.node.assignment.ThreeMembers.C;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.cluster.DiskPressure;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.assignment.Action.TransferLeadership;
import io.kvasir.node.assignment.TransferSchedule.Advice;
import io.kvasir.node.assignment.TransferSchedule.Led;
import io.kvasir.replication.FollowerProgress;
import io.kvasir.replication.Leadership;
import io.kvasir.replication.ReplicaStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TransferScheduleTest {
    private static final Advice NONE = new Advice(Set.of(), Set.of());

    private DiskPressure disk = DiskPressure.NONE;
    private final TransferSchedule schedule = new TransferSchedule(A, () -> disk);
    private final List<Led> led = new ArrayList<>();

    private void lead(long partition, double units) {
        led.add(new Led(new PartitionId(partition), ThreeMembers.leading(10, 10), units, false));
    }

    /// Runs a round in which B is the preferred leader of everything.
    private List<TransferLeadership> round(long ms, Advice advice) {
        long nanos = Duration.ofMillis(ms).toNanos();
        var preferred =
                led.stream().map(each -> new TransferLeadership(each.partition(), B)).toList();
        List<TransferLeadership> due = schedule.due(led, preferred, advice, nanos);
        due.forEach(each -> schedule.begun(each.partition(), nanos));
        return due;
    }

    private List<Long> complete(List<TransferLeadership> transfers) {
        for (TransferLeadership each : transfers) {
            schedule.ended(each.partition(), true);
            led.removeIf(one -> one.partition().equals(each.partition()));
        }
        return transfers.stream().map(each -> each.partition().value()).toList();
    }

    /// Otherwise a stopping node would get its leaderships back while transferring them.
    @Test
    void newLeaderKeepsLeadershipForMinimumTime() {
        lead(1, 0);
        assertThat(round(0, NONE)).isEmpty();
        assertThat(round(1_999, NONE)).isEmpty();
        assertThat(complete(round(2_000, NONE))).containsExactly(1L);
        round(3_000, NONE);
        lead(1, 0);
        assertThat(round(60_000, NONE)).as("after leading again").isEmpty();
    }

    @Test
    void handsBackOneAtATimeTheLeastBusyFirstWhileLatencyHolds() {
        lead(1, 300);
        lead(2, 0);
        lead(3, 100);
        lead(4, 200);
        round(0, NONE);
        List<TransferLeadership> first = round(2_000, NONE);
        assertThat(round(2_001, NONE)).as("one is in flight").isEmpty();
        assertThat(complete(first)).containsExactly(2L);
        assertThat(complete(round(2_100, NONE)))
                .as("no wait after an idle one")
                .containsExactly(3L);
        assertThat(round(3_000, NONE)).isEmpty();
        assertThat(complete(round(4_000, NONE))).containsExactly(4L);
        Advice strained = new Advice(Set.of(), Set.of(B.node()));
        assertThat(round(6_000, strained)).isEmpty();
        assertThat(round(15_999, strained)).isEmpty();
        assertThat(complete(round(16_000, strained))).containsExactly(1L);
    }

    @Test
    void aNodeThatHasJustStartedGetsOnlyIdlePartitions() {
        lead(1, 0);
        lead(2, 100);
        Advice starting = new Advice(Set.of(), Set.of(B.node()));
        round(0, starting);
        assertThat(complete(round(2_000, starting))).containsExactly(1L);
        assertThat(round(3_000, starting)).isEmpty();
        assertThat(complete(round(4_000, NONE))).containsExactly(2L);
    }

    @Test
    void aSlowNodeSpreadsItsLeadershipsAtOnceTheBusiestFirst() {
        for (int i = 1; i <= 200; i++) {
            lead(i, i);
        }
        Advice slow = new Advice(Set.of(A.node()), Set.of());
        List<TransferLeadership> all = new ArrayList<>();
        for (int round = 0; round < 7; round++) {
            List<TransferLeadership> due = round(round, slow);
            assertThat(round(round, slow)).as("transfers in flight are bounded").isEmpty();
            complete(due);
            all.addAll(due);
        }
        assertThat(led).isEmpty();
        assertThat(all.getFirst().partition().value()).isEqualTo(200);
        assertThat(all).filteredOn(each -> each.to().equals(C)).hasSize(100);
    }

    @Test
    void aNodeThatHasJustStartedIsTheLastSuccessor() {
        for (int i = 0; i < 2; i++) {
            assertThat(
                            schedule.successors(
                                    ThreeMembers.leading(10, 10),
                                    new Advice(Set.of(), Set.of(B.node()))))
                    .containsExactly(C, B);
        }
    }

    @Test
    void aSlowNodeGivesNothingToAnother() {
        lead(1, 0);
        lead(2, 0);
        assertThat(round(0, new Advice(Set.of(A.node(), B.node(), C.node()), Set.of()))).isEmpty();
        assertThat(round(0, new Advice(Set.of(A.node(), B.node()), Set.of())))
                .extracting(TransferLeadership::to)
                .containsExactly(C, C);
    }

    /// A node with a full disk would hand the leadership straight back.
    @Test
    void aSlowNodeGivesNothingToAFullOne() {
        ReplicaStatus sound = ThreeMembers.leading(10, 10);
        var followers = new LinkedHashMap<>(sound.followers());
        followers.replaceAll((_, _) -> new FollowerProgress(10, 0, false, DiskPressure.FULL));
        var status =
                new ReplicaStatus(
                        sound.leadership(), sound.role(), 10, 10, sound.members(), followers, 0);
        led.add(new Led(new PartitionId(1), status, 0, false));
        assertThat(round(0, new Advice(Set.of(A.node()), Set.of()))).isEmpty();
        disk = DiskPressure.FULL;
        assertThat(round(0, NONE)).as("all are equally full").isEmpty();
    }

    @Test
    void aFullNodeGivesItsLeadershipsAwayAtOnceAndBacksOffAfterFailures() {
        lead(1, 100);
        lead(2, 100);
        disk = DiskPressure.FULL;
        List<TransferLeadership> due = round(0, NONE);
        assertThat(due).extracting(TransferLeadership::to).containsExactly(B, C);

        due.forEach(each -> schedule.ended(each.partition(), false));
        assertThat(round(999, NONE)).isEmpty();
        assertThat(round(1_000, NONE)).hasSize(2);
    }

    /// The transfer would be rejected, and a damaged leader would serve nobody during the backoff.
    @Test
    void aLeaderHasNoSuccessorUntilItIsReady() {
        ReplicaStatus ready = ThreeMembers.leading(10, 10);
        var elected = new Leadership(ready.leadership().term(), ready.leadership().leader(), false);
        var early =
                new ReplicaStatus(
                        elected, ready.role(), 10, 10, ready.members(), ready.followers(), 0);
        assertThat(schedule.successors(early, NONE)).isEmpty();
        assertThat(schedule.successors(ready, NONE)).containsExactly(B, C);
    }

    /// Each attempt may block the partition's writers for a second.
    @Test
    void backsOffAfterEachFailedTransfer() {
        lead(1, 0);
        round(0, NONE);
        long now = 2_000;
        for (int seconds : new int[] {20, 40, 80, 160, 160}) {
            assertThat(round(now, NONE)).hasSize(1);
            schedule.ended(new PartitionId(1), false);
            now += seconds * 1_000L;
            assertThat(round(now - 1, NONE)).isEmpty();
        }
    }
}
