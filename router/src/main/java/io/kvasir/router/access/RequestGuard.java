package io.kvasir.router.access;

import io.grpc.Deadline;
import io.kvasir.access.policy.AccessRequest;
import io.kvasir.access.policy.Account;
import io.kvasir.access.policy.ConditionKey;
import io.kvasir.access.policy.Decision;
import io.kvasir.access.policy.Identity;
import io.kvasir.access.policy.Policy;
import io.kvasir.access.role.Session;
import io.kvasir.access.user.User;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.FailureCause;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.expression.partiql.Statement;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.SystemTableNames;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableSettings;
import io.kvasir.proto.internal.v1.BulkOwner;
import io.kvasir.proto.v1.TokenCreator;
import io.kvasir.proto.v1.UserInPolicies;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.Guard;
import io.kvasir.routing.request.BatchWrite;
import io.kvasir.routing.request.BatchWriteReply;
import io.kvasir.streams.group.GroupName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/// The authorization of one request, which it reports to its [AuditTrail]. A denial is thrown as a
/// `RequestFailedException` with PERMISSION_DENIED. No decision reads an item.
public final class RequestGuard implements Guard {
    /// The result of a check that has passed at once.
    static final CompletableFuture<?> PASSED = CompletableFuture.completedFuture(true);

    private static final String REPLICATE = "kvasir:Replicate";
    private static final Set<String> STATEMENT_OPERATIONS =
            Set.of("ExecuteStatement", "BatchExecuteStatement", "ExecuteTransaction");

    private final AccessControl control;
    private final Origin origin;
    private final String accessKeyId;
    private final Optional<User> user;
    private final Optional<Session> session;
    private final String returnedCapacity;

    private final Account account;

    /// Present if this guard decides about a replica in another region.
    private final Optional<Remote> remote;

    private final AuditTrail trail;

    private volatile List<Permission> grantedSelects = List.of();

    /// @param local the guard of the same request in this region
    private record Remote(RequestGuard local, Supplier<Table> replica) {}

    /// @param user empty if the router has no users and allows everything
    RequestGuard(
            AccessControl control,
            Origin origin,
            String accessKeyId,
            Optional<User> user,
            Optional<Session> session,
            String returnedCapacity) {
        this.control = control;
        this.origin = origin;
        this.accessKeyId = accessKeyId;
        this.user = user;
        this.session = session;
        this.returnedCapacity = returnedCapacity;
        this.account = control.account;
        this.remote = Optional.empty();
        this.trail = new AuditTrail(control.audit, origin, userName(), accessKeyId);
    }

    private RequestGuard(
            RequestGuard local, Account account, Optional<Remote> remote, AuditTrail trail) {
        this.control = local.control;
        this.origin = local.origin;
        this.accessKeyId = local.accessKeyId;
        this.user = local.user;
        this.session = local.session;
        this.returnedCapacity = local.returnedCapacity;
        this.account = account;
        this.remote = remote;
        this.trail = trail;
    }

    /// Returns a guard that decides by the ARN, tags and policy of a table's replica in another
    /// region. This guard's [#end] audits its grants.
    ///
    /// @param replica called for each permission, and only if the router has users
    public RequestGuard inRegion(String region, Supplier<Table> replica) {
        return new RequestGuard(
                this,
                new Account(region, account.id()),
                Optional.of(new Remote(this, replica)),
                trail);
    }

    @Override
    public RequestGuard part() {
        return new RequestGuard(this, account, remote, trail.part());
    }

    /// @param parameters those of the request, without keys or values; read only if the request is
    ///   audited as administration
    public void auditParameters(Supplier<Map<String, ?>> parameters) {
        trail.parameters(parameters);
    }

    public Caller caller(Deadline deadline) {
        return new Caller(accessKeyId, origin.operation(), deadline, this);
    }

    /// Empty for a caller without credentials.
    public String accessKeyId() {
        return accessKeyId;
    }

    @Override
    public String address() {
        return origin.peer().address();
    }

    @Override
    public String userName() {
        return user.isPresent() ? user.get().name() : "";
    }

    /// Returns the caller as a job stores it. [AccessControl#resume] restores the caller from that.
    BulkOwner owner() {
        return BulkOwner.newBuilder()
                // The name includes the identity's claims, such as its subject. A session's name
                // would not identify the owner, because callers choose it.
                .setName(
                        user.map(known -> known.name() + known.identity().claims().values())
                                .orElse(""))
                .setAccessKeyId(accessKeyId)
                .setSessionClaims(session.map(Session::claims).orElse(""))
                .setApi(origin.api())
                .setAddress(origin.peer().address())
                .setSecure(origin.peer().isSecure())
                .setReturnedCapacity(returnedCapacity)
                .setUserAgent(origin.userAgent())
                .build();
    }

    /// Whether the caller has started a job. A user's ownership ends with the key, as the job does,
    /// because a later user may have the same name.
    boolean isOwner(BulkOwner of) {
        return of.getName().equals(owner().getName())
                && (!of.getSessionClaims().isEmpty()
                        || control.principals()
                                .map(known -> known.owner(of.getAccessKeyId()).isPresent())
                                .orElse(true));
    }

    /// Returns the caller as a join token records it. The control plane uses that to end the token
    /// when the caller could no longer create it.
    public TokenCreator tokenCreator() {
        var creator = TokenCreator.newBuilder().setUser(userName()).setAccessKeyId(accessKeyId);
        creator.getContextBuilder()
                .setAddress(origin.peer().address())
                .setSecure(origin.peer().isSecure())
                .setRegion(account.region())
                .setAccount(account.id());
        if (session.isPresent()) {
            creator.setSessionClaims(session.get().claims())
                    .setSessionExpiresMs(session.get().expiry().toEpochMilli());
        } else {
            control.principals()
                    .ifPresent(known ->
                            creator.setLocal(known.isLocal(accessKeyId))
                                    .setSecretHash(known.secretHash(accessKeyId)));
        }
        return creator.build();
    }

    /// Searches the resource policies of all tables and streams for users.
    public List<UserInPolicies> inResourcePolicies(Function<Policy, Set<String>> users) {
        return PolicyReferences.find(control, users);
    }

    /// The checks for requests that copy whole tables.
    public CopyAccess copies() {
        return new CopyAccess(this, control);
    }

    /// The checks for requests that change a replica in one region from another.
    public ReplicaAccess replicas() {
        return new ReplicaAccess(this, control);
    }

    AccessControl control() {
        return control;
    }

    /// Requires a permission that does not depend on items. Blocks if its table is not in the map.
    public void require(Permission permission) {
        Optional<Table> table = cached(permission);
        if (table.isEmpty() && user.isPresent()) {
            check(permission, table);
            table = permission.resource().table().flatMap(this::described);
        }
        grant(permission, table);
    }

    /// Requires a permission on a table that is being created, and so has no tags or policy.
    public void requireOnNewTable(Permission permission) {
        grant(permission, Optional.empty());
    }

    /// Requires that the caller would still have a permission under a new resource policy.
    public void requireUnder(Policy policy, Permission permission) {
        Resource.Resolved resource = permission.resource().resolve(cached(permission)).getFirst();
        if (denial(permission, resource, Optional.of(policy)).isPresent()) {
            throw denied(
                    permission,
                    "The new resource policy would prevent you from changing it. Set ConfirmRemoveSelfResourceAccess to apply it anyway.");
        }
    }

    /// Denies an item request that no keys or attributes could make permissible, before validation
    /// reveals the table's existence or schema. It grants nothing.
    public void precheck(Permission permission) {
        if (!isStanding(permission)) {
            check(permission.optimistic(), cached(permission));
        }
    }

    /// Checks a permission again during a long call, without auditing a second grant.
    public void recheck(Permission permission) {
        check(permission, cached(permission));
    }

    /// Decides without auditing.
    public boolean allows(Permission permission) {
        return denial(permission, cached(permission)).isEmpty();
    }

    /// Requires that the caller may move a consumer group's position, and thereby keep changes from
    /// its other members: as a writer of the table, or of the group's items in `kvasir.groups`.
    public void requireMemberOf(GroupName group) {
        Permission position =
                Permission.dynamoDb("PutItem", Resource.of(SystemTableNames.GROUPS))
                        .onKeys(List.of(group.key()));
        Optional<Table> groups = cached(position);
        Resource.Resolved resource = position.resource().resolve(groups).getFirst();
        if (allows(Permission.dynamoDb("PutItem", Resource.of(group.table())).onAllKeys())) {
            requireNotDenied(position, groups);
        } else {
            denial(position, resource, resource.policy().map(control::parsed))
                    .ifPresent(message -> {
                        throw denied(position, message);
                    });
        }
        trail.granted(position, account);
    }

    /// The keyspaces of the tables and global indexes whose keys the caller may see.
    public IntPredicate readableKeyspaces() {
        Map<Integer, Boolean> readable = new HashMap<>();
        for (Table table : control.tables.cached()) {
            Resource resource = Resource.of(table.name());
            boolean isReadable = allows(Permission.dynamoDb("Scan", resource).onAllData());
            readable.put(table.keyspace().value(), isReadable);
            table.indexes().stream()
                    .filter(Index::isGlobal)
                    .forEach(index ->
                            readable.put(
                                    index.keyspace().value(),
                                    isReadable
                                            && allows(
                                                    Permission.dynamoDb(
                                                                    "Scan",
                                                                    resource.index(
                                                                            Optional.of(
                                                                                    index.name())))
                                                            .onAllData())));
        }
        // A partition boundary can be a key of a deleted table, whose name is unknown. Only a
        // caller who may scan every table sees those.
        boolean ofDeleted =
                !readable.containsValue(false)
                        && allows(Permission.dynamoDb("Scan", Resource.TABLES).onAllData());
        return keyspace -> readable.getOrDefault(keyspace, ofDeleted);
    }

    /// Returns the denial of an operation that has no access rule.
    public RequestFailedException withoutRule() {
        return denied(
                Permission.kvasir(origin.operation(), Resource.ACCOUNT),
                origin.operation() + " has no access rule");
    }

    @Override
    public void end(String outcome) {
        trail.end(outcome);
    }

    /// Audits the outcome of each write of a batch.
    void end(BatchWrite batch, BatchWriteReply reply) {
        trail.end(batch, reply);
    }

    @Override
    public Table authorize(Statement statement, TableName name, Supplier<Table> lookup) {
        Permission permission = ItemPermissions.ofStatement(statement, name);
        trail.attempted(permission, account);
        precheck(permission);
        Table table = lookup.get();
        // The data plane authorizes the other statements, which each become one write.
        if (statement instanceof Statement.Select select) {
            Permission exact = permission;
            if (!grantsAtOnce(permission)) {
                exact = ItemPermissions.select(permission, table, select);
                grant(enclosed(exact), Optional.of(table));
            }
            addSelect(exact);
        }
        return table;
    }

    private synchronized void addSelect(Permission granted) {
        List<Permission> all = new ArrayList<>(grantedSelects);
        all.add(granted);
        grantedSelects = all;
    }

    /// Whether the request succeeds even if some of its item requests fail.
    boolean hasSeparateOutcomes() {
        return origin.operation().equals("RestoreItems");
    }

    boolean isStatement() {
        return STATEMENT_OPERATIONS.contains(origin.operation());
    }

    /// Requires a permission on items, without blocking.
    ///
    /// @param exact adds the condition keys, which depend on the table's schema
    CompletableFuture<?> requireOnItems(
            Permission permission,
            Caller caller,
            BiFunction<Permission, Table, List<Permission>> exact) {
        if (grantsAtOnce(permission)) {
            return PASSED;
        }
        return serving(permission, caller)
                .thenAccept(table -> {
                    List<Permission> all;
                    try {
                        all = exact.apply(enclosed(permission), table);
                    } catch (InvalidArgumentException e) {
                        precheck(permission);
                        throw e;
                    }
                    all.subList(1, all.size()).forEach(each -> check(each, Optional.of(table)));
                    grant(all.getFirst(), Optional.of(table));
                });
    }

    /// Requires that a read stays within the partition keys of a SELECT that was granted.
    CompletableFuture<?> requireSelected(
            Permission permission, Caller caller, BiFunction<Permission, Table, Permission> exact) {
        if (isStanding(permission)) {
            return PASSED;
        }
        return serving(permission, caller)
                .thenAccept(table -> {
                    Permission read = exact.apply(permission, table);
                    if (user.isPresent()
                            && grantedSelects.stream().noneMatch(select -> covers(select, read))) {
                        throw denied(
                                read,
                                "The statement reads partition keys for which it was not authorized");
                    }
                });
    }

    /// Whether a read stays within a granted SELECT. A permission without partition keys stands for
    /// a scan: such a SELECT covers every read of its resource, and such a read needs such a
    /// SELECT.
    private static boolean covers(Permission select, Permission read) {
        return select.resource().equals(read.resource())
                && (select.partitionKeys().isEmpty()
                        || (!read.partitionKeys().isEmpty()
                                && select.partitionKeys().containsAll(read.partitionKeys())));
    }

    /// Grants a standing permission, unless the audit log needs the request's keys.
    private boolean grantsAtOnce(Permission permission) {
        boolean grants = !control.audit.records(permission.auditKind()) && isStanding(permission);
        if (grants) {
            trail.granted(permission, account);
        }
        return grants;
    }

    /// Whether an action on the items of an active table is allowed whatever the request contains,
    /// so that its condition keys need not be derived.
    private boolean isStanding(Permission permission) {
        Resource resource = permission.resource();
        if (!permission.isOnItems() || remote.isPresent() || resource.table().isEmpty()) {
            return false;
        }
        Optional<Table> table = control.tables.cached(resource.table().get());
        if (table.isEmpty() || table.get().state() != Table.State.ACTIVE) {
            return false;
        }
        if (user.isEmpty()) {
            return true;
        }
        Identity identity = user.get().identity();
        TableSettings settings = table.get().settings();
        var subject = new StandingGrants.Subject(accessKeyId, permission.action(), resource);
        StandingGrants.Basis basis = control.basis(identity, settings, account);
        if (control.standing.contains(subject, basis)) {
            return true;
        }
        // What access to a system table implies depends on the request's keys.
        boolean isStanding =
                Decision.isConstant(
                                identity,
                                permission.action(),
                                settings.resourcePolicy().map(control::parsed))
                        && !SystemTableNames.contains(table.get().name().value())
                        && denial(permission, table).isEmpty()
                        && basis.isSame(control.basis(identity, settings, account));
        if (isStanding) {
            control.standing.add(subject, basis);
        }
        return isStanding;
    }

    private Permission enclosed(Permission permission) {
        return switch (origin.operation()) {
            case "TransactGet", "TransactWrite" ->
                    permission.with(ConditionKey.ENCLOSING_OPERATION, origin.operation() + "Items");
            case "TransactGetItems", "TransactWriteItems", "ExecuteTransaction" ->
                    permission.with(ConditionKey.ENCLOSING_OPERATION, origin.operation());
            default -> permission;
        };
    }

    private CompletableFuture<Table> serving(Permission permission, Caller caller) {
        if (cached(permission).filter(table -> table.state() == Table.State.ACTIVE).isEmpty()) {
            precheck(permission);
        }
        return control.tables.serving(permission.resource().table().orElseThrow(), caller);
    }

    private Optional<Table> cached(Permission permission) {
        if (remote.isPresent()) {
            return user.map(_ -> remote.get().replica.get());
        }
        return permission.resource().table().flatMap(control.tables::cached);
    }

    /// The caller of the look-ups that a decision needs.
    Caller lookup() {
        return caller(Deadline.after(control.timeout.toNanos(), TimeUnit.NANOSECONDS));
    }

    Optional<Table> described(TableName name) {
        try {
            return Optional.of(DataPlane.await(control.tables.describe(name, lookup())));
        } catch (RequestFailedException e) {
            if (e.code() == ErrorCode.TABLE_NOT_FOUND) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /// Requires that no Deny applies. It needs no Allow.
    void requireNotDenied(Permission permission, Optional<Table> table) {
        Resource.Resolved resource = permission.resource().resolve(table).getFirst();
        Optional<Decision> denial =
                decide(permission, resource, resource.policy().map(control::parsed))
                        .filter(Decision::isExplicitlyDenied);
        if (denial.isPresent()) {
            throw denied(permission, denial.get().message());
        }
    }

    /// Like [#requireNotDenied], for the table's ARN in a given region.
    void requireNotDeniedIn(String region, Permission permission, Optional<Table> replica) {
        new RequestGuard(this, new Account(region, account.id()), remote, trail)
                .requireNotDenied(permission, replica);
    }

    void grantUnlessDenied(Permission permission, Optional<Table> table) {
        requireNotDenied(permission, table);
        trail.granted(permission, account);
    }

    void grant(Permission permission, Optional<Table> table) {
        check(permission, table);
        trail.granted(permission, account);
    }

    void check(Permission permission, Optional<Table> table) {
        Optional<String> denial = denial(permission, table);
        if (denial.isPresent()) {
            // If this region denies the request too, report that denial. The other region's names
            // the replica's ARN, which would reveal the table to a user without access.
            throw denied(
                    permission,
                    remote.map(Remote::local)
                            .flatMap(local -> local.denial(permission, local.cached(permission)))
                            .orElse(denial.get()));
        }
    }

    Optional<String> denial(Permission permission, Optional<Table> table) {
        for (Resource.Resolved resource : permission.resource().resolve(table)) {
            Optional<Policy> policy =
                    resource.policy()
                            .filter(_ -> !isReplication(permission, resource))
                            .map(control::parsed);
            Optional<String> denial = denial(permission, resource, policy);
            if (denial.isPresent()) {
                return denial;
            }
        }
        return user.isEmpty() ? Optional.empty() : impliedDenial(permission);
    }

    /// Whether another region pulls a table's writes, as its user's own policies allow. The table's
    /// policy has no say in that, because the regions would diverge.
    private boolean isReplication(Permission permission, Resource.Resolved table) {
        return permission.action().equals(REPLICATE)
                && denial(permission, table, Optional.empty()).isEmpty()
                && mayBeRegion(table);
    }

    /// Routers do not know which users other regions call as. So a table's policy binds only an
    /// ordinary reader: one that has the action through a wildcard, and cannot delete the policy.
    private boolean mayBeRegion(Resource.Resolved table) {
        Permission scan = Permission.dynamoDb("Scan", table.resource());
        Permission delete = Permission.dynamoDb("DeleteResourcePolicy", table.resource());
        return user.stream()
                        .flatMap(each -> each.identity().policies().stream())
                        .anyMatch(each -> each.allowsByName(REPLICATE))
                || denial(scan, table, Optional.empty()).isPresent()
                || denial(delete, table, table.policy().map(control::parsed)).isEmpty();
    }

    private Optional<String> impliedDenial(Permission permission) {
        for (ImpliedPermission implied :
                ImpliedPermission.of(
                        permission, () -> control.tables.cached().stream().map(Table::name))) {
            Permission other = implied.permission();
            for (Resource.Resolved resource : other.resource().resolve(cached(other))) {
                Optional<Policy> policy =
                        resource.policy()
                                .filter(_ ->
                                        implied.need() != ImpliedPermission.Need.NOT_DENIED_TO_USER
                                                || (permission.action().equals(REPLICATE)
                                                        && !mayBeRegion(resource)))
                                .map(control::parsed);
                if (decide(other, resource, policy).filter(implied::isViolatedBy).isPresent()) {
                    return denial(other, resource, policy);
                }
            }
        }
        return Optional.empty();
    }

    private Optional<String> denial(
            Permission permission, Resource.Resolved resource, Optional<Policy> policy) {
        // The message gets the ARN that the request named. The resolved ARN may have a stream's
        // label, which would reveal that the stream exists.
        return decide(permission, resource, policy)
                .filter(decision -> !decision.isAllowed())
                .map(decision ->
                        decision.message()
                                .replace(
                                        resource.resource().arn(account),
                                        permission.resource().arn(account)));
    }

    /// Empty if the router has no users.
    private Optional<Decision> decide(
            Permission permission, Resource.Resolved resource, Optional<Policy> policy) {
        return user.map(caller -> caller.decide(request(permission, resource), policy));
    }

    private AccessRequest request(Permission permission, Resource.Resolved resource) {
        String arn = resource.resource().arn(account);
        AccessRequest.Builder request =
                origin.describe(control.request(account, permission.action(), arn))
                        .resourceTags(resource.tags())
                        .with(ConditionKey.RETURN_CONSUMED_CAPACITY, returnedCapacity);
        permission.conditionKeys().accept(request);
        return request.build();
    }

    private RequestFailedException denied(Permission permission, String message) {
        trail.denied(permission, account);
        boolean isAnonymous =
                session.isEmpty()
                        && user.filter(each -> each.identity().name().equals(Identity.ANONYMOUS))
                                .isPresent();
        return RequestFailure.of(ErrorCode.PERMISSION_DENIED, message)
                .withCause(isAnonymous ? FailureCause.NO_CREDENTIALS : FailureCause.NONE)
                .toException();
    }
}
