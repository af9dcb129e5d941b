package io.kvasir.router.dynamodb.operation.backup;

import static io.kvasir.router.dynamodb.shape.Shape.integer;
import static io.kvasir.router.dynamodb.shape.Shape.oneOf;
import static io.kvasir.router.dynamodb.shape.Shape.structure;

import io.kvasir.jobs.backup.Backups;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.v1.Backup;
import io.kvasir.proto.v1.CreateBackupRequest;
import io.kvasir.proto.v1.DeleteBackupRequest;
import io.kvasir.proto.v1.ListBackupsRequest;
import io.kvasir.proto.v1.ListBackupsResponse;
import io.kvasir.router.access.RequestGuard;
import io.kvasir.router.access.Resource;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.AccessRule;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.ChildArn;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.Namespace;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.dynamodb.operation.table.TableDescription;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shapes;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The CreateBackup, DescribeBackup, ListBackups and DeleteBackup operations.
public final class BackupOperations {
    private static final Shape.Structure LIST =
            structure("ListBackupsInput")
                    .with("TableName", Shapes.TABLE)
                    .with("Limit", integer(1, 100))
                    .with("TimeRangeLowerBound", new Shape.Fraction())
                    .with("TimeRangeUpperBound", new Shape.Fraction())
                    .with("ExclusiveStartBackupArn", BackupCalls.ARN)
                    .with("BackupType", oneOf("USER", "SYSTEM", "AWS_BACKUP", "ALL"));

    private final BackupCalls calls;
    private final TableArn arn;

    /// @param backups empty if the router has no archive
    public BackupOperations(Core core, Optional<Backups> backups, TableArn arn) {
        this.calls = new BackupCalls(core, backups);
        this.arn = arn;
    }

    public List<ApiOperation> all() {
        return List.of(
                ApiOperation.blocking(
                        structure("CreateBackupInput")
                                .require("TableName", Shapes.TABLE)
                                .require("BackupName", Shapes.NEW_TABLE),
                        AccessRule.ON_TABLE,
                        this::create),
                ApiOperation.blocking(
                        structure("DescribeBackupInput").require("BackupArn", BackupCalls.ARN),
                        BackupOperations::authorizeOnBackup,
                        (request, call) -> description(calls.named(request, call))),
                ApiOperation.blocking(
                        structure("DeleteBackupInput").require("BackupArn", BackupCalls.ARN),
                        BackupOperations::authorizeOnBackup,
                        this::delete),
                ApiOperation.blocking(
                        LIST,
                        AccessRule.on(request -> AccessRule.listed(request, "TableName")),
                        this::list));
    }

    private static void authorizeOnBackup(String action, Structure request, RequestGuard guard) {
        ChildArn arn = ChildArn.parse("backup", request.text("BackupArn", ""));
        guard.copies().requireOnBackup(action, Resource.of(arn.table()), arn.id());
    }

    private byte[] create(Structure request, Call call) {
        var create =
                CreateBackupRequest.newBuilder()
                        .addTables(Core.name(request.text("TableName", "")).value())
                        .setName(request.text("BackupName", ""))
                        .build();
        Backup backup =
                calls.run(call, (backups, by) -> backups.createBackup(create, by)).getBackups(0);
        return JsonReply.object(reply -> {
            reply.startObject("BackupDetails");
            details(reply, backup);
            reply.endObject();
        });
    }

    private byte[] delete(Structure request, Call call) {
        var delete =
                DeleteBackupRequest.newBuilder().setId(calls.named(request, call).getId()).build();
        return description(calls.run(call, (backups, by) -> backups.deleteBackup(delete, by)));
    }

    private byte[] list(Structure request, Call call) {
        ListBackupsRequest filter = filter(request);
        Namespace namespace = calls.core().namespace(call);
        boolean mayMatch =
                calls.backups().isPresent()
                        && !request.text("BackupType", "USER").equals("AWS_BACKUP");
        ListBackupsResponse page =
                mayMatch
                        ? calls.run(call, (backups, by) -> backups.listBackups(filter, by))
                        : ListBackupsResponse.getDefaultInstance();
        return JsonReply.object(reply -> {
            reply.startList("BackupSummaries");
            for (Backup backup : page.getBackupsList()) {
                if (backup.getState() != Backup.State.FAILED
                        && namespace.contains(backup.getTable().getName())) {
                    reply.startObject();
                    table(reply, backup);
                    details(reply, backup);
                    reply.endObject();
                }
            }
            reply.endList();
            if (!page.getLastEvaluatedId().isEmpty()) {
                // A page that has run out of time can be empty.
                String table =
                        page.getBackupsList().reversed().stream()
                                .limit(1)
                                .filter(Backup::hasTable)
                                .map(last -> last.getTable().getName())
                                .filter(namespace::contains)
                                .findFirst()
                                .orElse("unknown");
                reply.text(
                        "LastEvaluatedBackupArn", arn.ofBackup(table, page.getLastEvaluatedId()));
            }
        });
    }

    private static ListBackupsRequest filter(Structure request) {
        var filter = ListBackupsRequest.newBuilder();
        Optional.ofNullable(request.text("TableName"))
                .ifPresent(table -> filter.setTable(Core.name(table).value()));
        Optional.ofNullable(request.whole("Limit"))
                .ifPresent(limit -> filter.setLimit(limit.intValue()));
        Optional.ofNullable(request.text("ExclusiveStartBackupArn"))
                .ifPresent(
                        start -> filter.setExclusiveStartId(ChildArn.parse("backup", start).id()));
        String type = request.text("BackupType", "USER");
        if (!type.equals("ALL")) {
            filter.setScheduled(type.equals("SYSTEM"));
        }
        request.millis("TimeRangeLowerBound").ifPresent(filter::setFromMs);
        // The filter takes 0 as no upper bound, so pass at least 1.
        request.millis("TimeRangeUpperBound").ifPresent(ms -> filter.setToMs(Math.max(1, ms)));
        return filter.build();
    }

    private byte[] description(Backup backup) {
        var source =
                new TableDescription(
                        calls.core()
                                .encryption()
                                .described(ClusterCodec.fromWire(backup.getTable())),
                        arn,
                        Instant.ofEpochMilli(backup.getTimeMs()));
        return JsonReply.object(reply -> {
            reply.startObject("BackupDescription");
            reply.startObject("BackupDetails");
            details(reply, backup);
            reply.endObject();
            reply.startObject("SourceTableDetails");
            table(reply, backup);
            reply.whole("TableSizeBytes", backup.getProgress().getBytes());
            reply.whole("ItemCount", backup.getProgress().getItems());
            source.writeSourceDetails(reply);
            reply.endObject();
            reply.startObject("SourceTableFeatureDetails");
            source.writeSourceFeatures(reply);
            reply.endObject();
            reply.endObject();
        });
    }

    private void table(JsonReply reply, Backup backup) throws IOException {
        reply.text("TableName", backup.getTable().getName());
        reply.text("TableId", backup.getTable().getId());
        reply.text("TableArn", arn.of(backup.getTable().getName()));
    }

    private void details(JsonReply reply, Backup backup) throws IOException {
        if (backup.getState() == Backup.State.FAILED) {
            throw BackupCalls.failed(backup);
        }
        reply.text("BackupArn", arn.ofBackup(backup.getTable().getName(), backup.getId()));
        reply.text("BackupName", backup.getName());
        reply.whole("BackupSizeBytes", backup.getProgress().getBytes());
        reply.text("BackupStatus", backup.getState().name());
        reply.text("BackupType", backup.getScheduled() ? "SYSTEM" : "USER");
        reply.time("BackupCreationDateTime", Instant.ofEpochMilli(backup.getTimeMs()));
    }
}
