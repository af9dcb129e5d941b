package io.kvasir.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.kvasir.control.machine.Admissions;
import io.kvasir.control.machine.JoinTokens;
import io.kvasir.embedded.internal.TrialSettings;
import io.kvasir.machine.MachineSettings.Port;
import io.kvasir.proto.MachineAddresses;
import io.kvasir.proto.internal.v1.JoinToken;
import io.kvasir.proto.internal.v1.Location;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.tls.Role;
import io.kvasir.proto.tls.TlsFiles;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.proto.v1.CreateJoinTokenRequest;
import io.kvasir.proto.v1.ListMachinesRequest;
import io.kvasir.proto.v1.MachineStatus;
import io.kvasir.proto.v1.MachinesGrpc;
import io.kvasir.routing.ControlPlaneCalls;
import io.kvasir.routing.RoutingCore;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.port.LoopbackPorts;
import io.kvasir.runtime.tls.MemberTls;
import io.kvasir.runtime.tls.ServerTls;
import io.kvasir.runtime.tls.TlsConfig;
import io.kvasir.runtime.tls.TlsMode;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Tests of moves, copies and call-backs against one real machine. The other members run only their
/// agents. All have the same ports, each at its own loopback address.
@Timeout(180)
@EnabledOnOs(OS.LINUX)
class MovesIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Map<String, String> FLAGS = new HashMap<>();
    private static final Closing RUNNING = new Closing();

    @TempDir static Path root;
    private static MachineDirectory founder;
    private static ControlPlaneCalls leader;

    @AutoClose final Closing opened = new Closing();

    /// The founder moves while it is the only machine, so all tests use a moved member.
    @BeforeAll
    static void startAndMove() throws Exception {
        LoopbackPorts ports = new LoopbackPorts(new SecureRandom());
        TrialSettings.limitMemory(FLAGS);
        for (Port port : Port.values()) {
            FLAGS.put(port.setting(), Integer.toString(ports.next()));
        }
        founder = newDirectory();
        try (var first = RunningMachine.start(founder, at("127.0.0.2"), Optional.empty())) {
            first.awaitReady();
        }
        RUNNING.add(RunningMachine.start(founder, at("127.0.0.3"), Optional.empty())).awaitReady();
        leader = RUNNING.add(new ControlPlaneCalls(List.of(name(founder)), tls().credentials()));
    }

    @AfterAll
    static void stop() {
        RUNNING.close();
    }

    @Test
    void certificatesAndTokensFollowTheOnlyMachine() {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    try (TlsMaterial own = TlsMaterial.loadIgnoringDates(founder.tls())) {
                        assertThat(own.chain().getFirst().getSubjectAlternativeNames().toString())
                                .contains("127.0.0.3")
                                .doesNotContain("127.0.0.2");
                    }
                });
        assertThat(token().getContacts(0).getAddress()).startsWith("127.0.0.3:");
    }

    @Test
    void aJoinerThatCannotBeReachedLeavesNoTrace() throws Exception {
        Map<String, String> flags = at("127.0.0.10");
        flags.put("bind", "127.0.0.11");
        List<String> before = hosts();
        assertThatThrownBy(() -> join(flags))
                .hasMessageContaining("cannot reach this process at 127.0.0.10");
        assertThat(hosts()).isEqualTo(before);
    }

    @Test
    void aMemberThatCannotBeReachedDoesNotStart() throws Exception {
        MachineDirectory member = join(at("127.0.0.15"));
        assertThatThrownBy(() -> start(member, Map.of("bind", "127.0.0.16")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("cannot reach this process at 127.0.0.15");
    }

    @Test
    void aCopyDoesNotRunBesideItsOriginal() throws Exception {
        MachineDirectory original = join(at("127.0.0.20"));
        start(original, Map.of());
        assertThatThrownBy(() -> start(copy(original), Map.of("bind", "127.0.0.21")))
                .hasMessageContaining("already runs at 127.0.0.20");
        assertThatThrownBy(() -> start(copy(original), at("127.0.0.21")))
                .hasMessageContaining("already runs at 127.0.0.20");
    }

    @Test
    void onlyTheNewestDirectoryMoves() throws Exception {
        MachineDirectory original = join(at("127.0.0.30"));
        start(original, Map.of()).close();
        MachineDirectory old = copy(original);
        start(original, Map.of()).close();

        for (int attempt = 0; attempt < 3; attempt++) {
            assertThatThrownBy(() -> start(old, at("127.0.0.31")))
                    .hasMessageContaining("is an old copy");
        }
        assertThat(MachineSettings.stored(old).host()).isEqualTo("127.0.0.30");

        Agent moved = start(original, at("127.0.0.32"));
        moved.refresh();
        moved.close();
        assertThat(hosts()).contains("127.0.0.32").doesNotContain("127.0.0.30", "127.0.0.31");
        assertThatThrownBy(() -> start(old, Map.of())).hasMessageContaining("at 127.0.0.32, not");
        assertThatThrownBy(() -> start(old, at("127.0.0.32")))
                .hasMessageContaining("is an old copy");
    }

    @Test
    void aNewMemberTakesTheAddressThatAnotherHasLeft() throws Exception {
        MachineDirectory member = join(at("127.0.0.2"));
        start(member, Map.of());
        assertThat(name(member)).isNotEqualTo(name(founder));
        assertThat(MachineAddresses.current(member.self()).getHost()).isEqualTo("127.0.0.2");
        MemberTls tls = tls();
        awaitState(connect(name(member), tls), ConnectivityState.READY);
        awaitState(connect(name(founder), tls), ConnectivityState.READY);
    }

    @Test
    void aChannelRejectsTheWrongMemberAndFollowsTheRightOne() throws Exception {
        MachineDirectory member = join(at("127.0.0.40"));
        start(member, Map.of());
        MemberTls tls = tls();
        ManagedChannel channel = connect(name(member), tls);
        awaitState(channel, ConnectivityState.READY);

        Location stale = Location.newBuilder().setHost("127.0.0.3").setMoves(1).build();
        tls.setAddresses(
                new Members(founder.members())
                        .withLocations(Map.of(member.self().getId(), stale))
                        .list());
        awaitState(channel, ConnectivityState.TRANSIENT_FAILURE);

        tls.setAddresses(founder.members());
        awaitState(channel, ConnectivityState.READY);
    }

    private static Map<String, String> at(String host) {
        Map<String, String> flags = new HashMap<>(FLAGS);
        flags.put("host", host);
        return flags;
    }

    private static MachineDirectory newDirectory() throws IOException {
        return new MachineDirectory(Files.createTempDirectory(root, "machine"));
    }

    private static MachineDirectory copy(MachineDirectory original) throws IOException {
        MachineDirectory copy = newDirectory();
        for (String name : original.names()) {
            if (!name.startsWith("new-")) {
                Files.copy(original.file(name), copy.file(name));
            }
        }
        return copy;
    }

    /// Returns once the founder's agent knows the new member, and so will call it back.
    private static MachineDirectory join(Map<String, String> flags) throws Exception {
        MachineDirectory directory = newDirectory();
        awaitMove();
        firstStart(directory, flags).run(Optional.of(token()));
        Machine joined = directory.self();
        await().atMost(TIMEOUT)
                .until(() -> new Members(founder.members()).withKey(joined.getKey()).isPresent());
        return directory;
    }

    private static void awaitMove() {
        await().atMost(TIMEOUT).until(() -> hosts().contains("127.0.0.3"));
    }

    private static FirstStart firstStart(MachineDirectory directory, Map<String, String> flags)
            throws IOException {
        return new FirstStart(
                directory,
                MachineSettings.resolve(directory, flags, Optional.empty()),
                InstantSource.system());
    }

    /// Takes the steps of a start up to the servers.
    private Agent start(MachineDirectory directory, Map<String, String> flags) throws Exception {
        FirstStart first = firstStart(directory, flags);
        first.run(Optional.empty());
        TlsConfig off =
                new TlsConfig(
                        TlsMode.OFF, TlsMode.OFF, TlsMode.OFF, TlsFiles.NONE, TlsFiles.NONE, false);
        ServerTls counters =
                ServerTls.start(off, Role.MEMBER, "127.0.0.1", new SimpleMeterRegistry());
        MemberTls tls = new MemberTls(opened.add(TlsMaterial.loadIgnoringDates(directory.tls())));
        Agent agent = new Agent(directory, first.settings(), tls, counters.connections("agent"));
        try {
            agent.catchUp();
            return opened.add(agent);
        } catch (IOException | RuntimeException e) {
            agent.close();
            throw e;
        }
    }

    /// The address of a machine's agent as the cluster stores it.
    private static String name(MachineDirectory directory) {
        return Admissions.agent(directory.self().getAddress());
    }

    private static MemberTls tls() {
        await().atMost(TIMEOUT).until(() -> founder.self().hasLocation());
        MemberTls tls = new MemberTls(RUNNING.add(TlsMaterial.loadIgnoringDates(founder.tls())));
        tls.admit(new Members(founder.members()).keys());
        tls.setAddresses(founder.members());
        return tls;
    }

    private ManagedChannel connect(String name, MemberTls tls) {
        ManagedChannel channel = RoutingCore.channel(name, tls.credentials()).build();
        opened.add(channel::shutdownNow);
        return channel;
    }

    private static void awaitState(ManagedChannel channel, ConnectivityState state) {
        await().atMost(TIMEOUT).until(() -> channel.getState(true) == state);
    }

    private static JoinToken token() {
        var request = CreateJoinTokenRequest.newBuilder().setValidSeconds(600).build();
        return JoinTokens.parse(
                leader.repeat(MachinesGrpc.getCreateJoinTokenMethod(), request, TIMEOUT)
                        .getToken());
    }

    private static List<String> hosts() {
        return leader
                .repeat(
                        MachinesGrpc.getListMachinesMethod(),
                        ListMachinesRequest.getDefaultInstance(),
                        TIMEOUT)
                .getMachinesList()
                .stream()
                .map(MachineStatus::getHost)
                .toList();
    }
}
