package io.kvasir.access.role;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.CharMatcher;
import java.util.Base64;
import java.util.Optional;

/// The temporary credentials of a session, which may be unverified.
public record SessionCredentials(String accessKeyId, String secret, String token) {
    private static final String BASIC = "Basic ";
    private static final int ID_CHARS = SessionKey.ID_PREFIX.length() + 32;
    private static final CharMatcher NOT_HEX = CharMatcher.noneOf("0123456789ABCDEF").precomputed();

    /// Whether an access key id has the form of a session's.
    public static boolean isKeyId(String accessKeyId) {
        return accessKeyId.length() == ID_CHARS
                && accessKeyId.startsWith(SessionKey.ID_PREFIX)
                && NOT_HEX.indexIn(accessKeyId, SessionKey.ID_PREFIX.length()) < 0;
    }

    /// Reads an Authorization header: `Basic`, then the [#encoded] credentials.
    public static Optional<SessionCredentials> ofHeader(String header) {
        return header.regionMatches(true, 0, BASIC, 0, BASIC.length())
                ? decode(header.substring(BASIC.length()))
                : Optional.empty();
    }

    /// Returns empty unless the text has the form of [#encoded].
    public static Optional<SessionCredentials> decode(String text) {
        try {
            String[] parts =
                    new String(Base64.getDecoder().decode(text.strip()), UTF_8).split(":", 3);
            return parts.length == 3 && isKeyId(parts[0])
                    ? Optional.of(new SessionCredentials(parts[0], parts[1], parts[2]))
                    : Optional.empty();
        } catch (IllegalArgumentException notBase64) {
            return Optional.empty();
        }
    }

    /// Returns `id:secret:token` in Base64.
    public String encoded() {
        return Base64.getEncoder()
                .encodeToString(String.join(":", accessKeyId, secret, token).getBytes(UTF_8));
    }

    /// Omits the secret and the token.
    @Override
    public String toString() {
        return accessKeyId;
    }
}
