package io.kvasir.control.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.access.user.Users;
import io.kvasir.access.user.UsersDocument;
import io.kvasir.control.machine.Fleet;
import io.kvasir.control.machine.FleetPlanner;
import io.kvasir.control.machine.FleetPlanner.Step;
import io.kvasir.control.machine.JoinTokens;
import io.kvasir.control.observed.NodeCapacity;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.Observed;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.control.state.Registry;
import io.kvasir.control.state.StateCodec;
import io.kvasir.control.state.StateRecord;
import io.kvasir.model.cluster.Node;
import io.kvasir.proto.internal.v1.JoinToken;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.MachineStatus.State;
import io.kvasir.replication.ReplicaStatus.Role;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests of growth, replacement and removal, with machines that follow each step at once.
class FleetPlannerTest {
    private static final Users NO_USERS = Users.parse(UsersDocument.EMPTY);
    private final SmallCluster cluster = new SmallCluster();
    private final List<String> voters = new ArrayList<>(List.of("n0"));
    private final List<String> unresponsive = new ArrayList<>();
    private final List<String> overdue = new ArrayList<>();

    @BeforeEach
    void found() {
        join(1);
        store(registry().with(machine(0).toBuilder().setAppointment(1)));
        store(
                registry()
                        .changed(next ->
                                next.addAuthorityKeys("secret key")
                                        .getMembersBuilder()
                                        .addAuthorities("authority")));
        cluster.place(List.of(List.of(0), List.of(0)));
    }

    @Test
    void twoMachinesKeepDataAndVoteOnTheFirst() {
        grow(1);
        assertThat(voters).containsExactly("n0");
        assertThat(cluster.snapshot().placeableNodes())
                .map(Node::id)
                .containsExactly(cluster.node(0));
        assertThat(fleet().problems()).map(HealthProblem::getCode).containsExactly("one-copy");
    }

    @Test
    void theThirdMachineBringsThreeVotersAndReplicas() {
        join(2);
        assertThat(fleet().problems())
                .map(HealthProblem::getCode)
                .contains("too-few-control-planes");
        grow(1);
        assertThat(voters).containsExactly("n0", "n1", "n2");
        assertThat(cluster.first().replicas()).hasSize(3);
        assertThat(fleet().problems()).isEmpty();
    }

    @Test
    void aSoleVoterWaitsForTwoAndPassesOverOneThatNeverResponds() {
        unresponsive.add("n2");
        grow(3);
        assertThat(voters).containsExactly("n0");
        overdue.add("n2");
        settle();
        assertThat(voters).containsExactly("n0", "n1", "n3");
    }

    @Test
    void aLostVoterIsReplacedOnceItIsOverdueAndThereIsASpare() {
        grow(2);
        kill(0);
        overdue.add("n0");
        settle();
        assertThat(voters).contains("n0");
        overdue.clear();
        grow(1);
        assertThat(voters).contains("n0");
        overdue.add("n0");
        settle();
        assertThat(voters).containsExactly("n1", "n2", "n3");
        assertThat(machine(0).getAppointment()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aLiveMachineKeepsItsKeyUntilItsDataAndVoteHaveMoved(int others) {
        grow(others);
        store(fleet().removing("n0", false));
        for (int i = 0; i < 20; i++) {
            step();
        }
        assertThat(voters).hasSize(others).doesNotContain("n0");
        assertThat(machine(0).getState()).isEqualTo(State.LEAVING);
        settle();
        assertThat(machine(0).getState()).isEqualTo(State.REMOVED);
        assertThat(cluster.state().node(cluster.node(0))).isEmpty();
        assertThat(cluster.first().replicas()).hasSize(others);
    }

    @Test
    void aDeadMachineLosesItsKeyAtOnceAndIsRepairedAfterAJoin() {
        grow(2);
        store(
                JoinTokens.adding(
                        registry(), NO_USERS, new byte[24], 60, Optional.empty(), Instant.EPOCH));
        kill(0);
        store(fleet().removing("n0", false));
        assertThat(machine(0).getState()).isEqualTo(State.REMOVED);
        assertThat(registry().stored().getTokensList()).isEmpty();
        settle();
        assertThat(voters).containsExactly("n1", "n2");
        grow(1);
        assertThat(voters).containsExactly("n1", "n2", "n3");
        assertThat(cluster.state().node(cluster.node(0))).isEmpty();
    }

    @Test
    void rejectsRemovalsThatLoseACopyOrAQuorum() {
        assertThatThrownBy(() -> fleet().removing("n0", false))
                .hasMessageContaining("join one first");
        assertThatThrownBy(() -> fleet().removing("n0", true))
                .hasMessageContaining("control plane has no quorum");
        grow(2);
        cluster.lag(2);
        assertThatThrownBy(() -> fleet().removing("n1", true))
                .hasMessageContaining("p1 has no quorum");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void keepsTheSourceOfAMoveWhileItsPartitionHasNoLeader(boolean hasReported) {
        grow(3);
        cluster.assign(0, 1, 2);
        store(fleet().removing("n3", false));
        step();
        Fleet leaderless =
                withoutLeaders(hasReported ? List.of(report(3, cluster.first())) : List.of());
        assertThatThrownBy(() -> leaderless.removing("n3", true))
                .hasMessageContaining("may need its copy");
        assertThat(FleetPlanner.plan(leaderless, overdue)).isEmpty();
        assertThatCode(() -> withoutLeaders(List.of(report(3))).removing("n3", true))
                .doesNotThrowAnyException();
    }

    @Test
    void aDrainedNodeIsNoSpare() {
        grow(3);
        cluster.submit(new Command.MarkNode(cluster.node(3), true));
        assertThatThrownBy(() -> fleet().removing("n1", false))
                .hasMessageContaining("join one first");
    }

    @Test
    void aLeavingMachineAdmitsItsSuccessor() {
        grow(1);
        store(fleet().removing("n0", false));
        kill(1);
        store(fleet().removing("n1", false));
        assertThat(JoinTokens.parse(JoinTokens.text(fleet(), new byte[24])).getContactsList())
                .map(JoinToken.Contact::getAddress)
                .containsExactly("n0:0");
        grow(1);
        assertThat(voters).containsExactly("n2");
    }

    @ParameterizedTest
    @CsvSource({"5,3", "7,1"})
    void replacesManyVotersWithinTheLimitOfControlPlanes(int factor, int leaving) {
        grow(factor + leaving - 1);
        cluster.submit(new Command.RaiseReplicationFactor(factor));
        settle();
        List<String> removed = List.copyOf(voters.subList(0, leaving));
        removed.forEach(id -> store(fleet().removing(id, false)));
        settle();
        assertThat(voters).hasSize(factor).doesNotContainAnyElementsOf(removed);
    }

    @Test
    void twoOperatorsCannotBothRemoveTheSpareMachine() {
        grow(3);
        Registry second = fleet().removing("n2", false);
        store(fleet().removing("n1", false));
        store(second);
        assertThat(machine(2).getState()).isEqualTo(State.ACTIVE);
        assertThatThrownBy(() -> fleet().removing("n2", false))
                .hasMessageContaining("join one first");
    }

    @Test
    void aTokenIsValidOnlyInItsPeriod() {
        Instant made = Instant.parse("2030-01-01T00:00:00Z");
        Registry registry =
                JoinTokens.adding(registry(), NO_USERS, new byte[24], 60, Optional.empty(), made);
        assertThat(JoinTokens.valid(registry, made.plusSeconds(59))).hasSize(1);
        assertThat(JoinTokens.valid(registry, made.plusSeconds(60))).isEmpty();
        assertThat(JoinTokens.valid(registry, made.minusSeconds(3600))).isEmpty();
    }

    @Test
    void theRegistrySurvivesSnapshotsAndRecoveryAndHidesItsSecrets() {
        ClusterState recovering =
                cluster.state()
                        .apply(
                                cluster.state().lastEntry().next(1),
                                List.of(new StateRecord.RecoveryBegun()));
        assertThat(StateCodec.snapshot(StateCodec.snapshot(recovering)).registry())
                .isEqualTo(registry());
        assertThat(new Command.ReplaceRegistry(1, registry()).toString())
                .doesNotContain("secret key");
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
                                            .setHost("n" + cluster.size())));
            cluster.addNodes(1, "");
        }
    }

    private void grow(int count) {
        join(count);
        settle();
    }

    private void kill(int index) {
        cluster.silence(index);
        unresponsive.add("n" + index);
    }

    private void settle() {
        for (int i = 0; i < 30; i++) {
            step();
            cluster.submit(cluster.plan(8));
        }
        assertThat(FleetPlanner.plan(fleet(), overdue)).isEmpty();
    }

    private void step() {
        for (Step step : FleetPlanner.plan(fleet(), overdue).stream().limit(1).toList()) {
            switch (step) {
                case Step.Store(Registry next, String _) -> store(next);
                case Step.Run(Command command) -> cluster.submit(command);
                case Step.Vote(String id, boolean adds) when adds -> {
                    assertThat(fleet().running()).contains(id).containsAll(voters);
                    voters.add(id);
                }
                case Step.Vote(String id, boolean _) -> voters.remove(id);
            }
        }
        assertThat(2 * voters.stream().filter(fleet().running()::contains).count())
                .as("a quorum runs")
                .isGreaterThan(voters.size());
        assertThat(registry().machines())
                .filteredOn(each -> each.getAppointment() > 0)
                .as("a control plane rejects more peers")
                .hasSizeLessThanOrEqualTo(7);
    }

    /// The fleet with only these last reports, which are from long ago.
    private Fleet withoutLeaders(List<NodeReport> reports) {
        ClusterSnapshot now = cluster.snapshot();
        Observed observed = Observed.since(0);
        for (NodeReport report : reports) {
            observed = observed.with(report);
        }
        return new Fleet(
                registry(),
                new ClusterSnapshot(
                        now.state(), observed, now.nowNanos(), now.silenceMax(), now.now()),
                voters,
                voters);
    }

    private NodeReport report(int index, PartitionEntry... followed) {
        return NodeReport.of(
                cluster.state().node(cluster.node(index)).orElseThrow(),
                0,
                Stream.of(followed).map(each -> cluster.report(each, Role.FOLLOWER)).toList(),
                NodeCapacity.UNKNOWN);
    }

    private Fleet fleet() {
        List<String> running =
                registry().machines().stream()
                        .filter(each -> each.getAppointment() > 0)
                        .map(Machine::getId)
                        .filter(id -> !unresponsive.contains(id))
                        .toList();
        return new Fleet(registry(), cluster.snapshot(), List.copyOf(voters), running);
    }

    private Registry registry() {
        return cluster.state().registry();
    }

    private Machine machine(int index) {
        return registry().machines().get(index);
    }

    private void store(Registry next) {
        cluster.submit(new Command.ReplaceRegistry(next.version() - 1, next));
    }
}
