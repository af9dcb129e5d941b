package io.kvasir.router.access;

import io.kvasir.access.audit.AuditEvent;
import io.kvasir.access.policy.AccessRequest;
import io.kvasir.access.policy.ConditionKey;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// An IAM action on a resource, which a request needs.
///
/// @param partitionKeys those that the request names, if any
/// @param reachesAllKeys whether the request can reach any item
/// @param conditionKeys sets the values that policies can test
public record Permission(
        String action,
        Resource resource,
        List<String> partitionKeys,
        boolean reachesAllKeys,
        Consumer<AccessRequest.Builder> conditionKeys) {
    private static final Set<String> ITEM_READS =
            Set.of(
                    "dynamodb:GetItem",
                    "dynamodb:BatchGetItem",
                    "dynamodb:Query",
                    "dynamodb:Scan",
                    "dynamodb:SearchVectors",
                    "dynamodb:PartiQLSelect",
                    "dynamodb:ConditionCheckItem");
    private static final Set<String> ITEM_WRITES =
            Set.of(
                    "dynamodb:PutItem",
                    "dynamodb:UpdateItem",
                    "dynamodb:DeleteItem",
                    "dynamodb:BatchWriteItem",
                    "dynamodb:PartiQLInsert",
                    "dynamodb:PartiQLUpdate",
                    "dynamodb:PartiQLDelete");
    private static final List<String> READ_PREFIXES =
            List.of(
                    "Get",
                    "Query",
                    "Scan",
                    "Search",
                    "BatchGet",
                    "PartiQLSelect",
                    "ConditionCheck",
                    "Describe",
                    "List",
                    "Replicate",
                    "Watch");

    public static Permission dynamoDb(String action, Resource resource) {
        return of("dynamodb:" + action, resource);
    }

    public static Permission kvasir(String action, Resource resource) {
        return of("kvasir:" + action, resource);
    }

    static Permission s3(String action, Resource resource) {
        return of("s3:" + action, resource);
    }

    /// For a job that does not check the objects under its prefix one by one.
    static Permission s3Prefix(String action, String archive, String prefix) {
        return s3(action, Resource.objects(archive, prefix)).and(AccessRequest.Builder::prefix);
    }

    /// Some actions reach every item, whatever the request says.
    static Permission of(String action, Resource resource) {
        Permission plain = new Permission(action, resource, List.of(), false, _ -> {});
        return switch (action) {
            case "dynamodb:Scan", "kvasir:ListHotKeys" -> plain.onAllKeys();
            case "dynamodb:GetRecords",
                    "dynamodb:RestoreTableFromBackup",
                    "dynamodb:RestoreTableToPointInTime",
                    "dynamodb:ExportTableToPointInTime",
                    "dynamodb:ImportTable",
                    "dynamodb:CreateTableReplica",
                    "kvasir:Replicate" ->
                    plain.onAllData();
            default -> plain;
        };
    }

    public Permission with(ConditionKey key, String value) {
        return and(request -> request.with(key, value));
    }

    public Permission with(ConditionKey key, Collection<String> values) {
        return and(request -> request.with(key, values));
    }

    public Permission withRequestTags(Map<String, String> tags) {
        return and(request -> request.requestTags(tags));
    }

    /// Returns this permission for a request that can reach any item. `dynamodb:LeadingKeys` is set
    /// to every value, and not left absent, because an absent key satisfies any `ForAllValues`
    /// condition.
    public Permission onAllKeys() {
        return new Permission(action, resource, partitionKeys, true, conditionKeys)
                .and(request -> request.every(ConditionKey.LEADING_KEYS));
    }

    /// For requests that return any attribute of any item, as streams do.
    public Permission onAllData() {
        return onAllKeys()
                .and(request -> request.every(ConditionKey.ATTRIBUTES))
                .with(ConditionKey.SELECT, "ALL_ATTRIBUTES");
    }

    Permission onKeys(List<String> keys) {
        return new Permission(action, resource, keys, reachesAllKeys, conditionKeys)
                .with(ConditionKey.LEADING_KEYS, keys);
    }

    Permission withUnknown(ConditionKey... keys) {
        return and(request -> request.unknown(keys));
    }

    /// Assumes that the request's items and expressions satisfy all conditions.
    Permission optimistic() {
        return withUnknown(
                ConditionKey.LEADING_KEYS,
                ConditionKey.ATTRIBUTES,
                ConditionKey.SELECT,
                ConditionKey.RETURN_VALUES,
                ConditionKey.ENCLOSING_OPERATION,
                ConditionKey.FULL_TABLE_SCAN);
    }

    private Permission and(Consumer<AccessRequest.Builder> more) {
        return new Permission(
                action, resource, partitionKeys, reachesAllKeys, conditionKeys.andThen(more));
    }

    boolean isOnItems() {
        return ITEM_READS.contains(action) || ITEM_WRITES.contains(action);
    }

    AuditEvent.Kind auditKind() {
        if (ITEM_WRITES.contains(action)) {
            return AuditEvent.Kind.WRITE;
        }
        int name = action.indexOf(':') + 1;
        return ITEM_READS.contains(action)
                        || READ_PREFIXES.stream()
                                .anyMatch(prefix -> action.startsWith(prefix, name))
                ? AuditEvent.Kind.READ
                : AuditEvent.Kind.ADMINISTRATION;
    }
}
