package io.kvasir.router.auth;

import io.kvasir.router.auth.AuthResult.Authenticated;
import io.kvasir.router.auth.AuthResult.Reason;
import io.kvasir.router.auth.AuthResult.Rejected;
import io.kvasir.router.http.HttpRequest;
import java.time.Clock;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// An authenticator that checks request signatures against the configured credentials. Without
/// credentials it accepts every well-formed signature, which is meant for development.
public final class Authenticator {
    private final Optional<SignatureV4> signatures;
    private final Clock clock;

    private Authenticator(Optional<SignatureV4> signatures, Clock clock) {
        this.signatures = signatures;
        this.clock = clock;
    }

    /// @param secrets the secret of each access key id
    /// @param service the service that signatures must be scoped to, such as `dynamodb`
    public static Authenticator verifying(
            Map<String, String> secrets, String service, Clock clock) {
        return verifying(new LinkedHashMap<>(secrets)::get, service, clock);
    }

    /// @param secrets returns the current secret of an access key id, or null if it is unknown
    public static Authenticator verifying(
            Function<String, @Nullable String> secrets, String service, Clock clock) {
        return new Authenticator(Optional.of(new SignatureV4(secrets, service)), clock);
    }

    /// Accepts any credentials.
    public static Authenticator accepting(Clock clock) {
        return new Authenticator(Optional.empty(), clock);
    }

    /// Whether signatures are checked.
    public boolean isVerifying() {
        return signatures.isPresent();
    }

    public AuthResult authenticate(HttpRequest request) {
        return switch (SignedRequest.read(request)) {
            case SignedRequest.Unreadable(Rejected rejected) -> rejected;
            case SignedRequest.Read(SignedRequest signed) ->
                    signatures.isEmpty()
                            ? new Authenticated(signed.accessKeyId())
                            : signatures.get().verify(request, signed, clock.millis());
        };
    }

    /// Returns the token of a request's temporary credentials; empty if it has none.
    public static String sessionToken(HttpRequest request) {
        @Nullable String header = request.header("x-amz-security-token");
        return header != null || request.rawQuery().isEmpty()
                ? Objects.requireNonNullElse(header, "")
                : CanonicalRequest.decodedQuery(request.rawQuery())
                        .getOrDefault("X-Amz-Security-Token", "");
    }

    /// Returns the region that a request is signed for; empty if it names none.
    public static String region(HttpRequest request) {
        String[] scope =
                SignedRequest.read(request) instanceof SignedRequest.Read(SignedRequest signed)
                        ? signed.credential().split("/", -1)
                        : new String[0];
        return scope.length > 2 ? scope[2] : "";
    }

    /// Returns the access key id that a request names, unverified; empty if it names none.
    public static String accessKeyId(HttpRequest request) {
        return SignedRequest.read(request) instanceof SignedRequest.Read(SignedRequest signed)
                ? signed.accessKeyId()
                : "";
    }

    static Rejected rejected(Reason reason, String message) {
        return new Rejected(reason, message);
    }
}
