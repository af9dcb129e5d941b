package io.kvasir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.kvasir.model.cluster.NodeId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class DelayProbesTest {
    private long nowMs = 1;
    private int pings;
    private final DelayProbes probes = new DelayProbes(() -> nowMs * 1_000_000);

    private long pauseMsAfter(int... intervalsMs) {
        for (int i = 0; i < 40; i++) {
            nowMs += intervalsMs[i % intervalsMs.length];
            probes.tick();
        }
        return probes.report().getPauseMicros() / 1000;
    }

    private void pair(long roundTripMs, long secondLaterMs, Status status) {
        probes.ping(
                List.of(new NodeId("b")),
                _ -> {
                    pings++;
                    nowMs += roundTripMs;
                    return CompletableFuture.completedFuture(status);
                },
                _ -> {
                    nowMs += secondLaterMs;
                    return CompletableFuture.completedFuture(status);
                });
    }

    private Map<String, Long> peersAfter(int count, long roundTripMs, Status status) {
        for (int i = 0; i < count; i++) {
            nowMs += DelayProbes.PING_PAUSE.toMillis();
            pair(roundTripMs, 0, status);
        }
        return probes.report().getPeerMicrosMap();
    }

    @Test
    void weighsLongPausesMoreThanAsMuchTimeInShortOnes() {
        assertThat(pauseMsAfter(50, 250)).isBetween(55L, 80L);
        assertThat(pauseMsAfter(60)).isZero();
    }

    @Test
    void distanceIgnoresABriefOverloadAndAPeerThatIsDown() {
        peersAfter(3, 40, Status.OK);
        peersAfter(5, 300, Status.OK);
        assertThat(probes.nearestNanos() / 1_000_000).isEqualTo(40);
        peersAfter(1, 0, Status.UNAVAILABLE);
        assertThat(probes.nearestNanos()).isZero();
    }

    @Test
    void anIdleNodePingsRarelyUnlessAPeerIsNewSlowOrLossy() {
        List<NodeId> watched = List.of(new NodeId("b"));
        assertThat(probes.isIdlePingDue(watched)).isTrue();
        peersAfter(5, 1, Status.OK);
        assertThat(probes.isIdlePingDue(watched)).isFalse();

        nowMs += DelayProbes.IDLE_PING_PAUSE.toMillis();
        assertThat(probes.isIdlePingDue(watched)).isTrue();
        pair(100, 0, Status.OK);
        assertThat(probes.isIdlePingDue(watched)).isTrue();
        peersAfter(8, 1, Status.OK);
        assertThat(probes.isIdlePingDue(watched)).isFalse();

        pair(1, 200, Status.OK);
        assertThat(probes.isIdlePingDue(watched)).isTrue();
    }

    @Test
    void aLongStartIsNeitherUptimeNorAPause() {
        nowMs += 60_000;
        assertThat(probes.report().getUptimeMs()).isZero();
        probes.tick();
        nowMs += 50;
        assertThat(probes.report().getUptimeMs()).isEqualTo(50);
        assertThat(probes.report().getPauseMicros()).isZero();
    }

    @Test
    void reportsASyncThatHasNotEnded() {
        probes.timeSync(() -> {
            nowMs += 3_000;
            assertThat(probes.report().getSyncMicros()).isEqualTo(3_000_000);
        });
        for (int i = 0; i < 4; i++) {
            nowMs += DelayProbes.SYNC_PAUSE.toMillis();
            probes.timeSync(() -> nowMs += 2);
        }
        assertThat(probes.report().getSyncMicros()).isEqualTo(2_000);
    }

    @Test
    void distanceIsNoDelayAndANewDistanceIsLearned() {
        assertThat(peersAfter(10, 150, Status.OK)).containsEntry("b", 0L);
        assertThat(peersAfter(10, 250, Status.OK).get("b")).isBetween(98_000L, 100_000L);
        assertThat(peersAfter(1_000, 250, Status.OK)).containsEntry("b", 0L);
    }

    @Test
    void onlyADelayOfOnePingOfAPairIsALoss() {
        pair(1, 500, Status.OK);
        pair(700, 50, Status.OK);
        assertThat(probes.suspectsLoss()).as("after connecting, and a pause").isFalse();

        pair(1, 204, Status.OK);
        assertThat(probes.suspectsLoss()).isTrue();
        assertThat(probes.report().getPeerPingsOrThrow("b").getSent()).isEqualTo(6);
        assertThat(probes.report().getPeerPingsOrThrow("b").getLost()).isOne();

        peersAfter(81, 1, Status.OK);
        assertThat(probes.suspectsLoss()).isFalse();
        assertThat(probes.report().getPeerPingsOrThrow("b").getLost()).isZero();
    }

    @Test
    void aPeerThatIsDownIsNotSlowAndIsLeftAlone() {
        assertThat(peersAfter(20, 500, Status.UNAVAILABLE)).isEmpty();
        assertThat(pings).isEqualTo(1);
        assertThat(peersAfter(30, 1, Status.OK)).containsKey("b");
    }
}
