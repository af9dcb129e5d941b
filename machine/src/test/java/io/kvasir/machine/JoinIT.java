package io.kvasir.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.TlsChannelCredentials;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.kvasir.control.machine.JoinTokens;
import io.kvasir.embedded.internal.TrialSettings;
import io.kvasir.machine.MachineSettings.Port;
import io.kvasir.proto.internal.v1.GetMembersRequest;
import io.kvasir.proto.internal.v1.JoinToken;
import io.kvasir.proto.internal.v1.MachineAgentGrpc;
import io.kvasir.proto.tls.Role;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.proto.v1.CreateJoinTokenRequest;
import io.kvasir.proto.v1.ListMachinesRequest;
import io.kvasir.proto.v1.MachineList;
import io.kvasir.proto.v1.MachineStatus;
import io.kvasir.proto.v1.MachinesGrpc;
import io.kvasir.proto.v1.RemoveMachineRequest;
import io.kvasir.proto.v1.RevokeJoinTokensRequest;
import io.kvasir.proto.v1.RotateAuthorityRequest;
import io.kvasir.proto.v1.SetSharedNamesRequest;
import io.kvasir.routing.ControlPlaneCalls;
import io.kvasir.routing.RoutingCore;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.port.LoopbackPorts;
import io.kvasir.runtime.tls.MemberTls;
import io.kvasir.runtime.tls.PinnedKeys;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests of joins, certificates and revocation against one real machine. The joiners start no
/// servers.
@Timeout(180)
class JoinIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final LoopbackPorts PORTS = new LoopbackPorts(new SecureRandom());
    private static final Closing RUNNING = new Closing();

    @TempDir static Path root;
    private static MachineDirectory founder;
    private static ControlPlaneCalls leader;

    /// The founder was off for a year, so its certificate has expired.
    @BeforeAll
    static void start() throws Exception {
        FirstStart first = newMachine(Duration.ofDays(-365));
        first.run(Optional.empty());
        founder = first.directory();
        RUNNING.add(RunningMachine.start(founder, Map.of(), Optional.empty())).awaitReady();
        leader =
                RUNNING.add(
                        new ControlPlaneCalls(
                                List.of(address(Port.AGENT)), tls(founder).credentials()));
    }

    @AfterAll
    static void stop() {
        RUNNING.close();
    }

    @Test
    void renewsAnExpiredCertificateAndFollowsNamesAndRotations() throws Exception {
        await().atMost(TIMEOUT)
                .until(() -> served().getNotAfter().toInstant().isAfter(Instant.now()));
        call(
                MachinesGrpc.getSetSharedNamesMethod(),
                SetSharedNamesRequest.newBuilder().addNames("db.example.net").build());
        await().atMost(TIMEOUT)
                .until(() ->
                        served().getSubjectAlternativeNames()
                                .toString()
                                .contains("db.example.net"));
        var issuer = served().getIssuerX500Principal();
        MachineList both =
                call(
                        MachinesGrpc.getRotateAuthorityMethod(),
                        RotateAuthorityRequest.getDefaultInstance());
        call(
                MachinesGrpc.getRotateAuthorityMethod(),
                RotateAuthorityRequest.newBuilder().setFinish(true).build());
        await().atMost(TIMEOUT).until(() -> !served().getIssuerX500Principal().equals(issuer));
        assertThat(founder.authorities()).hasContent(both.getAuthorities(1));
        TlsMaterial.load(founder.tls(), Role.MEMBER).close();
    }

    @Test
    void rejectsWrongExpiredAndRevokedTokens() throws Exception {
        JoinToken revoked = token(60);
        assertRejected(
                revoked.toBuilder().setSecret(ByteString.copyFrom(new byte[24])).build(),
                "wrong, expired or revoked");
        call(
                MachinesGrpc.getRevokeJoinTokensMethod(),
                RevokeJoinTokensRequest.getDefaultInstance());
        assertRejected(revoked, "wrong, expired or revoked");
        JoinToken expired = token(1);
        await().atMost(TIMEOUT).until(() -> list().getTokens() == 0);
        assertRejected(expired, "wrong, expired or revoked");
        assertThatThrownBy(() -> JoinTokens.parse("kvasir1-CQ")).hasMessageContaining("incomplete");
    }

    @Test
    void keepsClustersApart() throws Exception {
        FirstStart other = newMachine(Duration.ZERO);
        other.run(Optional.empty());
        JoinToken.Builder foreign = token(60).toBuilder();
        foreign.getContactsBuilderList()
                .forEach(each ->
                        each.setAddress(address(Port.AGENT))
                                .setKey(other.directory().self().getKey()));
        assertRejected(foreign.build(), "its secret was not sent");
        assertThatThrownBy(() -> other.run(Optional.of(token(60))))
                .hasMessageContaining("has the data of another cluster");
    }

    @ParameterizedTest
    @ValueSource(ints = {-10, 10})
    void rejectsAWrongClock(int minutes) {
        assertThatThrownBy(
                        () -> newMachine(Duration.ofMinutes(minutes)).run(Optional.of(token(60))))
                .hasMessageContaining("clock shows");
    }

    @Test
    void admitsSeveralAtOnce() throws Exception {
        Optional<JoinToken> token = Optional.of(token(60));
        List<Callable<String>> joins = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            FirstStart joiner = newMachine(Duration.ZERO);
            joins.add(() -> {
                joiner.run(token);
                return joiner.directory().self().getId();
            });
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            assertThat(threads.invokeAll(joins))
                    .map(each -> each.get())
                    .doesNotHaveDuplicates()
                    .isSubsetOf(
                            list().getMachinesList().stream().map(MachineStatus::getId).toList());
        }
    }

    /// A directory in place of a step's temporary file ends the join there.
    @ParameterizedTest
    @ValueSource(
            strings = {"flags", "machine.key", "machine.csr", "machine.crt", "ca.crt", "members"})
    void repeatsAnInterruptedJoinWithANewToken(String step) throws Exception {
        int before = list().getMachinesCount();
        FirstStart joiner = newMachine(Duration.ZERO);
        Path obstacle = Files.createDirectory(joiner.directory().file("new-" + step));
        assertThatThrownBy(() -> joiner.run(Optional.of(token(60))))
                .isInstanceOf(IOException.class);
        Files.delete(obstacle);
        Files.writeString(obstacle, "torn");
        joiner.directory().open().close();
        assertThatThrownBy(() -> joiner.run(Optional.empty()))
                .hasMessageContaining("did not finish");
        joiner.run(Optional.of(token(60)));
        assertThat(list().getMachinesCount()).isEqualTo(before + 1);
        TlsMaterial.load(joiner.directory().tls()).close();
    }

    @Test
    void leavesAJoinersOtherDataAlone() throws Exception {
        int before = list().getMachinesCount();
        MachineDirectory directory = newMachine(Duration.ZERO).directory();
        Files.createDirectory(directory.node());
        assertThatThrownBy(() -> RunningMachine.start(directory, Map.of(), Optional.of(token(60))))
                .hasMessageContaining("has other data (node)");
        assertThat(directory.names()).containsExactly("node");
        assertThat(list().getMachinesCount()).isEqualTo(before);
    }

    @Test
    void aMemberKeepsItsPortsAndItsAddressIsTaken() throws Exception {
        assertThatThrownBy(() ->
                        MachineSettings.resolve(
                                founder, Map.of("raft-port", "1"), Optional.empty()))
                .hasMessageContaining("remove it and join again");
        FirstStart member = newMachine(Duration.ZERO);
        member.run(Optional.of(token(60)));
        FirstStart twin =
                new FirstStart(
                        newMachine(Duration.ZERO).directory(),
                        member.settings(),
                        InstantSource.system());
        assertThatThrownBy(() -> twin.run(Optional.of(token(60))))
                .hasMessageContaining("has the address");
    }

    @Test
    void locksOutARemovedMachineDespiteItsValidCertificate() throws Exception {
        FirstStart joiner = newMachine(Duration.ZERO);
        joiner.run(Optional.of(token(60)));
        MachineDirectory directory = joiner.directory();
        MemberTls tls = tls(directory);
        List<ManagedChannel> channels =
                Stream.of(Port.CONTROL, Port.CONTROL_RAFT, Port.STORAGE, Port.RAFT)
                        .map(port -> connect(port, tls))
                        .toList();
        channels.forEach(each -> awaitState(each, ConnectivityState.READY));
        call(
                MachinesGrpc.getRemoveMachineMethod(),
                RemoveMachineRequest.newBuilder()
                        .setId(directory.self().getId())
                        .setImmediately(true)
                        .build());
        channels.forEach(each -> awaitState(each, ConnectivityState.TRANSIENT_FAILURE));
        assertThatThrownBy(() -> RunningMachine.start(directory, Map.of(), Optional.empty()))
                .hasMessageContaining("was removed");
        directory.delete(MachineDirectory.MEMBERS);
        assertThatThrownBy(() -> joiner.run(Optional.of(token(60))))
                .hasMessageContaining("was removed");
    }

    @Test
    void rejectsARecoveryWhileThereIsALeader() throws Exception {
        FirstStart member = newMachine(Duration.ZERO);
        member.run(Optional.of(token(60)));
        awaitState(connect(Port.CONTROL, tls(member.directory())), ConnectivityState.READY);
        assertThatThrownBy(() -> MachineRecovery.run(member.directory(), Optional.empty(), _ -> {}))
                .hasMessageContaining("has a leader");
        assertThatThrownBy(() ->
                        MachineRecovery.run(member.directory(), Optional.of("machine-1"), _ -> {}))
                .hasMessageContaining("newly recovered");
    }

    @Test
    void closesOutgoingConnectionsToARevokedKey() {
        MemberTls tls = tls(founder);
        ManagedChannel channel = connect(Port.AGENT, tls);
        awaitState(channel, ConnectivityState.READY);
        tls.admit(List.of());
        awaitState(channel, ConnectivityState.TRANSIENT_FAILURE);
    }

    @Test
    void theAgentTellsStrangersNothing() {
        PinnedKeys keys = new PinnedKeys();
        keys.set(List.of(founder.self().getKey()));
        ManagedChannel channel =
                RoutingCore.channel(
                                address(Port.AGENT),
                                TlsChannelCredentials.newBuilder().trustManager(keys).build())
                        .build();
        RUNNING.add(channel::shutdownNow);
        assertThatThrownBy(() ->
                        MachineAgentGrpc.newBlockingStub(channel)
                                .getMembers(GetMembersRequest.getDefaultInstance()))
                .hasMessage("UNAUTHENTICATED");
        assertThatThrownBy(() ->
                        MachinesGrpc.newBlockingStub(channel)
                                .listMachines(ListMachinesRequest.getDefaultInstance()))
                .hasMessage("UNAUTHENTICATED");
    }

    @Test
    void grpcHealthAndReflectionNeedAKey() {
        ManagedChannel channel = connect(Port.GRPC, tls(founder));
        String owner = founder.ownerKey().getKey() + ":";
        for (Channel stranger : List.of(channel, withKey(channel, owner + "wrong"))) {
            assertThatThrownBy(() -> health(stranger)).hasMessageStartingWith("UNAUTHENTICATED");
            assertThatThrownBy(() -> services(stranger)).hasMessageStartingWith("UNAUTHENTICATED");
        }
        Channel user = withKey(channel, owner + founder.ownerKey().getValue());
        await().atMost(TIMEOUT).until(() -> health(user) == ServingStatus.SERVING);
        assertThatCode(() -> services(user)).doesNotThrowAnyException();
    }

    private static ServingStatus health(Channel channel) {
        return HealthGrpc.newBlockingStub(channel)
                .check(HealthCheckRequest.getDefaultInstance())
                .getStatus();
    }

    private static void services(Channel channel) {
        var _ =
                ClientCalls.blockingUnaryCall(
                        channel,
                        ServerReflectionGrpc.getServerReflectionInfoMethod(),
                        CallOptions.DEFAULT,
                        ServerReflectionRequest.newBuilder().setListServices("").build());
    }

    private static Channel withKey(Channel channel, String idAndSecret) {
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
                "Basic " + Base64.getEncoder().encodeToString(idAndSecret.getBytes(UTF_8)));
        return ClientInterceptors.intercept(
                channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static void awaitState(ManagedChannel channel, ConnectivityState state) {
        await().atMost(TIMEOUT).until(() -> channel.getState(true) == state);
    }

    private static ManagedChannel connect(Port port, MemberTls tls) {
        ManagedChannel channel = RoutingCore.channel(address(port), tls.credentials()).build();
        RUNNING.add(channel::shutdownNow);
        return channel;
    }

    private static void assertRejected(JoinToken token, String message) throws Exception {
        int before = list().getMachinesCount();
        FirstStart joiner = newMachine(Duration.ZERO);
        assertThatThrownBy(() -> joiner.run(Optional.of(token))).hasMessageContaining(message);
        assertThat(list().getMachinesCount()).isEqualTo(before);
    }

    private static X509Certificate served() throws Exception {
        PinnedKeys keys = new PinnedKeys();
        keys.set(List.of(founder.self().getKey()));
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {keys}, null);
        try (var socket =
                (SSLSocket)
                        context.getSocketFactory()
                                .createSocket(
                                        InetAddress.ofLiteral("127.0.0.1"),
                                        MachineSettings.stored(founder).port(Port.DYNAMODB))) {
            return (X509Certificate) socket.getSession().getPeerCertificates()[0];
        }
    }

    private static FirstStart newMachine(Duration clockOffset) throws IOException {
        MachineDirectory directory =
                new MachineDirectory(Files.createTempDirectory(root, "machine"));
        Map<String, String> flags = new HashMap<>(Map.of("host", "127.0.0.1"));
        TrialSettings.limitMemory(flags);
        for (Port port : Port.values()) {
            flags.put(port.setting(), Integer.toString(PORTS.next()));
        }
        return new FirstStart(
                directory,
                MachineSettings.resolve(directory, flags, Optional.empty()),
                InstantSource.offset(InstantSource.system(), clockOffset));
    }

    private static MemberTls tls(MachineDirectory directory) {
        MemberTls tls = new MemberTls(RUNNING.add(TlsMaterial.loadIgnoringDates(directory.tls())));
        tls.admit(new Members(directory.members()).keys());
        return tls;
    }

    private static String address(Port port) {
        return MachineSettings.stored(founder).local(port);
    }

    private static JoinToken token(int seconds) {
        return JoinTokens.parse(
                call(
                                MachinesGrpc.getCreateJoinTokenMethod(),
                                CreateJoinTokenRequest.newBuilder()
                                        .setValidSeconds(seconds)
                                        .build())
                        .getToken());
    }

    private static MachineList list() {
        return call(MachinesGrpc.getListMachinesMethod(), ListMachinesRequest.getDefaultInstance());
    }

    private static <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
        return leader.repeat(method, request, TIMEOUT);
    }
}
