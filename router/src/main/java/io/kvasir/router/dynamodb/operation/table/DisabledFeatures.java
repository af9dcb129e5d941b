package io.kvasir.router.dynamodb.operation.table;

import static io.kvasir.router.dynamodb.shape.Shape.integer;
import static io.kvasir.router.dynamodb.shape.Shape.structure;
import static io.kvasir.router.dynamodb.shape.Shape.text;

import io.kvasir.model.table.Table;
import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.Operation;
import io.kvasir.router.dynamodb.operation.SimpleOperation;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shapes;
import java.util.ArrayList;
import java.util.List;

/// The operations that read features which Kvasir does not have. Infrastructure tools call them for
/// every table, so they respond as DynamoDB does when the feature is not in use.
final class DisabledFeatures {

    private final Core core;

    DisabledFeatures(Core core) {
        this.core = core;
    }

    List<Operation> all() {
        List<Operation> all = new ArrayList<>(lists());
        all.addAll(lookups());
        all.add(
                new SimpleOperation(
                        structure("DescribeKinesisStreamingDestinationInput")
                                .require("TableName", Shapes.TABLE),
                        this::describeKinesis));
        return all;
    }

    private static List<Operation> lists() {
        return List.of(
                emptyList(
                        "GlobalTables",
                        structure("ListGlobalTablesInput")
                                .with("ExclusiveStartGlobalTableName", Shapes.NEW_TABLE)
                                .with("Limit", integer(1, Integer.MAX_VALUE))
                                .with("RegionName", text())));
    }

    private static List<Operation> lookups() {
        String noGlobalTable = "Global table with name: '%s' does not exist.";
        return List.of(
                notFound(
                        structure("DescribeGlobalTableInput")
                                .require("GlobalTableName", Shapes.NEW_TABLE),
                        DynamoDbErrorType.GLOBAL_TABLE_NOT_FOUND,
                        noGlobalTable),
                notFound(
                        structure("DescribeGlobalTableSettingsInput")
                                .require("GlobalTableName", Shapes.NEW_TABLE),
                        DynamoDbErrorType.GLOBAL_TABLE_NOT_FOUND,
                        noGlobalTable));
    }

    private static Operation emptyList(String member, Shape.Structure input) {
        return new SimpleOperation(
                input,
                (_, _) ->
                        JsonReply.object(reply -> {
                            reply.startList(member);
                            reply.endList();
                        }));
    }

    /// @param message `%s` stands for the request's only member
    private static Operation notFound(
            Shape.Structure input, DynamoDbErrorType type, String message) {
        String member = input.members().getFirst().name();
        return new SimpleOperation(
                input,
                (request, _) -> {
                    throw DynamoDbException.of(
                            type, message.replace("%s", request.text(member, "")));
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
