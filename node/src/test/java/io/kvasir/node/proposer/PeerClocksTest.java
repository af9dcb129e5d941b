package io.kvasir.node.proposer;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.cluster.NodeId;
import io.kvasir.proto.internal.v1.ReadClockResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PeerClocksTest {
    private static final long NOW_MS = 1_800_000_000_000L;
    private static final long DAY_MS = Duration.ofDays(1).toMillis();

    private final Queue<CompletableFuture<ReadClockResponse>> calls = new ArrayDeque<>();
    private long nanos;
    private long wallMs = NOW_MS + DAY_MS;
    private List<NodeId> peers = List.of(new NodeId("a"), new NodeId("b"));
    private final ClusterClock clock = new ClusterClock(() -> nanos, () -> wallMs, true);
    private final PeerClocks clocks =
            new PeerClocks(
                    clock,
                    () -> nanos,
                    () -> peers,
                    _ -> {
                        var call = new CompletableFuture<ReadClockResponse>();
                        calls.add(call);
                        return call;
                    });

    private void respond(long nowMs, boolean isClusterTime) {
        var reading =
                ReadClockResponse.newBuilder().setNowMs(nowMs).setIsClusterTime(isClusterTime);
        calls.remove().complete(reading.build());
    }

    private void fail() {
        calls.remove().completeExceptionally(new IOException("down"));
    }

    @Test
    void onePeerWithTheClusterTimeOutweighsAllMachineClocks() {
        clocks.poll();
        assertThat(clocks.mayAssignVersions()).isFalse();

        respond(NOW_MS, true);
        assertThat(clocks.mayAssignVersions()).isTrue();
        respond(wallMs, false);

        assertThat(clock.millis()).isEqualTo(NOW_MS);
        assertThat(clock.ttlSeconds()).isEqualTo(NOW_MS / 1000);
        assertThat(clock.reading().getIsClusterTime()).isTrue();
    }

    @Test
    void takesTheMedianOfAWholeRoundOfMachineClocks() {
        clocks.poll();
        respond(NOW_MS - DAY_MS, false);
        clocks.poll();
        assertThat(clocks.mayAssignVersions()).isFalse();
        respond(NOW_MS, false);

        assertThat(calls).isEmpty();
        assertThat(clocks.mayAssignVersions()).isTrue();
        assertThat(clock.millis()).isEqualTo(NOW_MS);
        assertThat(clock.ttlSeconds()).as("a guess expires nothing").isZero();
        assertThat(clock.reading().getNowMs()).as("and is not passed on").isEqualTo(wallMs);

        clocks.poll();
        respond(NOW_MS - DAY_MS, false);
        fail();
        assertThat(clock.millis()).as("a silent peer still counts").isEqualTo(NOW_MS);
    }

    @Test
    void ignoresAClockThatIsBehindTheRestoredTime() {
        wallMs = NOW_MS;
        clock.restore(NOW_MS - DAY_MS);
        clocks.poll();
        respond(1, false);
        fail();

        assertThat(clock.millis()).isEqualTo(NOW_MS);
    }

    @Test
    void controlPlaneOverridesPeers() {
        clocks.poll();
        respond(NOW_MS + 5_000, true);
        clock.update(NOW_MS, 10, nanos);
        respond(NOW_MS + 5_000, true);
        clocks.poll();

        assertThat(clock.millis()).isEqualTo(NOW_MS + 10);
        assertThat(calls).isEmpty();
    }

    @Test
    void waitsForSilentPeersOnlyBrieflyAfterItBeginsToLead() {
        clocks.poll();
        fail();
        fail();
        nanos += Duration.ofHours(1).toNanos();
        assertThat(clocks.mayAssignVersions()).isFalse();

        nanos += PeerClocks.WAIT_MAX.toNanos();
        assertThat(clocks.mayAssignVersions()).isTrue();
    }

    @Test
    void nodeWithoutPeersDoesNotWait() {
        peers = List.of();
        assertThat(clocks.mayAssignVersions()).isTrue();
    }
}
