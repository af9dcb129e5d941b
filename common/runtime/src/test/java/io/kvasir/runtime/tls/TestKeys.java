package io.kvasir.runtime.tls;

import io.kvasir.proto.tls.TlsFiles;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/// Self-signed member certificates for 127.0.0.1, with keys of any type.
final class TestKeys {
    static final String HOST = "127.0.0.1";

    private TestKeys() {}

    /// Writes or replaces `NAME.crt` and `NAME.key`. The authority file `all.crt` trusts all that
    /// were written.
    @SuppressWarnings("JavaUtilDate")
    static TlsFiles write(
            Path directory, String name, String algorithm, int bits, String... dnsNames)
            throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        KeyPair pair = generator.generateKeyPair();
        X500Name subject = new X500Name("OU=member,CN=" + name);
        String signature =
                switch (algorithm) {
                    case "EC" -> "SHA256withECDSA";
                    case "RSA" -> "SHA256withRSA";
                    default -> algorithm;
                };
        GeneralName[] names =
                Stream.concat(
                                Stream.of(dnsNames)
                                        .map(each -> new GeneralName(GeneralName.dNSName, each)),
                                Stream.of(new GeneralName(GeneralName.iPAddress, HOST)))
                        .toArray(GeneralName[]::new);
        Instant now = Instant.now();
        var certificate =
                new JcaX509v3CertificateBuilder(
                                subject,
                                BigInteger.ONE,
                                Date.from(now.minus(Duration.ofDays(1))),
                                Date.from(now.plus(Duration.ofDays(1))),
                                subject,
                                pair.getPublic())
                        .addExtension(
                                Extension.subjectAlternativeName, false, new GeneralNames(names))
                        .build(new JcaContentSignerBuilder(signature).build(pair.getPrivate()));
        return TlsFiles.of(
                pem(
                        directory.resolve(name + ".crt"),
                        certificate,
                        StandardOpenOption.TRUNCATE_EXISTING),
                pem(
                        directory.resolve(name + ".key"),
                        new JcaPKCS8Generator(pair.getPrivate(), null),
                        StandardOpenOption.TRUNCATE_EXISTING),
                pem(directory.resolve("all.crt"), certificate, StandardOpenOption.APPEND));
    }

    private static Path pem(Path file, Object content, StandardOpenOption mode) throws IOException {
        try (var writer =
                new JcaPEMWriter(Files.newBufferedWriter(file, StandardOpenOption.CREATE, mode))) {
            writer.writeObject(content);
        }
        return file;
    }
}
