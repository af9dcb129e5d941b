package io.kvasir.certificates;

import static io.kvasir.certificates.CertificateAuthority.unchecked;

import java.io.IOException;
import java.io.StringReader;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.operator.jcajce.JcaContentVerifierProviderBuilder;
import org.bouncycastle.pkcs.PKCS10CertificationRequest;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;
import org.bouncycastle.util.encoders.DecoderException;
import org.bouncycastle.util.io.pem.PemObject;

/// The creation and signing of PKCS #10 requests, for an authority that has no directory. Keys,
/// requests and certificates are PEM text.
///
/// Methods throw [IllegalArgumentException] for bad input.
public final class SigningRequests {
    /// RFC 5280's date for a certificate that does not expire.
    private static final Instant NEVER = Instant.parse("9999-12-31T23:59:59Z");

    /// A private key, and the request or certificate that has its public key.
    public record Keyed(String key, String document) {
        @Override
        public String toString() {
            return document;
        }
    }

    private SigningRequests() {}

    /// Creates an authority whose certificate is valid from 1970 and never expires, so that it is
    /// accepted even if a machine's clock is wrong.
    public static Keyed newAuthority() {
        return unchecked(() -> {
            KeyPair keys = CertificateAuthority.newKeys();
            return keyed(
                    keys,
                    "CERTIFICATE",
                    CertificateAuthority.selfSigned(keys, Instant.EPOCH, NEVER).getEncoded());
        });
    }

    public static Keyed newRequest() {
        return unchecked(() -> {
            KeyPair keys = CertificateAuthority.newKeys();
            var signer = new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate());
            var request =
                    new JcaPKCS10CertificationRequestBuilder(
                            new X500Name("CN=machine"), keys.getPublic());
            return keyed(keys, "CERTIFICATE REQUEST", request.build(signer).getEncoded());
        });
    }

    private static Keyed keyed(KeyPair keys, String type, byte[] document) throws IOException {
        return new Keyed(
                PemFiles.text(new PemObject("PRIVATE KEY", keys.getPrivate().getEncoded())),
                PemFiles.text(new PemObject(type, document)));
    }

    /// The P-256 key that has signed a request.
    public static PublicKey keyOf(String request) {
        var parsed = parse(request, PKCS10CertificationRequest.class);
        var info = parsed.getSubjectPublicKeyInfo();
        if (!SECObjectIdentifiers.secp256r1.equals(info.getAlgorithm().getParameters())) {
            throw new IllegalArgumentException("the signing request's key must be ECDSA P-256");
        }
        try {
            PublicKey key = new JcaPEMKeyConverter().getPublicKey(info);
            if (!parsed.isSignatureValid(new JcaContentVerifierProviderBuilder().build(key))) {
                throw new IllegalArgumentException("the signing request has a wrong signature");
            }
            return key;
        } catch (IOException | OperatorCreationException | PKCSException e) {
            throw new IllegalArgumentException("the signing request cannot be verified", e);
        }
    }

    /// Issues a certificate. Of the request, it uses only the key.
    public static String sign(
            Keyed authority,
            String request,
            String name,
            String role,
            List<String> hosts,
            Instant now,
            Duration validity) {
        Duration backdating =
                Collections.min(
                        List.of(CertificateAuthority.CLOCK_SKEW_MAX, validity.dividedBy(3)));
        return unchecked(() -> {
            var leaf =
                    CertificateAuthority.leaf(
                            parse(authority.document(), X509CertificateHolder.class),
                            CertificateAuthority.subject(name, role),
                            hosts,
                            keyOf(request),
                            now.minus(backdating),
                            now.plus(validity));
            PrivateKey key =
                    new JcaPEMKeyConverter()
                            .getPrivateKey(parse(authority.key(), PrivateKeyInfo.class));
            return PemFiles.text(
                    new PemObject(
                            "CERTIFICATE", CertificateAuthority.sign(leaf, key).getEncoded()));
        });
    }

    /// The period in which a certificate is valid, with both ends.
    public record Validity(Instant first, Instant last) {
        public boolean covers(Instant from, Instant to) {
            return !from.isBefore(first) && !to.isAfter(last);
        }
    }

    /// Returns a certificate's validity if it names this authority and exactly these hosts. Does
    /// not verify its signature.
    public static Optional<Validity> validity(
            String certificate, String authority, List<String> hosts) {
        var leaf = parse(certificate, X509CertificateHolder.class);
        var names =
                GeneralNames.fromExtensions(leaf.getExtensions(), Extension.subjectAlternativeName);
        return leaf.getIssuer().equals(parse(authority, X509CertificateHolder.class).getSubject())
                        && CertificateAuthority.names(hosts).equals(names)
                ? Optional.of(
                        new Validity(
                                leaf.getNotBefore().toInstant(), leaf.getNotAfter().toInstant()))
                : Optional.empty();
    }

    public static void requireHosts(List<String> hosts) {
        var _ = CertificateAuthority.names(hosts);
    }

    private static <T> T parse(String pem, Class<T> type) {
        try (PEMParser parser = new PEMParser(new StringReader(pem))) {
            Object parsed = parser.readObject();
            if (!type.isInstance(parsed)) {
                throw new IllegalArgumentException("expected a PEM " + type.getSimpleName());
            }
            return type.cast(parsed);
        } catch (IOException | DecoderException e) {
            throw new IllegalArgumentException("malformed PEM " + type.getSimpleName(), e);
        }
    }
}
