package io.kvasir.deploy;

import static io.kvasir.deploy.Programs.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.testkit.ClusterLock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The chart against a real API server and controllers. Each test has its own release.
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class KubernetesIT {
    private static final String REPLICAS = ".spec.replicas";
    private static final String IMAGES = ".items[*].spec.containers[0].image";

    @AutoClose static final ClusterLock LOCK = ClusterLock.acquire();

    @TempDir private static Path directory;
    private static Kubernetes kubernetes;

    private String release;

    @BeforeAll
    static void start() throws IOException {
        kubernetes = new Kubernetes(directory);
        kubernetes.start();
    }

    @AfterAll
    static void stop() {
        if (kubernetes != null) {
            kubernetes.close();
        }
    }

    private void install(String name, String values) {
        release = name;
        kubernetes.run("helm install " + name + " \"$1\" --set " + values).succeeds();
    }

    private Programs.Started upgrade(String values) {
        return kubernetes.run(
                "helm upgrade " + release + " \"$1\" --reuse-values --set '" + values + "'");
    }

    private static void awaitDenied(String command, String message) {
        // The API server loads policies asynchronously.
        eventually()
                .untilAsserted(() ->
                        assertThat(
                                        kubernetes
                                                .run("kubectl " + command + " --dry-run=server")
                                                .fails())
                                .contains(message));
    }

    @Test
    void removesNodesOnlyAfterDrainingThemInTurn() {
        install("less", "nodes.replicas=5,admissionPolicy.enabled=true");
        assertThat(upgrade("nodes.replicas=3").fails())
                .contains("nodes.drained={less-node-3,less-node-4}");
        awaitDenied("scale sts less-node --replicas=3", "terminate servers that hold data");
        kubernetes.kubectl("scale sts less-node --replicas=0 --dry-run=server");

        String values = "nodes.replicas=3,nodes.drained={less-node-3,less-node-4}";
        Programs.Started failing = upgrade(values);
        kubernetes.setStatus("pod less-drain", "phase: Failed");
        assertThat(failing.fails()).contains("less-drain");
        assertThat(kubernetes.get("sts less-node", REPLICAS)).isEqualTo("5");
        String first = kubernetes.get("pod less-drain", ".spec.initContainers[*].args[*]");
        DocumentedCommand.check(List.of(("kvasir " + first).split(" ")));
        assertThat(first).startsWith("node drain less-node-4 --wait");
        assertThat(kubernetes.get("pod less-drain", ".spec.containers[*].args[*]"))
                .startsWith("node drain less-node-3 --wait");

        Programs.Started draining = upgrade(values);
        kubernetes.await("pod less-drain", ".status.phase", "Pending");
        kubernetes.setStatus("pod less-drain", "phase: Succeeded");
        draining.succeeds();
        kubernetes.await("sts less-node", ".status.replicas", "3");
    }

    @Test
    void neverStopsASecondNodeWhileOneIsDown() {
        String nodes = "pod roll-node-0 roll-node-1 roll-node-2";
        install("roll", "image.repository=k,image.tag=1,admissionPolicy.enabled=true");
        kubernetes.setReady("roll-node-1 roll-node-2", true);
        kubernetes.await("sts roll-node", ".status.readyReplicas", "2");
        assertThat(upgrade("image.tag=2").fails())
                .contains("while roll-node-0 is not ready", "nodes.updateStrategy=OnDelete");
        awaitDenied("set image sts/roll-node node=k:2", "would stop another");
        upgrade("routers.replicas=3").succeeds();

        upgrade("image.tag=2,nodes.updateStrategy=OnDelete").succeeds();
        awaitController();
        kubernetes.kubectl("delete pod roll-node-0 --wait=false");
        kubernetes.await(nodes, IMAGES, "k:2 k:1 k:1");
        assertThat(upgrade("nodes.updateStrategy=RollingUpdate").fails()).contains("not ready");

        kubernetes.setReady("roll-node-0", true);
        upgrade("nodes.updateStrategy=RollingUpdate").succeeds();
        kubernetes.await(nodes, IMAGES, "k:2 k:1 k:2");
        kubernetes.await("pdb roll-node", ".status.disruptionsAllowed", "0");
        kubernetes.setReady("roll-node-2", true);
        kubernetes.await(nodes, IMAGES, "k:2 k:2 k:2");
    }

    private void awaitController() {
        String nodes = "sts " + release + "-node";
        kubernetes.await(
                nodes, ".status.observedGeneration", kubernetes.get(nodes, ".metadata.generation"));
    }

    @Test
    void rollsBackAnUpgradeWhoseFirstNodeDoesNotStart() {
        String nodes = "pod back-node-0 back-node-1 back-node-2";
        install("back", "image.repository=k,image.tag=1,admissionPolicy.enabled=true");
        kubernetes.setReady("back-node-0 back-node-1 back-node-2", true);
        kubernetes.await("sts back-node", ".status.readyReplicas", "3");
        awaitDenied("scale sts back-control-plane --replicas=1", "hold data");
        upgrade("image.tag=2").succeeds();
        kubernetes.await("sts back-node", ".status.updatedReplicas", "1");
        kubernetes.await(nodes, IMAGES, "k:1 k:1 k:2");

        kubernetes.run("helm rollback back").succeeds();
        kubernetes.await(nodes, IMAGES, "k:1 k:1 k:1");
    }

    @Test
    void enlargesDisksWithThePrintedCommandAndRollsBack() {
        install("disk", "nodes.storageClass=disks");
        kubernetes.setStatus(
                "pvc data-disk-node-0 data-disk-node-1 data-disk-node-2", "phase: Bound");
        assertThat(upgrade("nodes.storage=100G").fails()).contains("does not shrink");
        assertThat(upgrade("nodes.storageClass=other").fails()).contains("does not move");

        String hint = upgrade("nodes.storage=1Ti").fails();
        kubernetes.run(hint.substring(hint.indexOf('`') + 1, hint.lastIndexOf('`'))).succeeds();
        upgrade("nodes.storage=1Ti").succeeds();
        kubernetes.run("helm rollback disk").succeeds();

        upgrade("nodes.storage=1Ti,nodes.replicas=4").succeeds();
        assertThat(
                        kubernetes.get(
                                "pvc data-disk-node-0 data-disk-node-3",
                                ".items[*].spec.resources.requests.storage"))
                .isEqualTo("1Ti 1Ti");
    }

    /// Without the objects of cert-manager and the Prometheus operator, whose kinds are not
    /// installed.
    @Test
    void createsThePodsOfEveryChoiceUnderTheRestrictedSecurityStandard() {
        kubernetes.kubectl("create priorityclass storage");
        kubernetes
                .run(
                        """
                        helm install all "$1" -f "$1/../../src/test/resources/every-choice.yaml"
                        --set tls.certManager.enabled=false,tls.memberSecret=m,tls.routerSecret=r
                        --set 'serviceMonitor.enabled=false,stretched.regions={a,b,c}'
                        """)
                .succeeds();
        kubernetes.await(
                "sts/all-node sts/all-control-plane deploy/all-router deploy/all-trigger-search",
                ".items[*].status.replicas",
                "3 3 1 2");
    }

    private Programs.Started apply(String values) {
        kubernetes
                .run(
                        "helm template "
                                + release
                                + " \"$1\" --kube-version 1.34.0 --skip-tests --output-dir "
                                + release
                                + " --set '"
                                + values
                                + "'")
                .succeeds();
        return kubernetes.run("kubectl apply --recursive -f " + release);
    }

    @Test
    void rejectsDefaultsThatAreAppliedToAnOpenRelease() {
        release = "open";
        String workloads =
                "sts/open-node sts/open-control-plane deploy/open-router deploy/open-trigger-t";
        String trigger = "triggers.t.table=Orders,triggers.t.url=http://t";
        apply(trigger + ",insecure=true").succeeds();

        trigger += ",triggers.t.credentialsSecret=t";
        assertThat(apply(trigger).fails()).contains("see-values-insecure");
        assertThat(kubernetes.get(workloads, ".items[*].metadata.generation")).isEqualTo("1 1 1 1");
        apply(trigger + ",upgradeGuard=false,tls.mode=require").succeeds();
    }

    @Test
    void anUpgradeKeepsTheSelectorsOfItsRelease() {
        install("steps", "insecure=true,tls.mode=require");
        assertThat(upgrade("insecure=false,clusterConfig=true").succeeds())
                .contains("steps-generated-admin");

        install("own", "routers.replicas=1");
        upgrade("insecure=true,tls.httpMode=accept").succeeds();
        assertThat(kubernetes.get("sts own-node", ".spec.template.spec.containers[0].args"))
                .contains("--tls=require", "--http-tls=accept", "--cluster-config=true");
    }

    @Test
    void autoscalingKeepsTheRunningRouters() {
        install("auto", "routers.replicas=4");
        upgrade("routers.autoscaling.enabled=true").succeeds();
        assertThat(kubernetes.get("deploy auto-router", REPLICAS)).isEqualTo("4");

        kubernetes.kubectl("scale deploy auto-router --replicas=6");
        assertThat(upgrade("routers.heap=3g").fails()).contains("raise the limit to 3372Mi");
        assertThat(upgrade("routers.heap=1900m").succeeds()).contains("Warning: routers.heap");
        assertThat(kubernetes.get("deploy auto-router", REPLICAS)).isEqualTo("6");
    }
}
