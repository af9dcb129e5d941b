package io.kvasir.chaos.tls;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.kvasir.certificates.CertificateAuthority;
import io.kvasir.certificates.IssuedCertificate;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.proto.tls.Role;
import io.kvasir.proto.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// The directory from which a run's servers and clients load their TLS files. Each file is replaced
/// atomically; a key and its certificate are replaced one after the other, as an operator would.
public record InstalledCertificates(Path directory) {
    /// Before and after now, so that clock faults invalidate no certificate.
    private static final Duration VALIDITY = Duration.ofDays(100);

    private static final String DIRECT_CLIENT = "direct-client";
    private static final String REPLICA_READER = "replica-reader";

    public TlsFiles files(String name) {
        return TlsFiles.of(
                directory.resolve(name + ".crt"), directory.resolve(name + ".key"), authorities());
    }

    /// The authority file that everybody shares.
    public Path authorities() {
        return directory.resolve("ca.crt");
    }

    public void trust(CertificateAuthority... trusted) throws IOException {
        StringBuilder text = new StringBuilder();
        for (CertificateAuthority authority : trusted) {
            text.append(Files.readString(authority.certificate()));
        }
        Files.move(
                Files.writeString(directory.resolve("ca.new"), text), authorities(), ATOMIC_MOVE);
    }

    /// Issues the certificates of the servers and of the run's clients.
    public void issueAll(CertificateAuthority issuer, List<ServerProcess> servers)
            throws IOException {
        install(issuer, DIRECT_CLIENT, Role.ROUTER, List.of());
        install(issuer, REPLICA_READER, Role.MEMBER, List.of());
        for (ServerProcess server : servers) {
            Role role = server.role() == ServerProcess.Role.ROUTER ? Role.ROUTER : Role.MEMBER;
            install(issuer, server.name(), role, List.of(server.host()));
        }
    }

    /// Switches the run's clients to TLS.
    public void secure(Connections clients, List<String> controlPlanes) {
        clients.useTls(files(DIRECT_CLIENT), files(REPLICA_READER), controlPlanes);
    }

    /// Issues a certificate, which replaces an earlier one of the same name.
    private void install(CertificateAuthority issuer, String name, Role role, List<String> hosts)
            throws IOException {
        Instant now = Instant.now();
        IssuedCertificate issued =
                issuer.issue(name, role.unit(), hosts, now.minus(VALIDITY), now.plus(VALIDITY));
        for (Path file : List.of(issued.key(), issued.certificate())) {
            Files.move(file, directory.resolve(file.getFileName()), ATOMIC_MOVE);
        }
    }
}
