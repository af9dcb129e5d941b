package io.kvasir.machine.takeover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.kvasir.machine.Survivors;
import io.kvasir.machine.takeover.TakeOverPlan.Fate;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.internal.v1.MemberList;
import io.kvasir.proto.v1.MachineStatus.State;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.proto.v1.PartitionRecovery;
import io.kvasir.proto.v1.PartitionStatus;
import io.kvasir.proto.v1.Salvage;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Tests of what a take-over gives up. The cluster has five machines, of which 2, 3 and 4 run a
/// control plane. The table `Low` is on the machines 1 to 3, and `High` on 3 to 5.
class TakeOverPlanTest {
    private static final MemberList BEFORE = list(0, Set.of(2, 3, 4), Set.of(1, 2, 3, 4, 5));
    private static final UsersCopy OWN_USERS =
            new UsersCopy(10, Instant.parse("2026-03-01T00:00:00Z"));

    private final Map<String, MemberList> responses = new LinkedHashMap<>();
    private MemberList stored = BEFORE;
    private Optional<TakeOverRequest> unfinished = Optional.empty();
    private boolean isOutdated;
    private boolean hasLeader;
    private List<String> alive = List.of();
    private Map<String, List<String>> groups = Map.of();
    private List<PartitionRecovery> reported = List.of();
    private List<String> reverted = List.of();
    private UsersCopy own = OWN_USERS;
    private ArchiveState archive = new ArchiveState.None();

    @Test
    void isNeedlessWhileEverythingHasAQuorum() {
        respond(BEFORE, 1, 2, 4, 5);

        assertThat(planOn(1).lost()).isEqualTo(ids(3));
        assertThat(planOn(1).isNeeded()).isFalse();
    }

    @Test
    void keepsAControlPlaneThatHasAQuorum() {
        respond(BEFORE, 1, 2, 3);

        TakeOverPlan plan = planOn(1);

        assertThat(plan.isNeeded()).isTrue();
        assertThat(plan.successor()).isEmpty();
        assertThat(text(plan))
                .containsSubsequence("as it is", "lost:", "machine-4", "machine-5", "tables: High")
                .doesNotContain("Low", "ALL");
    }

    @Test
    void keepsAControlPlaneWhoseLeaderResponds() {
        hasLeader = true;

        assertThat(planOn(2).successor()).isEmpty();
    }

    @Test
    void allSurvivorsChooseTheOneThatRanAControlPlane() {
        respond(BEFORE, 1, 4, 5);

        assertThat(IntStream.of(1, 4, 5).mapToObj(this::planOn))
                .allSatisfy(plan -> {
                    assertThat(plan.lost()).isEqualTo(ids(2, 3));
                    assertThat(plan.successor().map(Machine::getId)).contains("machine-4");
                    assertThat(text(plan)).doesNotContain("ca.crt");
                })
                .map(TakeOverPlan::follows)
                .containsExactly(true, false, true);
    }

    @Test
    void namesTheAuthorityAndTheTablesThatNoSurvivorHas() {
        TakeOverPlan plan = planOn(1);

        assertThat(plan.follows()).isFalse();
        assertThat(plan.fates().values()).containsExactly(Fate.REPLACED, Fate.EMPTIED);
        assertThat(text(plan))
                .containsSubsequence("writes that", "Low", "ALL items", "High", "a new ca.crt");
    }

    @Test
    void aLateSurvivorFollowsTheNewVoterAndNotAnotherFollower() {
        respond(list(1, Set.of(4), Set.of(1, 4, 5)), 1, 4);

        TakeOverPlan plan = planOn(5);

        assertThat(plan.lost()).isEqualTo(ids(2, 3));
        assertThat(plan.successor().map(Machine::getId)).contains("machine-4");
        assertThat(text(plan)).doesNotContain("ca.crt");
    }

    @Test
    void aRepeatedCommandWaitsForASilentSurvivorUnlessItIsNamed() {
        interrupted(2, 3);
        respond(BEFORE, 5);

        assertThat(planOn(1).lost()).isEqualTo(ids(2, 3));
        assertThat(planOn(1).awaited()).isEqualTo(ids(4));
        assertThat(planOn(1).follows()).isTrue();

        assertThat(planOn(1, 4).lost()).isEqualTo(ids(2, 3, 4));
        assertThat(planOn(1, 4).follows()).isFalse();
        assertThatThrownBy(() -> planOn(1, 5))
                .hasMessageContainingAll("--lost is 'machine-5'", "do not respond");
    }

    @Test
    void continuesAfterTheRestartWithoutAnotherControlPlane() {
        interrupted(2, 3);
        stored = list(1, Set.of(4), Set.of(1, 4, 5));
        respond(BEFORE, 1);

        TakeOverPlan plan = planOn(4);

        assertThat(plan.isNeeded()).isTrue();
        assertThat(plan.successor()).isEmpty();
        assertThat(plan.lost()).isEmpty();
        assertThat(plan.losesMachines()).isTrue();
        assertThat(plan.awaited()).isEqualTo(ids(5));
    }

    @Test
    void forgetsAnInterruptedCommandOnceALostMachineResponds() {
        interrupted(2, 3);
        respond(BEFORE, 2, 4, 5);

        assertThat(planOn(1).isNeeded()).isFalse();
    }

    @Test
    void doesNotGiveUpAMemberThatRejectsThisMachine() {
        alive = ids(2);

        assertThatThrownBy(() -> planOn(5)).hasMessageContaining("this machine's key: machine-2");
    }

    @Test
    void doesNotLeaveOutAMemberThatOnlyOnePeerKnows() {
        MemberList.Builder newer = BEFORE.toBuilder().setVersion(BEFORE.getVersion() + 1);
        newer.addMachinesBuilder().setId("machine-6").setState(State.ACTIVE);
        respond(BEFORE, 4);
        respond(newer.build(), 5);

        assertThatThrownBy(() -> planOn(1)).hasMessageContainingAll("machine-5", "machine-6");
    }

    @Test
    void appointedSurvivorsWithoutVotesAreNoQuorum() {
        respond(BEFORE, 1, 3, 4, 5);
        groups = Map.of("machine-3", List.of(), "machine-4", List.of());

        assertThat(planOn(4).successor().map(Machine::getId)).contains("machine-3");
        assertThat(text(planOn(4))).contains("a new ca.crt");
    }

    @Test
    void judgesANewDisasterAfreshAfterAnOutdatedCommand() {
        interrupted(2);
        isOutdated = true;

        assertThat(planOn(1).lost()).isEqualTo(ids(2, 3, 4, 5));
        assertThat(planOn(1).awaited()).isEmpty();
    }

    @Test
    void continuesAnOutdatedCommandWithoutGivingUpMoreIfThereIsAQuorum() {
        interrupted();
        isOutdated = true;
        respond(BEFORE, 2, 3, 4);

        assertThat(planOn(1).isNeeded()).isTrue();
        assertThat(planOn(1).lost()).isEmpty();
    }

    @Test
    void aReplicaThatStillReceivesItsCopyIsNoVoter() {
        respond(BEFORE, 1, 3, 4, 5);
        hasLeader = true;
        assertThat(planOn(3).isNeeded()).isFalse();

        reported = List.of(lostQuorum("machine-3", "machine-0", "machine-2"));

        assertThat(planOn(3).isNeeded()).isTrue();
        assertThat(text(planOn(3))).containsSubsequence("as it is", "machine-2", "tables: Low");
    }

    @Test
    void isNeededWithoutALostMachineIfTheVotersWereReplacedTooEarly() {
        respond(BEFORE, 1, 2, 3, 4, 5);
        hasLeader = true;
        reported = List.of(lostQuorum("machine-3", "machine-8", "machine-9"));

        assertThat(planOn(3).lost()).isEmpty();
        assertThat(text(planOn(3))).doesNotContain("join secret");
        assertThat(planOn(3).isNeeded()).isTrue();
    }

    @Test
    void leavesAReplacementAloneWhileItIsCopied() {
        respond(BEFORE, 1, 2, 3, 4, 5);
        hasLeader = true;
        reported = List.of(lostQuorum("machine-3", "machine-3"));

        assertThat(planOn(3).isNeeded()).isFalse();
    }

    @Test
    void replacesAPartitionOnRevertedDisksButNoDamagedOne() {
        respond(BEFORE, 1, 2, 3, 4, 5);
        hasLeader = true;
        var partition =
                lostQuorum("machine-1", "machine-1", "machine-2").toBuilder()
                        .setUnusableReplicas(true)
                        .setSalvage(Salvage.getDefaultInstance());
        reported = List.of(partition.build());
        assertThat(planOn(3).isNeeded()).isTrue();

        partition.getSalvageBuilder().setUnreadableRecords(1);
        reported = List.of(partition.build());
        assertThat(planOn(3).isNeeded()).isFalse();
    }

    @Test
    void aRemovedMachineThatStillHasItsVoteCountsAgainstTheQuorum() {
        respond(BEFORE, 1, 3, 4, 5);
        groups = Map.of("machine-3", ids(0, 2, 3, 4), "machine-4", ids(0, 2, 3, 4));

        assertThat(planOn(3).successor().map(Machine::getId)).contains("machine-3");
    }

    @Test
    void revertedMachinesAreKeptButCountInNoQuorum() {
        respond(BEFORE, 1, 2, 3, 4, 5);
        reverted = ids(3);
        assertThat(planOn(1).isNeeded()).isFalse();

        reverted = ids(2, 3);

        TakeOverPlan plan = planOn(1);
        assertThat(plan.losesMachines()).isFalse();
        assertThat(plan.successor().map(Machine::getId)).contains("machine-4");
        assertThat(plan.fates().values()).containsExactly(Fate.REPLACED, Fate.KEPT);
        assertThat(text(plan)).contains("with reverted disks: machine-2").doesNotContain("revoked");
    }

    @Test
    void usersNeedAFlagUnlessTheArchiveVouchesForThem() {
        respond(BEFORE, 1, 4, 5);
        assertThat(planOn(4).objections().get(Consent.OLD_USERS)).contains("2026-03-01T00:00:00Z");

        archive = holding(users(9, -1));
        assertThat(planOn(4).objections()).containsOnlyKeys(Consent.OLD_USERS);
        archive = holding(users(11, 1));
        assertThat(planOn(4).objections()).isEmpty();
        assertThat(text(planOn(4))).contains("the users come from the archive");
    }

    @Test
    void anUnreadableArchiveOrAnUnknownWriterNeedsAFlag() {
        respond(BEFORE, 1, 4, 5);

        archive = new ArchiveState.Unreadable("no route");
        assertThat(planOn(4).objections().get(Consent.ARCHIVE_DOUBTS)).contains("no route");
        archive = writtenBy("machine-6");
        assertThat(planOn(4).objections().get(Consent.ARCHIVE_DOUBTS)).contains("machine-6");
        archive = writtenBy("machine-2");
        assertThat(planOn(4).objections()).isEmpty();
    }

    @Test
    void aRebuiltClusterNeedsAFlagAndItsOldArchiveVouchesForNothing() {
        respond(BEFORE, 1, 4, 5);
        archive = new ArchiveState.Read(List.of(), OWN_USERS, List.of(), List.of("0abc"), true);

        assertThat(planOn(4).objections()).containsKey(Consent.OLD_USERS);
        assertThat(planOn(4).objections().get(Consent.ARCHIVE_DOUBTS)).contains("0abc");
    }

    @Test
    void needsAFlagWhileRoutersMayRunWithoutHeartbeats() {
        respond(BEFORE, 1, 4, 5);
        archive = new ArchiveState.Read(List.of(), OWN_USERS, List.of(), List.of(), false);

        assertThat(planOn(4).objections()).containsOnlyKeys(Consent.ARCHIVE_DOUBTS);
    }

    @Test
    void stopsIfTheUsersWereChangedBeforeTheArchivesWereRestored() {
        respond(BEFORE, 1, 4, 5);
        archive = holding(users(11, 1));
        assertThat(planOn(4).requiredUsers()).isEqualTo(11);
        restartFor(planOn(4));
        assertThat(next(10, 0)).isEqualTo(new Step.RestoreUsers(11));
        assertThat(next(1001, 11)).isInstanceOf(Step.Finish.class);
        assertThat(next(1001, 10)).isInstanceOf(Step.Stop.class);

        // The changed users have reached this machine and the archive.
        own = users(1001, 2);
        archive = holding(own);
        restartFor(planOn(4));

        assertThat(next(1001, 10)).isInstanceOf(Step.Stop.class);
        assertThat(next(1001, 10, Consent.OLD_USERS)).isInstanceOf(Step.Finish.class);
    }

    @Test
    void theArchivesUsersReplaceThoseOfAnAbandonedHistoryWhateverTheirVersion() {
        respond(BEFORE, 1, 4, 5);
        archive = holding(users(8, 1), OWN_USERS);
        assertThat(planOn(4).objections()).isEmpty();
        restartFor(planOn(4));

        assertThat(next(10, 0)).isEqualTo(new Step.RestoreUsers(999));
        assertThat(next(999, 0)).isInstanceOf(Step.Finish.class);

        // The abandoned users have reached the present history before the command was repeated.
        archive = holding(OWN_USERS, OWN_USERS);
        assertThat(next(10, 0)).isInstanceOf(Step.Stop.class);
    }

    @Test
    void keepsOwnUsersThatAreLaterThanEveryHistoryOfTheArchive() {
        respond(BEFORE, 1, 4, 5);
        archive = holding(users(8, -1), users(12, -2));

        assertThat(planOn(4).requiredUsers()).isZero();
        assertThat(planOn(4).objections()).containsOnlyKeys(Consent.OLD_USERS);
    }

    /// Leaves the state after the plan's restart, in which machine-4 has the new control plane.
    private void restartFor(TakeOverPlan plan) {
        unfinished =
                Optional.of(
                        new TakeOverRequest(
                                0,
                                plan.lost(),
                                plan.requiredUsers(),
                                Optional.empty(),
                                Optional.empty()));
        stored = list(1, Set.of(4), Set.of(1, 4, 5));
        respond(stored, 1, 5);
    }

    /// The step on machine-4, whose control plane was recovered at version 1000.
    private Step next(long usersVersion, long restoredVersion, Consent... consents) {
        TakeOverPlan plan = planOn(4);
        PartitionStatus.Builder led = PartitionStatus.newBuilder();
        led.getPartitionBuilder().addReplicas("machine-4.00000001");
        var serving =
                new Observation.Serving(
                        List.of(),
                        List.of(led.build()),
                        List.of(),
                        usersVersion,
                        restoredVersion,
                        1000);
        return new TakeOverSteps(plan, Set.of(consents))
                .next(
                        new Observation(
                                plan.peers(),
                                true,
                                Duration.ZERO,
                                unfinished,
                                archive,
                                Optional.of(serving)));
    }

    private static UsersCopy users(long version, int daysAfterOwn) {
        return new UsersCopy(version, OWN_USERS.changedAt().plus(Duration.ofDays(daysAfterOwn)));
    }

    private static ArchiveState holding(UsersCopy users, UsersCopy... abandoned) {
        return new ArchiveState.Read(List.of(), users, List.of(abandoned), List.of(), true);
    }

    private static ArchiveState writtenBy(String writer) {
        return new ArchiveState.Read(
                List.of(new ArchiveState.Heartbeat(writer, Instant.EPOCH)),
                OWN_USERS,
                List.of(),
                List.of(),
                true);
    }

    private static PartitionRecovery lostQuorum(String survivor, String... lost) {
        return PartitionRecovery.newBuilder()
                .setPartition(100)
                .setSurvivor(survivor)
                .addAllLostNodes(List.of(lost))
                .build();
    }

    private void respond(MemberList list, int... machines) {
        ids(machines).forEach(id -> responses.put(id, list));
    }

    private void interrupted(int... lost) {
        unfinished =
                Optional.of(
                        new TakeOverRequest(0, ids(lost), 0, Optional.empty(), Optional.empty()));
    }

    private TakeOverPlan planOn(int machine, int... alsoLost) {
        Machine self = stored.getMachines(machine - 1);
        Map<String, MemberList> others = new LinkedHashMap<>(responses);
        others.remove(self.getId());
        MapUpdate.Builder map = MapUpdate.newBuilder();
        addTable(map, "Low", 1, 2, 3);
        addTable(map, "High", 3, 4, 5);
        Survivors survivors = new Survivors(self, stored, others, alive);
        survivors.requireAccepted();
        RollCall peers = survivors.rollCall();
        return TakeOverPlan.of(
                new TakeOverPlan.Findings(
                        peers,
                        new Quorums(hasLeader, groups, reverted, reported),
                        map.build(),
                        new Evidence(own, archive)),
                unfinished,
                isOutdated,
                ids(alsoLost));
    }

    private static void addTable(MapUpdate.Builder map, String name, int... machines) {
        int number = 100 + map.getTablesCount();
        map.addTablesBuilder().setName(name).setKeyspace(number);
        map.addPartitionsBuilder()
                .setId(number)
                .setEpoch(1)
                .setRange(ClusterCodec.toWire(GlobalKey.keyspaceRange(new KeyspaceId(number))))
                .addAllReplicas(ids(machines).stream().map(id -> id + ".00000001").toList());
    }

    private static MemberList list(long recoveries, Set<Integer> voters, Set<Integer> members) {
        MemberList.Builder list =
                MemberList.newBuilder()
                        .setVersion((recoveries << Integer.SIZE) + 1)
                        .setRecovery(recoveries);
        for (int number = 1; number <= 5; number++) {
            list.addMachinesBuilder()
                    .setId("machine-" + number)
                    .setKey(ByteString.copyFromUtf8("key " + number))
                    .setState(members.contains(number) ? State.ACTIVE : State.REMOVED)
                    .setAppointment(voters.contains(number) ? 1 : 0);
        }
        return list.build();
    }

    private static List<String> ids(int... machines) {
        return IntStream.of(machines).mapToObj(number -> "machine-" + number).toList();
    }

    private static String text(TakeOverPlan plan) {
        return String.join("\n", Preview.of(plan));
    }
}
