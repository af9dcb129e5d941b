package io.kvasir.control.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.reconcile.Scrubs;
import io.kvasir.proto.internal.v1.ScrubRecord;
import io.kvasir.proto.internal.v1.ScrubReport;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport.Verdict;
import io.kvasir.proto.v1.Scrub;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class IncompleteScrubTest {
    private final SmallCluster cluster = new SmallCluster();
    private final Scrubs scrubs = new Scrubs();

    @BeforeEach
    void place() {
        cluster.addNodes(3, "");
        cluster.place(List.of(List.of(0, 1, 2)));
    }

    @Test
    void isNotedAtOnceAndDegradesHealthAfterADayOfRetries() {
        assertThat(report(0, finished(0, Scrub.Result.INCOMPLETE)))
                .containsExactly(Verdict.HEALTHY);
        assertThat(report(25, finished(25, Scrub.Result.INCOMPLETE)))
                .containsExactly(Verdict.DEGRADED);
        assertThat(report(26, finished(26, Scrub.Result.CONSISTENT))).isEmpty();
        assertThat(report(27, finished(27, Scrub.Result.INCOMPLETE)))
                .containsExactly(Verdict.HEALTHY);
    }

    @Test
    void sliceThatNeverEndsDegradesHealth() {
        var running =
                finished(0, Scrub.Result.CONSISTENT)
                        .setRunning(true)
                        .setStartedMs(at(0).now().toEpochMilli());

        assertThat(report(1, running)).isEmpty();
        assertThat(report(25, running)).containsExactly(Verdict.DEGRADED);
    }

    private ScrubRecord.Builder finished(int hour, Scrub.Result result) {
        return ScrubRecord.newBuilder()
                .setLast(
                        Scrub.newBuilder()
                                .setResult(result)
                                .setFinishedMs(at(hour).now().toEpochMilli()));
    }

    private Stream<Verdict> report(int hour, ScrubRecord.Builder record) {
        scrubs.exchange(
                at(hour),
                cluster.node(0),
                Map.of(1L, ScrubReport.newBuilder().setRecord(record).build()));
        return scrubs.problems(at(hour))
                .filter(each -> each.getCode().equals("scrub-incomplete"))
                .map(HealthProblem::getVerdict);
    }

    private ClusterSnapshot at(int hour) {
        return cluster.snapshotAfter(Duration.ofHours(hour));
    }
}
