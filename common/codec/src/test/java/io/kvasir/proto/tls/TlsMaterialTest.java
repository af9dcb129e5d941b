package io.kvasir.proto.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvasir.certificates.CertificateAuthority;
import io.kvasir.certificates.IssuedCertificate;
import io.kvasir.model.error.InvalidArgumentException;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TlsMaterialTest {
    @TempDir Path directory;
    private CertificateAuthority authority;
    private IssuedCertificate own;
    private TlsFiles files;

    @BeforeEach
    void issue() {
        authority = CertificateAuthority.create(directory);
        own = authority.issue("own", "member", CertificateAuthority.LOOPBACK);
        files = TlsFiles.of(own.certificate(), own.key(), own.authority());
    }

    @ParameterizedTest
    @CsvSource({
        "RSA, 2048, RSA PRIVATE",
        "EC, 256, EC PRIVATE",
        "EC, 521, EC PRIVATE",
        "Ed25519, 255, PRIVATE"
    })
    void readsTraditionalAndPkcs8Keys(String algorithm, int bits, String label) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        KeyPair pair = generator.generateKeyPair();
        Pem traditional = pem(pair.getPrivate());
        Pem pkcs8 = pem(new JcaPKCS8Generator(pair.getPrivate(), null));

        assertThat(traditional.text()).startsWith("-----BEGIN " + label);
        assertThat(traditional.privateKey(pair.getPublic())).isEqualTo(pair.getPrivate());
        assertThat(pkcs8.privateKey(pair.getPublic())).isEqualTo(pair.getPrivate());
    }

    @Test
    void warnsOfAnExpiredAuthority() {
        try (TlsMaterial material = TlsMaterial.load(files)) {
            assertThat(material.warnings(authority.expiresAt().minusSeconds(1))).isEmpty();
            assertThat(material.warnings(authority.expiresAt().plusSeconds(1)))
                    .singleElement()
                    .asString()
                    .contains("ca.crt expired at");
        }
    }

    private Pem pem(Object key) throws IOException {
        StringWriter text = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
            writer.writeObject(key);
        }
        return new Pem(own.key(), text.toString());
    }

    @ParameterizedTest
    @CsvSource({
        "missing key, own.key cannot be read",
        "encrypted key, decrypt it with: openssl pkey",
        "other key, does not match the certificate",
        "truncated key, own.key is truncated",
        "large certificate, above the limit of 1048576 bytes",
        "expired, expired or future certificate",
        "router, lacks the role OU=member",
        "role inside a value, lacks the role OU=member",
        "empty authority, ca.crt has no PEM certificate",
        "other authority, not a member certificate of the configured authority"
    })
    void invalidFilesFailAtStartAndAreIgnoredOnReload(String fault, String message)
            throws IOException {
        String secret = Files.readAllLines(own.key()).get(1);
        try (TlsMaterial material =
                TlsMaterial.load(files, Optional.of(Role.MEMBER), Duration.ofDays(1))) {
            String alias = alias(material);
            X509Certificate[] trusted = material.trustManager().getAcceptedIssuers();

            inject(fault);
            material.reload();

            assertThat(material.reloadFailures()).isEqualTo(1);
            assertThat(alias(material)).isEqualTo(alias);
            assertThat(material.trustManager().getAcceptedIssuers()).isEqualTo(trusted);
        }
        assertThatThrownBy(() -> TlsMaterial.load(files, Role.MEMBER))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining(secret)
                .hasNoCause();
    }

    private void inject(String fault) throws IOException {
        String key = Files.readString(own.key());
        List<String> hosts = CertificateAuthority.LOOPBACK;
        switch (fault) {
            case "missing key" -> Files.delete(own.key());
            case "encrypted key" ->
                    Files.writeString(own.key(), key.replace("PRIVATE", "ENCRYPTED PRIVATE"));
            case "other key" ->
                    Files.write(
                            own.key(),
                            Files.readAllBytes(authority.issue("other", "member", hosts).key()));
            case "truncated key" ->
                    Files.writeString(own.key(), key.substring(0, key.indexOf("-----END")));
            case "large certificate" -> Files.write(own.certificate(), new byte[2 << 20]);
            case "expired" ->
                    authority.issue(
                            "own", "member", hosts, Instant.EPOCH, Instant.EPOCH.plusSeconds(1));
            case "router" -> authority.issue("own", "router", hosts);
            case "role inside a value" -> authority.issue("own", "x,OU=member", hosts);
            case "empty authority" -> Files.writeString(own.authority(), "");
            case "other authority" ->
                    Files.write(
                            own.authority(),
                            Files.readAllBytes(
                                    CertificateAuthority.create(directory.resolve("other"))
                                            .certificate()));
            default -> throw new IllegalArgumentException(fault);
        }
    }

    @Test
    void reloadsPeriodicallyAndKeepsThePairOfAHandshakeInProgress() {
        try (TlsMaterial material =
                TlsMaterial.load(files, Optional.empty(), Duration.ofMillis(20))) {
            String alias = alias(material);
            X509Certificate[] chain = material.keyManager().getCertificateChain(alias);
            Instant expiry = material.certificateExpiry().orElseThrow();

            authority.issue("own", "member", CertificateAuthority.LOOPBACK, Duration.ofDays(700));

            await().atMost(Duration.ofSeconds(60))
                    .until(() -> material.certificateExpiry().orElseThrow().isAfter(expiry));
            assertThat(alias(material)).isNotEqualTo(alias);
            assertThat(material.keyManager().getCertificateChain(alias)).isEqualTo(chain);
        }
    }

    private static String alias(TlsMaterial material) {
        return material.keyManager().chooseEngineServerAlias("EC", null, null);
    }
}
