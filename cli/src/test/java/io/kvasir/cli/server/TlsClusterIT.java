package io.kvasir.cli.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Empty;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.ClientCalls;
import io.kvasir.certificates.CertificateAuthority;
import io.kvasir.certificates.IssuedCertificate;
import io.kvasir.cli.Kvasir;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.Query;
import io.kvasir.client.TableIndex;
import io.kvasir.control.app.ControlPlane;
import io.kvasir.control.app.ControlPlaneConfig;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.partition.Partition;
import io.kvasir.node.app.NodeConfig;
import io.kvasir.node.app.StorageNode;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.ControlPeersGrpc;
import io.kvasir.proto.internal.v1.IdentifyRequest;
import io.kvasir.proto.internal.v1.RouterSighting;
import io.kvasir.proto.tls.TlsFiles;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.router.app.Router;
import io.kvasir.router.app.RouterConfig;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.port.LoopbackPorts;
import io.kvasir.runtime.settings.Settings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests of an in-process cluster that requires TLS: two control planes, four nodes and a router.
class TlsClusterIT {
    private static final String HOST = "127.0.0.1";
    private static final List<String> HOSTS = List.of(HOST);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String HEALTH = HealthGrpc.getCheckMethod().getFullMethodName();
    private static final Closing OPENED = new Closing();
    private static final List<StorageNode> NODES = new ArrayList<>();

    @TempDir static Path directory;
    private static CertificateAuthority authority;
    private static ControlPlane control;
    private static String controlRaft;
    private static Router router;
    private static KvasirClient client;
    private static HttpClient http;

    @BeforeAll
    static void start() throws Exception {
        authority = CertificateAuthority.create(directory.resolve("certificates"));
        Path users = Files.writeString(directory.resolve("users.json"), "{\"users\":{}}");
        LoopbackPorts ports = new LoopbackPorts(new SecureRandom());
        int[] grpc = {ports.next(), ports.next()};
        int[] raft = {ports.next(), ports.next()};
        String peers =
                "peers=cp0@%s/%s,cp1@%s/%s"
                        .formatted(at(grpc[0]), at(raft[0]), at(grpc[1]), at(raft[1]));
        for (int i = 0; i < grpc.length; i++) {
            Settings settings =
                    settings(
                            "cp" + i,
                            "member",
                            peers,
                            "grpc-port=" + grpc[i],
                            "raft-port=" + raft[i],
                            "users=" + users,
                            "initial-nodes=4",
                            "initial-partitions=1",
                            "automatic-balance=false",
                            "automatic-split=false");
            control = OPENED.add(ControlPlane.start(ControlPlaneConfig.from(settings)));
            controlRaft = at(raft[i]);
        }
        assertThat(control.awaitLeader(TIMEOUT)).isTrue();
        String controlPlanes = "control-planes=" + at(grpc[0]) + "," + at(grpc[1]);
        for (int i = 0; i < 4; i++) {
            NODES.add(OPENED.add(node("n" + i, controlPlanes, "require")));
        }
        router =
                OPENED.add(
                        Router.start(
                                RouterConfig.from(settings("router", "router", controlPlanes))
                                        .withPorts(0, 0, 0)));
        client =
                OPENED.add(
                        KvasirClient.builder()
                                .endpoints(List.of(router.grpcAddress()))
                                .timeout(TIMEOUT)
                                .build());
        TlsMaterial trusted =
                OPENED.add(TlsMaterial.load(TlsFiles.trusting(authority.certificate())));
        SSLContext ssl = SSLContext.getInstance("TLS");
        ssl.init(null, new TrustManager[] {trusted.trustManager()}, null);
        http = OPENED.add(HttpClient.newBuilder().sslContext(ssl).build());
        await().atMost(TIMEOUT).until(() -> router.notReady().isEmpty());
    }

    @AfterAll
    static void stop() {
        OPENED.close();
    }

    private static String at(int port) {
        return HOST + ":" + port;
    }

    private static StorageNode node(String id, String controlPlanes, String mode) {
        return StorageNode.start(
                NodeConfig.from(
                        settings(
                                id,
                                "member",
                                controlPlanes,
                                "tls=" + mode,
                                "storage-port=0",
                                "raft-port=0",
                                "heartbeat=100ms")));
    }

    private static Settings settings(String id, String role, String... further) {
        IssuedCertificate issued = authority.issue(id, role, HOSTS);
        Stream<String> common =
                Stream.of(
                        "id=" + id,
                        "data=" + directory.resolve(id),
                        "http-port=0",
                        "tls=require",
                        "http-tls=require",
                        "tls-certificate=" + issued.certificate(),
                        "tls-key=" + issued.key(),
                        "tls-authority=" + issued.authority());
        List<String> flags =
                Stream.concat(common, Stream.of(further)).map(each -> "--" + each).toList();
        return Settings.load(Optional.empty(), Map.of(), ServerCommand.parsed(flags));
    }

    @Test
    void transfersASnapshotAndTheLeadershipAndFeedsAGlobalIndex() {
        client.createTable(
                "Visits",
                KeySchema.of("id", KeyType.S),
                List.of(TableIndex.global("by-city", "city", KeyType.S)));
        put("before");
        Partition partition = partition();
        long id = partition.id().value();
        StorageNode spare =
                NODES.stream()
                        .filter(node -> !partition.replicas().contains(node.self()))
                        .findFirst()
                        .orElseThrow();

        // A command is rejected while another operation runs on the partition.
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> {
                    if (!partition().replicas().contains(spare.self())) {
                        client.admin()
                                .move(
                                        id,
                                        partition.replicas().getLast().node().value(),
                                        spare.id().value());
                    }
                    return metric(spare.adminAddress(), "kvasir_raft_install_seconds_count", "")
                            > 0;
                });
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> {
                    boolean leads = spare.replicas().get(partition.id()).leadership().ready();
                    if (!leads) {
                        client.admin().transferLeader(id, spare.id().value());
                    }
                    return leads;
                });
        put("after");

        Query query = Query.of("Visits", "city", AttributeValue.of("Oslo")).index("by-city");
        assertThat(client.query(query.strong()).items()).hasSize(2);
    }

    @Test
    void healthWarnsOfADifferingRouterThatThenAnnouncesItsStop() throws Exception {
        Path users = Files.writeString(directory.resolve("odd.json"), "{\"users\":{\"a\":{}}}");
        Settings settings =
                settings(
                        "odd",
                        "router",
                        "control-planes=" + control.grpcAddress(),
                        "users=" + users,
                        "strict-arns=false");
        Instant now = Instant.now();
        authority.issue(
                "odd",
                "router",
                HOSTS,
                now.minus(Duration.ofDays(300)),
                now.plus(Duration.ofDays(1)));
        ManagedChannel channel =
                NettyChannelBuilder.forTarget(control.grpcAddress(), as("member")).build();
        OPENED.add(channel::shutdownNow);

        try (Router _ = Router.start(RouterConfig.from(settings).withPorts(0, 0, 0))) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> {
                        assertThat(client.admin().health().getProblemsList())
                                .filteredOn(problem -> problem.getReason().contains("router odd"))
                                .allMatch(problem ->
                                        problem.getVerdict() == HealthReport.Verdict.HEALTHY)
                                .extracting(HealthProblem::getCode)
                                .containsOnly(
                                        "users-differ", "settings-differ", "certificate-expiring");
                        assertThat(client.admin().health().getProblemsList())
                                .filteredOn(problem -> problem.getCode().equals("insecure"))
                                .extracting(HealthProblem::getReason)
                                .singleElement()
                                .asString()
                                .contains("odd (", "client-tls: require");
                        assertThat(expectedRouters(channel)).contains("odd");
                    });
        }

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(expectedRouters(channel)).containsOnly("router"));
    }

    private static List<String> expectedRouters(ManagedChannel controlPlane) {
        return ControlPeersGrpc.newBlockingStub(controlPlane)
                .identify(IdentifyRequest.getDefaultInstance())
                .getSelfCheck()
                .getRoutersList()
                .stream()
                .filter(RouterSighting::getExpected)
                .map(RouterSighting::getId)
                .toList();
    }

    private static void put(String id) {
        client.put(
                PutItem.into(
                        "Visits",
                        Item.of("id", AttributeValue.of(id))
                                .with("city", AttributeValue.of("Oslo"))));
    }

    private static Partition partition() {
        return ClusterCodec.fromWire(client.describeCluster().getPartitions(0).getPartition());
    }

    @Test
    void everyInternalPortRejectsUntrustedConnections() throws Exception {
        CertificateAuthority other = CertificateAuthority.create(directory.resolve("other"));
        IssuedCertificate foreign = other.issue("foreign", "member", HOSTS);
        // This key manager presents its certificate even if the server does not list its issuer.
        TlsMaterial foreigner =
                OPENED.add(
                        TlsMaterial.load(
                                TlsFiles.of(
                                        foreign.certificate(),
                                        foreign.key(),
                                        authority.certificate())));
        List<ChannelCredentials> untrusted =
                List.of(
                        TlsMaterial.PLAIN_TEXT,
                        TlsChannelCredentials.newBuilder()
                                .trustManager(authority.certificate().toFile())
                                .build(),
                        foreigner.memberCredentials(),
                        credentials(
                                authority.issue(
                                        "expired",
                                        "member",
                                        HOSTS,
                                        Instant.EPOCH,
                                        Instant.EPOCH.plusSeconds(1))));
        StorageNode node = NODES.getFirst();

        for (ChannelCredentials credentials : untrusted) {
            assertRejects(node.storageAddress(), node.adminAddress(), "grpc", credentials);
            assertRejects(node.raftAddress(), node.adminAddress(), "raft", credentials);
            assertRejects(control.grpcAddress(), control.adminAddress(), "grpc", credentials);
            assertRejects(controlRaft, control.adminAddress(), "raft", credentials);
        }
    }

    /// The Raft port has no health service, so UNIMPLEMENTED shows that it accepted the connection.
    @Test
    void raftPortsAcceptOnlyMembers() throws Exception {
        StorageNode node = NODES.getFirst();

        assertRejects(node.raftAddress(), node.adminAddress(), "raft", as("router"));
        assertRejects(controlRaft, control.adminAddress(), "raft", as("router"));
        for (String address : List.of(node.raftAddress(), controlRaft)) {
            assertThat(call(connect(address, as("member")), HEALTH).getCode())
                    .isEqualTo(Code.UNIMPLEMENTED);
        }
    }

    @Test
    void raftPortAcceptsAndCountsPlainTextDuringARollout() throws Exception {
        try (StorageNode node = node("lone", "control-planes=", "prefer")) {
            ManagedChannel plain = connect(node.raftAddress(), TlsMaterial.PLAIN_TEXT);
            ManagedChannel secure = connect(node.raftAddress(), as("member"));
            String gauge = "kvasir_tls_plain_connections";

            assertThat(call(plain, HEALTH).getCode()).isEqualTo(Code.UNIMPLEMENTED);
            assertThat(call(secure, HEALTH).getCode()).isEqualTo(Code.UNIMPLEMENTED);
            assertThat(metric(node.adminAddress(), gauge, "raft")).isEqualTo(1);

            plain.shutdownNow();
            await().atMost(TIMEOUT).until(() -> metric(node.adminAddress(), gauge, "raft") == 0);
        }
    }

    /// Lists the methods by reflection, so a new service or method fails until it has a rule.
    @Test
    void everyInternalMethodRequiresARole() throws Exception {
        List<String> membersOnly = new ArrayList<>();
        for (String address : List.of(NODES.getFirst().storageAddress(), control.grpcAddress())) {
            ManagedChannel withoutRole = connect(address, as("guest"));
            ManagedChannel asRouter = connect(address, as("router"));
            for (String method : methods(asRouter)) {
                Status denial = call(withoutRole, method);
                assertThat(denial.getCode()).as(method).isEqualTo(Code.PERMISSION_DENIED);
                assertThat(denial.getDescription()).contains("requires a certificate with OU=");
                if (denial.getDescription().endsWith("OU=member")) {
                    assertThat(call(asRouter, method).getCode())
                            .as(method)
                            .isEqualTo(Code.PERMISSION_DENIED);
                    membersOnly.add(method.substring(method.indexOf('/') + 1));
                }
            }
        }
        assertThat(membersOnly)
                .contains(
                        "Feed",
                        "PullReplica",
                        "PullSealed",
                        "PassFence",
                        "Heartbeat",
                        "Identify",
                        "PullState",
                        "ShowConsole");
    }

    private static List<String> methods(ManagedChannel channel) throws IOException {
        List<String> methods = new ArrayList<>();
        ServerReflectionResponse all =
                reflect(channel, ServerReflectionRequest.newBuilder().setListServices(""));
        for (ServiceResponse listed : all.getListServicesResponse().getServiceList()) {
            String name = listed.getName();
            ServerReflectionResponse file =
                    reflect(
                            channel,
                            ServerReflectionRequest.newBuilder().setFileContainingSymbol(name));
            FileDescriptorProto.parseFrom(
                            file.getFileDescriptorResponse().getFileDescriptorProto(0))
                    .getServiceList()
                    .stream()
                    .filter(service -> name.endsWith("." + service.getName()))
                    .findFirst()
                    .orElseThrow()
                    .getMethodList()
                    .forEach(method -> methods.add(name + "/" + method.getName()));
        }
        return methods;
    }

    private static ServerReflectionResponse reflect(
            ManagedChannel channel, ServerReflectionRequest.Builder request) {
        return ClientCalls.blockingUnaryCall(
                channel,
                ServerReflectionGrpc.getServerReflectionInfoMethod(),
                CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT),
                request.build());
    }

    @Test
    void clusterStatusShowsEachServersMode() {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    assertThat(status().lines())
                            .filteredOn(line -> line.matches(".*require\\W+0\\W*"))
                            .hasSize(6);
                    assertThat(status("--json"))
                            .contains("\"tls\":\"require\",\"plainConnections\":0");
                });
    }

    @Test
    void consoleRequiresALoginButHealthDoesNot() throws Exception {
        assertThat(get(control.adminAddress(), "/console/api/cluster").statusCode()).isEqualTo(401);
        assertThat(get(control.adminAddress(), "/healthz").statusCode()).isEqualTo(200);
    }

    private static String status(String... options) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        Stream<String> command = Stream.of("cluster", "status", "--endpoint", router.grpcAddress());
        Kvasir.run(
                Screen.plain(out, out),
                Stream.concat(command, Stream.of(options)).toArray(String[]::new));
        return bytes.toString(StandardCharsets.UTF_8);
    }

    private static void assertRejects(
            String address, String admin, String port, ChannelCredentials credentials)
            throws Exception {
        String counter = "kvasir_tls_rejected_connections_total";
        double before = metric(admin, counter, port);
        ManagedChannel channel = connect(address, credentials);
        Status status = call(channel, HEALTH);
        channel.shutdownNow();

        assertThat(status.getCode()).isNotIn(Code.OK, Code.UNIMPLEMENTED, Code.DEADLINE_EXCEEDED);
        await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(() -> metric(admin, counter, port) > before);
    }

    private static HttpResponse<String> get(String admin, String path) throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("https://" + admin + path))
                        .timeout(TIMEOUT)
                        .build();
        return http.send(request, BodyHandlers.ofString());
    }

    private static double metric(String admin, String name, String label) throws Exception {
        String sample =
                get(admin, "/metrics")
                        .body()
                        .lines()
                        .filter(line -> line.startsWith(name + "{") && line.contains(label))
                        .findFirst()
                        .orElseThrow();
        return Double.parseDouble(sample.substring(sample.lastIndexOf(' ')));
    }

    private static ChannelCredentials as(String role) throws IOException {
        return credentials(authority.issue("caller", role, HOSTS));
    }

    private static ChannelCredentials credentials(IssuedCertificate issued) throws IOException {
        return TlsChannelCredentials.newBuilder()
                .keyManager(issued.certificate().toFile(), issued.key().toFile())
                .trustManager(issued.authority().toFile())
                .build();
    }

    private static ManagedChannel connect(String address, ChannelCredentials credentials) {
        ManagedChannel channel =
                NettyChannelBuilder.forTarget("dns:///" + address, credentials).build();
        OPENED.add(channel::shutdownNow);
        return channel;
    }

    private static Status call(ManagedChannel channel, String name) {
        MethodDescriptor.Marshaller<Empty> empty =
                ProtoUtils.marshaller(Empty.getDefaultInstance());
        MethodDescriptor<Empty, Empty> method =
                MethodDescriptor.newBuilder(empty, empty)
                        .setType(MethodDescriptor.MethodType.UNARY)
                        .setFullMethodName(name)
                        .build();
        try {
            ClientCalls.blockingUnaryCall(
                    channel,
                    method,
                    CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT),
                    Empty.getDefaultInstance());
            return Status.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus();
        }
    }
}
