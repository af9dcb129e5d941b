package io.kvasir.router.access;

import io.kvasir.archive.interchange.BulkLayout;
import io.kvasir.jobs.bulk.BulkJob;
import io.kvasir.jobs.bulk.BulkRights;
import io.kvasir.jobs.bulk.BulkSelection;
import io.kvasir.jobs.bulk.SelectingRequest;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.internal.v1.BulkOwner;
import io.kvasir.proto.internal.v1.BulkPutRequest;
import io.kvasir.proto.internal.v1.BulkState;
import io.kvasir.routing.Caller;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.Query;
import io.kvasir.routing.request.Scan;
import io.kvasir.routing.request.Substitutions;
import io.kvasir.routing.request.WriteOptions;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// The authorization of bulk operations: of the calls in both APIs, and of the running jobs.
/// Methods block.
public record BulkAccess(RequestGuard guard) implements BulkRights {
    private static final ItemPermissions ITEMS = new ItemPermissions();
    private static final String PUT = "BulkPutItems";

    /// Empty if the router neither authorizes nor audits.
    public static Optional<BulkAccess> of(Caller caller) {
        return caller.guard() instanceof RequestGuard guard
                ? Optional.of(new BulkAccess(guard))
                : Optional.empty();
    }

    public static BulkOwner owner(Caller caller) {
        return of(caller)
                .map(access -> access.guard.owner())
                .orElseGet(() -> BulkOwner.newBuilder().setAccessKeyId(caller.principal()).build());
    }

    /// Returns the current rights of a job's owner.
    ///
    /// @throws RequestFailedException if the owner's key or role is revoked
    public static BulkRights rights(Optional<AccessControl> control, BulkOwner owner) {
        if (control.flatMap(AccessControl::principals).isPresent()) {
            return new BulkAccess(control.orElseThrow().resume(owner));
        }
        if (!owner.getName().isEmpty()) {
            throw new RequestFailedException(
                    ErrorCode.UNAVAILABLE,
                    "a router without the setting users cannot run a user's bulk operation");
        }
        return BulkRights.ALL;
    }

    public void requireStart(BulkPutRequest request) {
        guard.require(Permission.dynamoDb("StartBulkOperation", Resource.BULK_OPERATIONS));
        guard.require(
                Permission.dynamoDb(PUT, Resource.of(new TableName(request.getTable())))
                        .optimistic());
        guard.require(
                Permission.s3(
                        "GetObject",
                        Resource.objects(request.getInputBucket(), request.getInputPrefix())));
        guard.require(
                Permission.s3(
                        "PutObject",
                        Resource.objects(
                                request.getOutputBucket(), BulkLayout.directory(request))));
    }

    public void requireStart(SelectingRequest request) {
        TableName name = new TableName(request.table());
        guard.precheck(request.dryRun() ? read(request) : write(request));
        Table table =
                guard.described(name)
                        .orElseThrow(() ->
                                new RequestFailedException(
                                        ErrorCode.TABLE_NOT_FOUND, "Table not found: " + name));
        requireSelected(request, table);
    }

    @Override
    public void requireTable(BulkState job, Table table) {
        if (job.hasPut()) {
            guard.check(on(PUT, table).optimistic(), Optional.of(table));
        } else if (job.hasRewind()) {
            new RewindAccess(guard).requireRunning(job.getRewind(), table);
        } else {
            requireSelected(SelectingRequest.of(job), table);
        }
    }

    /// Each action is decided for the whole selection: one partition key, or all of them.
    private void requireSelected(SelectingRequest request, Table table) {

        BulkSelection selection = new BulkSelection(request, table);
        UnaryOperator<Permission> onItems =
                action ->
                        ITEMS.write(
                                        action,
                                        table,
                                        List.of(selection.anyKey()),
                                        request.update().orElse(""),
                                        selection.ifStillSelected())
                                .getFirst();
        if (!request.dryRun()) {
            guard.grant(onItems.apply(write(request)), Optional.of(table));
        }
        if (request.dryRun() || request.filter().isPresent() || request.index().isPresent()) {
            DataRequest<Page> keys = selection.keys(Optional.empty(), 0);
            guard.grant(
                    keys instanceof Query query
                            ? ITEMS.query(read(request), table, query)
                            : ITEMS.scan(read(request), (Scan) keys),
                    Optional.of(table));
        }
        String bulk = request.update().isPresent() ? "BulkUpdateItems" : "BulkDeleteItems";
        guard.grantUnlessDenied(
                onItems.apply(Permission.kvasir(bulk, Resource.of(table.name()))),
                Optional.of(table));
    }

    private static Permission write(SelectingRequest request) {
        return Permission.dynamoDb(
                request.update().isPresent() ? "UpdateItem" : "DeleteItem",
                Resource.of(new TableName(request.table())));
    }

    private static Permission read(SelectingRequest request) {
        return Permission.dynamoDb(
                request.keyCondition().isPresent() ? "Query" : "Scan",
                Resource.of(new TableName(request.table())).index(request.index()));
    }

    /// Requires the permission of a bulk put, and that no policy denies `PutItem`. Policies written
    /// before bulk puts existed name only `PutItem`, and must still keep the caller from writing.
    @Override
    public void requirePut(Table table, Item item, WriteOptions options) {
        Permission put = ITEMS.write(on(PUT, table), table, List.of(item), "", options).getFirst();
        guard.check(put, Optional.of(table));
        guard.requireNotDenied(
                new Permission(
                        "dynamodb:PutItem",
                        put.resource(),
                        put.partitionKeys(),
                        put.reachesAllKeys(),
                        put.conditionKeys()),
                Optional.of(table));
    }

    @Override
    public boolean mayRead(Table table, Item key) {
        return guard.denial(
                        ITEMS.get(
                                on("GetItem", table), table, List.of(key), "", Substitutions.NONE),
                        Optional.of(table))
                .isEmpty();
    }

    @Override
    public void requireObject(String action, String archive, String key) {
        guard.recheck(Permission.s3(action, Resource.object(archive, key)));
    }

    @Override
    public boolean mayReadObject(String archive, String key) {
        return guard.allows(Permission.s3("GetObject", Resource.object(archive, key)));
    }

    /// Requires the permission to describe or cancel a bulk operation. The caller who started a
    /// bulk update or delete needs no Allow for that, but a Deny still applies.
    ///
    /// @param job empty if it does not exist
    public void requireOn(String action, String id, Optional<BulkJob> job) {
        Permission permission = Permission.dynamoDb(action, Resource.bulkOperation(id));
        if (job.filter(this::isOwnSelection).isPresent()) {
            guard.grantUnlessDenied(permission, Optional.empty());
        } else {
            guard.require(permission);
        }
    }

    public boolean mayDescribe(BulkJob job) {
        return isOwnSelection(job)
                || guard.allows(
                        Permission.dynamoDb(
                                "DescribeBulkOperation", Resource.bulkOperation(job.id())));
    }

    private boolean isOwnSelection(BulkJob job) {
        return !job.state().hasPut() && guard.isOwner(job.state().getOwner());
    }

    private static Permission on(String action, Table table) {
        return Permission.dynamoDb(action, Resource.of(table.name()));
    }
}
