package io.kvasir.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.marcnuri.helm.DryRun;
import com.marcnuri.helm.Helm;
import com.marcnuri.helm.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `helm upgrade` of a release with five nodes and three control planes.
class ChartUpgradeTest {
    private static final String OWN = "memberSecret: m, routerSecret: r";

    private final Helm helm = new Helm(Repository.ROOT.resolve("deploy/helm/kvasir"));

    @TempDir private Path directory;
    private FakeKubernetes kubernetes;
    private Path kubeConfig;

    @BeforeEach
    void installWithDefaults() throws IOException {
        install("");
    }

    /// Replaces the release with one that has five nodes and these further values.
    private void install(String values) throws IOException {
        if (kubernetes != null) {
            kubernetes.close();
        }
        kubernetes = new FakeKubernetes();
        kubeConfig = Files.writeString(directory.resolve("kubeconfig"), kubernetes.kubeConfig());
        helm.install()
                .withKubeConfig(kubeConfig)
                .withName(Chart.RELEASE)
                .withNamespace(Chart.NAMESPACE)
                .disableOpenApiValidation()
                .withValuesFile(Files.writeString(directory.resolve("first.yaml"), five(values)))
                .call();
    }

    private static String five(String values) {
        return "{nodes: {replicas: 5}, " + values + "}";
    }

    @AfterEach
    void close() {
        kubernetes.close();
    }

    private Release upgrade(String values) throws IOException {
        return helm.upgrade()
                .withKubeConfig(kubeConfig)
                .withName(Chart.RELEASE)
                .withNamespace(Chart.NAMESPACE)
                .disableOpenApiValidation()
                .dryRun()
                .withDryRunOption(DryRun.SERVER)
                .withValuesFile(Files.writeString(directory.resolve("values.yaml"), values))
                .call();
    }

    private void assertAccepted(String values) throws IOException {
        assertThat(upgrade(values).getRevision()).isEqualTo("2");
    }

    private void assertRejected(String values, String... message) {
        assertThatThrownBy(() -> upgrade(values)).hasMessageContainingAll(message);
    }

    @Test
    void acceptsChangesThatKeepEveryServer() throws IOException {
        assertAccepted("{nodes: {replicas: 5}, image: {tag: next}, routers: {replicas: 1}}");
        assertAccepted("nodes: {replicas: 12}");
        assertAccepted("nodes: {replicas: 5, drained: [kv-node-5]}");
    }

    @Test
    void removesOnlyNodesThatAreDeclaredDrained() throws IOException {
        assertRejected(
                "image: {tag: next}",
                "nodes.replicas cannot go from 5 to 3",
                "kubectl -n data exec deploy/kv-router -- kvasir node remove",
                "--set nodes.replicas=3 --set 'nodes.drained={kv-node-3,kv-node-4}'");
        assertRejected("nodes: {replicas: 3, drained: [kv-node-4]}", "terminates kv-node-3, which");
        assertAccepted("nodes: {replicas: 3, drained: [kv-node-3, kv-node-4]}");
    }

    @Test
    void neverLeavesFewerNodesThanTheReplicationFactor() {
        assertRejected(
                "nodes: {replicas: 1}",
                "nodes.replicas cannot go from 5 to 1",
                "each partition needs 3 nodes",
                "--set nodes.replicas=3 --set 'nodes.drained={kv-node-3,kv-node-4}'");
        assertRejected(
                "nodes: {replicas: 2, drained: [kv-node-2, kv-node-3, kv-node-4]}",
                "each partition needs 3 nodes");
    }

    @Test
    void rejectsADrainedEntryForANodeThatStays() {
        assertRejected("nodes: {replicas: 5, drained: [kv-node-4]}", "names kv-node-4");
    }

    @Test
    void rejectsOtherRaftPeersAndAddresses() {
        for (int replicas : new int[] {1, 5}) {
            assertRejected(
                    "{nodes: {replicas: 5}, controlPlane: {replicas: " + replicas + "}}",
                    "controlPlane.replicas cannot change from 3 to " + replicas,
                    "install a second release");
        }
        assertRejected(
                "{nodes: {replicas: 5}, clusterDomain: example.net}",
                "clusterDomain cannot change from cluster.local to example.net");
    }

    @Test
    void rejectsSkippedTlsModes() throws IOException {
        install("insecure: true");
        assertAccepted(five("insecure: true, tls: {mode: accept}"));
        assertRejected(five("insecure: true, tls: {mode: prefer}"), "cannot go from off to prefer");

        install("insecure: true, tls: {mode: prefer}");
        assertAccepted(five("insecure: true, tls: {mode: require}"));
        assertAccepted(five("insecure: true, tls: {mode: accept}"));
        assertRejected(five("insecure: true"), "tls.mode cannot go from prefer to off");
    }

    @Test
    void anOpenReleaseNeedsInsecureUntilItsLastStep() throws IOException {
        String remedy = "Upgrade it with insecure=true";
        install("insecure: true");
        assertRejected(five(""), remedy);
        assertAccepted(five("insecure: true"));

        String withoutUsers = "tls: {mode: require, " + OWN + "}";
        install("insecure: true, " + withoutUsers);
        assertRejected(five(withoutUsers), remedy);
        assertRejected(five("clusterConfig: true, " + withoutUsers), "first user");
        assertAccepted(five("users: {secret: users}, " + withoutUsers));
        kubernetes.removeRouterVariables();
        assertRejected(five("users: {secret: users}, " + withoutUsers), remedy);
        assertAccepted(five("insecure: true, " + withoutUsers));

        install("insecure: true, tls: {mode: prefer}");
        assertRejected(five(""), remedy);
        assertAccepted(five("clusterConfig: true"));
    }

    @Test
    void turnsAuthenticationOffOnlyIfAsked() throws IOException {
        String open = "insecure: true, ";
        install(open + "routers: {credentialsSecret: keys}");
        assertRejected(five(open), "routers.credentialsSecret cannot be dropped");
        assertAccepted(five(open + "routers: {credentialsSecret: keys}"));

        install(open + "users: {secret: users}");
        assertRejected(
                five(open + "routers: {credentialsSecret: keys}"),
                "users.secret cannot be dropped");
        assertAccepted(five(open + "users: {secret: users}"));
        assertAccepted(five(open + "allowRemovingAuthentication: true"));
    }

    @Test
    void anUpgradeWithoutItsValuesLocksNoClientOut() throws IOException {
        install("routers: {credentialsSecret: keys}");
        assertRejected(five(""), "keys of routers.credentialsSecret");
        assertAccepted(five("routers: {credentialsSecret: keys}"));
        assertAccepted(five("clusterConfig: true"));

        install("insecure: true, clusterConfig: true, tls: {mode: require, clientMode: accept}");
        assertRejected(five(""), "Upgrade it with insecure=true");
        assertAccepted(five("clusterConfig: true"));
    }

    @Test
    void insecureAloneTakesNothingFromADefaultRelease() throws IOException {
        assertAccepted(five("insecure: true"));
        assertRejected(five("insecure: true, clusterConfig: false"), "cannot be dropped");
        assertRejected(five("users: {secret: users}"), "Set clusterConfig=true");
    }

    @Test
    void keepsAReleasesOwnUsersAndCertificates() throws IOException {
        String tls = "tls: {mode: require, " + OWN + "}, ";
        String users = "users: {secret: users}, ";
        install(tls + users);
        assertAccepted(five(tls + users));
        assertRejected(five(users), "would get generated certificates");
        assertRejected(five(tls), "kvasir user import");
        assertRejected(five(tls + "clusterConfig: true"), "kvasir user import");
        assertAccepted(five(tls + users + "clusterConfig: true"));

        kubernetes.addRouterArgument("--cluster-config=true");
        assertAccepted(five(tls + "clusterConfig: true"));
    }

    @Test
    void replacesGeneratedCertificatesOnlyAfterBothAuthoritiesAreTrusted() throws IOException {
        String own = five("tls: {authoritySecret: both, " + OWN + "}");
        assertRejected(own, "trust only the generated authority");
        install("tls: {authoritySecret: both}");
        assertAccepted(own);
    }

    @Test
    void checksHoldWhileStatefulSetsAreDeletedToEnlargeDisks() throws IOException {
        kubernetes.deleteStatefulSet("kv-control-plane");
        assertRejected("{nodes: {replicas: 5}, controlPlane: {replicas: 5}}", "from 3 to 5");
        assertRejected("{nodes: {replicas: 5}, clusterDomain: example.net}", "clusterDomain");
        kubernetes.deleteStatefulSet("kv-node");
        assertRejected("nodes: {replicas: 4}", "from 5 to 4");
        assertAccepted("nodes: {replicas: 5, storage: 200Gi}");
    }
}
