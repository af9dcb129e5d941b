package io.kvasir.machine;

import com.google.protobuf.ByteString;
import io.kvasir.certificates.CertificateAuthority;
import io.kvasir.certificates.SigningRequests;
import io.kvasir.control.machine.JoinSecret;
import io.kvasir.control.machine.JoinTokens;
import io.kvasir.proto.internal.v1.JoinSecretContent;
import io.kvasir.proto.tls.Role;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;

/// The creation of join secrets, which needs neither a cluster nor a network.
public final class JoinSecrets {
    private JoinSecrets() {}

    /// TLS needs a certificate to carry a public key. Peers ignore its issuer, names and dates, so
    /// the authority that signs it is discarded.
    public static JoinSecret create() {
        SigningRequests.Keyed keys = SigningRequests.newRequest();
        String certificate =
                SigningRequests.sign(
                        SigningRequests.newAuthority(),
                        keys.document(),
                        "waiting-machine",
                        Role.MEMBER.unit(),
                        CertificateAuthority.LOOPBACK,
                        Instant.now(),
                        Duration.ofDays(1));
        byte[] password = new byte[JoinTokens.SECRET_BYTES];
        new SecureRandom().nextBytes(password);
        return new JoinSecret(
                JoinSecretContent.newBuilder()
                        .setKey(der(keys.key()))
                        .setCertificate(der(certificate))
                        .setPassword(ByteString.copyFrom(password))
                        .build());
    }

    private static ByteString der(String pem) {
        return ByteString.copyFrom(
                Base64.getMimeDecoder().decode(pem.replaceAll("-----[A-Z ]+-----", "")));
    }
}
