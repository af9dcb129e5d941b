package io.kvasir.router.dynamodb.operation.table;

import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.BlockingOperation;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.TableArn;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shapes;
import io.kvasir.router.dynamodb.validation.ConstraintCheck;
import java.time.InstantSource;

/// The DeleteTable operation.
final class DeleteTableOperation implements BlockingOperation {
    private static final Shape.Structure INPUT =
            Shape.structure("DeleteTableInput").require("TableName", Shapes.TABLE);

    private final Core core;
    private final ReplicaUpdates replicas;
    private final TableArn arn;
    private final InstantSource clock;

    DeleteTableOperation(Core core, ReplicaUpdates replicas, TableArn arn, InstantSource clock) {
        this.core = core;
        this.replicas = replicas;
        this.arn = arn;
        this.clock = clock;
    }

    @Override
    public String name() {
        return "DeleteTable";
    }

    @Override
    public Shape.Structure input() {
        return INPUT;
    }

    @Override
    public void checkConstraints(Structure request) {
        TableNameCheck.requireLength(request);
        ConstraintCheck.check(request);
    }

    @Override
    public byte[] execute(Structure request, Call call) {
        TableName name = Core.name(request.text("TableName", ""));
        Table table = core.described(call, name);
        requireUnused(table);
        Table deleted = replicas.delete(table, call);
        Table shown = deleted.in(Table.State.DELETING);
        return JsonReply.object(reply ->
                new TableDescription(shown, arn, clock.instant()).write(reply, "TableDescription"));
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
