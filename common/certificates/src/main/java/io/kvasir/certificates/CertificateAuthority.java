package io.kvasir.certificates;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/// A certificate authority in a directory: `ca.crt`, `ca.key`, and `NAME.crt` and `NAME.key` for
/// each certificate that it issues. New keys are ECDSA P-256 in PKCS #8, with mode 0600.
///
/// Methods throw [IllegalArgumentException] for bad input and [UncheckedIOException] for failed
/// I/O.
public final class CertificateAuthority {
    public static final int AUTHORITY_DAYS_DEFAULT = 3650;
    public static final int CERTIFICATE_DAYS_DEFAULT = 365;

    /// The names of the local machine.
    public static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1", "::1");

    /// Certificates are backdated, so that a machine whose clock is behind accepts them.
    static final Duration CLOCK_SKEW_MAX = Duration.ofHours(1);

    private static final String CERTIFICATE_FILE = "ca.crt";
    private static final String KEY_FILE = "ca.key";
    private static final int SERIAL_BITS = 127;
    private static final int HOST_LENGTH_MAX = 253;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
    private static final String LABEL = "[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?";
    private static final Pattern DNS_NAME =
            Pattern.compile("(\\*\\.)?(" + LABEL + "\\.)*(?![0-9]+$)" + LABEL);
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Path directory;
    private final X509CertificateHolder certificate;
    private final PrivateKey key;

    private CertificateAuthority(
            Path directory, X509CertificateHolder certificate, PrivateKey key) {
        this.directory = directory;
        this.certificate = certificate;
        this.key = key;
    }

    /// Creates an authority with the default validity.
    public static CertificateAuthority create(Path directory) {
        return create(directory, Duration.ofDays(AUTHORITY_DAYS_DEFAULT));
    }

    /// Creates an authority, and its directory if needed. Never replaces an existing authority.
    public static CertificateAuthority create(Path directory, Duration validity) {
        for (String file : List.of(KEY_FILE, CERTIFICATE_FILE)) {
            if (Files.exists(directory.resolve(file))) {
                throw new IllegalArgumentException(
                        directory.resolve(file)
                                + " already exists; create a new authority in another directory");
            }
        }
        Instant now = Instant.now();
        return unchecked(() -> {
            KeyPair keys = newKeys();
            X509CertificateHolder signed =
                    selfSigned(keys, now.minus(CLOCK_SKEW_MAX), now.plus(validity));
            Files.createDirectories(directory);
            // Exclusive creation lets only one of two concurrent calls continue.
            PemFiles.write(Files.createFile(directory.resolve(KEY_FILE)), keys.getPrivate());
            PemFiles.write(directory.resolve(CERTIFICATE_FILE), signed);
            return new CertificateAuthority(directory, signed, keys.getPrivate());
        });
    }

    static X509CertificateHolder selfSigned(KeyPair keys, Instant notBefore, Instant notAfter)
            throws GeneralSecurityException, IOException, OperatorCreationException {
        // Each authority gets a unique name. Verifiers look an issuer up by its name, and during a
        // rotation they trust two authorities at once.
        X500Name name =
                new X500Name("CN=Kvasir CA " + HexFormat.of().toHexDigits(RANDOM.nextInt()));
        return sign(
                builder(name, name, keys.getPublic(), notBefore, notAfter)
                        .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                        .addExtension(
                                Extension.keyUsage,
                                true,
                                new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign)),
                keys.getPrivate());
    }

    /// Opens an authority. If `ca.crt` has several certificates, uses the one that matches
    /// `ca.key`.
    public static CertificateAuthority open(Path directory) {
        Path keyFile = directory.resolve(KEY_FILE);
        Path certificateFile = directory.resolve(CERTIFICATE_FILE);
        for (Path file : List.of(keyFile, certificateFile)) {
            if (!Files.exists(file)) {
                throw new IllegalArgumentException(
                        file
                                + " does not exist; create an authority with: kvasir certificates init");
            }
        }
        return unchecked(() -> {
            PrivateKey key = PemFiles.readKey(keyFile);
            for (X509CertificateHolder each : PemFiles.readCertificates(certificateFile)) {
                if (isAuthorityWithKey(each, key)) {
                    return new CertificateAuthority(directory, each, key);
                }
            }
            throw new IllegalArgumentException(
                    certificateFile
                            + " contains no authority certificate for the key in "
                            + keyFile);
        });
    }

    /// The path of `ca.crt`.
    public Path certificate() {
        return directory.resolve(CERTIFICATE_FILE);
    }

    public Instant expiresAt() {
        return certificate.getNotAfter().toInstant();
    }

    /// Issues a certificate with the default validity.
    public IssuedCertificate issue(String name, String role, List<String> hosts) {
        return issue(name, role, hosts, Duration.ofDays(CERTIFICATE_DAYS_DEFAULT));
    }

    /// Issues a certificate that is valid from now on.
    public IssuedCertificate issue(
            String name, String role, List<String> hosts, Duration validity) {
        Instant now = Instant.now();
        return issue(name, role, hosts, now.minus(CLOCK_SKEW_MAX), now.plus(validity));
    }

    /// Issues a certificate for server and client authentication, with a new key. Replaces an
    /// earlier one of the same name.
    ///
    /// @param name the common name (CN) and the base name of the files
    /// @param role the organizational unit (OU)
    /// @param hosts DNS names and IP addresses; a certificate that only a client uses needs none
    public IssuedCertificate issue(
            String name, String role, List<String> hosts, Instant notBefore, Instant notAfter) {
        requireIssuable(name, notAfter);

        IssuedCertificate files =
                new IssuedCertificate(
                        directory.resolve(name + ".crt"),
                        directory.resolve(name + ".key"),
                        certificate());
        return unchecked(() -> {
            KeyPair keys = newKeys();
            X509CertificateHolder signed =
                    sign(
                            leaf(
                                    certificate,
                                    subject(name, role),
                                    hosts,
                                    keys.getPublic(),
                                    notBefore,
                                    notAfter),
                            key);
            PemFiles.write(files.key(), keys.getPrivate());
            PemFiles.write(files.certificate(), signed);
            return files;
        });
    }

    static X500Name subject(String name, String role) {
        return new X500NameBuilder().addRDN(BCStyle.OU, role).addRDN(BCStyle.CN, name).build();
    }

    static GeneralNames names(List<String> hosts) {
        return new GeneralNames(
                hosts.stream()
                        .distinct()
                        .map(CertificateAuthority::host)
                        .toArray(GeneralName[]::new));
    }

    static X509v3CertificateBuilder leaf(
            X509CertificateHolder authority,
            X500Name subject,
            List<String> hosts,
            PublicKey key,
            Instant notBefore,
            Instant notAfter)
            throws GeneralSecurityException, IOException {
        KeyPurposeId[] purposes = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
        X509v3CertificateBuilder builder =
                builder(authority.getSubject(), subject, key, notBefore, notAfter)
                        .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                        .addExtension(
                                Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                        .addExtension(
                                Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
        SubjectKeyIdentifier issuer =
                SubjectKeyIdentifier.fromExtensions(authority.getExtensions());
        if (issuer != null) {
            builder.addExtension(
                    Extension.authorityKeyIdentifier,
                    false,
                    new AuthorityKeyIdentifier(issuer.getKeyIdentifier()));
        }
        if (!hosts.isEmpty()) {
            builder.addExtension(Extension.subjectAlternativeName, false, names(hosts));
        }
        return builder;
    }

    private void requireIssuable(String name, Instant notAfter) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "name '"
                            + name
                            + "' must have 1 to 64 letters, digits, dots, dashes or"
                            + " underscores, and start with a letter or digit");
        }
        // Some file systems ignore case.
        if (KEY_FILE.equalsIgnoreCase(name + ".key")) {
            throw new IllegalArgumentException("name '" + name + "' is reserved for the authority");
        }
        if (notAfter.isAfter(expiresAt())) {
            throw new IllegalArgumentException(
                    "the certificate would outlast its authority, which is valid until "
                            + expiresAt()
                            + "; choose fewer days, or create a new authority");
        }
    }

    private static GeneralName host(String host) {
        if (IPAddress.isValid(host)) {
            return new GeneralName(GeneralName.iPAddress, host);
        }
        if (host.length() > HOST_LENGTH_MAX || !DNS_NAME.matcher(host).matches()) {
            throw new IllegalArgumentException(
                    "host '" + host + "' must be a DNS name or an IP address, without a port");
        }
        return new GeneralName(GeneralName.dNSName, host);
    }

    static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"), RANDOM);
        return generator.generateKeyPair();
    }

    private static X509v3CertificateBuilder builder(
            X500Name issuer, X500Name subject, PublicKey key, Instant notBefore, Instant notAfter)
            throws GeneralSecurityException, IOException {
        BigInteger serial = new BigInteger(SERIAL_BITS, RANDOM).add(BigInteger.ONE);
        return new JcaX509v3CertificateBuilder(
                        issuer, serial, Date.from(notBefore), Date.from(notAfter), subject, key)
                .addExtension(
                        Extension.subjectKeyIdentifier,
                        false,
                        new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key));
    }

    static X509CertificateHolder sign(X509v3CertificateBuilder builder, PrivateKey key)
            throws OperatorCreationException {
        return builder.build(new JcaContentSignerBuilder(signatureAlgorithm(key)).build(key));
    }

    private static String signatureAlgorithm(PrivateKey key) {
        return switch (key.getAlgorithm()) {
            case "EC" -> "SHA256withECDSA";
            case "RSA" -> "SHA256withRSA";
            default ->
                    throw new IllegalArgumentException(
                            "the authority's key is of type "
                                    + key.getAlgorithm()
                                    + "; expected EC or RSA");
        };
    }

    private static boolean isAuthorityWithKey(X509CertificateHolder candidate, PrivateKey key)
            throws GeneralSecurityException {
        var parsed = new JcaX509CertificateConverter().getCertificate(candidate);
        Signature signature = Signature.getInstance(signatureAlgorithm(key));
        signature.initSign(key);
        byte[] signed = signature.sign();
        try {
            signature.initVerify(parsed.getPublicKey());
            return signature.verify(signed) && parsed.getBasicConstraints() >= 0;
        } catch (GeneralSecurityException otherKeyType) {
            return false;
        }
    }

    interface Step<T> {
        T run() throws IOException, GeneralSecurityException, OperatorCreationException;
    }

    static <T> T unchecked(Step<T> step) {
        try {
            return step.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (GeneralSecurityException | OperatorCreationException e) {
            throw new IllegalStateException(e);
        }
    }
}
