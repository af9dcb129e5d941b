package io.kvasir.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.kvasir.control.machine.Admissions;
import io.kvasir.machine.MachineSettings.Port;
import io.kvasir.machine.takeover.Quorums;
import io.kvasir.machine.takeover.TakeOverRequest;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.FailureCause;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.Errors;
import io.kvasir.proto.internal.v1.AdmitRequest;
import io.kvasir.proto.internal.v1.ControlPeersGrpc;
import io.kvasir.proto.internal.v1.IdentifyRequest;
import io.kvasir.proto.internal.v1.IdentifyResponse;
import io.kvasir.proto.internal.v1.JoinToken;
import io.kvasir.proto.internal.v1.MachineAgentGrpc;
import io.kvasir.proto.internal.v1.MemberList;
import io.kvasir.proto.internal.v1.MemberUpdate;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.port.LoopbackPorts;
import io.kvasir.runtime.tls.MemberTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests of a roll call and a join against single ports of other machines.
class PeerCallsTest {
    private static final String HOST = "127.0.0.1";

    private final LoopbackPorts ports = new LoopbackPorts(new SecureRandom());
    private final Closing closing = new Closing();

    @TempDir Path root;

    @AfterEach
    void close() throws Exception {
        closing.close();
    }

    @Test
    void aMemberThatRejectsThisKeyIsNotSilent() throws Exception {
        MachineDirectory self = founded("self");
        MachineDirectory stale = founded("stale");
        appoint(self, stale);
        List<String> lost = List.of("machine-2");
        MemberTls tls = tls(stale);
        try (var _ =
                new AgentPort(
                        address(stale, Port.AGENT),
                        tls,
                        new Sightings(stale, tls),
                        ByteString.EMPTY,
                        null,
                        null)) {
            Survivors found = Survivors.findWithRetries(self);
            assertThatThrownBy(found::requireAccepted).hasMessageContaining("key: machine-2");
            assertThat(found.rollCall().obstacleToSucceeding(lost).orElseThrow())
                    .contains("a response from machine-2");
        }
        assertThat(Survivors.find(self).rollCall().obstacleToSucceeding(lost)).isEmpty();
        assertThat(Survivors.find(self).rollCall().obstacleToSucceeding(List.of())).isPresent();
    }

    @Test
    void onlyRespondingControlPlanesReportTheirVoters() throws Exception {
        MachineDirectory stopped = founded("stopped");
        MachineDirectory voter = founded("voter");
        MachineDirectory waiting = founded("waiting");
        appoint(stopped, voter);
        appoint(stopped, waiting);
        serve(voter, Port.CONTROL, controlPlane("machine-2.00000001"));
        serve(waiting, Port.CONTROL, controlPlane());
        Members members = new Members(stopped.members());
        MemberTls tls = tls(stopped);
        tls.admit(members.keys());

        await().untilAsserted(() ->
                assertThat(members.withoutLeader(tls).groups())
                        .isEqualTo(
                                Map.of("machine-2", List.of("machine-2"), "machine-3", List.of())));
    }

    @Test
    void aRevertedControlPlaneIsNoGroupOfOne() throws Exception {
        MachineDirectory stopped = founded("stopped");
        MachineDirectory reverted = founded("reverted");
        appoint(stopped, reverted);
        serve(
                reverted,
                Port.CONTROL,
                controlPlane(
                        IdentifyResponse.newBuilder()
                                .setReverted(true)
                                .addMembers("machine-2.00000001")));
        Members members = new Members(stopped.members());
        MemberTls tls = tls(stopped);
        tls.admit(members.keys());

        await().untilAsserted(() ->
                assertThat(members.withoutLeader(tls))
                        .isEqualTo(new Quorums(false, Map.of(), List.of("machine-2"), List.of())));
    }

    @Test
    void aJoinerWithANameRepeatsOnlyAFailedCallBack() throws Exception {
        MachineDirectory member = founded("member");
        List<ByteString> incarnations = new CopyOnWriteArrayList<>();
        serve(
                member,
                Port.AGENT,
                new MachineAgentGrpc.MachineAgentImplBase() {
                    @Override
                    public void join(AdmitRequest request, StreamObserver<MemberUpdate> reply) {
                        incarnations.add(request.getIncarnation());
                        RequestFailure failure =
                                RequestFailure.of(
                                        ErrorCode.PRECONDITION_FAILED,
                                        "attempt " + incarnations.size());
                        reply.onError(
                                Errors.toStatus(
                                        incarnations.size() == 1
                                                ? failure.withCause(FailureCause.UNREACHABLE)
                                                : failure));
                    }
                });
        JoinToken.Builder token = JoinToken.newBuilder();
        token.addContactsBuilder()
                .setAddress(Admissions.agent(member.self().getAddress()))
                .setKey(member.self().getKey());

        assertThatThrownBy(() -> empty("joiner", "localhost").run(Optional.of(token.build())))
                .hasMessageContaining("attempt 2");
        assertThat(incarnations).hasSize(2).doesNotHaveDuplicates();
    }

    @Test
    void aTakeOverFileIsOutdatedAfterADay() throws Exception {
        MachineDirectory directory = new MachineDirectory(root);
        Instant now = Instant.now();
        assertThat(TakeOverFile.isOutdated(directory, now)).isFalse();
        Files.createFile(directory.file(TakeOverFile.NAME));

        assertThat(TakeOverFile.isOutdated(directory, now)).isFalse();
        assertThat(TakeOverFile.isOutdated(directory, now.plus(Duration.ofHours(25)))).isTrue();
        assertThat(TakeOverFile.isOutdated(directory, now.minus(Duration.ofHours(25)))).isTrue();
    }

    @Test
    void theAgeOfATakeOverFileCountsFromTheEndOfItsCommand() throws Exception {
        MachineDirectory directory = founded("survivor");
        FileTime old = FileTime.from(Instant.now().minus(Duration.ofHours(25)));
        try (TakeOverFile waiting = TakeOverFile.lock(directory)) {
            waiting.write(List.of("machine-2"), 300, Optional.empty());
            Optional<TakeOverRequest> stored = waiting.read();
            assertThat(stored.map(TakeOverRequest::usersVersion)).contains(300L);
            Files.setLastModifiedTime(directory.file(TakeOverFile.NAME), old);
            waiting.touch();
            assertThat(TakeOverFile.isOutdated(directory, Instant.now())).isFalse();
            assertThat(waiting.read()).isPresent().isEqualTo(stored);
        }

        Files.setLastModifiedTime(directory.file(TakeOverFile.NAME), old);
        try (TakeOverFile next = TakeOverFile.lock(directory)) {
            next.touch();
        }
        assertThat(TakeOverFile.isOutdated(directory, Instant.now())).isTrue();
    }

    private FirstStart empty(String name, String host) throws IOException {
        MachineDirectory directory =
                new MachineDirectory(Files.createDirectory(root.resolve(name)));
        StringBuilder flags = new StringBuilder("host: " + host + "\nbind: " + HOST);
        for (Port port : Port.values()) {
            flags.append("\n" + port.setting() + ": " + ports.next());
        }
        directory.write(MachineDirectory.FLAGS, flags.toString());
        return new FirstStart(directory, MachineSettings.stored(directory), InstantSource.system());
    }

    private MachineDirectory founded(String name) throws Exception {
        FirstStart first = empty(name, HOST);
        first.run(Optional.empty());
        return first.directory();
    }

    /// Adds a machine to the list of one directory only.
    private static void appoint(MachineDirectory in, MachineDirectory other) throws IOException {
        MemberList.Builder list = in.members().toBuilder();
        list.addMachines(
                other.self().toBuilder().setId("machine-" + (list.getMachinesCount() + 1)));
        in.store(list.build());
    }

    private MemberTls tls(MachineDirectory directory) {
        return new MemberTls(closing.add(TlsMaterial.loadIgnoringDates(directory.tls())));
    }

    private static InetSocketAddress address(MachineDirectory directory, Port port)
            throws IOException {
        return new InetSocketAddress(
                InetAddress.getLoopbackAddress(), MachineSettings.stored(directory).port(port));
    }

    private void serve(MachineDirectory directory, Port port, BindableService service)
            throws IOException {
        Server server =
                NettyServerBuilder.forAddress(
                                address(directory, port),
                                TlsServerCredentials.newBuilder()
                                        .keyManager(tls(directory).material().keyManager())
                                        .build())
                        .addService(service)
                        .build()
                        .start();
        closing.add(() -> server.shutdownNow().awaitTermination());
    }

    private static BindableService controlPlane(String... members) {
        return controlPlane(IdentifyResponse.newBuilder().addAllMembers(List.of(members)));
    }

    private static BindableService controlPlane(IdentifyResponse.Builder identity) {
        return new ControlPeersGrpc.ControlPeersImplBase() {
            @Override
            public void identify(IdentifyRequest request, StreamObserver<IdentifyResponse> reply) {
                reply.onNext(identity.build());
                reply.onCompleted();
            }
        };
    }
}
