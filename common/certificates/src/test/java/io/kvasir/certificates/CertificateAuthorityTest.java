package io.kvasir.certificates;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CertificateAuthorityTest {
    @TempDir Path directory;
    private CertificateAuthority authority;

    @BeforeEach
    void create() {
        authority = CertificateAuthority.create(directory);
    }

    @Test
    void issuesCertificateWithRoleHostsAndBothUsages() throws Exception {
        IssuedCertificate files =
                CertificateAuthority.open(directory)
                        .issue("n1", "member", List.of("*.db.example", "192.0.2.1", "::1"));

        X509Certificate issued = read(files.certificate());
        issued.verify(read(files.authority()).getPublicKey());
        issued.checkValidity();
        assertThat(issued.getSubjectX500Principal().getName()).isEqualTo("CN=n1,OU=member");
        assertThat(issued.getSubjectAlternativeNames())
                .containsExactly(
                        List.of(2, "*.db.example"),
                        List.of(7, "192.0.2.1"),
                        List.of(7, "0:0:0:0:0:0:0:1"));
        assertThat(issued.getExtendedKeyUsage())
                .containsExactly("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");
        assertThat(issued.getBasicConstraints()).as("cannot sign certificates").isNegative();
        assertThat(
                        AuthorityKeyIdentifier.fromExtensions(extensions(files.certificate()))
                                .getKeyIdentifierOctets())
                .isEqualTo(
                        SubjectKeyIdentifier.fromExtensions(extensions(files.authority()))
                                .getKeyIdentifier());
    }

    @Test
    void keysArePrivateEvenIfTheyReplaceAReadableFile() throws Exception {
        Files.writeString(directory.resolve("n1.key"), "old");

        Path key = authority.issue("n1", "member", List.of()).key();

        for (Path file : List.of(key, directory.resolve("ca.key"))) {
            assertThat(file).content(US_ASCII).contains("BEGIN PRIVATE KEY");
            assertThat(Files.getPosixFilePermissions(file))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
    }

    @Test
    void neverReplacesAnAuthority() throws Exception {
        String before = Files.readString(authority.certificate());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> CertificateAuthority.create(directory));
        Files.delete(directory.resolve("ca.key"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> CertificateAuthority.create(directory))
                .withMessageContaining("ca.crt already exists");
        assertThat(authority.certificate()).hasContent(before);
    }

    @Test
    void findsItsCertificateInABundle() throws Exception {
        Path other = CertificateAuthority.create(directory.resolve("other")).certificate();
        X509Certificate own = read(authority.certificate());
        Files.writeString(
                authority.certificate(),
                Files.readString(other) + Files.readString(authority.certificate()));

        Path issued =
                CertificateAuthority.open(directory).issue("n1", "member", List.of()).certificate();

        assertThat(read(issued).getIssuerX500Principal())
                .isEqualTo(own.getSubjectX500Principal())
                .isNotEqualTo(read(other).getSubjectX500Principal());
        Files.writeString(authority.certificate(), Files.readString(other));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> CertificateAuthority.open(directory))
                .withMessageContaining("no authority certificate for the key");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ca", "CA", "a/b", "", "x,OU=member"})
    void rejectsName(String name) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> authority.issue(name, "router", List.of()))
                .withMessageStartingWith("name '" + name + "'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "*", "n1:7500", "https://n1", "192.0.2.256", "192.0.2.0/24"})
    void rejectsHost(String host) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> authority.issue("n1", "member", List.of(host)))
                .withMessageStartingWith("host '" + host + "'");
    }

    @Test
    void rejectsCertificateThatOutlastsTheAuthority() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> authority.issue("n1", "member", List.of(), Duration.ofDays(4000)))
                .withMessageContaining(authority.expiresAt().toString());
    }

    private static Extensions extensions(Path file) throws Exception {
        return PemFiles.readCertificates(file).getFirst().getExtensions();
    }

    private static X509Certificate read(Path file) throws Exception {
        try (InputStream in = Files.newInputStream(file)) {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(in);
        }
    }
}
