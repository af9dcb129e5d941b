package io.kvasir.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.control.machine.JoinSecret;
import io.kvasir.control.machine.SharedConfiguration;
import io.kvasir.machine.ProbeRound.Result;
import io.kvasir.machine.ProbeRound.Step;
import io.kvasir.proto.internal.v1.JoinToken;
import io.kvasir.proto.internal.v1.MachineProbeResponse;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests of the shared configuration's text, and of the steps that follow from a round of probes.
class ProbeRoundTest {
    private static final JoinSecret SECRET = JoinSecrets.create();
    private static final List<String> LIST = List.of("a:1", "b:1", "c:1");
    private static final MachineProbeResponse A = empty("a:1", 1, LIST);
    private static final MachineProbeResponse B = empty("b:1", 2, LIST);
    private static final MachineProbeResponse C = empty("c:1", 3, LIST);
    private static final MachineProbeResponse SILENT = MachineProbeResponse.getDefaultInstance();

    @Test
    void onlyTheFirstCreatesTheClusterAndOnlyIfAllAreEmpty() {
        assertThat(round(A, B, C).next(A)).isEqualTo(new Step.Create());
        assertWaits(round(A, B, C).next(B), "a:1 will create");
        assertWaits(round(A, B, SILENT).next(A), "c:1 does not respond");
        assertWaits(round(SILENT, B, C).next(A), "a:1 does not respond");
    }

    @Test
    void aFormerMemberJoinsButLetsNobodyCreateACluster() {
        MachineProbeResponse former = C.toBuilder().setFormer(C.getEmpty()).build();
        assertWaits(round(A, B, former).next(A), "c:1 has been a member");
        assertThat(round(A, B, former).next(former)).isEqualTo(new Step.Stop());
        assertWaits(round(A, SILENT, former).next(former), "b:1 does not respond");
        assertThat(round(A, member(7, LIST), former).next(former)).isInstanceOf(Step.Join.class);
    }

    @Test
    void waitsIfAnAddressLeadsElsewhere() {
        assertWaits(round(A, B, B).next(A), "c:1 leads to a machine that takes itself for b:1");
        assertWaits(round(A, B, C).next(empty("a:1", 9, LIST)), "another machine than this one");
    }

    @Test
    void waitsForAMachineWithAnotherList() {
        assertWaits(
                round(A, B, empty("c:1", 3, List.of("b:1", "c:1"))).next(A),
                "c:1 has another list, b:1,c:1");
    }

    @Test
    void joinsThroughEveryMemberThatListsIt() {
        assertThat(round(A, member(7, List.of("b:1")), member(7, LIST)).next(A))
                .isInstanceOfSatisfying(
                        Step.Join.class,
                        join ->
                                assertThat(join.token().getContactsList())
                                        .map(JoinToken.Contact::getAddress)
                                        .containsExactly("c:1"));
        assertWaits(round(A, member(7, List.of("b:1")), C).next(A), "does not list a:1");
    }

    @Test
    void joinsNeitherOfTwoClustersWithOneSecret() {
        assertWaits(round(A, member(7, LIST), member(8, LIST)).next(A), "different clusters");
    }

    @Test
    void equalListsCompareAsEqual() {
        var given = List.of(" DB2 ", "[FD00:0::01]:7701", "db1:7700", "fd00:0:0:0:0:0:0:2");
        assertThat(new SharedConfiguration(SECRET, given).addresses())
                .containsExactly("[fd00::1]:7701", "[fd00::2]:7700", "db1:7700", "db2:7700");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a,",
                "a,A:7700",
                "a:0",
                "a:65536",
                "a b",
                "https://a",
                "[a]:1",
                "10.0.0.256",
                "10.0.0",
                "a..b"
            })
    void rejectsABadList(String list) {
        assertThatThrownBy(() -> new SharedConfiguration(SECRET, List.of(list.split(",", -1))))
                .hasMessageStartingWith("--machines has");
    }

    @Test
    void rejectsEveryPartOfASecretWithoutQuotingIt() {
        String text = SECRET.text();
        assertThat(JoinSecret.parse(text + "\n").fingerprint()).isEqualTo(SECRET.fingerprint());
        for (int length = 0; length < text.length(); length++) {
            String part = text.substring(0, length);
            assertThatThrownBy(() -> JoinSecret.parse(part))
                    .hasMessageContaining("incomplete")
                    .hasMessageNotContaining(JoinSecret.PREFIX);
        }
    }

    private static void assertWaits(Step step, String reason) {
        assertThat(step)
                .isInstanceOfSatisfying(
                        Step.Wait.class, wait -> assertThat(wait.reason()).contains(reason));
    }

    private static ProbeRound round(MachineProbeResponse... responses) {
        return new ProbeRound(
                IntStream.range(0, responses.length)
                        .mapToObj(i -> new Result(LIST.get(i), responses[i], "does not respond"))
                        .toList());
    }

    private static MachineProbeResponse empty(String address, long incarnation, List<String> list) {
        MachineProbeResponse.Builder response =
                MachineProbeResponse.newBuilder().addAllAddresses(list);
        response.getEmptyBuilder().setAddress(address).setIncarnation(incarnation);
        return response.build();
    }

    private static MachineProbeResponse member(long cluster, List<String> list) {
        MachineProbeResponse.Builder response =
                MachineProbeResponse.newBuilder().addAllAddresses(list);
        response.getMemberBuilder().setCluster(cluster);
        return response.build();
    }
}
