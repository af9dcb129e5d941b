package io.kvasir.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvasir.control.machine.JoinTokens;
import io.kvasir.embedded.internal.TrialSettings;
import io.kvasir.machine.MachineSettings.Port;
import io.kvasir.machine.takeover.TakeOverRequest;
import io.kvasir.proto.internal.v1.JoinToken;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.internal.v1.MemberList;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.proto.v1.CreateJoinTokenRequest;
import io.kvasir.proto.v1.MachinesGrpc;
import io.kvasir.routing.ControlPlaneCalls;
import io.kvasir.runtime.port.LoopbackPorts;
import io.kvasir.runtime.tls.MemberTls;
import io.kvasir.runtime.tls.PinnedKeys;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests of a real machine whose only peer is lost: its readiness, and its part of a take-over.
@Timeout(180)
class LostMachineIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> LOST = List.of("machine-1");

    private final LoopbackPorts ports = new LoopbackPorts(new SecureRandom());

    @TempDir Path root;

    @Test
    void isUnreadyAndTakesOverOnlyWhileThePeerIsSilent() throws Exception {
        MachineDirectory lost = new MachineDirectory(root.resolve("lost"));
        MachineDirectory survivor = new MachineDirectory(root.resolve("survivor"));
        RunningMachine first = RunningMachine.start(lost, flags(), Optional.empty());
        try {
            first.awaitReady();
            JoinToken token = token(lost);
            RunningMachine.start(survivor, flags(), Optional.of(token)).close();
            assertThat(request(survivor).failure().orElseThrow())
                    .contains("a response from machine-1");

            try (RunningMachine second =
                    RunningMachine.start(survivor, Map.of(), Optional.empty())) {
                await().atMost(TIMEOUT).until(() -> readiness(survivor) == 200);
                first.close();
                await().atMost(TIMEOUT).until(() -> readiness(survivor) == 503);
                assertThat(second.awaitReady()).as("the start needs no peer").isTrue();
            }
        } finally {
            first.close();
        }

        MemberList before = survivor.members();
        try (TakeOverFile file = TakeOverFile.lock(survivor)) {
            file.write(LOST, 0, Optional.empty());
        }
        TakeOverRestart.prepare(survivor);
        assertThat(survivor.members()).as("the request of an ended command").isEqualTo(before);

        assertThat(request(survivor).failure()).isEmpty();
        MemberList after = survivor.members();
        assertThat(new Members(after).current())
                .singleElement()
                .matches(each -> each.getAppointment() > 0)
                .extracting(Machine::getId)
                .isEqualTo("machine-2");

        survivor.store(before);
        TakeOverRestart.prepare(survivor);
        assertThat(survivor.members()).as("after a crash between the two writes").isEqualTo(after);

        try (var _ = RunningMachine.start(survivor, Map.of(), Optional.empty())) {
            assertThatThrownBy(() -> RunningMachine.start(lost, Map.of(), Optional.empty()))
                    .hasMessageContaining("was removed");
            assertThatThrownBy(() -> Survivors.find(lost)).hasMessageContaining("was removed");
        }
    }

    private static TakeOverRequest request(MachineDirectory directory) throws IOException {
        try (TakeOverFile file = TakeOverFile.lock(directory)) {
            file.write(LOST, 0, Optional.empty());
            file.setValid(true);
            TakeOverRestart.prepare(directory);
            return file.read().orElseThrow();
        }
    }

    private Map<String, String> flags() {
        Map<String, String> flags = new HashMap<>(Map.of("host", "127.0.0.1"));
        TrialSettings.limitMemory(flags);
        for (Port port : Port.values()) {
            flags.put(port.setting(), Integer.toString(ports.next()));
        }
        return flags;
    }

    private static JoinToken token(MachineDirectory directory) throws IOException {
        Members members = new Members(directory.members());
        try (TlsMaterial material = TlsMaterial.loadIgnoringDates(directory.tls())) {
            MemberTls tls = new MemberTls(material);
            tls.admit(members.keys());
            try (var leader =
                    new ControlPlaneCalls(members.controlPlaneAddresses(), tls.credentials())) {
                return JoinTokens.parse(
                        leader.repeat(
                                        MachinesGrpc.getCreateJoinTokenMethod(),
                                        CreateJoinTokenRequest.newBuilder()
                                                .setValidSeconds(600)
                                                .build(),
                                        TIMEOUT)
                                .getToken());
            }
        }
    }

    private static int readiness(MachineDirectory directory) throws Exception {
        PinnedKeys key = new PinnedKeys();
        key.set(List.of(directory.self().getKey()));
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, new TrustManager[] {key}, null);
        URI page =
                URI.create(
                        "https://"
                                + MachineSettings.stored(directory).local(Port.HTTP)
                                + "/readyz");
        try (HttpClient http = HttpClient.newBuilder().sslContext(tls).build()) {
            return http.send(
                            HttpRequest.newBuilder(page).build(),
                            HttpResponse.BodyHandlers.discarding())
                    .statusCode();
        }
    }
}
