package io.kvasir.access.role;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.HashCode;
import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.kvasir.model.error.InvalidArgumentException;
import java.text.ParseException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// A key that signs sessions. A session's access key id starts with a prefix that identifies this
/// key. The session's secret is derived from this key and that id, so every server with the key can
/// compute it and verify the session's requests.
final class SessionKey {
    static final String ID_PREFIX = "KVST";

    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private final HashFunction hmac;
    private final String prefix;

    SessionKey(String key) {
        if (!key.matches("[!-~]{32,256}")) {
            throw new InvalidArgumentException(
                    "each of sessionKeys must have 32 to 256 visible ASCII characters");
        }
        hmac = Hashing.hmacSha256(key.getBytes(UTF_8));
        prefix = ID_PREFIX + HEX.toHexDigits(derive("id").asInt());
    }

    private HashCode derive(String purpose) {
        return hmac.hashString(purpose, UTF_8);
    }

    String newAccessKeyId(RandomGenerator random) {
        return prefix + HEX.toHexDigits(random.nextLong()) + HEX.toHexDigits(random.nextInt());
    }

    boolean issued(String accessKeyId) {
        return accessKeyId.startsWith(prefix) && SessionCredentials.isKeyId(accessKeyId);
    }

    String secret(String accessKeyId) {
        return derive("secret " + accessKeyId).toString();
    }

    /// Returns a keyed hash in Base64.
    String hash(String text) {
        return Base64.getUrlEncoder().encodeToString(derive("hash " + text).asBytes());
    }

    String sign(JWTClaimsSet claims) {
        SignedJWT token = new SignedJWT(new JWSHeader(JWSAlgorithm.HS256), claims);
        try {
            token.sign(new MACSigner(derive("token").asBytes()));
        } catch (JOSEException e) {
            throw new IllegalStateException("every Java platform has HmacSHA256", e);
        }
        return token.serialize();
    }

    /// Returns the claims of a token that this key signed.
    Optional<JWTClaimsSet> verify(String token) {
        try {
            SignedJWT signed = SignedJWT.parse(token);
            return signed.verify(new MACVerifier(derive("token").asBytes()))
                    ? Optional.of(signed.getJWTClaimsSet())
                    : Optional.empty();
        } catch (ParseException | JOSEException | RuntimeException _) {
            return Optional.empty();
        }
    }
}
