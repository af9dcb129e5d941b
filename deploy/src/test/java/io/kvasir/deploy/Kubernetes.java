package io.kvasir.deploy;

import static io.kvasir.deploy.Programs.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.certificates.CertificateAuthority;
import io.kvasir.certificates.IssuedCertificate;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.UUID;

/// A real Kubernetes API server and workload controllers on loopback. There is no kubelet: tests
/// set the status of pods.
final class Kubernetes implements AutoCloseable {
    private final Path home;
    private final Programs programs;

    Kubernetes(Path home) {
        this.home = home;
        programs =
                new Programs(
                        home,
                        "etcd",
                        "etcdctl",
                        "kube-apiserver",
                        "kube-controller-manager",
                        "kubectl",
                        "helm");
    }

    void start() throws IOException {
        LoopbackPorts ports = new LoopbackPorts(new SecureRandom());
        String etcd = "http://127.0.0.1:" + ports.next();
        int port = ports.next();
        IssuedCertificate tls =
                CertificateAuthority.create(home.resolve("pki"))
                        .issue("api", "member", List.of("127.0.0.1"));
        writeCredentials(port, tls.authority());
        programs.start(
                """
                etcd --listen-client-urls=$1 --advertise-client-urls=$1 --listen-peer-urls=$2
                --initial-advertise-peer-urls=$2 --initial-cluster=default=$2
                """,
                etcd,
                "http://127.0.0.1:" + ports.next());
        eventually()
                .untilAsserted(() ->
                        programs.start("etcdctl --endpoints=$1 endpoint health", etcd).succeeds());
        programs.start(
                """
                kube-apiserver --etcd-servers=$1 --secure-port=$2 --bind-address=127.0.0.1
                --advertise-address=127.0.0.1 --endpoint-reconciler-type=none --cert-dir=pki
                --tls-cert-file="$3" --tls-private-key-file="$4" --token-auth-file=tokens
                --service-account-key-file="$3" --service-account-signing-key-file="$4"
                --service-account-issuer=https://127.0.0.1:$2 --service-cluster-ip-range=10.0.0.0/24
                --disable-admission-plugins=ServiceAccount
                """,
                etcd,
                port,
                tls.certificate(),
                tls.key());
        eventually().untilAsserted(() -> kubectl("get --raw /readyz"));
        programs.start(
                """
                kube-controller-manager --kubeconfig=.kube/config --secure-port=0
                --leader-elect=false --kube-api-qps=200
                --controllers=statefulset,deployment,replicaset,disruption
                """);
        kubectl("create namespace data");
        kubectl("label namespace data pod-security.kubernetes.io/enforce=restricted");
        Files.writeString(
                home.resolve("class.yaml"),
                """
                apiVersion: storage.k8s.io/v1
                kind: StorageClass
                metadata: {name: disks}
                provisioner: kubernetes.io/no-provisioner
                allowVolumeExpansion: true
                """);
        kubectl("create -f class.yaml");
    }

    private void writeCredentials(int port, Path authority) throws IOException {
        UUID token = UUID.randomUUID();
        Files.writeString(home.resolve("tokens"), token + ",admin,admin,system:masters\n");
        Files.writeString(
                Files.createDirectory(home.resolve(".kube")).resolve("config"),
                """
                apiVersion: v1
                kind: Config
                clusters:
                  - name: test
                    cluster: {server: "https://127.0.0.1:%d", certificate-authority: "%s"}
                users: [{name: admin, user: {token: "%s"}}]
                contexts: [{name: test, context: {cluster: test, user: admin, namespace: data}}]
                current-context: test
                """
                        .formatted(port, authority, token));
    }

    /// Starts a shell command, in which `$1` is the chart's directory.
    Programs.Started run(String command) {
        return programs.start(command, Repository.ROOT.resolve("deploy/helm/kvasir"));
    }

    String kubectl(String arguments) {
        return run("kubectl " + arguments).succeeds();
    }

    String get(String objects, String jsonPath) {
        return kubectl("get " + objects + " -o jsonpath='{" + jsonPath + "}'");
    }

    void await(String objects, String jsonPath, String expected) {
        eventually().untilAsserted(() -> assertThat(get(objects, jsonPath)).isEqualTo(expected));
    }

    /// Waits until the objects exist, and patches their status with YAML fields.
    void setStatus(String objects, String fields) {
        String patch = " --subresource=status -p 'status: {" + fields + "}'";
        eventually().untilAsserted(() -> kubectl("patch " + objects + patch));
    }

    void setReady(String pods, boolean ready) {
        setStatus(
                "pod " + pods,
                "phase: Running, conditions: [{type: Ready, status: \"%s\"}]"
                        .formatted(ready ? "True" : "False"));
    }

    @Override
    public void close() {
        programs.close();
    }
}
