package io.kvasir.router.dynamodb.operation.table;

import io.kvasir.model.table.Table;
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

/// The DescribeTable operation.
final class DescribeTableOperation implements BlockingOperation {
    private static final Shape.Structure INPUT =
            Shape.structure("DescribeTableInput").require("TableName", Shapes.TABLE);

    private final Core core;
    private final TableArn arn;
    private final InstantSource clock;

    DescribeTableOperation(Core core, TableArn arn, InstantSource clock) {
        this.core = core;
        this.arn = arn;
        this.clock = clock;
    }

    @Override
    public String name() {
        return "DescribeTable";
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
        Table table = core.described(call, Core.name(request.text("TableName", "")));
        return JsonReply.object(reply ->
                new TableDescription(table, arn, clock.instant(), call.region().get())
                        .write(reply, "Table"));
    }
}
