package io.kvasir.router.dynamodb.operation.batch;

import io.kvasir.router.access.Permission;
import io.kvasir.router.access.RequestGuard;
import io.kvasir.router.access.Resource;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Core;
import java.util.List;

/// The list of batch operations.
public final class BatchOperations {
    private BatchOperations() {}

    public static List<ApiOperation> all(Core core) {
        return List.of(
                ApiOperation.blocking(
                                BatchGetItemHandler.INPUT,
                                BatchOperations::precheck,
                                new BatchGetItemHandler(core))
                        .withConstraints(BatchGetItemHandler::checkConstraints)
                        .costing(ApiOperation.Cost.LARGE_READ),
                ApiOperation.blocking(
                                BatchWriteItemHandler.INPUT,
                                BatchOperations::precheck,
                                new BatchWriteItemHandler(core))
                        .checkingFirst(BatchWriteItemHandler::requireTables));
    }

    private static void precheck(String action, Structure request, RequestGuard guard) {
        for (String table : request.entries("RequestItems").keySet()) {
            guard.precheck(Permission.dynamoDb(action, Resource.of(Core.name(table))));
        }
    }
}
