package io.kvasir.router.access;

import io.kvasir.access.policy.ConditionKey;
import io.kvasir.archive.interchange.BulkLayout;
import io.kvasir.jobs.bulk.BulkJob;
import io.kvasir.jobs.bulk.BulkRights;
import io.kvasir.jobs.bulk.DeleteSelection;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.internal.v1.BulkOwner;
import io.kvasir.proto.internal.v1.BulkPutRequest;
import io.kvasir.proto.internal.v1.BulkState;
import io.kvasir.proto.v1.StartBulkDeleteRequest;
import io.kvasir.routing.Caller;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.Query;
import io.kvasir.routing.request.ReturnValues;
import io.kvasir.routing.request.Scan;
import io.kvasir.routing.request.Substitutions;
import io.kvasir.routing.request.WriteOptions;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// The authorization of bulk puts and deletes: of the calls in both APIs, and of the running jobs.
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

    public void requireStart(StartBulkDeleteRequest request) {
        TableName name = new TableName(request.getTable());
        guard.precheck(
                Permission.dynamoDb(
                        request.getDryRun() ? readAction(request) : "DeleteItem",
                        Resource.of(name)));
        Table table =
                guard.described(name)
                        .orElseThrow(() ->
                                new RequestFailedException(
                                        ErrorCode.TABLE_NOT_FOUND, "Table not found: " + name));
        requireDelete(request, table);
    }

    @Override
    public void requireTable(BulkState job, Table table) {
        if (job.hasPut()) {
            guard.check(on(PUT, table).optimistic(), Optional.of(table));
        } else {
            requireDelete(job.getDelete(), table);
        }
    }

    /// Each action is decided for the whole selection: one partition key, or all of them.
    private void requireDelete(StartBulkDeleteRequest request, Table table) {
        DataRequest<Page> keys = new DeleteSelection(request, table).keys(Optional.empty(), 0);
        UnaryOperator<Permission> selected =
                action ->
                        keys instanceof Query query
                                ? ITEMS.query(action, table, query)
                                : ITEMS.scan(action.onAllKeys(), (Scan) keys);
        if (!request.getDryRun()) {
            guard.grant(
                    selected.apply(on("DeleteItem", table))
                            .with(ConditionKey.SELECT, List.of())
                            .with(ConditionKey.RETURN_VALUES, ReturnValues.NONE.name()),
                    Optional.of(table));
        }
        if (request.getDryRun() || request.hasFilterExpression()) {
            guard.grant(selected.apply(on(readAction(request), table)), Optional.of(table));
        }
        guard.grantUnlessDenied(
                selected.apply(Permission.kvasir("BulkDeleteItems", Resource.of(table.name()))),
                Optional.of(table));
    }

    private static String readAction(StartBulkDeleteRequest request) {
        return request.hasKeyConditionExpression() ? "Query" : "Scan";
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
    /// bulk delete needs no Allow for that, but a Deny still applies.
    ///
    /// @param job empty if it does not exist
    public void requireOn(String action, String id, Optional<BulkJob> job) {
        Permission permission = Permission.dynamoDb(action, Resource.bulkOperation(id));
        if (job.filter(this::isOwnDelete).isPresent()) {
            guard.grantUnlessDenied(permission, Optional.empty());
        } else {
            guard.require(permission);
        }
    }

    public boolean mayDescribe(BulkJob job) {
        return isOwnDelete(job)
                || guard.allows(
                        Permission.dynamoDb(
                                "DescribeBulkOperation", Resource.bulkOperation(job.id())));
    }

    private boolean isOwnDelete(BulkJob job) {
        return job.state().hasDelete() && guard.isOwner(job.state().getOwner());
    }

    private static Permission on(String action, Table table) {
        return Permission.dynamoDb(action, Resource.of(table.name()));
    }
}
