package io.kvasir.router.region;

import com.google.protobuf.ByteString;
import io.kvasir.runtime.tls.PinnedKeys;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The credentials with which a linked region calls.
///
/// @param region the caller's
record LinkCredentials(String region, String secret) {
    private static final int SECRET_BYTES = 24;
    private static final Pattern HEADER = Pattern.compile("Region ([a-z0-9-]{1,32}):([0-9a-f]+)");

    static String newSecret() {
        byte[] bytes = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    static boolean isSecret(String text) {
        return text.length() == 2 * SECRET_BYTES;
    }

    /// Only hashes are compared, so the time of a comparison reveals nothing about a secret.
    static ByteString hash(String secret) {
        return PinnedKeys.fingerprint(secret.getBytes(StandardCharsets.UTF_8));
    }

    ByteString hash() {
        return hash(secret);
    }

    /// The value of the header `authorization`.
    String header() {
        return "Region " + region + ":" + secret;
    }

    static Optional<LinkCredentials> ofHeader(@Nullable String header) {
        return Optional.ofNullable(header)
                .map(HEADER::matcher)
                .filter(Matcher::matches)
                .map(parts -> new LinkCredentials(parts.group(1), parts.group(2)));
    }

    /// Omits the secret.
    @Override
    public String toString() {
        return region;
    }
}
