package io.kvasir.access.role;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.nimbusds.jwt.JWTClaimsSet;
import io.kvasir.access.oidc.TokenException;
import io.kvasir.access.oidc.TokenException.Reason;
import io.kvasir.access.policy.Identity;
import io.kvasir.model.error.InvalidArgumentException;
import java.security.MessageDigest;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/// The issuer and verifier of sessions, for one version of the users file. A session's token holds
/// its caller's claims or access key id. It is valid only while the role still trusts those.
public final class Sessions {
    /// How far in the future a session may have been issued. One from a server whose clock is
    /// further ahead would stay valid for too long.
    private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(5);

    private static final int CACHED_SESSIONS_MAX = 16_384;

    /// Fits the header limits of gRPC, and a cookie.
    private static final int TOKEN_CHARS_MAX = 2_800;

    /// The token's JSON is in Base64, between a header and a signature of 65 characters together.
    private static final int JSON_BYTES_MAX = (TOKEN_CHARS_MAX - 65) * 3 / 4;

    private static final Pattern NAME = Pattern.compile("[\\w+=,.@-]{2,64}");
    private static final String ROLE = "role";
    private static final String KEY = "key";
    private static final String SECRET = "secret-hash";

    /// A request for a session.
    ///
    /// @param name identifies the session in the audit log
    /// @param duration by default an hour, or the role's maximum if that is shorter
    public record Request(String role, String name, Optional<Duration> duration) {
        public Request {
            if (!NAME.matcher(name).matches()) {
                throw new InvalidArgumentException(
                        "the session name '%s' must have 2 to 64 letters, digits or characters of _+=,.@-"
                                .formatted(name));
            }
        }
    }

    private final Roles roles;
    private final Function<String, Optional<String>> userOfKey;
    private final Map<String, String> secrets;

    /// By access key id.
    private final Cache<String, Session> verified =
            CacheBuilder.newBuilder().maximumSize(CACHED_SESSIONS_MAX).build();

    /// @param userOfKey returns the name of the user who has an access key id
    /// @param secrets the users' secrets, by access key id
    public Sessions(
            Roles roles,
            Function<String, Optional<String>> userOfKey,
            Map<String, String> secrets) {
        this.secrets = secrets;
        this.roles = roles;
        this.userOfKey = userOfKey;
    }

    /// Returns the roles that trust a token's claims, in the order of the file.
    public List<Role> rolesOf(Map<String, List<String>> claims) {
        return roles.all().stream().filter(role -> role.match(claims).isPresent()).toList();
    }

    /// Starts a session for the verified claims of an identity token.
    ///
    /// @throws TokenException if the role does not exist or trust them
    public Session forToken(
            Request request,
            Map<String, List<String>> claims,
            Instant now,
            RandomGenerator random) {
        var matched = roles.named(request.role).flatMap(role -> role.match(claims));
        if (matched.isEmpty()) {
            throw untrusted(
                    request,
                    "a token with the issuer %s, audience %s and subject %s"
                            .formatted(claims.get("iss"), claims.get("aud"), claims.get("sub")));
        }
        String id = signer().newAccessKeyId(random);
        JWTClaimsSet.Builder session = begin(request, id, now);
        new SessionClaims(signer(), id).write(session, claims, matched.get(), JSON_BYTES_MAX);
        return issue(session.build(), now);
    }

    /// Starts a session for a verified access key.
    ///
    /// @throws TokenException if the role does not exist or trust its user
    public Session forKey(Request request, String keyId, Instant now, RandomGenerator random) {
        if (roles.named(request.role).filter(role -> trustsKey(role, keyId)).isEmpty()) {
            throw untrusted(request, "the access key " + keyId);
        }
        String id = signer().newAccessKeyId(random);
        return issue(
                begin(request, id, now)
                        .claim(KEY, keyId)
                        .claim(SECRET, secretHash(signer(), id, keyId))
                        .build(),
                now);
    }

    /// Binds a session to its caller's secret, because an access key id can be given another.
    private String secretHash(SessionKey key, String session, String callerKey) {
        return key.hash(session + " " + secrets.get(callerKey));
    }

    /// Whether a role trusts the user who has an access key.
    public boolean trustsKey(Role role, String keyId) {
        return userOfKey.apply(keyId).filter(role.users()::contains).isPresent();
    }

    private static TokenException untrusted(Request request, String caller) {
        return new TokenException(
                Reason.DENIED,
                "the role '" + request.role + "' does not exist, or does not trust " + caller);
    }

    private SessionKey signer() {
        return roles.keys.getFirst();
    }

    private JWTClaimsSet.Builder begin(Request request, String id, Instant now) {
        Duration max = roles.named(request.role).orElseThrow().sessionMax();
        Duration duration =
                request.duration.orElse(
                        max.compareTo(Role.SESSION_DEFAULT) < 0 ? max : Role.SESSION_DEFAULT);
        if (!duration.isPositive() || duration.compareTo(max) > 0) {
            throw new InvalidArgumentException(
                    "the session's duration is %d s; the role allows 1 to %d"
                            .formatted(duration.toSeconds(), max.toSeconds()));
        }
        // Tokens count in whole seconds. Rounding up keeps the session from being shorter.
        Instant start = now.plusNanos(999_999_999).truncatedTo(ChronoUnit.SECONDS);
        var claims =
                new JWTClaimsSet.Builder()
                        .jwtID(id)
                        .claim(ROLE, request.role)
                        .subject(request.name);
        return claims.issueTime(Date.from(start)).expirationTime(Date.from(start.plus(duration)));
    }

    private Session issue(JWTClaimsSet claims, Instant now) {
        String token = signer().sign(claims);
        if (token.length() > TOKEN_CHARS_MAX) {
            throw new InvalidArgumentException(
                    "the claims that the role matches need a session token of %d characters; the limit is %d"
                            .formatted(token.length(), TOKEN_CHARS_MAX));
        }
        return resolve(claims.getJWTID(), token, now);
    }

    /// Returns the secret of a session's access key id. A caller that knows the secret is not
    /// authenticated yet: [#resolve] must also check that the session is valid.
    public Optional<String> secret(String accessKeyId) {
        Session known = verified.getIfPresent(accessKeyId);
        return known != null
                ? Optional.of(known.credentials().secret())
                : keyOf(accessKeyId).map(key -> key.secret(accessKeyId));
    }

    private Optional<SessionKey> keyOf(String accessKeyId) {
        return roles.keys.stream().filter(key -> key.issued(accessKeyId)).findFirst();
    }

    /// Like [#resolve], and also checks the secret.
    public Session authenticate(SessionCredentials given, Instant now) {
        Session session = resolve(given.accessKeyId(), given.token(), now);
        if (!MessageDigest.isEqual(
                given.secret().getBytes(UTF_8), session.credentials().secret().getBytes(UTF_8))) {
            throw invalid();
        }
        return session;
    }

    /// Returns the session of a caller that has proved its secret.
    ///
    /// @throws TokenException if the session is invalid, revoked or expired
    public Session resolve(String accessKeyId, String token, Instant now) {
        Session session = verified.getIfPresent(accessKeyId);
        if (session == null || !session.credentials().token().equals(token)) {
            session = verify(accessKeyId, token);
            verified.put(accessKeyId, session);
        }
        if (!now.isBefore(session.expiry())) {
            throw new TokenException(
                    Reason.EXPIRED,
                    "the session expired at %s; the server's time is %s"
                            .formatted(session.expiry(), now));
        }
        if (session.start().isAfter(now.plus(CLOCK_SKEW_MAX))) {
            throw new TokenException(
                    Reason.INVALID,
                    "the session starts at %s, but the server's time is %s; check the servers' clocks"
                            .formatted(session.start(), now));
        }
        return session;
    }

    @SuppressWarnings("JavaUtilDate") // The type of Nimbus's claims.
    private Session verify(String accessKeyId, String token) {
        SessionKey key = keyOf(accessKeyId).orElseThrow(Sessions::invalid);
        JWTClaimsSet claims =
                key.verify(token)
                        .filter(signed -> accessKeyId.equals(signed.getJWTID()))
                        .orElseThrow(Sessions::invalid);
        return new Session(
                new SessionCredentials(accessKeyId, key.secret(accessKeyId), token),
                identity(key, accessKeyId, claims),
                claims.getIssueTime().toInstant(),
                claims.getExpirationTime().toInstant());
    }

    /// Returns the current identity of a session, expired or not, for a job that it started.
    ///
    /// @param claims from [Session#claims]; they have no signature, so they must never come from a
    ///   caller
    /// @throws TokenException if the session is revoked
    public Identity resume(String accessKeyId, String claims) {
        try {
            return identity(
                    keyOf(accessKeyId).orElseThrow(Sessions::invalid),
                    accessKeyId,
                    JWTClaimsSet.parse(claims));
        } catch (ParseException e) {
            throw invalid();
        }
    }

    private Identity identity(SessionKey key, String accessKeyId, JWTClaimsSet claims) {
        String name = (String) claims.getClaim(ROLE);
        Role role = roles.named(name).orElseThrow(() -> revoked(name));
        String callerKey = (String) claims.getClaim(KEY);
        Map<String, List<String>> caller =
                callerKey == null
                        ? new SessionClaims(key, accessKeyId).read(claims, role)
                        : Map.of();
        if (callerKey == null ? role.match(caller).isEmpty() : !trustsKey(role, callerKey)) {
            throw revoked(name);
        }
        // Sessions of 0.6.0 have no such claim, and jobs keep them.
        Object hash = claims.getClaim(SECRET);
        if (callerKey != null
                && hash != null
                && !hash.equals(secretHash(key, accessKeyId, callerKey))) {
            throw revoked(name);
        }
        return role.identity(
                claims.getSubject(), caller.getOrDefault("sub", List.of("")).getFirst());
    }

    private static TokenException revoked(String role) {
        return new TokenException(
                Reason.INVALID,
                "the session was revoked: the role '%s' was removed, or no longer trusts its caller"
                        .formatted(role));
    }

    private static TokenException invalid() {
        return new TokenException(Reason.INVALID, "the session token is missing or invalid");
    }
}
