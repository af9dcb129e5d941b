package io.kvasir.control.machine;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.internal.v1.JoinSecretContent;
import io.kvasir.proto.internal.v1.MemberList;
import io.kvasir.runtime.tls.PinnedKeys;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.Optional;

/// The secret that all machines of one configuration share (decision 57): a key pair by which they
/// recognize each other, and a password that admits them. Errors never quote it.
public final class JoinSecret {
    public static final String PREFIX = "kvasir-secret1-";
    private static final int CHARACTERS_MAX = 2048;

    private final JoinSecretContent content;
    private final PrivateKey key;
    private final X509Certificate certificate;

    /// @throws InvalidArgumentException if a part is missing or malformed
    public JoinSecret(JoinSecretContent content) {
        if (content.getPassword().size() != JoinTokens.SECRET_BYTES) {
            throw malformed();
        }
        this.content = content;
        try {
            key =
                    KeyFactory.getInstance("EC")
                            .generatePrivate(
                                    new PKCS8EncodedKeySpec(content.getKey().toByteArray()));
            certificate =
                    (X509Certificate)
                            CertificateFactory.getInstance("X.509")
                                    .generateCertificate(content.getCertificate().newInput());
        } catch (GeneralSecurityException e) {
            throw malformed();
        }
    }

    /// @throws InvalidArgumentException if the text is not a whole secret
    public static JoinSecret parse(String text) {
        String line = text.strip();
        if (!line.startsWith(PREFIX) || line.length() > CHARACTERS_MAX) {
            throw malformed();
        }
        try {
            return new JoinSecret(
                    JoinSecretContent.parseFrom(
                            Base64.getUrlDecoder().decode(line.substring(PREFIX.length()))));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw malformed();
        }
    }

    /// The secret that a cluster accepts; empty if it has none, or has revoked it.
    public static Optional<JoinSecret> of(MemberList members) {
        return Optional.of(members.getListed().getSecret())
                .filter(text -> !text.isEmpty())
                .map(JoinSecret::parse);
    }

    private static InvalidArgumentException malformed() {
        return new InvalidArgumentException(
                "the join secret is empty, incomplete or malformed; use the whole output of `kvasir machine secret`");
    }

    public String text() {
        return PREFIX
                + Base64.getUrlEncoder().withoutPadding().encodeToString(content.toByteArray());
    }

    public PrivateKey key() {
        return key;
    }

    public X509Certificate certificate() {
        return certificate;
    }

    /// The fingerprint of the public key.
    public ByteString fingerprint() {
        return PinnedKeys.fingerprint(certificate.getPublicKey().getEncoded());
    }

    public ByteString password() {
        return content.getPassword();
    }

    /// Compares hashes, so its timing reveals nothing about the password.
    boolean hasPassword(ByteString given) {
        return PinnedKeys.fingerprint(given.toByteArray())
                .equals(PinnedKeys.fingerprint(password().toByteArray()));
    }
}
