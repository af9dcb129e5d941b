package io.kvasir.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.kvasir.control.machine.JoinSecret;
import io.kvasir.control.machine.JoinTokens;
import io.kvasir.control.machine.SharedConfiguration;
import io.kvasir.embedded.internal.TrialSettings;
import io.kvasir.machine.MachineSettings.Port;
import io.kvasir.proto.internal.v1.JoinToken;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.proto.v1.AcceptJoinSecretRequest;
import io.kvasir.proto.v1.CheckHealthRequest;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.proto.v1.ListMachinesRequest;
import io.kvasir.proto.v1.MachineList;
import io.kvasir.proto.v1.MachineStatus;
import io.kvasir.proto.v1.MachinesGrpc;
import io.kvasir.proto.v1.MaintenanceGrpc;
import io.kvasir.proto.v1.RemoveMachineRequest;
import io.kvasir.proto.v1.RevokeJoinTokensRequest;
import io.kvasir.routing.ControlPlaneCalls;
import io.kvasir.runtime.file.DirectoryContent;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.port.LoopbackPorts;
import io.kvasir.runtime.tls.MemberTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests of machines that share one configuration. A machine that has become a member runs its
/// servers only if the test says so.
@Timeout(400)
class ListedStartIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final JoinSecret SECRET = JoinSecrets.create();

    private final LoopbackPorts ports = new LoopbackPorts(new SecureRandom());
    private final Closing machines = new Closing();
    @TempDir Path root;

    // In the order of the list.
    private Machine a;
    private Machine b;
    private Machine c;
    private SharedConfiguration shared;

    @BeforeEach
    void prepare() throws IOException {
        List<Machine> sorted =
                Stream.of(new Machine(), new Machine(), new Machine())
                        .sorted(Comparator.comparing(Machine::address))
                        .toList();
        a = sorted.get(0);
        b = sorted.get(1);
        c = sorted.get(2);
        shared = configuration(SECRET, c, a, b);
    }

    @AfterEach
    void stop() {
        machines.close();
    }

    @Test
    void createsNoClusterUntilAllAgree() throws Exception {
        a.begin(shared);
        b.begin(shared);
        a.awaitLog("listed machines: " + c.address() + " does not respond");
        c.begin(configuration(JoinSecrets.create(), a, b, c));
        a.awaitLog(c.address() + " has another join secret");
        c.close();
        c.begin(configuration(SECRET, a, c));
        a.awaitLog(c.address() + " has another list");
        c.awaitLog(a.address() + " has another list");
        c.close();
        assertThatThrownBy(() -> RunningMachine.start(c.directory, c.flags, Optional.empty()))
                .hasMessageContaining("did not finish");
        assertThat(Stream.of(a, b, c)).noneMatch(each -> each.directory.isMember());
        c.begin(shared);
        a.awaitMember();
        c.log.clear();
        c.awaitLog(a.address() + " does not respond");
        assertThat(Stream.of(b, c)).noneMatch(each -> each.directory.isMember());
    }

    @Test
    void machinesWithoutTheirDisksCreateNoSecondCluster() throws Exception {
        shared = configuration(SECRET, a, b);
        a.begin(shared);
        b.begin(shared);
        a.awaitMember();
        b.close();
        a.record.store();
        b.record.store();
        Path disk = Files.move(a.directory.path(), root.resolve("disk"));
        long cluster = new MachineDirectory(disk).members().getCluster();

        a.begin(shared);
        b.begin(shared);
        assertThatThrownBy(a::awaitMember).hasMessageContainingAll("mount its disk", "begin again");
        b.close();
        assertThat(Stream.of(a, b)).noneMatch(each -> each.directory.isMember());

        a.begin(shared);
        a.awaitLog(b.address() + " does not respond");
        Files.move(a.directory.path(), root.resolve("mount-point"));
        Files.move(disk, a.directory.path());
        a.awaitMember();
        assertThat(a.directory.members().getCluster()).isEqualTo(cluster);
    }

    /// A directory in place of a step's temporary file ends the start there.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "flags",
                "machine.key",
                "machine.csr",
                "seed",
                "machine.crt",
                "ca.crt",
                "members"
            })
    void aFirstMachineThatCrashesStartsOver(String step) throws Exception {
        shared = configuration(SECRET, a, b);
        Path obstacle = Files.createDirectory(a.directory.file("new-" + step));
        b.begin(shared);
        a.begin(shared);
        assertThatThrownBy(a::awaitMember).hasCauseInstanceOf(IOException.class);
        Files.delete(obstacle);
        b.close();
        a.begin(shared);
        a.awaitLog(b.address() + " does not respond");
        b.begin(shared);
        a.awaitMember();
        assertThat(shared.isAcceptedBy(a.directory.members())).isTrue();
        assertThat(a.directory.self().getId()).isEqualTo("machine-1");
        assertThat(b.directory.isMember()).isFalse();
    }

    @Test
    void rejectsAListThatHasThisMachineTwiceOrNever() {
        String port = ":" + a.flags.get("agent-port");
        a.begin(new SharedConfiguration(SECRET, List.of("localhost" + port, "127.0.0.1" + port)));
        assertThatThrownBy(a::awaitMember).hasMessageContaining("list it once");
        a.begin(configuration(SECRET, b, c));
        assertThatThrownBy(a::awaitMember).hasMessageContaining("must have this machine's");
    }

    /// The leader has admitted b, which crashes before it has stored that. Then a loses its disk.
    @Test
    @Tag("soak")
    void aMachineThatWasStillJoiningFollowsTheNextCluster() throws Exception {
        shared = configuration(SECRET, a, b);
        Path obstacle = Files.createDirectory(b.directory.file("new-members"));
        formWith(a, b);
        b.awaitLog("new-members");
        b.close();
        Files.delete(obstacle);
        long lost = a.directory.members().getCluster();
        a.wipe();
        DirectoryContent.delete(a.record.state());
        a.begin(shared);
        a.awaitLog(b.address() + " does not respond");
        b.begin(shared);
        a.serve();
        b.awaitMember();
        assertThat(b.directory.members().getCluster())
                .isEqualTo(a.directory.members().getCluster())
                .isNotEqualTo(lost);
    }

    @Test
    void admitsOnlyListedAddressesAndOnlyUntilARemoval() throws Exception {
        shared = configuration(SECRET, a, b);
        formWith(a, b);
        b.awaitMember();
        assertThatThrownBy(() -> joinWithoutProbing(c)).hasMessageContaining("only the listed");

        String removed = b.directory.self().getId();
        b.wipe();
        var removal = RemoveMachineRequest.newBuilder().setId(removed).setImmediately(true).build();
        assertThat(a.call(MachinesGrpc.getRemoveMachineMethod(), removal).getAcceptsSecret())
                .isFalse();
        assertThatThrownBy(() -> joinWithoutProbing(b)).hasMessageContaining("revoked");
        await().atMost(TIMEOUT).until(() -> !shared.isAcceptedBy(a.directory.members()));
        b.begin(shared);
        b.awaitLog("does not accept this one");
        assertThatThrownBy(() -> accept(false)).hasMessageContaining("--reuse");
        accept(true);
        b.awaitMember();

        var revocation = RevokeJoinTokensRequest.getDefaultInstance();
        assertThat(a.call(MachinesGrpc.getRevokeJoinTokensMethod(), revocation).getAcceptsSecret())
                .isFalse();
        shared = configuration(JoinSecrets.create(), a, b, c);
        accept(false);
        accept(false);
        c.begin(shared);
        c.awaitMember();
    }

    @Test
    @Tag("soak")
    void wipedMachinesReplaceThemselvesButNeverCreateASecondCluster() throws Exception {
        formWith(a, b, c);
        b.serve();
        c.serve();
        awaitThreeCopies();
        long cluster = a.directory.members().getCluster();

        // The first is wiped while the others are down.
        a.wipe();
        b.close();
        c.close();
        a.begin(shared);
        a.awaitLog("no member responds");
        b.serveAgain();
        c.serveAgain();
        a.serve();
        assertThat(a.directory.members().getCluster()).isEqualTo(cluster);
        assertThat(a.directory.self().getId()).isEqualTo("machine-4");
        awaitThreeCopies();

        // The configuration still works.
        c.wipe();
        c.begin(shared);
        c.serve();
        assertThat(c.directory.self().getId()).isEqualTo("machine-5");
        awaitThreeCopies();

        a.wipe();
        c.wipe();
        a.begin(shared);
        c.begin(shared);
        a.awaitLog(b.address() + " is a member");
        c.awaitLog(b.address() + " is a member");
        assertThat(Stream.of(a, c)).noneMatch(each -> each.directory.isMember());
    }

    /// The second machine has no data, but shows that a cluster exists.
    @Test
    @Tag("soak")
    void aMemberWithoutALeaderPreventsANewCluster() throws Exception {
        shared = configuration(SECRET, a, b);
        formWith(a, b);
        b.serve();
        a.wipe();
        a.begin(shared);
        a.awaitLog(b.address() + " is a member");
        assertThat(a.directory.isMember()).isFalse();
    }

    private void formWith(Machine... all) throws Exception {
        Stream.of(all).forEach(each -> each.begin(shared));
        a.serve();
    }

    private void awaitThreeCopies() {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> {
                    MachineList list =
                            b.call(
                                    MachinesGrpc.getListMachinesMethod(),
                                    ListMachinesRequest.getDefaultInstance());
                    assertThat(list.getMachinesList())
                            .filteredOn(each -> each.getVoter() || each.getReplicas() > 0)
                            .hasSize(3)
                            .allMatch(each -> each.getAlive() && each.getReplicas() > 0)
                            .allMatch(MachineStatus::getVoter);
                    assertThat(
                                    b.call(
                                                    MaintenanceGrpc.getCheckHealthMethod(),
                                                    CheckHealthRequest.getDefaultInstance())
                                            .getVerdict())
                            .isEqualTo(HealthReport.Verdict.HEALTHY);
                });
    }

    private void accept(boolean reuse) {
        var _ =
                a.call(
                        MachinesGrpc.getAcceptJoinSecretMethod(),
                        AcceptJoinSecretRequest.newBuilder()
                                .setSecret(ByteString.copyFromUtf8(shared.secret().text()))
                                .addAllAddresses(shared.addresses())
                                .setReuse(reuse)
                                .build());
    }

    /// The leader must not rely on the joiner's own reading of the probes.
    private void joinWithoutProbing(Machine joiner) throws Exception {
        JoinToken.Builder token =
                JoinToken.newBuilder()
                        .setCluster(a.directory.members().getCluster())
                        .setAuthority(JoinTokens.authority(a.directory.members()))
                        .setSecret(SECRET.password());
        token.addContactsBuilder().setAddress(a.address()).setKey(a.directory.self().getKey());
        Optional<JoinToken> made = Optional.of(token.build());
        joiner.flags.put("host", "127.0.0.1");
        new FirstStart(
                        joiner.directory,
                        MachineSettings.resolve(joiner.directory, joiner.flags, made),
                        InstantSource.system())
                .run(made);
    }

    private static SharedConfiguration configuration(JoinSecret secret, Machine... listed) {
        return new SharedConfiguration(secret, Stream.of(listed).map(Machine::address).toList());
    }

    private final class Machine implements AutoCloseable {
        final MachineDirectory directory;
        final MembershipRecord record;
        final Map<String, String> flags = new HashMap<>(Map.of("bind", "127.0.0.1"));
        final Queue<String> log = new ConcurrentLinkedQueue<>();
        private final Closing running = new Closing();
        private FutureTask<Boolean> start;

        Machine() throws IOException {
            directory = new MachineDirectory(Files.createTempDirectory(root, "machine"));
            record = new MembershipRecord(root.resolve("state"), directory.path());
            TrialSettings.limitMemory(flags);
            for (Port port : Port.values()) {
                flags.put(port.setting(), Integer.toString(ports.next()));
            }
            machines.add(this);
        }

        String address() {
            return "127.0.0.1:" + flags.get("agent-port");
        }

        void begin(SharedConfiguration configuration) {
            log.clear();
            start =
                    new FutureTask<>(() -> {
                        new ListedStart(
                                        directory,
                                        flags,
                                        configuration,
                                        record.explainMissingData(),
                                        log::add)
                                .run();
                        return true;
                    });
            Thread thread = Thread.ofPlatform().start(start);
            running.add(() -> {
                thread.interrupt();
                thread.join();
            });
        }

        void awaitLog(String part) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(log).anyMatch(line -> line.contains(part)));
        }

        void awaitMember() throws Exception {
            start.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }

        void serve() throws Exception {
            awaitMember();
            serveAgain();
        }

        void serveAgain() throws Exception {
            running.add(RunningMachine.start(directory, flags, Optional.empty()));
        }

        <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
            try (TlsMaterial material = TlsMaterial.loadIgnoringDates(directory.tls())) {
                MemberTls tls = new MemberTls(material);
                tls.admit(new Members(directory.members()).keys());
                try (var leader = new ControlPlaneCalls(List.of(address()), tls.credentials())) {
                    return leader.repeat(method, request, TIMEOUT);
                }
            }
        }

        /// Leaves the record of a member behind, as `kvasir start` does.
        void wipe() throws IOException {
            close();
            if (directory.isMember()) {
                record.store();
            }
            DirectoryContent.delete(directory.path());
            Files.createDirectory(directory.path());
        }

        @Override
        public void close() {
            running.close();
        }
    }
}
