package io.kvasir.control.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.health.CheckedServer;
import io.kvasir.control.health.ServerChecks;
import io.kvasir.control.placement.plan.ZonePolicy;
import io.kvasir.proto.internal.v1.SelfCheck;
import io.kvasir.proto.v1.ServerInfo;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ServerChecksTest {
    private final SmallCluster cluster = new SmallCluster();

    @BeforeEach
    void place() {
        cluster.addNodes(4, "");
        cluster.place(List.of(List.of(0, 1, 2)));
    }

    @Test
    void anUnreachableNodeDegradesAndALeaderThatNoRouterReachesIsAnOutage() {
        assertThat(found(missing(1)))
                .containsExactly(
                        "DEGRADED node-unreachable: router a (h:1) cannot reach running node "
                                + cluster.node(1));
        assertThat(found(missing(0), server("router", "b", check())))
                .singleElement()
                .asString()
                .startsWith("DEGRADED");
        assertThat(found(missing(0))).singleElement().asString().startsWith("UNAVAILABLE");
    }

    @Test
    void routersAreNotBlamedForDeadOrEmptyNodes() {
        cluster.silence(1);
        assertThat(found(missing(1), missing(3))).isEmpty();
    }

    @Test
    void comparesUsersAcrossRolesAndSettingsWithinOne() {
        assertThat(
                        found(
                                server(
                                        "control-plane",
                                        "cp",
                                        check().setUsers("1").putSettings("regions", "x")),
                                server(
                                        "router",
                                        "a",
                                        check().setUsers("1")
                                                .putSettings("regions", "y")
                                                .putSettings("audit", "ALL")),
                                server(
                                        "router",
                                        "b",
                                        check().setUsers("2")
                                                .putSettings("regions", "y")
                                                .putSettings("audit", "OFF")),
                                server("router", "older", check())))
                .containsExactly(
                        "HEALTHY users-differ: warning: the users and roles differ: control plane cp and router a (h:1) versus router b (h:1)",
                        "HEALTHY settings-differ: warning: the setting audit differs: router a (h:1) versus router b (h:1)");
    }

    @Test
    void onlyTheRoutersOfAStretchedClusterHaveTheirOwnRegions() {
        CheckedServer a = server("router", "a", check().putSettings("dynamodb-region", "x"));
        CheckedServer b = server("router", "b", check().putSettings("dynamodb-region", "y"));
        assertThat(found(a, b)).hasSize(1);
        cluster.zones(new ZonePolicy(List.of("x", "y", "z"), ""));
        assertThat(found(a, b)).isEmpty();
    }

    @Test
    void onlyAnExpiredCertificateChangesTheVerdict() {
        assertThat(
                        found(
                                server(
                                        "node",
                                        "a",
                                        check().putExpiring("tls-certificate", 9_000)
                                                .addRejectedFiles("tls-certificate")),
                                server(
                                        "node",
                                        "b",
                                        check().putExpiring("tls-certificate", 1_000)
                                                .setExpired(true))))
                .containsExactly(
                        "DEGRADED certificate-expired: node b with an expired certificate, so new connections fail",
                        "HEALTHY certificate-expiring: warning: tls-certificate of nodes a, b is valid only until 1970-01-01T00:00:01Z",
                        "HEALTHY file-rejected: warning: node a could not reload tls-certificate, and the previous version stays in use");
    }

    @Test
    void warnsOfInsecureServers() {
        assertThat(
                        found(
                                server("node", "a", check().addMissingProtections("tls: require")),
                                server("node", "b", check())))
                .containsExactly(
                        "HEALTHY insecure: warning: the cluster is insecure: node a without tls: require");
    }

    @Test
    void aBrokenLinkOfALiveRouterIsAWarning() {
        CheckedServer dead = server("router", "a", check().addBrokenLinks("eu"));
        var alive =
                new CheckedServer(dead.server().toBuilder().setAlive(true).build(), dead.check());

        assertThat(found(alive))
                .containsExactly(
                        "HEALTHY region-link-down: warning: the link to region eu fails on router a (h:1)");
        assertThat(found(dead)).isEmpty();
    }

    private CheckedServer missing(int node) {
        return server("router", "a", check().addUnreachableNodes(cluster.node(node).value()));
    }

    private static SelfCheck.Builder check() {
        return SelfCheck.newBuilder();
    }

    private static CheckedServer server(String role, String id, SelfCheck.Builder check) {
        return new CheckedServer(
                ServerInfo.newBuilder().setRole(role).setId(id).setGrpcAddress("h:1").build(),
                check.build());
    }

    private List<String> found(CheckedServer... servers) {
        return ServerChecks.problems(cluster.snapshot(), List.of(servers)).stream()
                .map(each -> each.getVerdict() + " " + each.getCode() + ": " + each.getReason())
                .toList();
    }
}
