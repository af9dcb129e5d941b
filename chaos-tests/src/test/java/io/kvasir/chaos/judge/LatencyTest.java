package io.kvasir.chaos.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.cluster.CpuUse;
import io.kvasir.chaos.fault.FaultKind;
import io.kvasir.chaos.fault.FaultRecord;
import io.kvasir.chaos.workload.Recorder;
import io.kvasir.chaos.workload.Recorder.Probe;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.history.History;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tables `a` to `d` are probed four times a second, and a fault lasts from 100 s to 140 s.
class LatencyTest {
    private static final long S = 1_000_000_000;
    private static final long MS = 1_000_000;

    private final List<Probe> probes = new ArrayList<>();
    private CpuUse cpu = new CpuUse(25, 60);

    LatencyTest() {
        for (long at = 0; at < 200 * S; at += S / 4) {
            for (String table : List.of("a", "b", "c", "d")) {
                probes.add(new Probe(table, at, at + 20 * MS, true));
            }
        }
    }

    @Test
    void holdsIfLatencyRecoversWhileTheFaultLasts() {
        take("a", 100, 125, 400);
        assertThat(judged(FaultKind.TIMED_SLOW_SYNC)).isEqualTo(new Verdict.Holds(320));
    }

    @Test
    void detectsOneTableThatStaysSlow() {
        take("b", 100, 140, 70);
        assertThat(judged(FaultKind.TIMED_STUTTER))
                .isInstanceOfSatisfying(
                        Verdict.Violated.class,
                        violated ->
                                assertThat(violated.reason())
                                        .contains("timed-stutter of node-1: b: median 20 ms")
                                        .contains("70 ms of 80 late")
                                        .endsWith("may be 65 ms"));
    }

    @Test
    void detectsLateRecoveryAndRelapse() {
        take("a", 100, 132, 400);
        assertThat(judged(FaultKind.TIMED_SLOW_SYNC)).isInstanceOf(Verdict.Violated.class);
        take("a", 110, 128, 20);
        take("a", 128, 140, 400);
        assertThat(judged(FaultKind.TIMED_SLOW_SYNC)).isInstanceOf(Verdict.Violated.class);
    }

    @Test
    void comparesWithTheTimeJustBeforeTheFault() {
        take("a", 85, 140, 200);
        assertThat(judged(FaultKind.TIMED_STUTTER).holds()).isTrue();
        take("a", 0, 85, 200);
        take("a", 85, 100, 20);
        assertThat(judged(FaultKind.TIMED_STUTTER)).isInstanceOf(Verdict.Violated.class);
    }

    @Test
    void toleratesLargeRatioOfTinyLatencies() {
        take("a", 0, 100, 2);
        assertThat(judged(FaultKind.TIMED_STUTTER).holds()).isTrue();
    }

    @Test
    void toleratesABurstButNoLastingSlowdownOfAllTables() {
        take("abcd", 125, 133, 2_000);
        assertThat(judged(FaultKind.TIMED_STUTTER).holds()).isTrue();
        take("abcd", 100, 140, 65);
        assertThat(judged(FaultKind.TIMED_STUTTER).holds()).isTrue();
        take("abcd", 100, 140, 66);
        assertThat(judged(FaultKind.TIMED_STUTTER)).isInstanceOf(Verdict.Violated.class);
    }

    @Test
    void slowNodeMayFailOneProbePerTable() {
        fail("a", 103);
        fail("b", 103);
        assertThat(judged(FaultKind.TIMED_SLOW_SYNC).holds()).isTrue();
        fail("a", 110);
        assertThat(judged(FaultKind.TIMED_SLOW_SYNC)).isInstanceOf(Verdict.Violated.class);
    }

    @Test
    void restartMayFailNoProbe() {
        fail("a", 99);
        fail("a", 141);
        assertThat(judged(FaultKind.TIMED_RESTART).holds()).isTrue();
        fail("a", 101);
        assertThat(judged(FaultKind.TIMED_RESTART)).isInstanceOf(Verdict.Violated.class);
    }

    @Test
    void restartMayNotStallForLong() {
        take("abcd", 100, 140, 500);
        assertThat(judged(FaultKind.TIMED_RESTART))
                .as("never normal again")
                .isInstanceOf(Verdict.Violated.class);
        take("abcd", 120, 140, 20);
        assertThat(judged(FaultKind.TIMED_RESTART).holds()).isTrue();
        take("c", 105, 106, 3_500);
        assertThat(judged(FaultKind.TIMED_RESTART)).isInstanceOf(Verdict.Violated.class);
    }

    @Test
    void stallBoundDoesNotGrowWithTheRestartsDuration() {
        take("c", 105, 106, 3_000);
        assertThat(report(FaultKind.TIMED_RESTART, 20, 200).verdicts().get("latency").holds())
                .isTrue();
        take("c", 105, 106, 3_001);
        assertThat(report(FaultKind.TIMED_RESTART, 20, 200).lines())
                .anyMatch(line -> line.matches("latency VIOLATED: .*none may take over 3000 ms"))
                .contains("times judged for every fault that bounds latency");
    }

    @Test
    void reportsButDoesNotJudgeTimesWithoutSpareCpu() {
        cpu = new CpuUse(24, 70);
        take("c", 105, 106, 4_000);
        Verdicts report = report(FaultKind.TIMED_RESTART, 100, 140);

        assertThat(report.verdicts().get("latency").holds()).isTrue();
        assertThat(report.isLatencyJudged()).isFalse();
        assertThat(String.join("\n", report.lines()))
                .contains(
                        "24% idle, 70% used by the servers",
                        "longest 4000 ms, 0 failed; MISSED: none may take over 3000 ms",
                        "times NOT JUDGED for 1 of 1 faults");
    }

    @Test
    void judgesErrorsAndRecoveryWithoutSpareCpu() {
        cpu = new CpuUse(0, 100);
        fail("a", 101);
        assertThat(judged(FaultKind.TIMED_RESTART)).isInstanceOf(Verdict.Violated.class);

        probes.removeIf(probe -> isOf(probe, "b", 100, 150));
        var verdicts = report(FaultKind.TIMED_RESTART, 100, 140).verdicts();
        assertThat(verdicts.get("failover")).isInstanceOf(Verdict.Violated.class);
        assertThat(verdicts.get("service")).isInstanceOf(Verdict.Violated.class);
    }

    @Test
    void runWithoutSuchFaultsDoesNotClaimToJudgeLatency() {
        assertThat(report(FaultKind.TIMED_KILL, 100, 140).isLatencyJudged()).isFalse();
        assertThat(report(FaultKind.TIMED_STUTTER, 100, 140).isLatencyJudged()).isTrue();
    }

    @Test
    void doesNotPassWithoutEnoughProbes() {
        List<Probe> all = List.copyOf(probes);
        for (FaultKind kind : List.of(FaultKind.TIMED_STUTTER, FaultKind.TIMED_RESTART)) {
            for (int[] gap : new int[][] {{80, 99}, {121, 140}}) {
                probes.clear();
                probes.addAll(all);
                probes.removeIf(probe -> isOf(probe, "d", gap[0], gap[1]));
                assertThat(judged(kind)).isInstanceOf(Verdict.Undecided.class);
            }
            probes.clear();
            assertThat(judged(kind)).isInstanceOf(Verdict.Undecided.class);
        }
    }

    private void take(String tables, int from, int to, long millis) {
        probes.replaceAll(probe ->
                isOf(probe, tables, from, to)
                        ? new Probe(
                                probe.table(),
                                probe.invokedNanos(),
                                probe.invokedNanos() + millis * MS,
                                true)
                        : probe);
    }

    private static boolean isOf(Probe probe, String tables, int from, int to) {
        return tables.contains(probe.table())
                && probe.invokedNanos() >= from * S
                && probe.invokedNanos() < to * S;
    }

    private void fail(String table, int at) {
        probes.add(new Probe(table, at * S, at * S + MS, false));
    }

    private Verdict judged(FaultKind kind) {
        return report(kind, 100, 140).verdicts().get("latency");
    }

    /// Through [Checkers], which selects the faults.
    private Verdicts report(FaultKind kind, int from, int to) {
        FaultRecord fault = new FaultRecord(kind, "node-1", from * S, to * S, "", Optional.empty());
        Recorder recorder = new Recorder();
        probes.forEach(recorder::probe);
        return Checkers.judge(
                new Checkers.Evidence(
                        History.of(List.of()),
                        recorder,
                        List.of(),
                        Optional.empty(),
                        List.of(fault.withCpuBefore(cpu)),
                        Optional.empty(),
                        0,
                        Map.of()));
    }
}
