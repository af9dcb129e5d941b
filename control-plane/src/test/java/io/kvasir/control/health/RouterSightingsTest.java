package io.kvasir.control.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.ServerInfo;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RouterSightingsTest {
    private static final long SECOND = 1_000_000_000;

    private final RouterSightings leader = new RouterSightings();
    private final RouterSightings follower = new RouterSightings();

    @Test
    void aRestartedLeaderReportsAnEarlierCrashUntilItAgesOut() {
        follower.record(at("h:1"), true, 0);
        assertThat(down(9)).isEmpty();
        assertThat(down(11)).contains("router r (h:1) crashed");
        assertThat(down(RouterSightings.RETENTION.toSeconds() + 1)).isEmpty();
    }

    @Test
    void aControlPlaneThatWasCutOffInventsNoCrash() {
        leader.record(at("h:1"), true, 0);
        follower.record(at("h:1"), true, 60 * SECOND);
        assertThat(down(61)).isEmpty();
        leader.record(at("h:1"), true, 63 * SECOND);
        follower.record(at("h:1"), false, 62 * SECOND);
        assertThat(down(100)).isEmpty();
    }

    @Test
    void anEarlierStopHidesNoCrash() {
        leader.record(at("h:1"), false, 0);
        follower.record(at("h:1"), true, 60 * SECOND);
        assertThat(down(100)).contains("h:1");
    }

    @Test
    void aNamesakeReplacesARouterOnlyFromANewAddress() {
        leader.record(at("h:1"), true, 0);
        leader.record(at("h:2"), true, SECOND);
        leader.record(at("h:1"), true, 2 * SECOND);
        leader.record(at("h:2"), true, 60 * SECOND);
        assertThat(down(60)).contains("h:1").doesNotContain("h:2");
        leader.record(at("h:3"), true, 61 * SECOND);
        assertThat(down(61)).isEmpty();
    }

    @Test
    void aRouterWithTheDefaultIdReplacesNoneOnAnotherHost() {
        leader.record(at("a:1").toBuilder().setId("router").build(), true, 0);
        leader.record(at("b:1").toBuilder().setId("router").build(), true, 60 * SECOND);
        assertThat(down(60)).contains("a:1");
    }

    @Test
    void isBounded() {
        for (int port = 0; port <= RouterSightings.ROUTERS_MAX; port++) {
            leader.record(at("h:" + port), true, 0);
        }
        assertThat(leader.list(0)).hasSize(RouterSightings.ROUTERS_MAX);
    }

    private static ServerInfo at(String address) {
        return ServerInfo.newBuilder().setId("r").setGrpcAddress(address).build();
    }

    private String down(long seconds) {
        return RouterSightings.problem(
                        Stream.of(leader, follower)
                                .flatMap(each -> each.list(seconds * SECOND).stream()))
                .map(HealthProblem::getReason)
                .orElse("");
    }
}
