package io.kvasir.control.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.proto.internal.v1.ArchiveView;
import io.kvasir.proto.internal.v1.RecoveryGap;
import io.kvasir.proto.internal.v1.SelfCheck;
import io.kvasir.proto.v1.ServerInfo;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ArchiveChecksTest {
    private static SelfCheck.Builder viewing(String identity, String key, boolean isHeld) {
        return SelfCheck.newBuilder()
                .addArchives(
                        ArchiveView.newBuilder()
                                .setName("main")
                                .setIdentity(identity)
                                .addKeyIds(key)
                                .setIsHeld(isHeld));
    }

    private static List<String> problems(SelfCheck.Builder... routers) {
        ServerInfo router = ServerInfo.newBuilder().setRole("router").setAlive(true).build();
        return new ArchiveChecks(
                        Stream.of(routers)
                                .map(each -> new CheckedServer(router, each.build()))
                                .toList())
                .problems().stream().map(each -> each.getVerdict() + " " + each.getCode()).toList();
    }

    @Test
    void ignoresRoutersWithoutViewsAndIdentitiesThatAreNotKnownYet() {
        assertThat(
                        problems(
                                viewing("a", "k", true),
                                viewing("", "k", true),
                                SelfCheck.newBuilder()))
                .isEmpty();
    }

    @Test
    void aDifferenceChangesTheVerdictOnlyAfterASetup() {
        assertThat(problems(viewing("a", "k", false), viewing("b", "k", false)))
                .containsExactly("HEALTHY archives-differ");
        assertThat(problems(viewing("a", "k", true), viewing("a", "l", true)))
                .containsExactly("DEGRADED archives-differ");
    }

    @Test
    void onlyAnOpenGapAfterASetupChangesTheVerdict() {
        RecoveryGap open = RecoveryGap.newBuilder().setTable("Orders").setFromMs(1).build();

        assertThat(problems(viewing("a", "k", true).addRecoveryGaps(open)))
                .containsExactly("DEGRADED recovery-gap");
        assertThat(problems(viewing("a", "k", false).addRecoveryGaps(open)))
                .containsExactly("HEALTHY recovery-gap");
        assertThat(problems(viewing("a", "k", true).addRecoveryGaps(open.toBuilder().setToMs(2))))
                .containsExactly("HEALTHY recovery-gap");
    }
}
