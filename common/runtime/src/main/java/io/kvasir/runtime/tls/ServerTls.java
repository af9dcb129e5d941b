package io.kvasir.runtime.tls;

import io.grpc.ChannelCredentials;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.internal.v1.CertificateSummary;
import io.kvasir.proto.internal.v1.SelfCheck;
import io.kvasir.proto.tls.Role;
import io.kvasir.proto.tls.TlsFiles;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.proto.v1.TlsStatus;
import io.kvasir.runtime.diagnostics.InspectionService;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The TLS state of a running server: its certificates, the TLS of each port, and their metrics.
public final class ServerTls implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServerTls.class);
    private static final String GRPC = "grpc";
    private static final String RAFT = "raft";
    private static final String HTTP_1 = "http/1.1";
    private static final String HTTP_2 = "h2";
    private static final double SECONDS_PER_DAY = 86_400;

    /// How long a session of mutual TLS can be resumed. A resumed session skips the certificate
    /// checks, so this is as short as possible; 0 would mean no limit. BoringSSL ignores the limit
    /// in TLS 1.3. That is safe, because its mutual TLS is used only with [MemberTls], which checks
    /// the key of each connection itself.
    private static final long MUTUAL_SESSION_SECONDS = 1;

    /// A certificate is near its expiry once it has less than this time left, and also less than
    /// 1/`NEAR_EXPIRY_LIFETIME_PART` of its lifetime.
    private static final Duration NEAR_EXPIRY = Duration.ofDays(14);

    /// Issuers of short-lived certificates commonly renew them when a third of the lifetime is
    /// left. With a quarter, only a renewal that is overdue causes a warning.
    private static final int NEAR_EXPIRY_LIFETIME_PART = 4;

    /// The most names of a certificate that are reported. They are limited because each heartbeat
    /// carries them.
    private static final int NAMES_REPORTED_MAX = 8;

    private final TlsConfig config;
    private final Role role;
    private final MeterRegistry registry;
    private final Optional<MemberTls> members;
    private final TlsProvider preferred;
    private final Optional<TlsMaterial> own;
    private final Optional<TlsMaterial> forClients;
    private final Map<String, PortConnections> ports = new ConcurrentHashMap<>();

    private ServerTls(
            TlsConfig config,
            Role role,
            MeterRegistry registry,
            Optional<MemberTls> members,
            TlsProvider preferred) {
        this.members = members;
        this.preferred = preferred;
        this.config = config;
        this.role = role;
        this.registry = registry;
        boolean listens = config.httpMode() != TlsMode.OFF || config.clientMode() != TlsMode.OFF;
        own =
                members.map(MemberTls::material)
                        .or(() ->
                                config.mode() != TlsMode.OFF
                                        ? Optional.of(TlsMaterial.load(config.files(), role))
                                        : loadIf(listens, config.files()));
        try {
            forClients =
                    members.isPresent() && config.clientFiles().certificate().isPresent()
                            ? Optional.of(TlsMaterial.loadWhenValid(config.clientFiles()))
                            : loadIf(listens, config.clientFiles());
        } catch (RuntimeException e) {
            own.ifPresent(TlsMaterial::close);
            throw e;
        }
    }

    private static Optional<TlsMaterial> loadIf(boolean needed, TlsFiles files) {
        return needed && files.certificate().isPresent()
                ? Optional.of(TlsMaterial.load(files))
                : Optional.empty();
    }

    /// Loads the certificates.
    ///
    /// @param host the address that the server binds
    /// @throws InvalidArgumentException if a file is invalid
    public static ServerTls start(
            TlsConfig config, Role role, String host, MeterRegistry registry) {
        return start(config, role, host, registry, Optional.empty());
    }

    /// @param members replaces the configured certificate, and the trust in its authority
    public static ServerTls start(
            TlsConfig config,
            Role role,
            String host,
            MeterRegistry registry,
            Optional<MemberTls> members) {
        return start(config, role, host, registry, members, TlsProvider.BORINGSSL);
    }

    /// @param preferred for the ports that do not verify their callers' certificates
    static ServerTls start(
            TlsConfig config,
            Role role,
            String host,
            MeterRegistry registry,
            Optional<MemberTls> members,
            TlsProvider preferred) {
        ServerTls tls = new ServerTls(config, role, registry, members, preferred);
        tls.bindMetrics();
        // A router's clients may use any name, such as that of a load balancer.
        tls.keepNames(role == Role.MEMBER ? List.of(host) : List.of());
        return tls;
    }

    /// Rejects reloaded certificates that no longer name this server.
    ///
    /// @param hosts those that callers connect to, instead of the address that the server binds
    public void keepNames(List<String> hosts) {
        // If no port presents the server's own certificate, no caller checks its names, and a
        // renewal may change them.
        boolean servesOwn =
                role == Role.MEMBER
                        || config.httpMode() != TlsMode.OFF
                        || (config.clientMode() != TlsMode.OFF && forClients.isEmpty());
        Stream.concat(own.filter(_ -> servesOwn && members.isEmpty()).stream(), forClients.stream())
                .forEach(material ->
                        material.checkRenewals(
                                (current, next) -> objection(current, next, hosts, Instant.now())));
    }

    /// An expired certificate serves nobody, so any other is better.
    static Optional<String> objection(
            X509Certificate current, X509Certificate next, List<String> hosts, Instant now) {
        return now.isAfter(current.getNotAfter().toInstant())
                ? Optional.empty()
                : CertificateNames.of(current).objectionTo(CertificateNames.of(next), hosts);
    }

    /// Adds the TLS state to a server's self-check. If a separate server is insecure, this also
    /// reports and logs what it lacks.
    public void report(InspectionService own, Exposure exposure) {
        own.addCheck(this::check);
        List<String> missing = exposure.missing();
        if (members.isEmpty() && !missing.isEmpty()) {
            LOG.warn("INSECURE: {}. See SECURITY.md", exposure.description());
            own.addCheck(check -> check.addAllMissingProtections(missing));
        }
    }

    private void bindMetrics() {
        own.ifPresent(material -> {
            bindExpiry("server", material::certificateExpiry);
            bindExpiry("authority", material::authorityExpiry);
            if (config.files().authority().isPresent()) {
                Gauge.builder(
                                "kvasir.tls.authorities",
                                () -> material.trustManager().getAcceptedIssuers().length)
                        .description("Certificate authorities that this server trusts")
                        .register(registry);
            }
        });
        forClients.ifPresent(material -> bindExpiry("client", material::certificateExpiry));
        if (own.isPresent() || forClients.isPresent()) {
            FunctionCounter.builder("kvasir.tls.reload.failures", this, ServerTls::reloadFailures)
                    .description("Reloads that found an invalid TLS file and kept the previous one")
                    .register(registry);
        }
    }

    private void bindExpiry(String certificate, Supplier<Optional<Instant>> expiry) {
        if (expiry.get().isPresent() || (members.isPresent() && certificate.equals("client"))) {
            Gauge.builder(
                            "kvasir.tls.certificate.remaining.days",
                            () -> expiry.get().map(ServerTls::daysUntil).orElse(0.0))
                    .description("Days until the certificate in use expires")
                    .tag("certificate", certificate)
                    .register(registry);
        }
    }

    private static double daysUntil(Instant expiry) {
        return Duration.between(Instant.now(), expiry).toSeconds() / SECONDS_PER_DAY;
    }

    private double reloadFailures() {
        return (double)
                Stream.concat(own.stream(), forClients.stream())
                        .mapToLong(TlsMaterial::reloadFailures)
                        .sum();
    }

    /// The mode of connections between servers.
    public TlsMode mode() {
        return config.mode();
    }

    /// Adds the modes and the state of the certificates to a server's self-check.
    public void check(SelfCheck.Builder check) {
        check(check, Instant.now());
    }

    void check(SelfCheck.Builder check, Instant now) {
        check.putSettings("tls", mode().text())
                .putSettings("client-tls", config.clientMode().text());
        own.ifPresent(material -> {
            checkFiles(check, "tls-certificate", material, now);

            if (config.files().authority().isPresent()) {
                checkExpiry(
                        check,
                        "tls-authority",
                        List.of(material.trustManager().getAcceptedIssuers()),
                        now);
            }
        });
        forClients.ifPresent(
                material -> checkFiles(check, "client-tls-certificate", material, now));
        Optional<TlsMaterial> forServers = own.filter(_ -> mode().dialsTls());
        Optional<TlsMaterial> served =
                forClients.or(() -> own).filter(_ -> config.clientMode() != TlsMode.OFF);
        check.setExpired(
                Stream.concat(forServers.stream(), served.stream())
                        .flatMap(material -> material.certificateExpiry().stream())
                        .anyMatch(now::isAfter));
    }

    private static void checkFiles(
            SelfCheck.Builder check, String setting, TlsMaterial material, Instant now) {
        checkExpiry(check, setting, material.chain(), now);
        if (material.isStale()) {
            check.addRejectedFiles(setting);
        }
    }

    private static void checkExpiry(
            SelfCheck.Builder check,
            String setting,
            List<X509Certificate> certificates,
            Instant now) {
        certificates.stream()
                .filter(each -> isNearExpiry(each, now))
                .mapToLong(each -> each.getNotAfter().toInstant().toEpochMilli())
                .min()
                .ifPresent(expiry -> check.putExpiring(setting, expiry));
        certificates.stream()
                .mapToLong(each -> each.getNotAfter().toInstant().toEpochMilli())
                .min()
                .ifPresent(expiry ->
                        check.addCertificates(
                                summary(certificates.getFirst())
                                        .setSetting(setting)
                                        .setExpiresAtMs(expiry)));
    }

    private static CertificateSummary.Builder summary(X509Certificate certificate) {
        return CertificateSummary.newBuilder()
                .setIssuer(certificate.getIssuerX500Principal().getName())
                .addAllNames(
                        CertificateNames.of(certificate).all().stream()
                                .limit(NAMES_REPORTED_MAX)
                                .toList());
    }

    private static boolean isNearExpiry(X509Certificate certificate, Instant now) {
        Instant expiry = certificate.getNotAfter().toInstant();
        Duration lifetime = Duration.between(certificate.getNotBefore().toInstant(), expiry);
        return now.plus(NEAR_EXPIRY).isAfter(expiry)
                && now.plus(lifetime.dividedBy(NEAR_EXPIRY_LIFETIME_PART)).isAfter(expiry);
    }

    /// The status of a member's internal ports.
    public TlsStatus status() {
        TlsStatus.Builder status = TlsStatus.newBuilder().setMode(mode().text());
        if (mode() != TlsMode.OFF) {
            status.setPlainConnections(connections(GRPC).plain() + raft().plain());
        }
        return status.build();
    }

    /// The material for connections between servers; empty if their mode is `off`.
    public Optional<TlsMaterial> material() {
        return mode() == TlsMode.OFF ? Optional.empty() : own;
    }

    /// The credentials for channels to nodes and control planes.
    public ChannelCredentials credentials() {
        if (members.isPresent()) {
            return members.get().credentials();
        }
        return mode().dialsTls()
                ? betweenServers().credentials(own.orElseThrow().keyManager(), memberTrust())
                : TlsMaterial.PLAIN_TEXT;
    }

    /// The provider of mutual TLS. The keys of a separate server's peers may be of any type.
    public TlsProvider betweenServers() {
        return members.map(MemberTls::provider).orElse(TlsProvider.JDK);
    }

    /// The gRPC port. A member's requires client certificates and checks their roles; a router's
    /// serves clients.
    public PortTls grpc() {
        if (role == Role.ROUTER) {
            return port(GRPC, config.clientMode(), forClients.or(() -> own), HTTP_2);
        }
        return port(GRPC, mode(), own, HTTP_2);
    }

    /// A router's DynamoDB port. A client that offers both HTTP versions gets HTTP/1.1.
    public PortTls dynamoDb() {
        return port("dynamodb", config.clientMode(), forClients.or(() -> own), HTTP_1, HTTP_2);
    }

    /// The admin HTTP port.
    public PortTls http() {
        return port("http", config.httpMode(), own.or(() -> forClients), HTTP_1);
    }

    /// The trust manager that accepts only nodes and control planes.
    public X509ExtendedTrustManager memberTrust() {
        return members.map(MemberTls::trustManager)
                .orElseGet(() -> own.orElseThrow().trustManager(Role.MEMBER));
    }

    /// Registers a Raft connection, so that it is closed if its peer is removed from the cluster.
    ///
    /// @return the action to run once it has closed
    public Runnable track(SSLSession session, Runnable close) {
        return members.isPresent() ? members.get().track(session, close) : () -> {};
    }

    /// The state that the servers of a machine share; empty for a separate server.
    public Optional<MemberTls> members() {
        return members;
    }

    /// The counters of the Raft port, which has its own transport.
    public PortConnections raft() {
        return connections(RAFT);
    }

    public PortConnections connections(String port) {
        return ports.computeIfAbsent(port, _ -> new PortConnections(port, registry));
    }

    private PortTls port(
            String name, TlsMode mode, Optional<TlsMaterial> material, String... protocols) {
        if (mode == TlsMode.OFF) {
            return PortTls.OFF;
        }
        boolean mutual = role == Role.MEMBER && name.equals(GRPC);
        Function<TlsMaterial, PortContexts> serving =
                each ->
                        new PortContexts(
                                name,
                                each,
                                mutual ? betweenServers() : preferred,
                                ssl -> configure(ssl, mutual, protocols));
        // A machine keeps the cluster's certificate beside a custom one.
        PortContexts contexts =
                serving.apply(members.map(MemberTls::material).orElseGet(material::orElseThrow));
        Optional<Function<String, SslContext>> byName =
                forClients
                        .filter(_ -> members.isPresent() && !mutual)
                        .map(custom -> {
                            var choice =
                                    new CertificateChoice(
                                            own.orElseThrow(), custom, name.equals(GRPC));
                            PortContexts other = serving.apply(custom);
                            return host -> (choice.isCustom(host) ? other : contexts).current();
                        });
        return new DetectingPort(
                contexts,
                byName,
                new HandshakeThreads(name),
                mode == TlsMode.REQUIRE,
                mutual,
                connections(name),
                members.filter(_ -> mutual));
    }

    private void configure(SslContextBuilder ssl, boolean mutual, String... protocols) {
        ssl.protocols("TLSv1.3", "TLSv1.2")
                .ciphers(Http2SecurityUtil.CIPHERS, SupportedCipherSuiteFilter.INSTANCE)
                .applicationProtocolConfig(
                        new ApplicationProtocolConfig(
                                Protocol.ALPN,
                                SelectorFailureBehavior.NO_ADVERTISE,
                                SelectedListenerFailureBehavior.ACCEPT,
                                protocols));
        if (mutual) {
            ssl.clientAuth(ClientAuth.REQUIRE)
                    .trustManager(
                            members.map(MemberTls::trustManager)
                                    .orElseGet(own.orElseThrow()::trustManager))
                    .sessionTimeout(MUTUAL_SESSION_SECONDS);
        }
    }

    @Override
    public void close() {
        own.ifPresent(TlsMaterial::close);
        forClients.ifPresent(TlsMaterial::close);
    }
}
