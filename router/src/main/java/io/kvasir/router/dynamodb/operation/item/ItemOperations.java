package io.kvasir.router.dynamodb.operation.item;

import io.kvasir.router.dynamodb.operation.AccessRule;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.validation.ParameterCheck;
import java.util.List;

/// The list of single-item operations.
public final class ItemOperations {
    private ItemOperations() {}

    public static List<ApiOperation> all(Core core) {
        return List.of(
                ApiOperation.async(
                                GetItemHandler.INPUT,
                                AccessRule.IN_DATA_PLANE,
                                new GetItemHandler(core))
                        .costing(ApiOperation.Cost.LARGE_READ),
                ApiOperation.async(
                                PutItemHandler.INPUT,
                                AccessRule.IN_DATA_PLANE,
                                new PutItemHandler(core))
                        .checkingFirst(
                                request -> ParameterCheck.tableAndOperatorOfWrite(request, "Item")),
                ApiOperation.async(
                                UpdateItemHandler.INPUT,
                                AccessRule.IN_DATA_PLANE,
                                new UpdateItemHandler(core))
                        .checkingFirst(
                                request -> ParameterCheck.tableAndOperatorOfWrite(request, "Key")),
                ApiOperation.async(
                                DeleteItemHandler.INPUT,
                                AccessRule.IN_DATA_PLANE,
                                new DeleteItemHandler(core))
                        .checkingFirst(request -> ParameterCheck.operatorOfWrite(request, "Key")));
    }
}
