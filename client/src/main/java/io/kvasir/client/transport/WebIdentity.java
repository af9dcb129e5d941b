package io.kvasir.client.transport;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.v1.AssumeRoleWithWebIdentityRequest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// A role, and the file with an identity token that it trusts.
///
/// @param role its name or ARN
public record WebIdentity(String role, Path tokenFile) {
    /// More than a router accepts, so that it reports a token that is too long.
    private static final int TOKEN_BYTES_MAX = 32 << 10;

    /// Reads the file again, because its token is replaced before it expires.
    ///
    /// @throws InvalidArgumentException if it is unreadable
    AssumeRoleWithWebIdentityRequest request() {
        try (InputStream in = Files.newInputStream(tokenFile)) {
            return AssumeRoleWithWebIdentityRequest.newBuilder()
                    .setRole(role)
                    .setSessionName("kvasir-client")
                    .setWebIdentityToken(
                            new String(in.readNBytes(TOKEN_BYTES_MAX), StandardCharsets.UTF_8))
                    .build();
        } catch (IOException e) {
            throw new InvalidArgumentException(
                    "cannot read the web identity token file "
                            + tokenFile
                            + ": "
                            + e.getClass().getSimpleName());
        }
    }
}
