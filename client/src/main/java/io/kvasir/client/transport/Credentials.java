package io.kvasir.client.transport;

import io.kvasir.model.error.InvalidArgumentException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/// A user's access key.
public record Credentials(String accessKeyId, String secret) {
    public Credentials {
        // The message omits the ID, because a malformed one may contain the secret.
        if (accessKeyId.isEmpty() || accessKeyId.contains(":") || secret.isEmpty()) {
            throw new InvalidArgumentException(
                    "the access key ID and its secret must be non-empty, and the ID must contain no ':'");
        }
    }

    /// Returns the credentials of a session, whose token follows its secret in the header.
    public static Credentials ofSession(String accessKeyId, String secret, String token) {
        return new Credentials(accessKeyId, secret + ":" + token);
    }

    /// The value of the `authorization` header.
    String authorization() {
        byte[] pair = (accessKeyId + ":" + secret).getBytes(StandardCharsets.UTF_8);
        return "Basic " + Base64.getEncoder().encodeToString(pair);
    }

    /// Omits the secret.
    @Override
    public String toString() {
        return accessKeyId;
    }
}
