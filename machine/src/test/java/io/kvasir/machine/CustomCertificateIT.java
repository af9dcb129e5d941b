package io.kvasir.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvasir.certificates.CertificateAuthority;
import io.kvasir.certificates.IssuedCertificate;
import io.kvasir.embedded.internal.TrialSettings;
import io.kvasir.machine.MachineSettings.Port;
import io.kvasir.proto.tls.TlsFiles;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests of a machine that presents the company's certificate beside the cluster's.
@Timeout(180)
class CustomCertificateIT {
    private static final List<String> NAMES = List.of("db.example.net", "localhost");

    @TempDir Path root;
    private CertificateAuthority company;
    private MachineDirectory directory;
    private final Map<String, String> flags = new HashMap<>(Map.of("host", "localhost"));

    @BeforeEach
    void configure() {
        company = CertificateAuthority.create(root.resolve("company"));
        directory = new MachineDirectory(root.resolve("machine"));
        TrialSettings.limitMemory(flags);
        LoopbackPorts ports = new LoopbackPorts(new SecureRandom());
        for (Port port : Port.values()) {
            flags.put(port.setting(), Integer.toString(ports.next()));
        }
        IssuedCertificate files = company.issue("db", "web", NAMES);
        flags.put("client-tls-certificate", files.certificate().toString());
        flags.put("client-tls-key", files.key().toString());
    }

    @Test
    void eachClientGetsTheCertificateThatItTrustsAlsoAfterAnExpiry() throws Exception {
        try (RunningMachine machine = RunningMachine.start(directory, flags, Optional.empty())) {
            machine.awaitReady();
            for (Port port : List.of(Port.DYNAMODB, Port.GRPC, Port.HTTP)) {
                assertThat(isTrusted(port, "DB.example.net", company.certificate())).isTrue();
                assertThat(isTrusted(port, "", directory.authorities())).isTrue();
                assertThat(isTrusted(port, "other.example.net", directory.authorities())).isTrue();
                assertThat(isTrusted(port, "localhost", directory.authorities()))
                        .as("the machine's own host, on %s", port)
                        .isEqualTo(port == Port.GRPC);
            }
            assertThat(CustomCertificate.name(directory)).contains("db.example.net");
        }

        expire();
        try (RunningMachine machine = RunningMachine.start(directory, flags, Optional.empty())) {
            machine.awaitReady();
            assertThat(isTrusted(Port.DYNAMODB, "db.example.net", directory.authorities()))
                    .isTrue();
            assertThat(CustomCertificate.name(directory)).isEmpty();

            company.issue("db", "web", NAMES);
            for (Port port : List.of(Port.DYNAMODB, Port.HTTP)) {
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> isTrusted(port, "db.example.net", company.certificate()));
            }
        }
    }

    @Test
    void newFilesThatServeNobodyAreRejectedBeforeAnythingIsStored() throws IOException {
        expire();
        assertRejected("expired or future");
        company.issue("db", "web", List.of("10.0.0.1"));
        assertRejected("has no DNS name");
        Files.delete(Path.of(flags.get("client-tls-key")));
        assertRejected("db.key");
        flags.remove("client-tls-key");
        assertRejected("must be given together");
    }

    private void assertRejected(String reason) {
        assertThatThrownBy(() -> RunningMachine.start(directory, flags, Optional.empty()).close())
                .hasMessageContaining(reason);
        assertThat(directory.isMember()).isFalse();
    }

    private void expire() {
        Instant end = Instant.now().minusSeconds(60);
        company.issue("db", "web", NAMES, end.minusSeconds(60), end);
    }

    /// @param name the name that the client asks for; empty for none
    private boolean isTrusted(Port port, String name, Path authority)
            throws IOException, GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        try (TlsMaterial trust = TlsMaterial.load(TlsFiles.trusting(authority))) {
            context.init(null, new TrustManager[] {trust.trustManager()}, null);
        }
        int number = MachineSettings.stored(directory).port(port);
        try (var socket =
                (SSLSocket)
                        context.getSocketFactory()
                                .createSocket(InetAddress.ofLiteral("127.0.0.1"), number)) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setServerNames(name.isEmpty() ? List.of() : List.of(new SNIHostName(name)));
            parameters.setApplicationProtocols(new String[] {"h2", "http/1.1"});
            socket.setSSLParameters(parameters);
            socket.startHandshake();
            // The server speaks first in HTTP/2, which shows that gRPC has taken the connection.
            assertThat(port != Port.GRPC || socket.getInputStream().read() == 0).isTrue();
            return true;
        } catch (SSLHandshakeException untrusted) {
            return false;
        }
    }
}
