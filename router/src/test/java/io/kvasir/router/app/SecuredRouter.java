package io.kvasir.router.app;

import static org.awaitility.Awaitility.await;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.kvasir.certificates.CertificateAuthority;
import io.kvasir.certificates.IssuedCertificate;
import io.kvasir.model.table.Table;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.tls.TlsFiles;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.runtime.settings.Settings;
import io.kvasir.testkit.cluster.FakeCluster;
import io.kvasir.testkit.cluster.FakeControlPlane;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/// A test fixture: a router with TLS and users over a fake cluster. Each user's access key id is
/// its name.
final class SecuredRouter implements AutoCloseable {
    static final Duration WAIT = Duration.ofSeconds(60);
    static final String SECRET = "a-secret-of-all-users";

    final FakeCluster cluster = new FakeCluster(1);
    final FakeControlPlane controlPlane;
    final Router router;
    final ManagedChannel secure;
    final ManagedChannel plain;
    private final TlsMaterial trust;
    private final Path directory;

    /// @param users policy statements with single quotes, by user; none leaves `users` unset
    SecuredRouter(Path directory, Table table, Map<String, String> users) throws IOException {
        this(directory, table, users, /* isInsecure= */ false);
    }

    SecuredRouter(Path directory, Table table, Map<String, String> users, boolean isInsecure)
            throws IOException {
        this.directory = directory;
        controlPlane =
                new FakeControlPlane(
                        cluster.update(1).toBuilder()
                                .setTables(0, ClusterCodec.toWire(table))
                                .build());
        IssuedCertificate own =
                CertificateAuthority.create(directory.resolve("tls"))
                        .issue("router", "router", CertificateAuthority.LOOPBACK);
        Map<String, String> flags = new HashMap<>();
        Stream.of("grpc-port", "http-port", "dynamodb-port").forEach(port -> flags.put(port, "0"));
        flags.put("control-planes", controlPlane.address());
        flags.put("request-timeout", "60s");
        flags.put("client-tls", "accept");
        flags.put("http-tls", "require");
        flags.put("tls-certificate", own.certificate().toString());
        flags.put("tls-key", own.key().toString());
        flags.put("tls-authority", own.authority().toString());
        flags.put("audit", "all");
        flags.put("insecure", Boolean.toString(isInsecure));
        flags.put("audit-file", directory.resolve("audit.log").toString());
        flags.put(
                "dynamodb-credentials",
                Files.writeString(directory.resolve("keys"), "root " + SECRET).toString());
        if (!users.isEmpty()) {
            flags.put("users", writeUsers(users, SECRET).toString());
        }
        router = Router.start(RouterConfig.from(Settings.load(Optional.empty(), Map.of(), flags)));
        trust = TlsMaterial.load(TlsFiles.trusting(own.authority()));
        secure = Grpc.newChannelBuilder(router.grpcAddress(), trust.credentials()).build();
        plain = Grpc.newChannelBuilder(router.grpcAddress(), TlsMaterial.PLAIN_TEXT).build();
        await().atMost(WAIT).until(() -> router.notReady().isEmpty());
    }

    Path writeUsers(Map<String, String> users, String secret) throws IOException {
        StringJoiner json = new StringJoiner(",", "{'users':{", "}}");
        users.forEach((name, statements) -> {
            String key =
                    name.equals("anonymous")
                            ? ""
                            : "{'id':'%s','secret':'%s'}".formatted(name, secret);
            json.add(
                    "'%s':{'keys':[%s],'policies':{'p':{'Version':'2012-10-17','Statement':[%s]}}}"
                            .formatted(name, key, statements));
        });
        return Files.writeString(
                directory.resolve("users.json"), json.toString().replace('\'', '"'));
    }

    Channel as(String user) {
        return authorized(secure, basic(user + ":" + SECRET));
    }

    static String basic(String pair) {
        return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
    }

    static Channel authorized(Channel channel, String authorization) {
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), authorization);
        return ClientInterceptors.intercept(
                channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    DynamoDbClient sdk(String scheme, String user, String secret) {
        return DynamoDbClient.builder()
                .endpointOverride(URI.create(scheme + "://127.0.0.1:" + router.dynamodbPort()))
                .region(Region.US_EAST_1)
                .credentialsProvider(() -> AwsBasicCredentials.create(user, secret))
                .httpClientBuilder(
                        UrlConnectionHttpClient.builder()
                                .connectionTimeout(WAIT)
                                .tlsTrustManagersProvider(
                                        () -> new TrustManager[] {trust.trustManager()}))
                .build();
    }

    SSLContext tls() throws GeneralSecurityException {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, new TrustManager[] {trust.trustManager()}, null);
        return tls;
    }

    private HttpResponse<String> get(int port, String path) throws Exception {
        try (HttpClient client = HttpClient.newBuilder().sslContext(tls()).build()) {
            return client.send(
                    HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path)).build(),
                    HttpResponse.BodyHandlers.ofString());
        }
    }

    /// Returns the sum of a metric over its labels.
    double metric(String name) throws Exception {
        return get(router.httpPort(), "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(name))
                .map(line -> Double.valueOf(line.substring(line.lastIndexOf(' '))))
                .reduce(Double::sum)
                .orElseThrow();
    }

    /// Waits for an audit line that contains all of the texts.
    void awaitAudit(String... texts) {
        await().atMost(WAIT)
                .until(() ->
                        audit().lines()
                                .anyMatch(line -> Stream.of(texts).allMatch(line::contains)));
    }

    String audit() throws IOException {
        return Files.readString(directory.resolve("audit.log"));
    }

    @Override
    public void close() {
        secure.shutdownNow();
        plain.shutdownNow();
        router.close();
        trust.close();
        controlPlane.close();
        cluster.close();
    }
}
