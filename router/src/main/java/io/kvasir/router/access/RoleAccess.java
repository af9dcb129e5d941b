package io.kvasir.router.access;

import io.kvasir.access.audit.AuditEvent;
import io.kvasir.access.oidc.IdentityTokens;
import io.kvasir.access.oidc.TokenException;
import io.kvasir.access.policy.Account;
import io.kvasir.access.policy.Actions;
import io.kvasir.access.policy.Decision;
import io.kvasir.access.policy.Identity;
import io.kvasir.access.role.Session;
import io.kvasir.access.role.SessionCredentials;
import io.kvasir.access.role.Sessions;
import io.kvasir.access.user.Users;
import io.kvasir.model.error.InvalidArgumentException;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/// The authorization and audit of requests for sessions, on both APIs. Rejections are thrown as
/// [TokenException], and invalid parameters as [InvalidArgumentException].
public final class RoleAccess {
    /// The limit of concurrent token verifications. Each may wait for an issuer's keys, and anyone
    /// can start one without credentials.
    private static final int VERIFICATIONS_MAX = 256;

    private static final Duration REFRESH_CHECK_INTERVAL = Duration.ofSeconds(1);

    private final Optional<AccessControl> audited;
    private final Optional<AccessControl> access;
    private final IdentityTokens tokens = new IdentityTokens();
    private final SecureRandom random = new SecureRandom();
    private final Semaphore verifications = new Semaphore(VERIFICATIONS_MAX);

    /// A new session, and the claims of the identity token that started it.
    public record WebSession(Session session, Map<String, List<String>> claims) {}

    public RoleAccess(Optional<AccessControl> access) {
        this.audited = access;
        this.access = access.filter(control -> control.principals().isPresent());
    }

    private AccessControl control() {
        return access.orElseThrow(
                () -> denied("the router has no roles, because it lacks the setting users"));
    }

    public boolean hasUsers() {
        return access.isPresent();
    }

    public Account account() {
        return control().account;
    }

    private Principals principals() {
        return control().principals().orElseThrow();
    }

    /// Returns the name of a role that is given by its name or ARN.
    public String roleName(String role) {
        String prefix = account().roleArn("");
        if (role.isEmpty() || (role.contains(":") && !role.startsWith(prefix))) {
            throw new InvalidArgumentException(
                    "the role '" + role + "' must be an ARN such as " + prefix + "NAME");
        }
        return role.startsWith(prefix) ? role.substring(prefix.length()) : role;
    }

    /// Refreshes the issuers' keys until the thread is interrupted.
    public void refreshKeys() {
        try {
            while (access.isPresent()) {
                Thread.sleep(REFRESH_CHECK_INTERVAL);
                tokens.refresh(principals().users().roles().issuers(), control().clock.instant());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// May block while it fetches an issuer's keys.
    public WebSession assumeWithToken(Origin origin, Sessions.Request request, String token) {
        Users users = principals().users();
        Map<String, List<String>> claims = audited(origin, request, "", () -> verify(token, users));
        String subject = claims.getOrDefault("sub", List.of("")).getFirst();
        Instant now = control().clock.instant();
        Session session =
                audited(
                        origin,
                        request,
                        subject,
                        () -> users.sessions().forToken(request, claims, now, random));
        auditGrant(origin, request, subject, session);
        return new WebSession(session, claims);
    }

    private Map<String, List<String>> verify(String token, Users users) {
        if (!verifications.tryAcquire()) {
            throw new TokenException(
                    TokenException.Reason.ISSUER_UNAVAILABLE,
                    VERIFICATIONS_MAX + " tokens are being verified, which is the limit; retry");
        }
        try {
            return tokens.verify(token, users.roles().issuers(), control().clock.instant());
        } finally {
            verifications.release();
        }
    }

    /// @param accessKeyId the key that signed the request
    public Session assumeWithKey(
            Origin origin, Sessions.Request request, Identity caller, String accessKeyId) {
        Instant now = control().clock.instant();
        var assume =
                control()
                        .request(account(), Actions.ASSUME_ROLE, account().roleArn(request.role()));
        Decision decision = Decision.of(caller, origin.describe(assume).build(), Optional.empty());
        Session session =
                audited(
                        origin,
                        request,
                        caller.name(),
                        () -> {
                            if (decision.isExplicitlyDenied()) {
                                throw denied(decision.message());
                            }
                            return principals()
                                    .users()
                                    .sessions()
                                    .forKey(request, accessKeyId, now, random);
                        });
        auditGrant(origin, request, caller.name(), session);
        return session;
    }

    /// Returns the caller whose key signed a request.
    public Identity caller(Origin origin, String accessKeyId, String sessionToken) {
        try {
            return SessionCredentials.isKeyId(accessKeyId)
                    ? principals()
                            .users()
                            .sessions()
                            .resolve(accessKeyId, sessionToken, control().clock.instant())
                            .identity()
                    : principals()
                            .owner(accessKeyId)
                            .orElseThrow(() -> denied("the access key was removed"))
                            .identity();
        } catch (TokenException e) {
            auditRejection(origin, accessKeyId, e.code().name());
            throw e;
        }
    }

    public void auditRejection(Origin origin, String accessKeyId, String outcome) {
        audited.ifPresent(control -> control.auditRejection(origin, accessKeyId, outcome));
    }

    /// Runs a step of a request for a session, if the connection can keep its secrets.
    private <T> T audited(
            Origin origin, Sessions.Request request, String caller, Supplier<T> step) {
        try {
            String address = origin.peer().address();
            if (!origin.peer().isSecure()
                    && (address.isEmpty() || !InetAddress.ofLiteral(address).isLoopbackAddress())) {
                throw denied(
                        "sessions start only over TLS or on loopback; set client-tls on the router");
            }
            return step.get();
        } catch (TokenException e) {
            audit(AuditEvent.Kind.DENIAL, origin, request, caller, "", e.code().name());
            throw e;
        }
    }

    private void auditGrant(
            Origin origin, Sessions.Request request, String caller, Session session) {
        String accessKeyId = session.credentials().accessKeyId();
        audit(AuditEvent.Kind.ADMINISTRATION, origin, request, caller, accessKeyId, "done");
    }

    private void audit(
            AuditEvent.Kind kind,
            Origin origin,
            Sessions.Request request,
            String caller,
            String accessKeyId,
            String outcome) {
        control()
                .audit
                .record(
                        new AuditEvent(
                                kind,
                                caller,
                                accessKeyId,
                                origin.peer().address(),
                                origin.api(),
                                "sts:" + origin.operation(),
                                account().roleArn(request.role()),
                                outcome,
                                List.of(),
                                Map.of("RoleSessionName", request.name())));
    }

    private static TokenException denied(String message) {
        return new TokenException(TokenException.Reason.DENIED, message);
    }
}
