package io.kvasir.control.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.state.HeldConfig;
import io.kvasir.proto.internal.v1.ConfigDocument;
import io.kvasir.proto.internal.v1.ConfigState;
import io.kvasir.proto.internal.v1.DocumentState;
import io.kvasir.proto.internal.v1.SelfCheck;
import io.kvasir.proto.v1.ServerInfo;
import io.kvasir.proto.v1.ServerProgress;
import io.kvasir.proto.v1.ServerProgress.Delay;
import io.kvasir.runtime.config.Progress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigRolloutTest {
    private static CheckedServer server(
            String role, String id, boolean alive, SelfCheck.Builder check) {
        return new CheckedServer(
                ServerInfo.newBuilder().setRole(role).setId(id).setAlive(alive).build(),
                check.build());
    }

    private static SelfCheck.Builder at(long version) {
        return SelfCheck.newBuilder()
                .setConfig(
                        ConfigState.newBuilder()
                                .setUsers(DocumentState.newBuilder().setVersion(version)));
    }

    @Test
    void namesEveryRouterThatMayStillAcceptARemovedKey() {
        SelfCheck.Builder leader = at(5);
        leader.addRoutersBuilder().setId("cut-off").setExpected(true);
        leader.addRoutersBuilder().setId("restarted").setExpected(true);
        leader.addRoutersBuilder().setId("stopped");
        ConfigRollout rollout =
                new ConfigRollout(
                        List.of(
                                server("control-plane", "cp", true, leader),
                                server("node", "n", true, at(0)),
                                server("router", "restarted", true, at(5)),
                                server("router", "restarted", false, at(4)),
                                server("router", "slow", true, at(4)),
                                server("router", "older-build", true, SelfCheck.newBuilder())));

        assertThat(rollout.ofUsers(5))
                .hasSize(5)
                .filteredOn(each -> !each.getProblem().isEmpty())
                .extracting(ServerProgress::getId)
                .containsExactlyInAnyOrder("cut-off", "slow", "older-build");
        assertThat(rollout.problem(HeldConfig.NONE)).isEmpty();
        HeldConfig held =
                new HeldConfig(
                        ConfigDocument.newBuilder().setVersion(5).build(),
                        ConfigDocument.getDefaultInstance(),
                        ConfigDocument.getDefaultInstance(),
                        0);
        assertThat(rollout.problem(held).orElseThrow().getReason())
                .contains("slow", "older-build")
                .doesNotContain("cut-off");
    }

    @Test
    void saysWhichProblemsEndByWaiting() {
        ConfigRollout rollout =
                new ConfigRollout(
                        List.of(
                                server("router", "applying", true, withSecrets(5, "busy", true)),
                                server("router", "failed", true, withSecrets(5, "broken", false)),
                                server("router", "slow", true, withSecrets(4, "", false)),
                                server("router", "cut-off", false, withSecrets(4, "", false))));
        List<ServerProgress> routers = rollout.ofSecrets(5);

        assertThat(routers)
                .extracting(ServerProgress::getDelay)
                .containsExactly(Delay.UNREACHED, Delay.APPLYING, Delay.NONE, Delay.BEHIND);
    }

    @ParameterizedTest
    @CsvSource({
        "has not confirmed the latest version, BEHIND",
        "not reached; it keeps its earlier version until it reconnects, UNREACHED",
        "is testing the archive, APPLYING",
        "failed the test, NONE"
    })
    void understandsTheProblemsOfTheLastRelease(String problem, Delay delay) {
        assertThat(Progress.delay(ServerProgress.newBuilder().setProblem(problem).build()))
                .isEqualTo(delay);
    }

    private static SelfCheck.Builder withSecrets(long version, String problem, boolean isApplying) {
        SelfCheck.Builder check = at(0);
        check.getConfigBuilder()
                .getSecretsBuilder()
                .setVersion(version)
                .setProblem(problem)
                .setApplying(isApplying);
        return check;
    }

    @Test
    void reportsUsersThatOnlyANodeRemembersAfterARecovery() {
        SelfCheck.Builder node = at(0);
        node.getConfigBuilder().setUsersVersionSeen(30);
        ConfigRollout rollout = new ConfigRollout(List.of(server("node", "n", true, node)));

        assertThat(rollout.problem(recovered(20)).orElseThrow().getReason()).contains("version 30");
        assertThat(rollout.lostUsers(recovered(30))).isEmpty();
        assertThat(rollout.lostUsers(recovered(1001))).isEmpty();
    }

    private static HeldConfig recovered(long users) {
        return new HeldConfig(
                ConfigDocument.newBuilder().setVersion(users).build(),
                ConfigDocument.getDefaultInstance(),
                ConfigDocument.getDefaultInstance(),
                1000);
    }
}
