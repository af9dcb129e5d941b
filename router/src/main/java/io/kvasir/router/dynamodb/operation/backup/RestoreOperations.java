package io.kvasir.router.dynamodb.operation.backup;

import static io.kvasir.router.dynamodb.shape.Shape.flag;
import static io.kvasir.router.dynamodb.shape.Shape.structure;

import io.kvasir.jobs.backup.Backups;
import io.kvasir.model.table.Table;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.v1.RestoreSource;
import io.kvasir.proto.v1.RestoreTableRequest;
import io.kvasir.router.access.RequestGuard;
import io.kvasir.router.access.Resource;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.AccessRule;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.ChildArn;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.dynamodb.operation.TableEncryption;
import io.kvasir.router.dynamodb.operation.table.RestoreOverrides;
import io.kvasir.router.dynamodb.operation.table.TableDescription;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shapes;
import java.util.List;
import java.util.Optional;

/// The RestoreTableFromBackup and RestoreTableToPointInTime operations.
public final class RestoreOperations {
    private static final Shape.Structure FROM_BACKUP =
            RestoreOverrides.addedTo(
                    structure("RestoreTableFromBackupInput")
                            .require("TargetTableName", Shapes.NEW_TABLE)
                            .require("BackupArn", BackupCalls.ARN));
    private static final Shape.Structure TO_TIME =
            RestoreOverrides.addedTo(
                    structure("RestoreTableToPointInTimeInput")
                            .with("SourceTableArn", Shapes.TABLE)
                            .with("SourceTableName", Shapes.NEW_TABLE)
                            .require("TargetTableName", Shapes.NEW_TABLE)
                            .with("UseLatestRestorableTime", flag())
                            .with("RestoreDateTime", new Shape.Fraction()));

    private final BackupCalls calls;
    private final TableArn arn;

    /// @param backups empty if the router has no archive
    public RestoreOperations(Core core, Optional<Backups> backups, TableArn arn) {
        this.calls = new BackupCalls(core, backups);
        this.arn = arn;
    }

    public List<ApiOperation> all() {
        AccessRule rule = (_, request, guard) -> authorize(request, guard);
        return List.of(
                ApiOperation.blocking(FROM_BACKUP, rule, this::restore),
                ApiOperation.blocking(TO_TIME, rule, this::restore));
    }

    private static void authorize(Structure request, RequestGuard guard) {
        Resource table =
                request.has("BackupArn")
                        ? Resource.of(
                                ChildArn.parse("backup", request.text("BackupArn", "")).table())
                        : Resource.TABLES;
        guard.copies()
                .requireRestore(
                        source(request), table, AccessRule.named(request, "TargetTableName"));
    }

    /// Returns the state that a request of either operation asks for.
    private static RestoreSource source(Structure request) {
        RestoreSource.Builder source = RestoreSource.newBuilder();
        if (request.has("BackupArn")) {
            return source.setBackupId(ChildArn.parse("backup", request.text("BackupArn", "")).id())
                    .build();
        }
        if (request.has("SourceTableName") == request.has("SourceTableArn")) {
            throw DynamoDbException.validation(
                    "Exactly one of SourceTableName and SourceTableArn is required");
        }
        if (request.flag("UseLatestRestorableTime") == request.has("RestoreDateTime")) {
            throw DynamoDbException.validation(
                    "Exactly one of RestoreDateTime and UseLatestRestorableTime is required");
        }
        request.millis("RestoreDateTime").ifPresent(source::setTimeMs);
        return source.setTable(
                        Core.name(
                                        request.text(
                                                "SourceTableName",
                                                request.text("SourceTableArn", "")))
                                .value())
                .build();
    }

    private byte[] restore(Structure request, Call call) {
        RestoreSource source = source(request);
        TableEncryption encryption = calls.core().encryption();
        encryption.require(request.withoutSuffix("Override"));
        Table archived =
                ClusterCodec.fromWire(
                        request.has("BackupArn")
                                ? calls.named(request, call).getTable()
                                : calls.run(call, (backups, by) -> backups.resolve(source, by))
                                        .getTable());
        RestoreTableRequest restore =
                RestoreOverrides.of(request, archived)
                        .setSource(source)
                        .setTargetTable(request.text("TargetTableName", ""))
                        .build();
        Table created =
                ClusterCodec.fromWire(
                        calls.run(call, (backups, by) -> backups.restoreTable(restore, by))
                                .getTable());
        return JsonReply.object(reply ->
                new TableDescription(
                                encryption.described(created.in(Table.State.CREATING)),
                                arn,
                                created.createdAt())
                        .write(reply, "TableDescription"));
    }
}
