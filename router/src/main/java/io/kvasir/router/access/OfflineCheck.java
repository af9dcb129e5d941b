package io.kvasir.router.access;

import io.kvasir.access.policy.AccessRequest;
import io.kvasir.access.policy.Account;
import io.kvasir.access.policy.Actions;
import io.kvasir.access.policy.ConditionKey;
import io.kvasir.access.policy.Decision;
import io.kvasir.access.policy.Policy;
import io.kvasir.access.user.User;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.table.TableName;
import io.kvasir.router.access.ImpliedPermission.Need;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// A router's decision about one action, made without a cluster from the same permissions that a
/// request would need. The request is the plainest one, and arrives over TLS.
///
/// @param resourcePolicy the policy of the table or stream that the action is on
/// @param keys the request's partition keys; empty for any key
/// @param given sets further condition keys
public record OfflineCheck(
        User user,
        Account account,
        Instant now,
        Optional<Policy> resourcePolicy,
        List<String> keys,
        Consumer<AccessRequest.Builder> given) {
    /// Returns the decision that denies the request, or else the one that allows it.
    ///
    /// @param action with its service, in its exact spelling
    /// @param arn `*` for none
    /// @throws InvalidArgumentException if no request is authorized by this action
    public Decision decide(String action, String arn) {
        String name = action.substring(action.indexOf(':') + 1);
        if (Actions.isOfSeveralRequests(action)) {
            throw new InvalidArgumentException(
                    name
                            + " needs the action of each item or statement, such as PutItem or PartiQLSelect; name one of those");
        }
        Resource named = Actions.isOnCluster(action) ? Resource.ACCOUNT : parse(arn);
        Permission permission =
                ItemPermissions.plain(Permission.of(action, resource(name, named)), keys);
        Decision decision = decide(permission, resourcePolicy);
        if (!decision.isAllowed()) {
            return decision;
        }
        return Stream.concat(
                        ImpliedPermission.of(permission, Stream::empty).stream(),
                        notDenied(name, new Resource(named.table(), ""), keys)
                                .map(each -> new ImpliedPermission(each, Need.NOT_DENIED)))
                .flatMap(implied -> violation(implied, named).stream())
                .findFirst()
                .orElse(decision);
    }

    private Optional<Decision> violation(ImpliedPermission implied, Resource named) {
        boolean hasPolicy =
                implied.need() != Need.NOT_DENIED_TO_USER
                        && implied.permission().resource().table().equals(named.table());
        return Optional.of(decide(implied.permission(), resourcePolicy.filter(_ -> hasPolicy)))
                .filter(implied::isViolatedBy);
    }

    private Decision decide(Permission permission, Optional<Policy> policy) {
        AccessRequest.Builder request =
                AccessRequest.builder(
                                account,
                                permission.action(),
                                permission.resource().arn(account),
                                now)
                        .with(ConditionKey.SECURE_TRANSPORT, "true")
                        .with(ConditionKey.RETURN_CONSUMED_CAPACITY, "NONE");
        permission.conditionKeys().andThen(given).accept(request);
        return user.decide(request.build(), policy);
    }

    private Resource parse(String arn) {
        String tables = account.tableArn("");
        if (!arn.startsWith(tables)) {
            return new Resource(Optional.empty(), arn);
        }
        String name = arn.substring(tables.length()).split("/", 2)[0];
        return new Resource(
                Optional.of(name).filter(each -> !each.equals("*")).map(TableName::new),
                arn.substring(tables.length() + name.length()));
    }

    /// Returns the resource that the action is checked on, if the request names this one.
    private static Resource resource(String action, Resource named) {
        Resource listed = named.equals(Resource.ACCOUNT) ? Resource.TABLES : named;
        boolean isTable = listed.path().isEmpty();
        return switch (action) {
            case "StartBulkOperation", "ListBulkOperations" -> Resource.BULK_OPERATIONS;
            case "DescribeBulkOperation", "CancelBulkOperation" ->
                    named.path().startsWith("arn:") ? named : Resource.BULK_OPERATIONS;
            case "BulkDeleteItems" ->
                    throw new InvalidArgumentException(
                            "only a Deny of BulkDeleteItems has an effect; name DeleteItem");
            case "BulkUpdateItems" ->
                    throw new InvalidArgumentException(
                            "only a Deny of BulkUpdateItems has an effect; name UpdateItem");
            case "RewindTable" ->
                    throw new InvalidArgumentException(
                            "only a Deny of RewindTable has an effect; name PutItem or DeleteItem");
            case "ListTables" -> Resource.TABLES;
            case "ListBackups",
                    "ListExports",
                    "ListImports",
                    "ListContributorInsights",
                    "CreateBackup" ->
                    listed;
            case "ListStreams", "DescribeStream", "GetShardIterator", "GetRecords" ->
                    isTable ? listed.streams() : listed;
            case "DescribeBackup", "DeleteBackup", "RestoreTableFromBackup" ->
                    isTable ? listed.child("backup", "*") : listed;
            case "DescribeExport" -> isTable ? listed.child("export", "*") : listed;
            case "DescribeImport" -> isTable ? listed.child("import", "*") : listed;
            case "DescribeEndpoints",
                    "DescribeLimits",
                    "DescribeGlobalTable",
                    "DescribeGlobalTableSettings",
                    "ListGlobalTables" ->
                    Resource.ACCOUNT;
            default -> named;
        };
    }

    private static Stream<Permission> notDenied(String action, Resource table, List<String> keys) {
        return switch (action) {
            case "RestoreTableFromBackup",
                    "RestoreTableToPointInTime",
                    "ExportTableToPointInTime",
                    "CreateTableReplica" ->
                    CopyAccess.sourceReads(action, table);
            case "BulkPutItems" ->
                    Stream.of(ItemPermissions.plain(Permission.dynamoDb("PutItem", table), keys));
            case "ImportTable" -> CopyAccess.targetWrites(table);
            case "DescribeBackup", "DeleteBackup" -> Stream.of(Permission.dynamoDb(action, table));
            default -> Stream.empty();
        };
    }
}
