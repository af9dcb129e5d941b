package io.kvasir.control.console;

import io.kvasir.access.oidc.CodeFlow;
import io.kvasir.access.oidc.IdentityTokens;
import io.kvasir.access.oidc.TokenException;
import io.kvasir.access.role.Role;
import io.kvasir.access.role.Session;
import io.kvasir.access.role.SessionCredentials;
import io.kvasir.access.role.Sessions;
import io.kvasir.model.Bytes;
import io.kvasir.runtime.http.Page;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The browser's side of a login through OpenID Connect. The login in progress and the session are
/// cookies, so every control plane accepts them. Rejections are thrown as [TokenException].
record SingleSignOn(CodeFlow flow, Sessions sessions, IdentityTokens tokens, SecureRandom random) {
    static final String START = "/console/sso";
    static final String LOGOUT = "/console/logout";

    private static final String LOGIN_COOKIE = "kvasir-login";
    private static final String SESSION_COOKIE = "kvasir-session";
    private static final int LOGIN_SECONDS_MAX = 600;
    private static final int SEED_BYTES = 32;
    private static final int NAME_CHARS_MAX = 64;

    /// A completed login, and the `sub` claim of its token.
    record Login(Session session, String subject) {}

    /// The URL that starts a login. It is on the host of the configured redirect URL, because the
    /// callback on that host needs the cookie that the start page sets.
    String startUrl() {
        return flow.redirectUrl().resolve(START).toString();
    }

    Page start() {
        byte[] bytes = new byte[SEED_BYTES];
        random.nextBytes(bytes);
        String seed = HexFormat.of().formatHex(bytes);
        return redirect(
                flow.start(seed), cookie(LOGIN_COOKIE, seed) + "; Max-Age=" + LOGIN_SECONDS_MAX);
    }

    /// Starts a session of the first role that trusts the token and is `preferred`, or else of the
    /// first that is `eligible`.
    Login finish(
            Page.Request request,
            Predicate<Session> preferred,
            Predicate<Session> eligible,
            Instant now) {
        var claims =
                flow.finish(read(request, LOGIN_COOKIE).orElse(""), request.query(), tokens, now);
        String subject = claims.getOrDefault("sub", List.of("")).getFirst();
        Login fallback = null;
        for (Role role : sessions.rolesOf(claims)) {
            var wanted =
                    new Sessions.Request(
                            role.name(), sessionName(claims), Optional.of(role.sessionMax()));
            Session session = sessions.forToken(wanted, claims, now, random);
            if (preferred.test(session)) {
                return new Login(session, subject);
            }
            if (fallback == null && eligible.test(session)) {
                fallback = new Login(session, subject);
            }
        }
        if (fallback != null) {
            return fallback;
        }
        throw new TokenException(
                TokenException.Reason.DENIED,
                "no role with the permission kvasir:ViewConsole trusts the subject '"
                        + subject
                        + "'");
    }

    private static String sessionName(Map<String, List<String>> claims) {
        return Stream.of("email", "preferred_username", "sub")
                .flatMap(claim -> claims.getOrDefault(claim, List.of()).stream())
                .map(name -> name.replaceAll("[^\\w+=,.@-]", "-"))
                .map(name -> name.substring(0, Math.min(name.length(), NAME_CHARS_MAX)))
                .filter(name -> name.length() > 1)
                .findFirst()
                .orElse("console");
    }

    boolean hasSession(Page.Request request) {
        return read(request, SESSION_COOKIE).isPresent();
    }

    /// Returns the content of the session cookie, unverified.
    Optional<SessionCredentials> credentials(Page.Request request) {
        return read(request, SESSION_COOKIE).flatMap(SessionCredentials::decode);
    }

    Session session(Page.Request request, Instant now) {
        return credentials(request)
                .map(credentials -> sessions.authenticate(credentials, now))
                .orElseThrow(() ->
                        new TokenException(
                                TokenException.Reason.INVALID, "the session cookie is invalid"));
    }

    Page enter(Session session) {
        return redirect("/console/", cookie(SESSION_COOKIE, session.credentials().encoded()));
    }

    /// Deletes the session cookie.
    Page leave() {
        return redirect("/console/", cookie(SESSION_COOKIE, "") + "; Max-Age=0");
    }

    private static Page redirect(String location, String cookie) {
        return new Page(
                303,
                "text/plain",
                Bytes.EMPTY,
                Map.of("Location", location, "Set-Cookie", cookie, "Cache-Control", "no-store"));
    }

    /// Formats a cookie. It has `SameSite=Lax`, because with `Strict` the browser would not send it
    /// when the issuer redirects back to the console.
    private String cookie(String name, String value) {
        return prefix(name)
                + value
                + "; Path=/; HttpOnly; SameSite=Lax"
                + (isHttps() ? "; Secure" : "");
    }

    private Optional<String> read(Page.Request request, String name) {
        String prefix = prefix(name);
        return Stream.of(request.header("cookie").split(";"))
                .map(String::strip)
                .filter(pair -> pair.startsWith(prefix))
                .map(pair -> pair.substring(prefix.length()))
                .findFirst();
    }

    /// The cookie's name and `=`. Over HTTPS the name starts with `__Host-`, so that browsers let
    /// no other host of the domain set the cookie.
    private String prefix(String name) {
        return (isHttps() ? "__Host-" : "") + name + "=";
    }

    private boolean isHttps() {
        return flow.redirectUrl().getScheme().equals("https");
    }
}
