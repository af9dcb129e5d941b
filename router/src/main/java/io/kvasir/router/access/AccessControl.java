package io.kvasir.router.access;

import io.kvasir.access.audit.AuditEvent;
import io.kvasir.access.audit.AuditLevel;
import io.kvasir.access.audit.AuditLog;
import io.kvasir.access.oidc.TokenException;
import io.kvasir.access.policy.AccessRequest;
import io.kvasir.access.policy.Account;
import io.kvasir.access.policy.Identity;
import io.kvasir.access.policy.Policy;
import io.kvasir.access.role.Session;
import io.kvasir.access.role.SessionCredentials;
import io.kvasir.access.role.Sessions;
import io.kvasir.access.user.AccessKey;
import io.kvasir.access.user.User;
import io.kvasir.access.user.Users;
import io.kvasir.jobs.backup.Backups;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.table.ResourcePolicy;
import io.kvasir.model.table.TableSettings;
import io.kvasir.proto.internal.v1.BulkOwner;
import io.kvasir.router.http.RemoteEnd;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.TableAdmin;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A router's users, policies and audit log. It gives each request a [RequestGuard].
public final class AccessControl {
    /// The failure of a request whose session has expired, in DynamoDB's words.
    public static final RequestFailure SESSION_EXPIRED =
            RequestFailure.of(
                    ErrorCode.UNAUTHENTICATED,
                    "The security token included in the request is expired");

    /// A full cache is cleared. All policies of a cluster together are half this size at most.
    private static final int CACHED_POLICY_CHARS_MAX = 8 << 20;

    /// Stands in for a stored policy that this release cannot parse, which may contain a Deny.
    private static final Policy DENY_ALL =
            Policy.parseResource(
                    """
                    {"Version": "2012-10-17",
                     "Statement": [{"Effect": "Deny", "Principal": "*", "Action": "*", "Resource": "*"}]}
                    """);

    private static final Logger LOG = LoggerFactory.getLogger(AccessControl.class);

    final Account account;
    final TableAdmin tables;
    final AuditLog audit;
    final InstantSource clock;
    final Duration timeout;
    final Optional<Backups> backups;
    final StandingGrants standing = new StandingGrants();
    private final Optional<Principals> principals;
    private final Map<String, Policy> policies = new ConcurrentHashMap<>();
    private final AtomicLong policyChars = new AtomicLong();
    private volatile Function<String, Optional<User>> regions = _ -> Optional.empty();
    private volatile OtherRegions otherRegions = OtherRegions.NONE;
    private volatile Account clusterAccount;

    /// @param principals empty to allow every request and only audit it
    /// @param timeout the time limit for looking up a table that is not in the map
    /// @param backups finds the tables that backups belong to; empty without archives
    public AccessControl(
            Optional<Principals> principals,
            Account account,
            TableAdmin tables,
            AuditLog audit,
            InstantSource clock,
            Duration timeout,
            Optional<Backups> backups) {
        this.backups = backups;
        this.principals = principals;
        this.account = account;
        this.clusterAccount = account;
        this.tables = tables;
        this.audit = audit;
        this.clock = clock;
        this.timeout = timeout;
    }

    public void setAuditLevel(AuditLevel level) {
        audit.setLevel(level);
    }

    /// @param linked returns the linked region whose credentials an authorization header has
    void admitRegions(Function<String, Optional<User>> linked) {
        regions = linked;
    }

    public void setOtherRegions(OtherRegions others) {
        otherRegions = others;
    }

    OtherRegions otherRegions() {
        return otherRegions;
    }

    /// Sets the region and account that the cluster holds, which this router presents only after
    /// its next restart.
    public void setClusterAccount(Account held) {
        clusterAccount = held;
    }

    Account clusterAccount() {
        return clusterAccount;
    }

    /// Begins the description of a request, with all names that its resource has.
    ///
    /// Until this router has restarted with the cluster's region and account, as after a rebuild,
    /// it has both names. In a stretched cluster, the ARNs of all regions name the same table.
    AccessRequest.Builder request(Account addressed, String action, String arn) {
        Account held = clusterAccount;
        Collection<String> stretched = otherRegions.stretched().get();
        return AccessRequest.builder(addressed, action, arn, clock.instant())
                .renamedTo(
                        addressed.equals(account)
                                ? held
                                : new Account(addressed.region(), held.id()))
                .servedIn(stretched.contains(addressed.region()) ? stretched : List.of());
    }

    /// Returns the current inputs of [#request] and of a decision about a table.
    StandingGrants.Basis basis(Identity identity, TableSettings table, Account addressed) {
        return new StandingGrants.Basis(
                identity, table, addressed, clusterAccount, otherRegions.stretched().get());
    }

    public Optional<Principals> principals() {
        return principals;
    }

    /// Wraps a data plane, including any cache, so that it authorizes every request.
    public static DataPlane guard(DataPlane data) {
        return new AuthorizedDataPlane(data, new ItemPermissions());
    }

    /// Begins a request whose access key is verified.
    ///
    /// @param returnedCapacity the request's `ReturnConsumedCapacity`
    /// @throws RequestFailedException UNAUTHENTICATED if the key was just revoked
    public RequestGuard begin(Origin origin, String accessKeyId, String returnedCapacity) {
        Optional<User> user =
                principals.isPresent() ? principals.get().owner(accessKeyId) : Optional.empty();
        if (principals.isPresent() && user.isEmpty()) {
            throw invalidKey(origin, accessKeyId);
        }
        return new RequestGuard(
                this, origin, accessKeyId, user, Optional.empty(), returnedCapacity);
    }

    /// Begins a request whose access key is verified, and may be that of a session.
    ///
    /// @param sessionToken empty if the request has none
    /// @throws RequestFailedException UNAUTHENTICATED
    public RequestGuard begin(
            Origin origin, String accessKeyId, String sessionToken, String returnedCapacity) {
        return principals.isPresent() && SessionCredentials.isKeyId(accessKeyId)
                ? beginSession(
                        origin,
                        accessKeyId,
                        sessions -> sessions.resolve(accessKeyId, sessionToken, clock.instant()),
                        returnedCapacity)
                : begin(origin, accessKeyId, returnedCapacity);
    }

    /// Begins a request of a caller that is not among the users.
    RequestGuard begin(Origin origin, String accessKeyId, User caller) {
        return new RequestGuard(
                this, origin, accessKeyId, Optional.of(caller), Optional.empty(), "TOTAL");
    }

    private RequestGuard beginSession(
            Origin origin,
            String accessKeyId,
            Function<Sessions, Session> verify,
            String returnedCapacity) {
        Session session;
        try {
            session = verify.apply(principals.orElseThrow().users().sessions());
        } catch (TokenException e) {
            auditRejection(origin, accessKeyId, e.code().name());
            throw e.reason() == TokenException.Reason.EXPIRED
                    ? SESSION_EXPIRED.toException()
                    : new RequestFailedException(e.code(), e.getMessage());
        }
        User user = new User(session.identity(), List.of());
        return new RequestGuard(
                this,
                origin,
                accessKeyId,
                Optional.of(user),
                Optional.of(session),
                returnedCapacity);
    }

    /// Begins a step of a job, under the current policies of the caller who started it.
    ///
    /// @throws RequestFailedException if the caller's key or role is revoked
    RequestGuard resume(BulkOwner owner) {
        return resume(owner, origin(owner, "BulkOperation"));
    }

    static Origin origin(BulkOwner owner, String operation) {
        return new Origin(
                owner.getApi(),
                operation,
                new RemoteEnd(owner.getAddress(), owner.getSecure()),
                owner.getUserAgent());
    }

    RequestGuard resume(BulkOwner owner, Origin origin) {
        String key = owner.getAccessKeyId();
        if (owner.getSessionClaims().isEmpty()) {
            return begin(origin, key, owner.getReturnedCapacity());
        }
        try {
            User user =
                    new User(
                            principals
                                    .orElseThrow()
                                    .users()
                                    .sessions()
                                    .resume(key, owner.getSessionClaims()),
                            List.of());
            return new RequestGuard(
                    this,
                    origin,
                    key,
                    Optional.of(user),
                    Optional.empty(),
                    owner.getReturnedCapacity());
        } catch (TokenException e) {
            throw new RequestFailedException(e.code(), e.getMessage());
        }
    }

    /// Returns the authenticator of a gRPC call, which begins each of its requests. They always
    /// return their consumed capacity. It throws a `RequestFailedException` with UNAUTHENTICATED.
    ///
    /// @param authorization the header; null for the user `anonymous`
    public Function<Origin, RequestGuard> authenticator(@Nullable String authorization) {
        return authorization == null || principals.isEmpty()
                ? origin -> begin(origin, "", "TOTAL")
                : new CallCredentials(principals.get(), authorization)::authenticate;
    }

    /// The header of a call, which is decoded once but checked against the current users for each
    /// request.
    private final class CallCredentials {
        private final Principals known;
        private final String header;
        private final Optional<SessionCredentials> session;
        private final Optional<AccessKey> key;

        CallCredentials(Principals known, String header) {
            this.known = known;
            this.header = header;
            this.session = SessionCredentials.ofHeader(header);
            this.key = AccessKey.ofHeader(header);
        }

        RequestGuard authenticate(Origin origin) {
            if (!origin.peer().isSecure()) {
                auditRejection(origin, header, ErrorCode.UNAUTHENTICATED.name());
                throw new RequestFailedException(
                        ErrorCode.UNAUTHENTICATED,
                        "credentials are accepted only over TLS; enable TLS in the client and client-tls on the router");
            }
            if (session.isPresent()) {
                return beginSession(
                        origin,
                        session.get().accessKeyId(),
                        sessions -> sessions.authenticate(session.get(), clock.instant()),
                        "TOTAL");
            }
            if (key.isPresent() && known.isValid(key.get())) {
                return begin(origin, key.get().id(), "TOTAL");
            }
            return regions.apply(header)
                    .map(region -> begin(origin, region.name(), region))
                    .orElseThrow(() -> invalidKey(origin, header));
        }
    }

    /// Audits a failed authentication.
    ///
    /// @param credential the access key id, or the Basic authorization header, that the caller sent
    public void auditRejection(Origin origin, String credential, String outcome) {
        Users.Claim claim =
                principals.map(known -> known.claim(credential)).orElse(Users.Claim.NONE);
        audit.record(
                new AuditEvent(
                        AuditEvent.Kind.DENIAL,
                        claim.user(),
                        claim.keyId(),
                        origin.peer().address(),
                        origin.api(),
                        origin.operation(),
                        "",
                        outcome,
                        List.of()));
    }

    private RequestFailedException invalidKey(Origin origin, String credential) {
        auditRejection(origin, credential, ErrorCode.UNAUTHENTICATED.name());
        return new RequestFailedException(
                ErrorCode.UNAUTHENTICATED, "the access key id or its secret is invalid");
    }

    Policy parsed(ResourcePolicy stored) {
        @Nullable Policy policy = policies.get(stored.document());
        if (policy == null) {
            try {
                policy = Policy.parseResource(stored.document());
            } catch (InvalidArgumentException e) {
                LOG.warn("A stored policy is invalid and denies all requests: {}", e.getMessage());
                policy = DENY_ALL;
            }
            if (policyChars.addAndGet(stored.document().length()) > CACHED_POLICY_CHARS_MAX) {
                policies.clear();
                policyChars.set(0);
            }
            policies.put(stored.document(), policy);
        }
        return policy;
    }
}
