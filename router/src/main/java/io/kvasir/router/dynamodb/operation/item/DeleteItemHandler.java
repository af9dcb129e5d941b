package io.kvasir.router.dynamodb.operation.item;

import io.kvasir.router.dynamodb.json.AttributeMap;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.legacy.LegacyParameters;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.Requests;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shapes;
import io.kvasir.router.dynamodb.validation.ParameterCheck;
import io.kvasir.router.dynamodb.validation.ValidatedExpressions;
import io.kvasir.router.dynamodb.validation.ValueCheck;
import io.kvasir.router.dynamodb.validation.Wording;
import io.kvasir.routing.request.DeleteItem;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/// The handler of DeleteItem.
record DeleteItemHandler(Core core) implements ApiOperation.Handler<CompletableFuture<byte[]>> {
    static final Shape.Structure INPUT =
            Shape.structure("DeleteItemInput")
                    .with("ReturnConsumedCapacity", Shapes.CONSUMED_CAPACITY)
                    .require("TableName", Shapes.TABLE)
                    .with("ReturnValues", Shapes.RETURN_VALUES)
                    .with("ReturnItemCollectionMetrics", Shapes.COLLECTION_METRICS)
                    .with("ConditionalOperator", Shapes.CONDITIONAL_OPERATOR)
                    .require("Key", Shapes.ATTRIBUTES)
                    .with("Expected", Shapes.EXPECTED)
                    .with("ConditionExpression", Shape.text())
                    .with("ExpressionAttributeValues", Shapes.ATTRIBUTES)
                    .with("ExpressionAttributeNames", Shapes.NAMES)
                    .with("ReturnValuesOnConditionCheckFailure", Shapes.ON_CONDITION_FAILURE);

    @Override
    public CompletableFuture<byte[]> handle(Structure request, Call call) {
        ParameterCheck.oldOrNoneIfDeep(request);
        ParameterCheck.expressionsOrLegacy(
                request,
                List.of("ConditionExpression"),
                List.of("Expected", "ConditionalOperator"),
                Wording.ENVELOPED);
        ParameterCheck.operands(request, "Expected", Wording.ENVELOPED);
        AttributeMap key = Objects.requireNonNull(request.attributes("Key"));
        ValueCheck.values(key, Wording.ENVELOPED);
        LegacyParameters.checkExpected(request);
        ValidatedExpressions expressions =
                LegacyParameters.rewritten(
                        request, core.expressions().check(request, Wording.ENVELOPED));
        String table = request.text("TableName", "");
        ParameterCheck.oldOrNone(request);
        DeleteItem delete =
                new DeleteItem(Core.name(table), key.item(), Requests.write(request, expressions));
        return core.callAsync(call, by -> core.items().delete(delete, by))
                .thenApply(written -> Requests.reply(core, request, delete.key()::get, written));
    }
}
