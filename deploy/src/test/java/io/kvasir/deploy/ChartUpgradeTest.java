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
    private final Helm helm = new Helm(Repository.ROOT.resolve("deploy/helm/kvasir"));

    @TempDir private Path directory;
    private FakeKubernetes kubernetes;
    private Path kubeConfig;

    @BeforeEach
    void install() throws IOException {
        kubernetes = new FakeKubernetes();
        kubeConfig = Files.writeString(directory.resolve("kubeconfig"), kubernetes.kubeConfig());
        helm.install()
                .withKubeConfig(kubeConfig)
                .withName(Chart.RELEASE)
                .withNamespace(Chart.NAMESPACE)
                .disableOpenApiValidation()
                .set("nodes.replicas", 5)
                .call();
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
        String values = "{nodes: {replicas: 5}, tls: {memberSecret: m, routerSecret: r, mode: ";
        assertAccepted(values + "accept}}");
        assertRejected(values + "prefer}}", "tls.mode cannot go from off to prefer");

        kubernetes.addArgument("kv-node", "--tls=prefer");
        kubernetes.addArgument("kv-control-plane", "--tls=prefer");
        assertAccepted(values + "require}}");
        assertAccepted(values + "accept}}");
        assertRejected("nodes: {replicas: 5}", "tls.mode cannot go from prefer to off");
    }

    @Test
    void turnsAuthenticationOffOnlyIfAsked() throws IOException {
        kubernetes.addRouterArgument("--dynamodb-credentials=/etc/kvasir/credentials");
        assertRejected("nodes: {replicas: 5}", "routers.credentialsSecret cannot be dropped");
        assertAccepted("{nodes: {replicas: 5}, routers: {credentialsSecret: keys}}");

        kubernetes.addRouterArgument("--users=/run/kvasir/users/users.json");
        assertRejected(
                "{nodes: {replicas: 5}, routers: {credentialsSecret: keys}}",
                "users.secret cannot be dropped");
        assertAccepted("{nodes: {replicas: 5}, users: {secret: users}}");
        assertAccepted("{nodes: {replicas: 5}, allowRemovingAuthentication: true}");

        String held =
                "{nodes: {replicas: 5}, clusterConfig: true, tls: {mode: require, memberSecret: m, routerSecret: r}}";
        kubernetes.addArgument("kv-node", "--tls=require");
        kubernetes.addArgument("kv-control-plane", "--tls=require");
        assertRejected(held, "kvasir user import");
        kubernetes.addRouterArgument("--cluster-config=true");
        assertAccepted(held);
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
