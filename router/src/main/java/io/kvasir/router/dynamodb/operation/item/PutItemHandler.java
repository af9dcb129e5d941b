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
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.PutItem;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/// The handler of PutItem.
record PutItemHandler(Core core) implements ApiOperation.Handler<CompletableFuture<byte[]>> {
    static final Shape.Structure INPUT =
            Shape.structure("PutItemInput")
                    .with("ReturnConsumedCapacity", Shapes.CONSUMED_CAPACITY)
                    .require("TableName", Shapes.TABLE)
                    .require("Item", Shapes.ATTRIBUTES)
                    .with("ConditionalOperator", Shapes.CONDITIONAL_OPERATOR)
                    .with("Expected", Shapes.EXPECTED)
                    .with("ReturnValues", Shapes.RETURN_VALUES)
                    .with("ReturnItemCollectionMetrics", Shapes.COLLECTION_METRICS)
                    .with("ConditionExpression", Shape.text())
                    .with("ExpressionAttributeValues", Shapes.ATTRIBUTES)
                    .with("ExpressionAttributeNames", Shapes.NAMES)
                    .with("ReturnValuesOnConditionCheckFailure", Shapes.ON_CONDITION_FAILURE);

    @Override
    public CompletableFuture<byte[]> handle(Structure request, Call call) {
        ParameterCheck.oldOrNoneIfDeep(request);
        AttributeMap attributes = Objects.requireNonNull(request.attributes("Item"));
        ParameterCheck.expressionsOrLegacy(
                request,
                List.of("ConditionExpression"),
                List.of("Expected", "ConditionalOperator"),
                Wording.ENVELOPED);
        ParameterCheck.operands(request, "Expected", Wording.ENVELOPED);
        ValueCheck.item(attributes, Wording.ENVELOPED);
        ValidatedExpressions checked = core.expressions().check(request, Wording.ENVELOPED);
        ParameterCheck.oldOrNone(request);
        LegacyParameters.checkExpected(request);
        EncodedItem item = attributes.encoded();
        Requests.requireItemSize(item);
        ValidatedExpressions expressions = LegacyParameters.rewritten(request, checked);
        PutItem put =
                new PutItem(
                        Core.name(request.text("TableName", "")),
                        item,
                        Requests.write(request, expressions));
        return core.callAsync(call, by -> core.items().put(put, by))
                .thenApply(written -> Requests.reply(core, request, item::get, written));
    }
}
