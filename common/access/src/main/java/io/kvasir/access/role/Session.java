package io.kvasir.access.role;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvasir.access.policy.Identity;
import java.time.Instant;
import java.util.Base64;

/// A verified session of a role.
///
/// @param identity has the role's current policies
public record Session(
        SessionCredentials credentials, Identity identity, Instant start, Instant expiry) {
    /// The JSON of the token without its signature, which is no credential.
    public String claims() {
        return new String(
                Base64.getUrlDecoder().decode(credentials.token().split("\\.", 3)[1]), UTF_8);
    }
}
