package io.kvasir.chaos.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.cluster.CpuUse;
import io.kvasir.chaos.fault.FaultKind;
import io.kvasir.chaos.fault.FaultRecord;
import io.kvasir.chaos.judge.Latency;
import io.kvasir.chaos.judge.Verdicts;
import io.kvasir.testkit.Seed;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LatencyReportTest {
    @Test
    void givesTheFiguresOfAFaultThatWasNotJudged() {
        RunSummary run = run(restart(40), restart(5));

        assertThat(VerdictJson.of(run))
                .containsIgnoringWhitespaces(
                        "\"latencyJudged\": false",
                        """
                        {"fault": "timed-restart", "judged": false, "cpuIdlePercent": 5, "cpuServersPercent": 50,
                         "tables": {"t": {"medianBeforeMs": 11, "medianLateMs": 19, "longestMs": 3158, "failed": 0,
                                          "missed": "none may take over 3000 ms"}}}
                        """);
        assertThat(HtmlPage.of(run))
                .contains(
                        "NOT JUDGED for 1 of 2", "5% idle, 50% used", "3158 ms, 0 failed; MISSED");
    }

    /// `.ci/soak` searches for this text.
    @Test
    void saysThatAllWereJudged() {
        assertThat(VerdictJson.of(run(restart(40)))).contains("\"latencyJudged\" : true");
    }

    private static Latency.Measurement restart(int idlePercent) {
        return new Latency.Measurement(
                new FaultRecord(FaultKind.TIMED_RESTART, "all", 0, 1, "", Optional.empty())
                        .withCpuBefore(new CpuUse(idlePercent, 50)),
                List.of(new Latency.Sample("t", List.of(11L), List.of(19L), 3158, 0)));
    }

    private static RunSummary run(Latency.Measurement... latency) {
        return new RunSummary(
                "1.0",
                new Seed(7),
                "kvasir verify",
                "local",
                List.of(),
                0,
                9_000_000_000L,
                new Verdicts(new LinkedHashMap<>(), List.of(latency)),
                List.of(),
                List.of(),
                new LinkedHashMap<>(),
                0,
                new LinkedHashMap<>());
    }
}
