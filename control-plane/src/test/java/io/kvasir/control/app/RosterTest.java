package io.kvasir.control.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.kvasir.control.app.ControlPlaneConfig.Peer;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.Evaluator;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.proto.internal.v1.IdentifyResponse;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.replication.Member;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Control planes are named by one letter, so "abc" is a list of three.
class RosterTest {
    private static final long CLUSTER = 7;
    private static final ClusterState STATE =
            Evaluator.evaluate(
                            ClusterState.EMPTY,
                            new Command.RaiseLevel(Level.MINIMUM, new ClusterId(CLUSTER)))
                    .after(ClusterState.EMPTY);

    private final Map<String, IdentifyResponse.Builder> running = new TreeMap<>();
    private final List<ReplicaId> silent = new ArrayList<>();

    @Test
    void removesOnlyIfAMajorityOfTheRestIsUp() {
        run("ab", "abc");

        assertThat(voters("abc").removing("c")).isEqualTo(members("ab"));
        assertThatThrownBy(() -> voters("abc").removing("b"))
                .hasMessageContainingAll("quorum", "[c]");
        assertThatThrownBy(() -> voters("abc").removing("x")).hasMessageContaining("not among");
        assertThatThrownBy(() -> voters("a").removing("a")).hasMessageContaining("the only");
    }

    @Test
    void aVoterThatIsSilentInRaftIsDown() {
        run("abc", "abc");
        silent.add(ReplicaId.parse("c.s"));
        assertThat(voters("abc").levels(0).levels().get("c")).isEmpty();

        assertThatThrownBy(() -> voters("abc").removing("b")).hasMessageContaining("quorum");
    }

    @Test
    void aLostVoterMustGoBeforeItsSuccessorJoins() {
        run("abd", "abd");
        self("d").clearCluster();

        assertThat(voters("abc").repair()).isEmpty();
        assertThatThrownBy(() -> voters("abc").adding("d")).hasMessageContaining("remove [c]");
        assertThat(voters("abc").problems())
                .extracting(HealthProblem::getCode, each -> each.getReason().contains("of [a, b] "))
                .containsExactly(tuple("not-a-voter", false), tuple("peers-differ", true));
        assertThat(voters("ab").adding("d")).isEqualTo(members("abd"));
        assertThat(voters("abd").problems()).isEmpty();
    }

    @Test
    void addsWithoutACommandOnlyAnEmptyControlPlaneThatAllSettingsList() {
        run("abcd", "abcd");
        assertThat(voters("abc").repair()).as("it was removed").isEmpty();

        self("d").clearCluster();
        assertThat(voters("abc").repair()).contains(members("abcd"));

        run("c", "abc");
        assertThat(voters("abc").repair()).isEmpty();
    }

    @Test
    void replacesALostDiskInOneChange() {
        run("abc", "abc");
        self("c").setStorageId("new").clearCluster();

        assertThat(voters("abc").repair().orElseThrow())
                .extracting(member -> member.replica().toString())
                .containsExactly("a.s", "b.s", "c.new");
    }

    @Test
    void rejectsUnfitNewcomers() {
        run("abcd", "abcd");
        assertThat(voters("abc").adding("c")).isEqualTo(members("abc"));
        assertThatThrownBy(() -> voters("abc").adding("x")).hasMessageContaining("not running");
        self("d").setRunning(false);
        assertThatThrownBy(() -> voters("abc").adding("d")).hasMessageContaining("was removed");
        self("d").setCluster(CLUSTER + 1);
        assertThatThrownBy(() -> voters("abc").adding("d")).hasMessageContaining("belongs to");
        run("d", "bd");
        assertThatThrownBy(() -> voters("a").adding("d")).hasMessageContaining("must agree");
        run("abcdefgh", "abcdefg");
        assertThatThrownBy(() -> voters("abcdefg").adding("h")).hasMessageContaining("limit is 7");
    }

    @Test
    void aSilentVoterBlocksTheLevelWhateverTheSettingsList() {
        run("abd", "abd");
        self("b").setHoldsLevel(true);

        assertThat(voters("abc").levels(0).levels()).containsOnlyKeys("a", "b", "c");
        assertThat(voters("abc").levels(0).levels().get("c")).isEmpty();
        assertThat(voters("abc").levels(0).holders()).containsExactly("b");
    }

    @Test
    void reportsALeaderThatStaysItsOwnOnlyMember() {
        run("abc", "abc");
        self("a").setLeading(true).addMembers("a.s");
        RivalControlPlanes rivals = new RivalControlPlanes("b");

        assertThat(poll(rivals, "abc", 0)).isEmpty();
        assertThat(poll(rivals, "abc", 9)).isEmpty();
        HealthProblem problem = poll(rivals, "abc", 10).getFirst();

        assertThat(problem.getCode()).isEqualTo("split-membership");
        assertThat(problem.getReason())
                .endsWith("two leaders, b with members [a, b, c] and a with members [a]");
        assertThat(problem.getNextStep()).startsWith("stop a now");
    }

    @Test
    void aLeaderThatIsAloneNamesItselfAndAddsNoneOfTheOtherSide() {
        run("abc", "abc");
        self("b").setLeading(true).addAllMembers(List.of("a.s", "b.s", "c.s"));
        RivalControlPlanes rivals = new RivalControlPlanes("a");

        poll(rivals, "a", 0);

        assertThat(poll(rivals, "a", 10).getFirst().getNextStep()).startsWith("stop a now");
        assertThatThrownBy(() -> voters("a").adding("c")).hasMessageContaining("two leaders");
    }

    @Test
    void deposedRemovedAndForeignControlPlanesAreNoRivals() {
        run("abcd", "abc");
        self("c").addAllMembers(List.of("a.s", "b.s", "c.s"));
        self("d").addMembers("d.s").setLeading(true).setCluster(CLUSTER + 1);
        RivalControlPlanes rivals = new RivalControlPlanes("b");

        for (int second = 0; second < 30; second++) {
            self("c").setLeading(second % 5 != 0);
            assertThat(poll(rivals, "ab", second)).isEmpty();
        }
    }

    private List<HealthProblem> poll(RivalControlPlanes rivals, String voters, int second) {
        rivals.record(voters(voters), true, second * 1_000_000_000L);
        return rivals.problems();
    }

    private void run(String ids, String peers) {
        for (String id : letters(ids)) {
            running.put(
                    id,
                    IdentifyResponse.newBuilder()
                            .setId(id)
                            .setStorageId("s")
                            .setRunning(true)
                            .setCluster(CLUSTER)
                            .setLevel(Level.OF_BUILD.value())
                            .addAllPeers(
                                    letters(peers).stream()
                                            .map(each -> peer(each).toString())
                                            .toList()));
        }
    }

    private IdentifyResponse.Builder self(String id) {
        return running.get(id);
    }

    private Roster voters(String ids) {
        SequencedMap<Peer, IdentifyResponse> responses = new LinkedHashMap<>();
        running.forEach((id, self) -> responses.put(peer(id), self.build()));
        SequencedMap<Member, Peer> voters = new LinkedHashMap<>();
        letters(ids).forEach(id -> voters.put(members(id).getFirst(), peer(id)));
        return new Roster(voters, responses, silent, STATE);
    }

    private static List<Member> members(String ids) {
        return letters(ids).stream()
                .map(id -> new Member(ReplicaId.parse(id + ".s"), peer(id).raftAddress()))
                .toList();
    }

    private static Peer peer(String id) {
        return new Peer(id, id + ":1", id + ":2");
    }

    private static List<String> letters(String text) {
        return text.chars().mapToObj(Character::toString).toList();
    }
}
