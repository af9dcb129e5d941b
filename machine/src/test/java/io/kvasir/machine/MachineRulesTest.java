package io.kvasir.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.control.machine.Admissions;
import io.kvasir.proto.internal.v1.MemberList;
import io.kvasir.proto.internal.v1.StoredRegistry;
import io.kvasir.proto.tls.Role;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.runtime.http.Metrics;
import io.kvasir.runtime.http.Page;
import io.kvasir.runtime.port.LoopbackPorts;
import io.kvasir.runtime.tls.PortTls;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests of a machine's settings, pages and member lists that need no server.
class MachineRulesTest {
    @TempDir Path path;

    @ParameterizedTest
    @CsvSource({
        "tls,off,decides the setting tls",
        "users,users.json,decides the setting users",
        "memroy,1GB,unknown setting memroy",
        "memory,1MB,at least 1GB",
        "agent-port,0,from 1 to 65535",
        "host,0.0.0.0,others reach",
        "host,a:1,without a port",
        "host,fe80::1%lo,or a zone",
        "seeds,a:0,HOST:AGENT_PORT",
        "host,192.0.2.1,not an address of this machine"
    })
    void rejectsABadSetting(String key, String value, String message) {
        Map<String, String> flags = new HashMap<>(Map.of("host", "127.0.0.1"));
        flags.put(key, value);
        assertThatThrownBy(() ->
                        MachineSettings.resolve(
                                new MachineDirectory(path), flags, Optional.empty()))
                .hasMessageContaining(message);
    }

    @Test
    void recordsMembershipForEachPathThatLeadsToTheData() throws IOException {
        Path state = path.resolve("home/state");
        Path disk = Files.createDirectory(path.toRealPath().resolve("disk"));
        Path link = Files.createSymbolicLink(path.resolve("link"), disk);
        new MembershipRecord(state, link).store();

        assertThat(new MembershipRecord(state, disk).explainMissingData()).isPresent();
        Files.delete(link);
        assertThat(new MembershipRecord(state, link).explainMissingData()).isPresent();
        assertThat(new MembershipRecord(state, path.resolve("new")).explainMissingData()).isEmpty();
    }

    @Test
    void doesNotBeginInTheHomeDirectoryIfTheSystemsHasBeenAMember() throws IOException {
        Map<String, String> environment = Map.of("HOME", path.toString());
        Path state = MembershipRecord.usualState(environment);
        // Makes it the default also where the system's directory is writable.
        Path own = Files.createDirectories(path.resolve(".local/share/kvasir/machine"));
        MembershipRecord.requireNoFallback(environment);

        new MembershipRecord(state, MachineDirectory.ofSystem().path()).store();

        assertThatThrownBy(() -> MembershipRecord.requireNoFallback(environment))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("/var/lib/kvasir/machine", "mount its disk");
        MembershipRecord.requireNoFallback(
                Map.of("HOME", path.toString(), MachineDirectory.VARIABLE, own.toString()));
    }

    /// An `IOException` lets a service manager try again, in case the network is still starting.
    @Test
    void aMemberDoesNotStartWithoutItsAddress() throws Exception {
        MachineDirectory directory = new MachineDirectory(path);
        directory.write(MachineDirectory.FLAGS, "host: 192.0.2.1");
        new FirstStart(directory, MachineSettings.stored(directory), InstantSource.system())
                .run(Optional.empty());
        assertThatThrownBy(() -> MachineSettings.resolve(directory, Map.of(), Optional.empty()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("192.0.2.1, which is not an address of this machine");
    }

    /// A directory in place of a step's temporary file ends the start there.
    @ParameterizedTest
    @ValueSource(strings = {"machine.csr", "seed", "machine.crt", "ca.crt", "members"})
    void repeatsAnInterruptedFirstStart(String step) throws Exception {
        MachineDirectory directory = new MachineDirectory(path);
        directory.write(MachineDirectory.FLAGS, "host: 127.0.0.1");
        FirstStart first =
                new FirstStart(
                        directory, MachineSettings.stored(directory), InstantSource.system());
        Path obstacle = Files.createDirectory(directory.file("new-" + step));
        assertThatThrownBy(() -> first.run(Optional.empty())).isInstanceOf(IOException.class);
        Files.delete(obstacle);
        directory.open().close();
        first.run(Optional.empty());
        assertThat(StoredRegistry.parseFrom(directory.bytes(MachineDirectory.SEED)).getMembers())
                .isEqualTo(directory.members());
        assertThat(directory.self().getId()).isEqualTo("machine-1");
        TlsMaterial.load(directory.tls(), Role.MEMBER).close();
    }

    /// Directories in place of the temporary files fail every write, as a full disk does.
    @Test
    void publishesItsEndpointAgainWithoutWriting() throws IOException {
        MachineDirectory directory = new MachineDirectory(path);
        directory.publishEndpoint("127.0.0.1:7000");
        for (String name : directory.names()) {
            Files.createDirectory(directory.file("new-" + name));
        }
        directory.delete(MachineDirectory.ENDPOINT);
        assertThat(directory.endpoint()).isEmpty();

        directory.publishEndpoint("127.0.0.1:7000");

        assertThat(directory.endpoint()).contains("127.0.0.1:7000");
    }

    @ParameterizedTest
    @CsvSource({
        "n1,n1:7700",
        "10.0.0.1:9,10.0.0.1:9",
        "FD00:0::1,[fd00::1]:7700",
        "[fd00::1],[fd00::1]:7700",
        "[fd00::1]:9,[fd00::1]:9",
        "::ffff:10.0.0.1,10.0.0.1:7700"
    })
    void readsSeedsInEveryForm(String given, String address) {
        assertThat(HostAddress.seed(given, 7700)).isEqualTo(address).matches(Admissions.ADDRESS);
    }

    @Test
    void aMoveNeedsTheHostAsAnOption() throws Exception {
        MachineDirectory directory = new MachineDirectory(path);
        directory.write(MachineDirectory.FLAGS, "host: 192.0.2.1");
        new FirstStart(directory, MachineSettings.stored(directory), InstantSource.system())
                .run(Optional.empty());
        directory.write(MachineDirectory.FLAGS, "host: 127.0.0.1");
        assertThatThrownBy(() -> MachineSettings.resolve(directory, Map.of(), Optional.empty()))
                .hasMessageContainingAll("at 192.0.2.1, not at 127.0.0.1", "--host");
    }

    /// A list of machines gives a member its host in lower case, however `--host` spells it.
    @Test
    void anotherCaseOfTheHostIsNoMove() throws Exception {
        MachineDirectory directory = new MachineDirectory(path);
        LoopbackPorts ports = new LoopbackPorts(new SecureRandom());
        Map<String, String> flags = new HashMap<>(Map.of("host", "localhost"));
        for (MachineSettings.Port port : MachineSettings.Port.values()) {
            flags.put(port.setting(), Integer.toString(ports.next()));
        }
        MachineSettings first = MachineSettings.resolve(directory, flags, Optional.empty());
        new FirstStart(directory, first, InstantSource.system()).run(Optional.empty());

        flags.put("host", "LocalHost");

        assertThat(MachineSettings.resolve(directory, flags, Optional.empty()).isMove()).isFalse();
    }

    @Test
    void asksForTheHostIfItIsAmbiguous() {
        assertThatThrownBy(() -> HostAddress.only(List.of("10.0.0.1", "10.1.0.1")))
                .hasMessageContainingAll("10.0.0.1, 10.1.0.1", "--host");
    }

    @Test
    void leavesADirectoryWithOtherDataAlone() throws IOException {
        Files.createDirectory(path.resolve("node"));
        MachineDirectory directory = new MachineDirectory(path);
        assertThatThrownBy(directory::open).hasMessageContaining("has other data (node)");
        assertThat(directory.names()).containsExactly("node");
    }

    @Test
    void followsMostPeersButNoRecovery() {
        assertThat(list(5).updatedFrom(List.of(list(6), list(999))).version()).isEqualTo(6);
        assertThat(list(5).updatedFrom(List.of(list(4), list(7), list(7))).version()).isEqualTo(7);
        assertThat(list(5).updatedFrom(List.of(list(4))).version()).isEqualTo(5);
        assertThat(list(5).updatedFrom(List.of(list(1L << 32))).version()).isEqualTo(5);
    }

    private static Members list(long version) {
        return new Members(
                MemberList.newBuilder().setVersion(version).setRecovery(version >>> 32).build());
    }

    @Test
    void twoRecoveriesContestEachOther() {
        Members one = list(1L << 32);
        Members other =
                new Members(
                        one.list().toBuilder()
                                .setVersion(one.version() + 1)
                                .setRecovery(7)
                                .build());
        assertThat(one.updatedFrom(List.of(other))).isEqualTo(one);
        assertThat(other.isContestedBy(one)).isTrue();
        assertThat(one.isContestedBy(list(5))).isFalse();
    }

    @Test
    void theLinkReplacesWhatAFailedStartLeftButNoMember() throws IOException {
        MachineDirectory usual = new MachineDirectory(path.resolve("usual"));
        MachineDirectory mistaken = new MachineDirectory(path.resolve("mistaken"));
        MachineDirectory member = new MachineDirectory(path.resolve("member"));
        usual.open().close();
        assertThat(usual.linkTo(mistaken)).isTrue();
        mistaken.write("other", "data");
        assertThat(usual.linkTo(member)).isTrue();
        member.write(MachineDirectory.MEMBERS, "");
        assertThat(usual.linkTo(mistaken)).isFalse();
        assertThat(usual.isMember()).isTrue();
        assertThat(mistaken.names()).containsExactly("other");
    }

    @Test
    void onlyProbesAreAnonymous() {
        MachinePages pages = new MachinePages(Metrics.registry("agent", "a"), "right"::equals);
        assertThat(get(pages, "/healthz", "192.0.2.1", "").status()).isEqualTo(200);
        assertThat(get(pages, "/readyz", "192.0.2.1", "").status()).isEqualTo(503);
        for (String page : List.of("/metrics", "/readyz/replicas", "/console")) {
            assertThat(get(pages, page, "192.0.2.1", "wrong").status()).isEqualTo(401);
        }
        assertThat(get(pages, "/metrics", "192.0.2.1", "right").status()).isEqualTo(200);
    }

    @Test
    void listsEachMetricOnceWithTheSamplesOfAllServers() {
        MachinePages pages = new MachinePages(Metrics.registry("agent", "a"), _ -> false);
        pages.host(MachinePages.Part.NODE, null, null, 1)
                .serve(
                        "",
                        0,
                        Metrics.registry("node", "a"),
                        Optional::empty,
                        Page.Source.NONE,
                        PortTls.OFF);
        String text =
                new String(
                        get(pages, "/metrics", "127.0.0.1", "").body().array(),
                        StandardCharsets.UTF_8);
        assertThat(text.lines().filter(line -> line.startsWith("#"))).doesNotHaveDuplicates();
        assertThat(text)
                .containsPattern(
                        "process_uptime_seconds.*\"agent\".*\nprocess_uptime_seconds.*\"node\"");
    }

    private static Page get(MachinePages pages, String page, String peer, String authorization) {
        return pages.get(
                        new Page.Request(
                                page,
                                Map.of(),
                                Map.of("authorization", authorization),
                                Optional.empty(),
                                InetAddress.ofLiteral(peer),
                                true,
                                Optional.empty()))
                .orElseThrow();
    }
}
