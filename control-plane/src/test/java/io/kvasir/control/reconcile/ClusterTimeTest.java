package io.kvasir.control.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.observed.NodeCapacity;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.Observed;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.EntryStamp;
import io.kvasir.control.state.StateRecord;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ClusterTimeTest {
    private static final Duration SILENCE = Duration.ofSeconds(5);
    private static final long NOW_MS = 1_800_000_000_000L;
    private static final int ROUND_TRIP_MS = 2;
    private static final long DAY_MS = Duration.ofDays(1).toMillis();

    private Observed observed = Observed.since(0);
    private ClusterState state = ClusterState.EMPTY;

    @Test
    void ignoresOneClockThatIsADayOff() {
        for (long wrong : new long[] {DAY_MS, -DAY_MS}) {
            join("n1", "n2", "n3");
            receive("n1", 0, NOW_MS + wrong);
            receive("n2", 0, NOW_MS);
            receive("n3", 0, NOW_MS + 20);
            assertThat(timeAfter(0).orElseThrow()).isBetween(NOW_MS, NOW_MS + 20);
        }
    }

    @Test
    void isUnknownUntilAllNodesReportOrAreDead() {
        join("n1", "n2", "n3");
        receive("n1", 0, NOW_MS + DAY_MS);
        receive("n2", 0, NOW_MS);
        assertThat(timeAfter(1_000)).isEmpty();
        assertThat(timeAfter(6_000)).hasValue(NOW_MS + 6_000);
    }

    @Test
    void aSilentNodesClockStillCounts() {
        join("n1", "n2", "n3");
        receive("n3", 0, NOW_MS);
        receive("n1", 60_000, NOW_MS + 60_000);
        receive("n2", 60_000, NOW_MS + 60_000 - DAY_MS);
        assertThat(timeAfter(60_000)).hasValue(NOW_MS + 60_000);
    }

    @Test
    void ignoresNodesThatReportNoClock() {
        join("n1", "n2");
        receive("n1", 0, 0);
        receive("n2", 0, 0);
        assertThat(timeAfter(6_000)).isEmpty();
        receive("n2", 6_000, NOW_MS);
        assertThat(timeAfter(6_000)).hasValue(NOW_MS);
    }

    @Test
    void ignoresReportsDelayedByElection() {
        join("n1", "n2");
        receive("n1", 0, NOW_MS - 2_000, 0);
        receive("n2", 0, NOW_MS, 0);
        assertThat(timeAfter(0)).isEmpty();
        receive("n1", 1_000, NOW_MS + 1_000, 0);
        receive("n2", 1_000, NOW_MS + 1_000, NOW_MS);
        assertThat(timeAfter(1_000)).isEmpty();
        receive("n1", 2_000, NOW_MS + 2_000, NOW_MS + 1_000);
        assertThat(timeAfter(2_000)).hasValue(NOW_MS + 2_000);
    }

    @Test
    void delayedReportDoesNotSetTimeBack() {
        join("n1", "n2");
        receive("n1", 7_000, NOW_MS);
        receive("n2", 7_000, NOW_MS);
        receive("n1", 10_000, NOW_MS + 1_000, NOW_MS);
        assertThat(timeAfter(10_000)).hasValue(NOW_MS + 3_000);
        receive("n1", 11_000, NOW_MS + 4_000, 0);
        assertThat(timeAfter(11_000)).hasValue(NOW_MS + 4_000);
    }

    @Test
    void promptResponseOfAnotherLeaderConfirmsNoReading() {
        join("n1");
        receive("n1", 0, NOW_MS - 3_000, 0);
        receive("n1", 1_000, NOW_MS + 1_000, NOW_MS);
        assertThat(timeAfter(1_000)).isEmpty();
    }

    @Test
    void fallsBackToUnconfirmedReadings() {
        join("n1");
        receive("n1", 6_000, NOW_MS, 0);
        assertThat(timeAfter(6_000)).hasValue(NOW_MS);
    }

    /// After a restart of the whole cluster, every first heartbeat is slow.
    @Test
    void mayLagUntilMostReadingsAreConfirmed() {
        join("n1", "n2", "n3");
        receive("n1", 6_000, NOW_MS - 1_600, 0);
        receive("n2", 6_000, NOW_MS - 1_600, 0);
        receive("n3", 6_000, NOW_MS);
        assertThat(estimateAfter(6_000)).hasValue(new ClusterTime(NOW_MS - 1_600, 3_000));
        receive("n2", 6_000, NOW_MS);
        assertThat(estimateAfter(6_000)).hasValue(new ClusterTime(NOW_MS, ROUND_TRIP_MS));
    }

    @Test
    void mayLagByTheRoundTripOfAConfirmedReading() {
        join("n1");
        receive("n1", 240, NOW_MS, 0);
        receive("n1", 1_000, NOW_MS + 1_000, NOW_MS, 245);
        assertThat(estimateAfter(1_000)).hasValue(new ClusterTime(NOW_MS + 760, 245));
    }

    @Test
    void oneSlowNodeDoesNotWidenTheLag() {
        join("n1", "n2", "n3");
        receive("n1", 0, NOW_MS - 240, 0);
        receive("n1", 0, NOW_MS, NOW_MS - 240, 245);
        receive("n2", 0, NOW_MS);
        receive("n3", 0, NOW_MS);
        assertThat(estimateAfter(0)).hasValue(new ClusterTime(NOW_MS, ROUND_TRIP_MS));
    }

    @Test
    void assumesTheLongestPromptRoundTripForAnOlderNode() {
        join("n1");
        receive("n1", 0, NOW_MS, 0);
        receive("n1", 1_000, NOW_MS + 1_000, NOW_MS, 0);
        assertThat(estimateAfter(1_000)).hasValue(new ClusterTime(NOW_MS + 1_000, 750));
    }

    private static Node node(String name) {
        return new Node(new NodeId(name), new StorageId("s"), "h:1", "h:2", "");
    }

    private void join(String... names) {
        for (String name : names) {
            state =
                    state.apply(
                            new EntryStamp(1, state.version() + 1),
                            List.of(new StateRecord.NodePut(node(name))));
        }
    }

    /// A report that got a prompt response, and the next one, which confirms that.
    private void receive(String name, long afterMs, long clockMs) {
        receive(name, afterMs, clockMs, 0);
        receive(name, afterMs, clockMs, clockMs);
    }

    private void receive(String name, long afterMs, long clockMs, long promptMs) {
        receive(name, afterMs, clockMs, promptMs, ROUND_TRIP_MS);
    }

    private void receive(String name, long afterMs, long clockMs, long promptMs, long roundTripMs) {
        observed =
                observed.with(
                        NodeReport.of(
                                        node(name),
                                        TimeUnit.MILLISECONDS.toNanos(afterMs),
                                        List.of(),
                                        NodeCapacity.UNKNOWN)
                                .withClock(clockMs, promptMs, roundTripMs));
    }

    private Optional<Long> timeAfter(long millis) {
        return estimateAfter(millis).map(ClusterTime::ms);
    }

    private Optional<ClusterTime> estimateAfter(long millis) {
        return ClusterTime.of(
                new ClusterSnapshot(
                        state,
                        observed,
                        TimeUnit.MILLISECONDS.toNanos(millis),
                        SILENCE,
                        Instant.EPOCH));
    }
}
