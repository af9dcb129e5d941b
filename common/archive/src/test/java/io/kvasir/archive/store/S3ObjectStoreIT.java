package io.kvasir.archive.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.base.Splitter;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.kvasir.runtime.port.LoopbackPorts;
import io.kvasir.testkit.S3Server;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests against SeaweedFS, and against sockets that misbehave.
class S3ObjectStoreIT {
    private static final String SESSION =
            """
            <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
            <AccessKeyId>id</AccessKeyId><SecretAccessKey>secret</SecretAccessKey>
            <SessionToken>session</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration>
            </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
            """;

    @TempDir Path directory;

    @Test
    void keepsTheContractOnSeaweedFs() throws Exception {
        assumeTrue(S3Server.program().isPresent(), "SeaweedFS is not installed");
        try (S3Server server = S3Server.start(directory, new LoopbackPorts(new Random())::next);
                ObjectStore bucket = store(server.port(), "?");
                ObjectStore store = store(server.port(), "/some/prefix/?")) {
            // An administrator's first write creates the bucket.
            await().atMost(Duration.ofMinutes(2))
                    .ignoreExceptions()
                    .untilAsserted(() -> bucket.put("some/prefix-2/other", new byte[1]));

            ObjectStoreTest.checkContract(store);
            StoreProbe probe = new StoreProbe(store, "maps/1/", "revision");
            probe.write();
            assertThat(probe.test()).isTrue();

            credentials("wrong-secret");
            assertThatThrownBy(() -> store.list(""))
                    .isInstanceOf(AccessDeniedException.class)
                    .hasMessageNotContaining("wrong-secret");
        }
    }

    @Tag("soak")
    @Test
    void writeToASilentServerTimesOut() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
                ObjectStore store = store(silent.getLocalPort(), "?timeout=1s&")) {
            assertThatThrownBy(() -> store.put("key", new byte[16 << 20]))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("cannot write s3://bucket/key");
        }
    }

    @Test
    void truncatedResponseIsAFailure() throws IOException {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                ServerSocket server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
                ObjectStore store = store(server.getLocalPort(), "?")) {
            var _ =
                    threads.submit(() -> {
                        try (Socket client = server.accept()) {
                            client.getOutputStream()
                                    .write(
                                            "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf"
                                                    .getBytes(UTF_8));
                            client.shutdownOutput();
                            return client.getInputStream().read(new byte[1 << 16]);
                        }
                    });
            assertThatThrownBy(() -> store.get("key", 100))
                    .isInstanceOf(IOException.class)
                    .hasMessageFindingMatch("5 bytes before the end|Premature EOF");
        }
    }

    @Test
    void uploadsWithAChecksumAndWebIdentityCredentials() throws IOException {
        Map<String, String> seen = new ConcurrentHashMap<>();
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
                    boolean isSts = exchange.getRequestMethod().equals("POST");
                    if (isSts) {
                        seen.put("sts", body);
                    } else {
                        exchange.getRequestHeaders()
                                .forEach((name, values) -> seen.put(name, values.getFirst()));
                    }
                    byte[] reply = (isSts ? SESSION : "").getBytes(UTF_8);
                    exchange.sendResponseHeaders(200, isSts ? reply.length : -1);
                    exchange.getResponseBody().write(reply);
                    exchange.close();
                });
        server.start();
        String url = "http://127.0.0.1:" + server.getAddress().getPort();
        Map<String, String> properties =
                Map.of(
                        "aws.region",
                        "eu-west-1",
                        "aws.endpointUrlSts",
                        url,
                        "aws.roleArn",
                        "arn:aws:iam::123456789012:role/backups",
                        "aws.webIdentityTokenFile",
                        Files.writeString(directory.resolve("token"), "pod-token").toString());
        properties.forEach(System::setProperty);
        try (ObjectStore store =
                Archive.parse("test", "s3://bucket?credentials=web-identity&endpoint=" + url)
                        .store()) {
            store.put("key", "abc".getBytes(UTF_8));
        } finally {
            properties.keySet().forEach(System::clearProperty);
            server.stop(0);
        }
        assertThat(seen.get("sts")).contains("WebIdentityToken=pod-token");
        assertThat(seen)
                .containsEntry("X-amz-security-token", "session")
                .containsEntry("Content-md5", "kAFQmDzST7DWlj99KOF/cg==");
    }

    @Test
    void trustsAPrivateAuthorityOnlyIfItIsGiven() throws Exception {
        KeyStore keys = selfSigned();
        KeyManagerFactory managers = KeyManagerFactory.getInstance("PKIX");
        managers.init(keys, "password".toCharArray());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(managers.getKeyManagers(), null, null);
        HttpsServer server = HttpsServer.create();
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        Path file =
                Files.writeString(
                        directory.resolve("ca.pem"),
                        "# A comment\n-----BEGIN CERTIFICATE-----\n%s\n-----END CERTIFICATE-----\n"
                                .formatted(
                                        Base64.getMimeEncoder()
                                                .encodeToString(
                                                        keys.getCertificate("store")
                                                                .getEncoded())));

        try (ScriptedBucket bucket = new ScriptedBucket(server);
                ObjectStore distrusting = bucket.store();
                ObjectStore held =
                        Archive.of(
                                        bucket.setup()
                                                .addAllAuthorities(
                                                        StoreAuthorities.read("test", file))
                                                .build())
                                .store();
                ObjectStore configured =
                        Archive.parse(
                                        "test",
                                        bucket.setup().getLocation()
                                                + "&ca-file="
                                                + file
                                                + "&credentials="
                                                + credentials("secret"))
                                .store()) {
            held.put("key", new byte[1]);

            assertThat(configured.get("key", 1)).hasSize(1);
            assertThatThrownBy(() -> distrusting.list("")).hasMessageContaining("--ca-file");
        }
    }

    private KeyStore selfSigned() throws Exception {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(
                Splitter.on(' ')
                        .splitToList(
                                "-genkeypair -alias store -keyalg EC -dname CN=store -ext san=ip:127.0.0.1 -keystore keys -storepass password"));
        Process keytool =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(keytool.getInputStream().readAllBytes(), UTF_8);
        assertThat(keytool.waitFor()).as(output).isZero();
        return KeyStore.getInstance(directory.resolve("keys").toFile(), "password".toCharArray());
    }

    private ObjectStore store(int port, String rest) throws IOException {
        return Archive.parse(
                        "test",
                        "s3://bucket"
                                + rest
                                + "endpoint=http://127.0.0.1:"
                                + port
                                + "&credentials="
                                + credentials("test-secret"))
                .store();
    }

    private Path credentials(String secret) throws IOException {
        return Files.writeString(
                directory.resolve("credentials"),
                "[default]\naws_access_key_id = test\naws_secret_access_key = " + secret + "\n");
    }
}
