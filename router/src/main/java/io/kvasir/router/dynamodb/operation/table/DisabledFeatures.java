package io.kvasir.router.dynamodb.operation.table;

import static io.kvasir.router.dynamodb.shape.Shape.integer;
import static io.kvasir.router.dynamodb.shape.Shape.structure;
import static io.kvasir.router.dynamodb.shape.Shape.text;

import io.kvasir.model.table.Table;
import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.AccessRule;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.shape.Shapes;
import java.util.List;

/// The operations that read features which Kvasir does not have. Infrastructure tools call them for
/// every table, so they respond as DynamoDB does when the feature is not in use.
public record DisabledFeatures(Core core) {
    public List<ApiOperation> all() {
        return List.of(
                ApiOperation.blocking(
                        structure("ListGlobalTablesInput")
                                .with("ExclusiveStartGlobalTableName", Shapes.NEW_TABLE)
                                .with("Limit", integer(1, Integer.MAX_VALUE))
                                .with("RegionName", text()),
                        AccessRule.ON_ACCOUNT,
                        (_, _) -> listGlobalTables()),
                globalTableNotFound("DescribeGlobalTableInput"),
                globalTableNotFound("DescribeGlobalTableSettingsInput"),
                ApiOperation.blocking(
                        structure("DescribeKinesisStreamingDestinationInput")
                                .require("TableName", Shapes.TABLE),
                        AccessRule.ON_TABLE,
                        this::describeKinesis));
    }

    private static byte[] listGlobalTables() {
        return JsonReply.object(reply -> {
            reply.startList("GlobalTables");
            reply.endList();
        });
    }

    private static ApiOperation globalTableNotFound(String input) {
        return ApiOperation.blocking(
                structure(input).require("GlobalTableName", Shapes.NEW_TABLE),
                AccessRule.ON_ACCOUNT,
                (request, _) -> {
                    throw DynamoDbException.of(
                            DynamoDbErrorType.GLOBAL_TABLE_NOT_FOUND,
                            "Global table with name: '%s' does not exist."
                                    .formatted(request.text("GlobalTableName", "")));
                });
    }

    private byte[] describeKinesis(Structure request, Call call) {
        Table table = core.described(call, Core.name(request.text("TableName", "")));
        return JsonReply.object(reply -> {
            reply.text("TableName", table.name().value());
            reply.startList("KinesisDataStreamDestinations");
            reply.endList();
        });
    }
}
