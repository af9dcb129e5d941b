package io.kvasir.router.dynamodb.operation.table;

import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.router.access.Resource;
import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.AccessRule;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.Forwarding;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shapes;
import io.kvasir.routing.TableAdmin.TablePage;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The operations that create, describe, list, update and delete tables.
public record TableOperations(
        Core core, ReplicaUpdates replicas, TableArn arn, InstantSource clock) {
    private static final int TABLES_MAX = 100;
    private static final Shape.Structure DESCRIBE =
            Shape.structure("DescribeTableInput").require("TableName", Shapes.TABLE);
    private static final Shape.Structure LIST =
            Shape.structure("ListTablesInput")
                    .with("ExclusiveStartTableName", Shapes.NEW_TABLE)
                    .with("Limit", Shape.integer(1, TABLES_MAX));
    private static final Shape.Structure DELETE =
            Shape.structure("DeleteTableInput").require("TableName", Shapes.TABLE);

    public List<ApiOperation> all() {
        return List.of(
                ApiOperation.blocking(
                                CreateTableHandler.INPUT,
                                CreateTableHandler::authorize,
                                new CreateTableHandler(core, arn, clock))
                        .checkingFirst(CreateTableHandler::checkName),
                ApiOperation.blocking(DESCRIBE, AccessRule.ON_TABLE, this::describe)
                        .checkingFirst(TableNameCheck::requireLength)
                        .forwardedAs(_ -> Forwarding.READ_WITH_FALLBACK),
                ApiOperation.blocking(LIST, AccessRule.on(_ -> Resource.TABLES), this::list),
                ApiOperation.blocking(
                                UpdateTableHandler.INPUT,
                                UpdateTableHandler::authorize,
                                new UpdateTableHandler(core, replicas, arn, clock))
                        .checkingFirst(TableNameCheck::requireLength)
                        .forwardedAs(UpdateTableHandler::forwarding),
                ApiOperation.blocking(DELETE, AccessRule.ON_TABLE, this::delete)
                        .checkingFirst(TableNameCheck::requireLength));
    }

    private byte[] describe(Structure request, Call call) {
        Table reported = core.described(call, Core.name(request.text("TableName", "")));
        Table table =
                core.emulation().countsExactly()
                        ? new ExactCounts(core, call).of(reported)
                        : reported;
        return JsonReply.object(reply ->
                new TableDescription(
                                core.encryption().described(table),
                                arn,
                                clock.instant(),
                                call.region().get())
                        .write(reply, "Table"));
    }

    private byte[] list(Structure request, Call call) {
        Optional<TableName> after =
                Optional.ofNullable(request.text("ExclusiveStartTableName")).map(TableName::new);
        @Nullable Long limit = request.whole("Limit");
        int tables = limit == null ? TABLES_MAX : limit.intValue();
        TablePage page = core.list(call, after, tables);
        return JsonReply.object(reply -> {
            reply.startList("TableNames");
            for (TableName name : page.tables()) {
                reply.element(name.value());
            }
            reply.endList();
            if (page.lastEvaluatedTable().isPresent()) {
                reply.text("LastEvaluatedTableName", page.lastEvaluatedTable().get().value());
            }
        });
    }

    private byte[] delete(Structure request, Call call) {
        TableName name = Core.name(request.text("TableName", ""));
        Table table = core.described(call, name);
        requireUnused(table);
        Table deleted = replicas.delete(table, call);
        Table shown = deleted.in(Table.State.DELETING);
        return JsonReply.object(reply ->
                new TableDescription(core.encryption().described(shown), arn, clock.instant())
                        .write(reply, "TableDescription"));
    }

    /// Rejects the request if the table is being created or deleted.
    private static void requireUnused(Table table) {
        String doing =
                switch (table.state()) {
                    case ACTIVE, UPDATING -> "";
                    // Deletion cancels a restore or import.
                    case CREATING -> table.managed().fill().isPresent() ? "" : "created";
                    case DELETING -> "deleted";
                };
        if (!doing.isEmpty()) {
            throw DynamoDbException.of(
                    DynamoDbErrorType.RESOURCE_IN_USE,
                    "Attempt to change a resource which is still in use: Table is being "
                            + doing
                            + ": "
                            + table.name());
        }
    }
}
