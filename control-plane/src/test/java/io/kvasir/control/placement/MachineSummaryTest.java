package io.kvasir.control.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.health.ClusterHealth;
import io.kvasir.control.machine.Fleet;
import io.kvasir.control.observed.ControlPlanePoll;
import io.kvasir.control.observed.NodeCapacity;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.Observed;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.placement.plan.PlacementLimits;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.Registry;
import io.kvasir.proto.HealthAdvice;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.proto.v1.HealthReport.Verdict;
import io.kvasir.proto.v1.MachineStatus.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests that a person sees one problem for each machine, with a step that fits its state.
class MachineSummaryTest {
    private final SmallCluster cluster = new SmallCluster();
    private final List<String> voters = new ArrayList<>(List.of("n0", "n1", "n2"));
    private final List<String> silentVoters = new ArrayList<>();

    @BeforeEach
    void found() {
        join(3);
        cluster.place(List.of(List.of(0, 1, 2)));
        cluster.submit(new Command.RaiseReplicationFactor(3));
    }

    @Test
    void aDeadMachineIsOneProblemAndKeepsItsReleasedEntries() {
        assertThat(HealthAdvice.shown(report())).isEmpty();
        cluster.silence(2);
        silentVoters.add("n2");

        HealthProblem problem = only(report());

        assertThat(problem.getReason())
                .startsWith("n2 (host2) is down")
                .contains("p1 under-replicated");
        assertThat(problem.getNextStep())
                .startsWith("if n2 still has its data")
                .contains("`kvasir machine remove n2`");
        assertThat(report().getProblemsList())
                .allMatch(each -> each.getNextStep().equals(problem.getNextStep()))
                .map(HealthProblem::getCode)
                .containsExactly(
                        "node-down", "control-plane-down", "under-replicated", "machine-down");
    }

    @Test
    void eachMachineHasItsOwnProblemAndStep() {
        join(2);
        cluster.silence(3);
        cluster.silence(4);
        cluster.fillDisk(1);
        silentVoters.add("n1");

        assertThat(HealthAdvice.shown(report()))
                .satisfiesExactly(
                        first -> assertThat(first.getNextStep()).contains("remove n3`"),
                        second -> assertThat(second.getNextStep()).contains("remove n4`"),
                        third ->
                                assertThat(third.getReason())
                                        .isEqualTo(
                                                "n1 (host1) has a nearly full disk, and has a control plane that does not respond"));
    }

    @Test
    void aRunningMachineIsNotToBeRemovedBecauseOfItsControlPlane() {
        silentVoters.add("n1");
        assertThat(only(report()).getNextStep()).contains("log").doesNotContain("remove");
    }

    @Test
    void aRemovedMachineNeedsASuccessorAndNoSecondRemoval() {
        cluster.silence(2);
        store(registry().with(registry().machines().get(2).toBuilder().setState(State.REMOVED)));
        voters.remove("n2");
        assertThat(only(report()).getNextStep()).startsWith(HealthAdvice.JOIN);
        assertThat(report().getProblemsList())
                .noneMatch(each -> each.getNextStep().contains("machine remove"));

        join(1);
        assertThat(only(report()).getNextStep()).contains("`kvasir operations`");
    }

    @Test
    void theSurvivorOfARecoveryNeedsNewMachinesAndNotTheLostOnes() {
        cluster.assign(0);
        for (int lost = 1; lost <= 2; lost++) {
            Machine machine = registry().machines().get(lost);
            store(registry().with(machine.toBuilder().setState(State.REMOVED)));
            cluster.submit(new Command.RemoveNode(cluster.node(lost)));
            voters.remove(machine.getId());
        }

        assertThat(only(report()).getReason()).contains("only 1 of the 3 machines");
        assertThat(report().getProblemsList())
                .hasSize(2)
                .allMatch(each -> each.getNextStep().startsWith(HealthAdvice.JOIN));
    }

    @Test
    void aMachineThatAPartitionNeedsIsNotToBeRemoved() {
        Observed onlyFirst =
                Observed.since(0)
                        .with(
                                NodeReport.of(
                                        cluster.state().node(cluster.node(0)).orElseThrow(),
                                        cluster.snapshot().nowNanos(),
                                        List.of(),
                                        NodeCapacity.UNKNOWN));

        List<HealthProblem> shown = HealthAdvice.shown(report(onlyFirst));

        assertThat(shown)
                .hasSize(2)
                .map(HealthProblem::getNextStep)
                .allMatch(step -> step.contains("`kvasir partition recover --all`"))
                .noneMatch(step -> step.contains("machine remove"));
        assertThat(shown.getFirst().getVerdict()).isEqualTo(Verdict.UNAVAILABLE);
        assertThat(shown.getFirst().getReason()).contains("p1 without a leader");
    }

    @Test
    void maintenanceStaysANoticeUntilTheMachineIsDown() {
        cluster.maintain(2);
        assertThat(only(report()).getVerdict()).isEqualTo(Verdict.HEALTHY);
        cluster.silence(2);
        assertThat(only(report()).getNextStep())
                .contains("start it", "`kvasir node end-maintenance n2`");
    }

    @Test
    void aSlowMachineIsNamedInItsStep() {
        cluster.slow(2);
        assertThat(only(report()).getNextStep()).contains("`kvasir machine remove n2`");
    }

    private static HealthProblem only(HealthReport report) {
        assertThat(HealthAdvice.shown(report)).hasSize(1);
        return HealthAdvice.shown(report).getFirst();
    }

    private HealthReport report() {
        return report(cluster.snapshot().observed());
    }

    private HealthReport report(Observed observed) {
        var poll = new TreeMap<>(cluster.snapshot().observed().controlPlanes().levels());
        silentVoters.forEach(id -> poll.put(id, Optional.empty()));
        ClusterSnapshot now = cluster.snapshot();
        ClusterSnapshot seen =
                new ClusterSnapshot(
                        now.state(),
                        observed.withControlPlanes(new ControlPlanePoll(poll, List.of(), 0)),
                        now.nowNanos(),
                        now.silenceMax(),
                        now.now());
        return ClusterHealth.of(
                seen,
                new PlacementLimits(3, 3, 0, 64),
                new Fleet(registry(), seen, voters, voters).problems());
    }

    private void join(int count) {
        for (int i = 0; i < count; i++) {
            store(
                    registry()
                            .changed(next ->
                                    next.getMembersBuilder()
                                            .addMachinesBuilder()
                                            .setId("n" + cluster.size())
                                            .setState(State.ACTIVE)
                                            .getAddressBuilder()
                                            .setHost("host" + cluster.size())));
            cluster.addNodes(1, "");
        }
    }

    private Registry registry() {
        return cluster.state().registry();
    }

    private void store(Registry next) {
        cluster.submit(new Command.ReplaceRegistry(next.version() - 1, next));
    }
}
