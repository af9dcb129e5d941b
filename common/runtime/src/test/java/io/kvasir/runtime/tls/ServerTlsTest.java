package io.kvasir.runtime.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.kvasir.certificates.CertificateAuthority;
import io.kvasir.certificates.IssuedCertificate;
import io.kvasir.proto.internal.v1.SelfCheck;
import io.kvasir.proto.tls.Role;
import io.kvasir.proto.tls.TlsFiles;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.runtime.diagnostics.InspectionService;
import io.kvasir.runtime.http.AdminServer;
import io.kvasir.runtime.http.Metrics;
import io.kvasir.runtime.http.Page;
import io.kvasir.runtime.lifecycle.Closing;
import io.kvasir.runtime.rpc.RpcServer;
import io.kvasir.runtime.settings.Settings;
import io.kvasir.runtime.settings.SettingsException;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerTlsTest {
    private static final String HOST = "127.0.0.1";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir Path directory;
    private final Closing opened = new Closing();
    private final PrometheusMeterRegistry registry = Metrics.registry("node", "n1");
    private CertificateAuthority authority;
    private IssuedCertificate own;
    private ServerTls tls;
    private RpcServer server;

    @BeforeEach
    void issue() {
        authority = CertificateAuthority.create(directory);
        own = authority.issue("own", "member", List.of(HOST));
    }

    @AfterEach
    void close() {
        opened.close();
    }

    @ParameterizedTest
    @CsvSource({
        "off, true, false, false",
        "accept, true, true, false",
        "prefer, true, true, true",
        "require, false, true, true"
    })
    void acceptsAndDialsByMode(String mode, boolean plain, boolean secure, boolean dialsTls) {
        start(Role.MEMBER, "tls", mode);

        assertThat(serves(TlsMaterial.PLAIN_TEXT)).isEqualTo(plain);
        assertThat(serves(load(own).memberCredentials())).isEqualTo(secure);
        assertThat(tls.credentials().equals(TlsMaterial.PLAIN_TEXT)).isEqualTo(!dialsTls);
    }

    @Test
    void countsOpenPlainConnections() {
        start(Role.MEMBER, "tls", "prefer");
        ManagedChannel plain = connect(TlsMaterial.PLAIN_TEXT);

        assertThat(serves(plain)).isTrue();
        assertThat(serves(tls.credentials())).isTrue();
        assertThat(tls.status().getPlainConnections()).isEqualTo(1);

        plain.shutdownNow();
        await().atMost(TIMEOUT).until(() -> tls.status().getPlainConnections() == 0);
    }

    @Test
    void clientsRejectACertificateForAnotherHost() {
        authority.issue("own", "member", List.of("other.invalid"));
        start(Role.MEMBER, "tls", "require");

        assertThat(serves(tls.credentials())).isFalse();
    }

    @Test
    void routerServesClientsWithoutCertificatesButCannotImpersonateAMember() {
        authority.issue("own", "router", List.of(HOST));
        start(Role.ROUTER, "client-tls", "require");

        TlsMaterial client = opened.add(TlsMaterial.load(TlsFiles.trusting(own.authority())));
        assertThat(serves(client.credentials())).isTrue();
        assertThat(serves(client.memberCredentials())).isFalse();
    }

    @Test
    void rotatesTheAuthorityWithoutARestart() throws IOException {
        start(Role.MEMBER, "tls", "require");
        TlsMaterial material = tls.material().orElseThrow();
        IssuedCertificate next =
                CertificateAuthority.create(directory.resolve("next"))
                        .issue("own", "member", List.of(HOST), Duration.ofDays(30));
        Path both =
                Files.writeString(
                        directory.resolve("both.crt"),
                        Files.readString(own.authority()) + Files.readString(next.authority()));
        ChannelCredentials oldPeer =
                load(authority.issue("old", "member", List.of(HOST)), both).memberCredentials();
        ChannelCredentials newPeer = load(next, both).memberCredentials();
        ManagedChannel established = connect(oldPeer);
        assertThat(serves(established)).isTrue();
        assertThat(serves(newPeer)).isFalse();

        copy(both, own.authority());
        material.reload();
        assertThat(registry.get("kvasir.tls.authorities").gauge().value()).isEqualTo(2);
        assertThat(serves(newPeer)).isTrue();

        copy(next.certificate(), own.certificate());
        material.reload();
        assertThat(registry.get("kvasir.tls.reload.failures").functionCounter().count())
                .isPositive();
        assertThat(serves(newPeer)).as("while the key does not match").isTrue();
        assertThat(serves(load(next).memberCredentials())).isFalse();

        copy(next.key(), own.key());
        material.reload();
        assertThat(serves(load(next).memberCredentials())).isTrue();
        assertThat(serves(oldPeer)).isTrue();
        assertThat(
                        registry.get("kvasir.tls.certificate.remaining.days")
                                .tag("certificate", "server")
                                .gauge()
                                .value())
                .isBetween(29.0, 31.0);

        copy(next.authority(), own.authority());
        material.reload();
        assertThat(serves(oldPeer)).isFalse();
        assertThat(serves(newPeer)).isTrue();
        assertThat(serves(established)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"accept, Basic x 127.0.0.1 false", "require, this port requires TLS"})
    void servesHttpByMode(String mode, String plainResponse) throws Exception {
        start(Role.MEMBER, "http-tls", mode);
        AdminServer admin =
                opened.add(
                        AdminServer.start(
                                HOST, 0, registry, Optional::empty, new Echo(), tls.http()));

        assertThat(get("https", admin)).isEqualTo("Basic x 127.0.0.1 true");
        assertThat(get("http", admin)).startsWith(plainResponse);
    }

    private static final class Echo implements Page.Source {
        @Override
        public Optional<Page> get(String path, Map<String, List<String>> query) {
            return Optional.empty();
        }

        @Override
        public Optional<Page> get(Page.Request request) {
            String caller =
                    request.authorization().orElseThrow() + " " + request.peer().getHostAddress();
            return Optional.of(Page.text(200, caller + " " + request.secure()));
        }
    }

    private String get(String scheme, AdminServer admin) throws Exception {
        SSLContext ssl = SSLContext.getInstance("TLS");
        ssl.init(null, new TrustManager[] {load(own).trustManager()}, null);
        URI uri = URI.create(scheme + "://" + HOST + ":" + admin.port() + "/");
        try (HttpClient http = HttpClient.newBuilder().sslContext(ssl).build()) {
            HttpRequest request =
                    HttpRequest.newBuilder(uri)
                            .timeout(TIMEOUT)
                            .header("Authorization", "Basic x")
                            .build();
            return http.send(request, BodyHandlers.ofString()).body();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, 0",
        "localhost, 0",
        "::1, 0",
        "[::1], 0",
        "0.0.0.0, 4",
        "::, 4",
        "'', 4"
    })
    void reportsWhatAnOpenRouterLacksBeyondLoopback(String host, int missing) {
        var meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        InspectionService own = new InspectionService("router", "r", meters);
        try (ServerTls open = ServerTls.start(TlsConfig.OFF, Role.ROUTER, host, meters)) {
            open.report(own, new Exposure(host, Role.ROUTER, TlsConfig.OFF, true));
            assertThat(own.selfCheck().getMissingProtectionsList()).hasSize(missing);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "tls: on | one of off, accept, prefer, require",
                "http-tls: prefer | one of off, accept, require",
                "{tls: accept, tls-certificate: a, tls-key: b} | tls-authority",
                "{tls: off, client-tls: require} | requires client-tls-certificate",
                "tls-key: b | tls-certificate and tls-key must be given together"
            })
    void rejectsIncompleteSettings(String yaml, String message) throws IOException {
        Path file = Files.writeString(directory.resolve("settings.yaml"), yaml);
        Settings settings = Settings.load(Optional.of(file), Map.of(), Map.of());

        assertThatThrownBy(() -> TlsConfig.forRouter(settings))
                .isInstanceOf(SettingsException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource({
        "MEMBER, 127.0.0.1, 127.0.0.1 a.test, 127.0.0.13 a.test, false",
        "MEMBER, 127.0.0.1, 127.0.0.1 a.test, 127.0.0.1, true",
        "MEMBER, [::1], ::1 a.test, a.test, false",
        "MEMBER, A.x.test, a.x.test, *.x.test, true",
        "MEMBER, a.b.x.test, *.b.x.test, *.x.test, false",
        "MEMBER, 0.0.0.0, a.test b.test, b.test, true",
        "MEMBER, 0.0.0.0, a.test, b.test, false",
        "ROUTER, a.test, a.test, b.test, true"
    })
    void reloadsOnlyACertificateThatStillNamesTheServer(
            Role role, String host, String before, String after, boolean accepted) {
        authority.issue("own", "member", List.of(before.split(" ")));
        start(role, "tls", "require");
        tls.keepNames(List.of(host));
        TlsMaterial material = tls.material().orElseThrow();
        var first = material.chain();

        authority.issue("own", "member", List.of(after.split(" ")));
        material.reload();

        assertThat(material.chain().equals(first)).isEqualTo(!accepted);
        assertThat(checkIn(0).getRejectedFilesList()).hasSize(accepted ? 0 : 1);
        var next = load(own).chain().getFirst();
        assertThat(ServerTls.objection(first.getFirst(), next, List.of(host), Instant.MAX))
                .isEmpty();
    }

    @Test
    void reportsCertificatesNearAndPastTheirExpiry() {
        start(Role.MEMBER, "tls", "require");
        assertThat(checkIn(350).getExpiringMap()).isEmpty();
        assertThat(checkIn(352).getExpiringMap()).containsOnlyKeys("tls-certificate");
        assertThat(checkIn(352).getExpired()).isFalse();
        assertThat(checkIn(366).getExpired()).isTrue();
        assertThat(checkIn(3640).getExpiringMap()).containsKey("tls-authority");

        authority.issue("own", "member", List.of(HOST), Duration.ofDays(9));
        tls.material().orElseThrow().reload();
        assertThat(checkIn(6).getExpiringMap()).isEmpty();
        assertThat(checkIn(8).getExpiringMap()).containsOnlyKeys("tls-certificate");
    }

    @Test
    void summarizesTheCertificatesInUse() {
        start(Role.MEMBER, "tls", "require");
        authority.issue("own", "member", List.of("a.test", HOST), Duration.ofDays(99));
        TlsMaterial material = tls.material().orElseThrow();
        material.reload();

        var summaries = checkIn(0).getCertificatesList();
        assertThat(summaries)
                .map(each -> each.getSetting())
                .containsExactly("tls-certificate", "tls-authority");
        assertThat(summaries.getFirst().getNamesList()).contains("a.test", HOST);
        assertThat(material.certificateExpiry())
                .contains(Instant.ofEpochMilli(summaries.getFirst().getExpiresAtMs()));
    }

    @Test
    void reportsTheExpiryOfACertificateThatServesOnlyClients() {
        start(Role.ROUTER, "client-tls", "require");
        assertThat(checkIn(366).getExpired()).isTrue();
    }

    @Test
    void aRouterMayDropTheAddressThatItBinds() {
        authority.issue("own", "router", List.of(HOST, "a.test"));
        TlsConfig both =
                new TlsConfig(
                        TlsMode.REQUIRE,
                        TlsMode.OFF,
                        TlsMode.REQUIRE,
                        config("tls", "require").files(),
                        TlsFiles.NONE,
                        false);
        TlsMaterial material =
                opened.add(ServerTls.start(both, Role.ROUTER, HOST, registry))
                        .material()
                        .orElseThrow();

        authority.issue("own", "router", List.of("a.test"));
        material.reload();
        assertThat(material.isStale()).isFalse();

        authority.issue("own", "router", List.of("b.test"));
        material.reload();
        assertThat(material.isStale()).isTrue();
    }

    private SelfCheck checkIn(int days) {
        SelfCheck.Builder check = SelfCheck.newBuilder();
        tls.check(check, Instant.now().plus(Duration.ofDays(days)));
        return check.build();
    }

    private TlsConfig config(String setting, String mode) {
        Map<String, String> flags =
                Map.of(
                        setting,
                        mode,
                        "tls-certificate",
                        own.certificate().toString(),
                        "tls-key",
                        own.key().toString(),
                        "tls-authority",
                        own.authority().toString());
        return TlsConfig.forRouter(Settings.load(Optional.empty(), Map.of(), flags));
    }

    private void start(Role role, String setting, String mode) {
        tls = opened.add(ServerTls.start(config(setting, mode), role, HOST, registry));
        server = opened.add(RpcServer.start(HOST, 0, List.of(), List.of(), Set.of(), tls.grpc()));
    }

    private TlsMaterial load(IssuedCertificate issued) {
        return load(issued, issued.authority());
    }

    private TlsMaterial load(IssuedCertificate issued, Path trusted) {
        return opened.add(
                TlsMaterial.load(TlsFiles.of(issued.certificate(), issued.key(), trusted)));
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.write(to, Files.readAllBytes(from));
    }

    private ManagedChannel connect(ChannelCredentials credentials) {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress(HOST, server.port(), credentials).build();
        opened.add(channel::shutdownNow);
        return channel;
    }

    private boolean serves(ChannelCredentials credentials) {
        return serves(connect(credentials));
    }

    private static boolean serves(ManagedChannel channel) {
        try {
            HealthGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(TIMEOUT)
                    .check(HealthCheckRequest.getDefaultInstance());
            return true;
        } catch (StatusRuntimeException e) {
            assertThat(e.getStatus().getCode()).isNotEqualTo(Code.DEADLINE_EXCEEDED);
            channel.shutdownNow();
            return false;
        }
    }
}
