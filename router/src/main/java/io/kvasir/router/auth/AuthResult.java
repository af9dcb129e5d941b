package io.kvasir.router.auth;

/// The result of authenticating a request.
public sealed interface AuthResult {
    /// @param accessKeyId as sent; verified only if credentials are configured
    record Authenticated(String accessKeyId) implements AuthResult {}

    record Rejected(Reason reason, String message) implements AuthResult {}

    enum Reason {
        MISSING_TOKEN,
        INCOMPLETE_SIGNATURE,
        INVALID_SIGNATURE,
        UNKNOWN_CLIENT
    }
}
