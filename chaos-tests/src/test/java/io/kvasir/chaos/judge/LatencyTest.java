package io.kvasir.chaos.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.fault.FaultKind;
import io.kvasir.chaos.fault.FaultRecord;
import io.kvasir.chaos.workload.Recorder;
import io.kvasir.chaos.workload.Recorder.Probe;
import io.kvasir.testkit.checker.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tables `a` to `d` are probed four times a second, and a fault lasts from 100 s to 140 s.
class LatencyTest {
    private static final long S = 1_000_000_000;
    private static final long MS = 1_000_000;

    private final List<Probe> probes = new ArrayList<>();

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
    void toleratesBusyMachineWithinBounds() {
        take("abcd", 125, 133, 2_000);
        assertThat(judged(FaultKind.TIMED_STUTTER).holds()).isTrue();
        take("abcd", 100, 140, 100);
        assertThat(judged(FaultKind.TIMED_STUTTER).holds()).isTrue();
        take("abcd", 100, 140, 110);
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
    void aRestartThatTakesMinutesMayStallForLonger() {
        var slow =
                new FaultRecord(
                        FaultKind.TIMED_RESTART, "all", 35 * S, 200 * S, "", Optional.empty());
        take("c", 105, 106, 4_900);
        assertThat(Latency.check(probes, List.of(slow)).holds()).isTrue();
        take("c", 105, 106, 5_100);
        assertThat(Latency.check(probes, List.of(slow))).isInstanceOf(Verdict.Violated.class);
    }

    @Test
    void noRestartMayStallForOverTenSeconds() {
        var paced =
                new FaultRecord(
                        FaultKind.TIMED_RESTART, "all", 35 * S, 800 * S, "", Optional.empty());
        take("c", 105, 106, 10_100);
        assertThat(Latency.check(probes, List.of(paced)))
                .isInstanceOfSatisfying(
                        Verdict.Violated.class,
                        violated -> assertThat(violated.reason()).endsWith("over 10000 ms"));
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

    /// Through [Checkers], which selects the faults.
    private Verdict judged(FaultKind kind) {
        FaultRecord fault = new FaultRecord(kind, "node-1", 100 * S, 140 * S, "", Optional.empty());
        return Checkers.servers(new Recorder(), probes, List.of(), List.of(fault), Optional.empty())
                .get("latency");
    }
}
