package io.kvasir.bench.servers;

import io.kvasir.bench.process.ServerWatchdog;
import io.kvasir.bench.store.HttpEndpoint;
import io.kvasir.certificates.CertificateAuthority;
import io.kvasir.certificates.IssuedCertificate;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.transport.Credentials;
import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.machine.MachineDirectory;
import io.kvasir.proto.tls.TlsFiles;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/// A cluster that the Kvasir targets share: three control planes, three nodes and a router, or
/// three machines of `kvasir start`, each of which has all these roles.
public final class KvasirServers {
    private static final int SERVERS = 3;
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(3);

    /// Allows for class loading during the first call, in both the servers and the client.
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);

    private final Path directory;
    private final LoopbackPorts ports;
    private final Variant variant;
    private final int count;
    private volatile @Nullable LocalCluster cluster;
    private boolean hasDelays;
    private volatile @Nullable Delays delays;

    /// The issuer of the servers' certificates; empty without TLS.
    private Optional<Path> authority = Optional.empty();

    /// Shared by the router and direct clients of separate servers with TLS.
    private Optional<IssuedCertificate> routerFiles = Optional.empty();

    /// Empty if the routers have no users.
    private Optional<Credentials> user = Optional.empty();

    public KvasirServers(Path directory, LoopbackPorts ports, Variant variant) {
        this(directory, ports, variant, SERVERS);
    }

    /// @param count the number of machines, or of nodes and control planes
    public KvasirServers(Path directory, LoopbackPorts ports, Variant variant, int count) {
        this.count = count;
        this.directory = directory;
        this.ports = ports;
        this.variant = variant;
    }

    public Variant variant() {
        return variant;
    }

    /// Makes the machines start with [#delays], which are zero at first.
    public void startWithDelays() {
        hasDelays = true;
    }

    public Delays delays() {
        return Objects.requireNonNull(delays, "the servers were not started with delays");
    }

    public void start() {
        start(Map.of());
    }

    /// @param controlSettings further settings of the control planes
    public void start(Map<String, String> controlSettings) {
        start(controlSettings, Map.of());
    }

    public void start(Map<String, String> controlSettings, Map<String, String> routerSettings) {
        if (cluster == null) {
            cluster =
                    variant.machines()
                            ? Machines.create(directory, count, ports)
                            : LocalCluster.create(
                                    directory, LocalLayout.of(count, count, 1), ports);
            for (ServerProcess control : cluster.servers(Role.CONTROL_PLANE)) {
                // Otherwise all partitions would split under the benchmark's load.
                control.change("automatic-split", "false");
                controlSettings.forEach(control::change);
            }
            cluster.servers().forEach(variant::configure);
            cluster.servers(Role.ROUTER).forEach(router -> routerSettings.forEach(router::change));
            if (variant.machines()) {
                startMachines();
            } else {
                startSeparateServers();
            }
        }
    }

    private void startMachines() {
        try {
            if (hasDelays) {
                delays = new Delays(directory.resolve("delays"));
                for (ServerProcess machine : running().servers()) {
                    delays().add(machine);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot add delays: " + e.getMessage(), e);
        }
        Machines.Access access = new Machines(running()).start();
        authority = Optional.of(access.authority());
        user = Optional.of(access.user());
        if (hasDelays) {
            running().servers().forEach(Delays::bypass);
        }
    }

    private void startSeparateServers() {
        if (variant.tls()) {
            requireTls();
        }
        if (variant.users()) {
            requireUser();
        }
        running().startAll();
        running().awaitReady(READY_TIMEOUT);
    }

    private void requireTls() {
        CertificateAuthority issuer = CertificateAuthority.create(directory.resolve("tls"));
        IssuedCertificate member = issuer.issue("member", "member", CertificateAuthority.LOOPBACK);
        IssuedCertificate router = issuer.issue("router", "router", CertificateAuthority.LOOPBACK);
        for (ServerProcess server : running().servers()) {
            IssuedCertificate own = server.role() == Role.ROUTER ? router : member;
            server.requireTls(own.certificate(), own.key(), own.authority());
        }
        routerFiles = Optional.of(router);
        authority = Optional.of(router.authority());
    }

    private void requireUser() {
        String content =
                """
                {"users": {"bench": {"keys": [{"id": "%s", "secret": "%s"}],
                  "policies": {"all": {"Statement": {"Effect": "Allow", "Action": "*", "Resource": "*"}}}}}}
                """
                        .formatted(HttpEndpoint.KEY.accessKeyId(), HttpEndpoint.KEY.secret());
        try {
            Path users = Files.writeString(directory.resolve("users.json"), content);
            running().servers(Role.ROUTER).forEach(router -> router.change("users", users));
            user = Optional.of(HttpEndpoint.KEY);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// @throws IllegalStateException if a server has exited by itself
    public void checkRunning() {
        LocalCluster running = cluster;
        if (running != null) {
            ServerWatchdog.checkRunning(running.servers());
        }
    }

    public void stop() {
        LocalCluster running = cluster;
        cluster = null;
        if (running != null) {
            running.stopAll();
        }
        Optional.ofNullable(delays).ifPresent(Delays::close);
    }

    /// The machines that lead a partition.
    public List<ServerProcess> leaders() {
        try (KvasirClient client = clientFor(routers()).build()) {
            DescribeClusterResponse now = client.describeCluster();
            return running().servers().stream().filter(machine -> leads(machine, now)).toList();
        }
    }

    private static boolean leads(ServerProcess machine, DescribeClusterResponse cluster) {
        String id = new MachineDirectory(machine.data()).self().getId();
        return cluster.getPartitionsList().stream()
                .anyMatch(each -> each.getPartition().getLeader().equals(id));
    }

    public List<Long> pids(Role... roles) {
        List<Long> pids = new ArrayList<>();
        if (cluster == null) {
            return pids;
        }
        for (Role role : roles) {
            running().servers(role).stream()
                    .flatMap(server -> server.pid().stream())
                    .forEach(pids::add);
        }
        // A machine has every role, but its CPU time must count once.
        return pids.stream().distinct().toList();
    }

    EventualReads eventualReads() {
        return variant.machines()
                ? EventualReads.servedBy(running().servers())
                : EventualReads.NONE;
    }

    /// Returns a client builder without TLS.
    ///
    /// @param endpoints the routers or the control planes
    public static KvasirClient.Builder client(List<String> endpoints) {
        return KvasirClient.builder().endpoints(endpoints).timeout(CALL_TIMEOUT);
    }

    /// Like [#client], with TLS and credentials if these servers require them.
    public KvasirClient.Builder clientFor(List<String> endpoints) {
        KvasirClient.Builder client = client(endpoints);
        if (user.isPresent() && routers().containsAll(endpoints)) {
            client = client.credentials(user.get().accessKeyId(), user.get().secret());
        }
        if (authority.isPresent()) {
            client = client.tls(authority.get());
        }
        if (routerFiles.isPresent()) {
            client = client.certificate(routerFiles.get().certificate(), routerFiles.get().key());
        }
        return client;
    }

    /// The endpoint of each router.
    public List<HttpEndpoint> dynamoDb() {
        return dynamoDb(running().servers(Role.ROUTER));
    }

    List<HttpEndpoint> dynamoDb(List<ServerProcess> routers) {
        Optional<TrustManager> trust = authority.map(KvasirServers::trusting);
        return routers.stream()
                .map(router -> new HttpEndpoint(router.dynamoDb().getAuthority(), trust, user))
                .toList();
    }

    private static TrustManager trusting(Path authority) {
        try (TlsMaterial material = TlsMaterial.load(TlsFiles.trusting(authority))) {
            return material.trustManager();
        }
    }

    public List<String> routers() {
        return running().endpoints();
    }

    public List<String> controlPlanes() {
        return running().servers(Role.CONTROL_PLANE).stream()
                .map(KvasirServers::grpcAddress)
                .toList();
    }

    public LocalCluster running() {
        if (cluster == null) {
            throw new IllegalStateException("the servers were not started");
        }
        return cluster;
    }

    static String grpcAddress(ServerProcess server) {
        return "127.0.0.1:" + server.setting("grpc-port");
    }
}
