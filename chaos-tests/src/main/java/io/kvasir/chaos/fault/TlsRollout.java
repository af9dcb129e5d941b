package io.kvasir.chaos.fault;

import io.grpc.ChannelCredentials;
import io.kvasir.certificates.CertificateAuthority;
import io.kvasir.certificates.IssuedCertificate;
import io.kvasir.chaos.cluster.ClusterWatch;
import io.kvasir.chaos.cluster.DisposableCluster;
import io.kvasir.chaos.tls.Connections;
import io.kvasir.chaos.tls.InstalledCertificates;
import io.kvasir.chaos.tls.Port;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.proto.tls.Role;
import io.kvasir.proto.tls.TlsFiles;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.proto.v1.ControlPlaneMember;
import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.proto.v1.NodeStatus;
import io.kvasir.runtime.tls.TlsMode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The procedures of docs/TLS.md, under load: three rolling restarts from plain text to required
/// TLS, then a rotation of the authority without restarts. After a failed step the remaining steps
/// are skipped.
public final class TlsRollout {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration CHANGE_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL_PAUSE = Duration.ofSeconds(1);

    /// How long clients run against each mix of modes and certificates.
    private static final Duration HOLD = Duration.ofSeconds(1);

    private final DisposableCluster cluster;
    private final ClusterWatch watch;
    private final FaultDriver driver;
    private final Connections clients;
    private final InstalledCertificates installed;
    private final CertificateAuthority oldAuthority;
    private final CertificateAuthority newAuthority;
    private final List<Port> ports;

    /// @param directory an absent directory for the certificates, which all servers can read
    public TlsRollout(
            DisposableCluster cluster,
            ClusterWatch watch,
            FaultDriver driver,
            Connections clients,
            Path directory) {
        this.cluster = cluster;
        this.watch = watch;
        this.driver = driver;
        this.clients = clients;
        this.installed = new InstalledCertificates(directory.toAbsolutePath());
        this.oldAuthority = CertificateAuthority.create(directory.resolve("old"));
        this.newAuthority = CertificateAuthority.create(directory.resolve("new"));
        this.ports = Port.of(cluster.all());
    }

    public void run() throws InterruptedException {
        List<Fault> steps = new ArrayList<>();
        steps.add(step("the old authority", this::installOldAuthority));
        cluster.all().forEach(server -> steps.add(restart(server, TlsMode.ACCEPT)));
        steps.add(step("clients", this::switchClients));
        cluster.all().forEach(server -> steps.add(restart(server, TlsMode.PREFER)));
        steps.add(step("plain connections", this::awaitNoPlainConnections));
        cluster.all().forEach(server -> steps.add(restart(server, TlsMode.REQUIRE)));
        steps.add(step("both authorities", () -> trust(oldAuthority, newAuthority)));
        steps.add(step("new certificates", this::replaceCertificates));
        steps.add(step("the new authority alone", () -> trust(newAuthority)));
        steps.add(step("plain text and the old authority", this::checkRejections));
        // Open connections outlive a rotation. Their peers must now dial with reloaded files.
        Stream.of(cluster.controlPlanes(), cluster.nodes(), cluster.routers())
                .forEach(servers -> steps.add(restart(servers.getFirst(), TlsMode.REQUIRE)));
        for (Fault step : steps) {
            if (!driver.make(FaultKind.TLS_ROLLOUT, step)) {
                return;
            }
        }
    }

    private static Fault step(String target, Fault.Action act) {
        return new Fault(target, HOLD, act, () -> "");
    }

    private String installOldAuthority() throws IOException {
        installed.trust(oldAuthority);
        installed.issueAll(oldAuthority, cluster.all());
        for (ServerProcess server : cluster.all()) {
            TlsFiles files = installed.files(server.name());
            server.change("tls-certificate", quoted(files.certificate()));
            server.change("tls-key", quoted(files.key()));
            server.change("tls-authority", quoted(files.authority()));
        }
        return "has issued all certificates";
    }

    private static String quoted(Optional<Path> file) {
        return "'" + file.orElseThrow().toString().replace("'", "''") + "'";
    }

    private Fault restart(ServerProcess server, TlsMode mode) {
        TlsMode listening = mode == TlsMode.PREFER ? TlsMode.ACCEPT : mode;
        return step(
                server.name(),
                () -> {
                    server.stop(STOP_TIMEOUT);
                    server.change("tls", mode.text());
                    server.change("http-tls", listening.text());
                    if (server.role() == ServerProcess.Role.ROUTER) {
                        server.change("client-tls", listening.text());
                    }
                    server.start();
                    Upgrade.awaitReady(server);
                    return "restarted with tls: " + mode.text();
                });
    }

    /// First shows that the probes succeed which must fail at the end.
    private String switchClients() throws InterruptedException {
        awaitAccepted("plain text", TlsMaterial.PLAIN_TEXT);
        awaitAccepted("the old authority", member(oldAuthority, oldAuthority));
        installed.secure(clients, cluster.controlPlaneAddresses());
        return "use TLS";
    }

    private String awaitNoPlainConnections() throws InterruptedException {
        clients.closePlain();
        await(
                "the cluster status shows plain connections, or a mode other than prefer",
                () -> watch.now().filter(TlsRollout::canRequireTls).isPresent());
        return "none in the cluster status";
    }

    private static boolean canRequireTls(DescribeClusterResponse status) {
        return Stream.concat(
                        status.getNodesList().stream().map(NodeStatus::getTls),
                        status.getControlPlanesList().stream().map(ControlPlaneMember::getTls))
                .allMatch(tls ->
                        tls.getMode().equals(TlsMode.PREFER.text())
                                && tls.getPlainConnections() == 0);
    }

    private String trust(CertificateAuthority... authorities)
            throws IOException, InterruptedException {
        installed.trust(authorities);
        for (ServerProcess server : cluster.all()) {
            await(
                    server.name() + " has not reloaded its authorities",
                    () -> server.metric("kvasir_tls_authorities") == authorities.length);
        }
        return "trusted by all servers";
    }

    private String replaceCertificates() throws IOException, InterruptedException {
        installed.issueAll(newAuthority, cluster.all());
        awaitAccepted(
                "a client that trusts only the new authority", member(oldAuthority, newAuthority));
        return "presented on " + ports.size() + " ports";
    }

    private String checkRejections() throws InterruptedException {
        ChannelCredentials outdated = member(oldAuthority, newAuthority);
        for (Port port : ports) {
            if (port.accepts(TlsMaterial.PLAIN_TEXT)) {
                throw new IllegalStateException(port + " accepts plain text");
            }
            if (port.isInternal() && port.accepts(outdated)) {
                throw new IllegalStateException(port + " accepts the old authority");
            }
        }
        awaitAccepted("the new authority", member(newAuthority, newAuthority));
        return "rejected by all servers";
    }

    private static ChannelCredentials member(
            CertificateAuthority issuer, CertificateAuthority trusted) {
        IssuedCertificate probe = issuer.issue("probe", Role.MEMBER.unit(), List.of());
        try (TlsMaterial material =
                TlsMaterial.load(
                        TlsFiles.of(probe.certificate(), probe.key(), trusted.certificate()))) {
            return material.credentials();
        }
    }

    private void awaitAccepted(String what, ChannelCredentials credentials)
            throws InterruptedException {
        for (Port port : ports) {
            await(port + " does not work with " + what, () -> port.accepts(credentials));
        }
    }

    @FunctionalInterface
    private interface Condition {
        boolean holds() throws InterruptedException;
    }

    private static void await(String failure, Condition condition) throws InterruptedException {
        long start = System.nanoTime();
        while (!condition.holds()) {
            if (System.nanoTime() - start > CHANGE_TIMEOUT.toNanos()) {
                throw new IllegalStateException(failure);
            }
            Thread.sleep(POLL_PAUSE);
        }
    }
}
