package io.kvasir.chaos.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.fault.FaultKind;
import io.kvasir.chaos.fault.FaultRecord;
import io.kvasir.chaos.workload.Recorder.Probe;
import io.kvasir.testkit.checker.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ServiceAvailabilityTest {
    private static final long S = 1_000_000_000;

    @Test
    void requiresFailoverBeforeKilledNodeReturns() {
        FaultRecord fault = fault(FaultKind.KILL_LEADER, 100, 170);
        assertThat(judged(outage(100, 140), fault).holds()).isTrue();
        assertThat(judged(outage(100, 170), fault))
                .isInstanceOfSatisfying(
                        Verdict.Violated.class,
                        violated ->
                                assertThat(violated.reason())
                                        .contains("table t")
                                        .contains("from 100.0 s until 170.0 s")
                                        .contains("by 145.0 s"));
    }

    @Test
    void allowsOutageWhileQuorumIsLost() {
        FaultRecord fault = fault(FaultKind.KILL_MAJORITY, 100, 220);
        assertThat(judged(outage(100, 240), fault).holds()).isTrue();
        assertThat(judged(outage(100, 270), fault).holds()).isFalse();
    }

    @Test
    void faultDuringARecoveryIsCountedAndExcusesNothing() {
        FaultRecord first = fault(FaultKind.KILL_EVERYTHING, 100, 150);
        FaultRecord second = fault(FaultKind.KILL_CONTROL_PLANES, "control-1", 155, 190);
        assertThat(judged(outage(100, 195), first, second).holds()).isTrue();
        assertThat(judged(outage(100, 196), first, second).holds()).isFalse();

        List<FaultRecord> both = List.of(first, second);
        assertThat(ServiceAvailability.duringRecovery(outage(100, 156), both)).isOne();
        assertThat(ServiceAvailability.duringRecovery(outage(100, 154), both)).isZero();
    }

    @Test
    void overlappingFaultsOnTwoNodesLoseQuorum() {
        FaultRecord first = fault(FaultKind.PAUSE_LEADER, 100, 180);
        FaultRecord second = fault(FaultKind.KILL_FOLLOWER, "node-2", 110, 170);
        assertThat(judged(outage(110, 190), first, second).holds()).isTrue();
        assertThat(judged(outage(110, 190), first).holds()).isFalse();
        assertThat(judged(outage(110, 190), first, fault(FaultKind.KILL_ROUTER, 110, 170)).holds())
                .isFalse();
    }

    @Test
    void pairThatLeavesQuorumExcusesNoOutage() {
        FaultRecord hung = fault(FaultKind.DISK_HUNG, 100, 150);
        FaultRecord sameNode = fault(FaultKind.ISOLATED_FOLLOWER, 125, 130);
        FaultRecord loss = fault(FaultKind.PACKET_LOSS, "node-2, 3%", 125, 130);
        assertThat(judged(outage(100, 151), hung, sameNode).holds()).isFalse();
        assertThat(judged(outage(100, 151), hung, loss).holds()).isFalse();
    }

    @Test
    void wipedNodeCountsAsLostUntilRebuilt() {
        FaultRecord wipe = fault(FaultKind.WIPE, "node-2", 50, 60);
        FaultRecord kill = fault(FaultKind.KILL_LEADER, 100, 170);
        assertThat(judged(outage(100, 180), wipe, kill).holds()).isTrue();
    }

    /// Met in an hour of all faults with seed 0x20261225.
    @Test
    void rebuildTimeExtendsWhileNodeIsUnavailable() {
        FaultRecord wipe = fault(FaultKind.WIPE, "node-1", 871, 884);
        FaultRecord halves = fault(FaultKind.HALVES, "node-1 | node-2, node-3", 890, 908);
        FaultRecord kill = fault(FaultKind.KILL_FOLLOWER, "node-1", 910, 941);
        FaultRecord powerCut = fault(FaultKind.POWER_CUT, "node-2", 947, 972);
        List<Probe> outage = outage(946, 1012);

        assertThat(judged(outage, wipe, halves, kill, powerCut).holds()).isTrue();
        assertThat(judged(outage, wipe, powerCut).holds()).isFalse();
    }

    @Test
    void unrelatedAndLaterFaultsDoNotExtendRebuildTime() {
        FaultRecord wipe = fault(FaultKind.WIPE, "node-1", 50, 60);
        FaultRecord other = fault(FaultKind.PAUSE_FOLLOWER, "node-10", 70, 110);
        FaultRecord later = fault(FaultKind.PAUSE_FOLLOWER, "node-1", 125, 160);
        FaultRecord kill = fault(FaultKind.KILL_LEADER, "node-2", 161, 230);

        assertThat(judged(outage(161, 230), wipe, other, later, kill).holds()).isFalse();
    }

    @Test
    void detectsPermanentOutageDespiteLaterFaults() {
        List<FaultRecord> faults = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            faults.add(fault(FaultKind.KILL_LEADER, 100 + 20 * i, 110 + 20 * i));
        }
        faults.add(fault(FaultKind.KILL_ALL_NODES, 200, 400));
        List<Probe> probes = new ArrayList<>(served(0, 100));
        for (int i = 100; i < 500; i += 5) {
            probes.add(new Probe("t", i * S, (i + 4) * S, false));
        }
        assertThat(judged(probes, faults.toArray(FaultRecord[]::new)).holds()).isFalse();
    }

    @Test
    void neverServingIsViolation() {
        assertThat(
                        judged(
                                List.of(
                                        new Probe("t", 0, 4 * S, false),
                                        new Probe("t", 4 * S, 50 * S, false))))
                .isInstanceOf(Verdict.Violated.class);
    }

    @Test
    void failoverMustEndWhileTheFaultLasts() {
        List<FaultRecord> kill = List.of(fault(FaultKind.TIMED_KILL, 20, 50));
        assertThat(Failover.check(outage(20, 26), kill)).isEqualTo(new Verdict.Holds(1));
        assertThat(Failover.check(outage(36, 50), kill).holds()).isTrue();
        assertThat(Failover.check(outage(20, 32), kill).holds()).isFalse();
        assertThat(Failover.check(outage(21, 40), kill).holds()).isFalse();
    }

    private static Verdict judged(List<Probe> probes, FaultRecord... faults) {
        return ServiceAvailability.check(probes, List.of(faults));
    }

    private static List<Probe> outage(int from, int to) {
        List<Probe> probes = new ArrayList<>(served(0, from));
        probes.add(new Probe("t", from * S, (from + 4) * S, false));
        probes.addAll(served(to - 1, to + 60));
        return probes;
    }

    private static List<Probe> served(int from, int to) {
        List<Probe> probes = new ArrayList<>();
        for (int i = from; i < to; i++) {
            probes.add(new Probe("t", i * S, (i + 1) * S, true));
        }
        return probes;
    }

    private static FaultRecord fault(FaultKind kind, int from, int to) {
        return fault(kind, "node-1", from, to);
    }

    private static FaultRecord fault(FaultKind kind, String target, int from, int to) {
        return new FaultRecord(kind, target, from * S, to * S, "", Optional.empty());
    }
}
