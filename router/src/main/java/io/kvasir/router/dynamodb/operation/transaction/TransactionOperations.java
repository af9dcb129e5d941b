package io.kvasir.router.dynamodb.operation.transaction;

import io.kvasir.router.access.RequestGuard;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.AccessRule;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.shape.Shape;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The list of transaction operations.
public final class TransactionOperations {
    private TransactionOperations() {}

    public static List<ApiOperation> all(Core core) {
        AccessRule precheck = (_, request, guard) -> precheckActions(request, guard);
        return List.of(
                ApiOperation.blocking(
                                TransactGetItemsHandler.INPUT,
                                precheck,
                                new TransactGetItemsHandler(core))
                        .costing(ApiOperation.Cost.LARGE_READ),
                ApiOperation.async(
                        TransactWriteItemsHandler.INPUT,
                        precheck,
                        new TransactWriteItemsHandler(core)));
    }

    /// Each action needs the permission of its single-item operation, such as PutItem for `Put`.
    private static void precheckActions(Structure request, RequestGuard guard) {
        for (Structure item : request.structures("TransactItems")) {
            for (Shape.Member kind : item.shape().members()) {
                @Nullable Structure action = item.structure(kind.name());
                if (action != null) {
                    AccessRule.PRECHECK.check(kind.name() + "Item", action, guard);
                }
            }
        }
    }
}
