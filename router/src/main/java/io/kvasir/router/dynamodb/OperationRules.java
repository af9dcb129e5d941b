package io.kvasir.router.dynamodb;

import io.kvasir.access.policy.ConditionKey;
import io.kvasir.access.policy.Policy;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.Errors;
import io.kvasir.proto.v1.RestoreSource;
import io.kvasir.router.access.Permission;
import io.kvasir.router.access.RequestGuard;
import io.kvasir.router.access.Resource;
import io.kvasir.router.dynamodb.error.ErrorMapping;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.ChildArn;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.backup.RestoreOperations;
import io.kvasir.router.dynamodb.operation.table.ResourceArn;
import io.kvasir.router.dynamodb.shape.Shape;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The permissions that each DynamoDB operation needs. An operation without a rule is denied.
///
/// The data plane authorizes items. Their operations only get a precheck here, if they look at the
/// table before they call the data plane.
final class OperationRules {
    /// A stream ARN, alone or at the start of a shard iterator.
    private static final Pattern STREAM = Pattern.compile("arn:[^/]*:table/([^/]+)/stream/([^|]+)");

    @FunctionalInterface
    private interface Rule {
        void check(String operation, Structure request, RequestGuard guard);
    }

    private OperationRules() {}

    /// May block, but only for operations that do.
    ///
    /// @throws DynamoDbException if the request is denied or names an invalid resource
    static void check(String operation, Structure request, RequestGuard guard) {
        try {
            @Nullable Rule rule = rule(operation);
            if (rule == null) {
                throw guard.withoutRule();
            }
            rule.check(operation, request, guard);
        } catch (RequestFailedException | InvalidArgumentException e) {
            throw ErrorMapping.exception(Errors.of(e));
        }
    }

    private static @Nullable Rule rule(String operation) {
        return switch (operation) {
            case "GetItem", "PutItem", "UpdateItem", "DeleteItem" -> (_, _, _) -> {};
            case "ExecuteStatement", "BatchExecuteStatement", "ExecuteTransaction" ->
                    (_, _, _) -> {};
            case "Query", "Scan" -> OperationRules::precheck;
            case "BatchGetItem", "BatchWriteItem" -> OperationRules::batch;
            case "TransactGetItems", "TransactWriteItems" ->
                    (_, request, guard) -> transaction(request, guard);
            case "UpdateTable" -> OperationRules::updateTable;
            case "CreateTable" -> OperationRules::createTable;
            case "DescribeTable",
                    "DeleteTable",
                    "DescribeTimeToLive",
                    "UpdateTimeToLive",
                    "DescribeContinuousBackups",
                    "UpdateContinuousBackups",
                    "DescribeContributorInsights",
                    "UpdateContributorInsights",
                    "DescribeTableReplicaAutoScaling",
                    "UpdateTableReplicaAutoScaling",
                    "DescribeKinesisStreamingDestination" ->
                    on(OperationRules::table);
            case "ListTables", "ListContributorInsights", "ListBackups" ->
                    on(OperationRules::listed);
            case "ListStreams" -> on(request -> listed(request).streams());
            case "DescribeStream", "GetShardIterator" ->
                    on(request -> stream(request.text("StreamArn", "")));
            case "GetRecords" -> OperationRules::getRecords;
            case "ListTagsOfResource", "GetResourcePolicy", "DeleteResourcePolicy" ->
                    on(OperationRules::byArn);
            case "PutResourcePolicy" -> OperationRules::putPolicy;
            case "TagResource" -> OperationRules::tag;
            case "UntagResource" -> OperationRules::untag;
            case "DescribeEndpoints",
                    "DescribeLimits",
                    "DescribeGlobalTable",
                    "DescribeGlobalTableSettings",
                    "ListGlobalTables" ->
                    on(_ -> Resource.ACCOUNT);
            default -> archiveRule(operation);
        };
    }

    private static @Nullable Rule archiveRule(String operation) {
        return switch (operation) {
            case "CreateBackup" -> on(OperationRules::table);
            case "DescribeBackup", "DeleteBackup" -> OperationRules::backup;
            case "RestoreTableFromBackup", "RestoreTableToPointInTime" ->
                    (_, request, guard) -> restore(request, guard);
            case "ExportTableToPointInTime" -> (_, request, guard) -> export(request, guard);
            case "ImportTable" -> (_, request, guard) -> importTable(request, guard);
            case "DescribeExport" -> on(request -> child("export", request.text("ExportArn", "")));
            case "DescribeImport" -> on(request -> child("import", request.text("ImportArn", "")));
            case "ListExports", "ListImports" ->
                    on(request ->
                            request.has("TableArn") ? named(request, "TableArn") : Resource.TABLES);
            default -> null;
        };
    }

    private static void backup(String action, Structure request, RequestGuard guard) {
        ChildArn arn = ChildArn.parse("backup", request.text("BackupArn", ""));
        guard.copies().requireOnBackup(action, Resource.of(arn.table()), arn.id());
    }

    private static void restore(Structure request, RequestGuard guard) {
        Resource table =
                request.has("BackupArn")
                        ? Resource.of(
                                ChildArn.parse("backup", request.text("BackupArn", "")).table())
                        : Resource.TABLES;
        guard.copies()
                .requireRestore(
                        RestoreOperations.source(request),
                        table,
                        named(request, "TargetTableName"));
    }

    private static void export(Structure request, RequestGuard guard) {
        var source =
                RestoreSource.newBuilder()
                        .setTable(Core.name(request.text("TableArn", "")).value());
        @Nullable Structure period = request.structure("IncrementalExportSpecification");
        (period == null ? request.millis("ExportTime") : period.millis("ExportToTime"))
                .ifPresent(source::setTimeMs);
        guard.copies()
                .requireExport(
                        source.build(), request.text("S3Bucket", ""), request.text("S3Prefix", ""));
    }

    private static void importTable(Structure request, RequestGuard guard) {
        Structure source = Objects.requireNonNull(request.structure("S3BucketSource"));
        guard.copies()
                .requireImport(
                        source.text("S3Bucket", ""),
                        source.text("S3KeyPrefix", ""),
                        table(
                                Objects.requireNonNull(
                                        request.structure("TableCreationParameters"))));
    }

    private static Resource child(String kind, String text) {
        ChildArn arn = ChildArn.parse(kind, text);
        return Resource.of(arn.table()).child(kind, arn.id());
    }

    private static Resource named(Structure request, String member) {
        return Resource.of(Core.name(request.text(member, "")));
    }

    /// The rule of an operation that needs the action of the same name.
    private static Rule on(Function<Structure, Resource> resource) {
        return (action, request, guard) ->
                guard.require(Permission.dynamoDb(action, resource.apply(request)));
    }

    private static void precheck(String action, Structure request, RequestGuard guard) {
        guard.precheck(Permission.dynamoDb(action, table(request)));
    }

    private static void batch(String action, Structure request, RequestGuard guard) {
        for (String table : request.entries("RequestItems").keySet()) {
            guard.precheck(Permission.dynamoDb(action, Resource.of(Core.name(table))));
        }
    }

    private static void transaction(Structure request, RequestGuard guard) {
        for (Structure item : request.structures("TransactItems")) {
            for (Shape.Member kind : item.shape().members()) {
                @Nullable Structure action = item.structure(kind.name());
                if (action != null) {
                    precheck(kind.name() + "Item", action, guard);
                }
            }
        }
    }

    private static void createTable(String action, Structure request, RequestGuard guard) {
        Resource table = table(request);
        Map<String, String> tags = tags(request);
        guard.requireOnNewTable(Permission.dynamoDb(action, table).withRequestTags(tags));
        if (!tags.isEmpty()) {
            guard.requireOnNewTable(
                    Permission.dynamoDb("TagResource", table).withRequestTags(tags));
        }
        if (request.has("ResourcePolicy")) {
            guard.requireOnNewTable(Permission.dynamoDb("PutResourcePolicy", table));
        }
    }

    private static void updateTable(String action, Structure request, RequestGuard guard) {
        guard.require(Permission.dynamoDb(action, table(request)));
        List<Structure> replicas = request.structures("ReplicaUpdates");
        if (replicas.stream().anyMatch(update -> update.has("Create"))) {
            guard.copies().requireNewReplica(table(request));
        }
        if (Stream.concat(
                        replicas.stream(), request.structures("GlobalTableWitnessUpdates").stream())
                .anyMatch(update -> update.has("Delete"))) {
            guard.require(Permission.dynamoDb("DeleteTableReplica", table(request)));
        }
    }

    private static void getRecords(String action, Structure request, RequestGuard guard) {
        guard.require(
                Permission.dynamoDb(action, stream(request.text("ShardIterator", ""))).onAllData());
    }

    private static void putPolicy(String action, Structure request, RequestGuard guard) {
        Permission permission = Permission.dynamoDb(action, byArn(request));
        guard.require(permission);
        if (!request.flag("ConfirmRemoveSelfResourceAccess")) {
            guard.requireUnder(Policy.parseResource(request.text("Policy", "")), permission);
        }
    }

    private static void tag(String action, Structure request, RequestGuard guard) {
        guard.require(Permission.dynamoDb(action, byArn(request)).withRequestTags(tags(request)));
    }

    private static void untag(String action, Structure request, RequestGuard guard) {
        guard.require(
                Permission.dynamoDb(action, byArn(request))
                        .with(ConditionKey.TAG_KEYS, request.texts("TagKeys")));
    }

    private static Map<String, String> tags(Structure request) {
        Map<String, String> tags = new LinkedHashMap<>();
        request.structures("Tags")
                .forEach(tag -> tags.put(tag.text("Key", ""), tag.text("Value", "")));
        return tags;
    }

    private static Resource table(Structure request) {
        return Resource.of(Core.name(request.text("TableName", "")))
                .index(Optional.ofNullable(request.text("IndexName")));
    }

    private static Resource listed(Structure request) {
        return request.has("TableName") ? table(request) : Resource.TABLES;
    }

    private static Resource byArn(Structure request) {
        String arn = request.text("ResourceArn", "");
        Resource table = Resource.of(ResourceArn.requireTable(arn));
        return ResourceArn.streamLabel(arn).map(table::stream).orElse(table);
    }

    /// A malformed ARN names no stream, so the operation will reject it.
    private static Resource stream(String arn) {
        Matcher parts = STREAM.matcher(arn);
        return parts.lookingAt()
                ? Resource.of(new TableName(parts.group(1))).stream(parts.group(2))
                : Resource.TABLES.streams();
    }
}
