package io.kvasir.router.dynamodb.operation.item;

import io.kvasir.model.error.FailureCause;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.Errors;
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
import io.kvasir.routing.request.UpdateItem;
import io.kvasir.routing.request.WriteReply;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/// The handler of UpdateItem.
record UpdateItemHandler(Core core) implements ApiOperation.Handler<CompletableFuture<byte[]>> {
    static final Shape.Structure INPUT =
            Shape.structure("UpdateItemInput")
                    .with("ReturnConsumedCapacity", Shapes.CONSUMED_CAPACITY)
                    .require("TableName", Shapes.TABLE)
                    .with("ReturnItemCollectionMetrics", Shapes.COLLECTION_METRICS)
                    .with("ReturnValues", Shapes.RETURN_VALUES)
                    .with("ConditionalOperator", Shapes.CONDITIONAL_OPERATOR)
                    .require("Key", Shapes.ATTRIBUTES)
                    .with("Expected", Shapes.EXPECTED)
                    .with("AttributeUpdates", Shapes.UPDATES)
                    .with("ConditionExpression", Shape.text())
                    .with("UpdateExpression", Shape.text())
                    .with("ExpressionAttributeValues", Shapes.ATTRIBUTES)
                    .with("ExpressionAttributeNames", Shapes.NAMES)
                    .with("ReturnValuesOnConditionCheckFailure", Shapes.ON_CONDITION_FAILURE);

    @Override
    public CompletableFuture<byte[]> handle(Structure request, Call call) {
        ParameterCheck.expressionsOrLegacy(
                request,
                List.of("UpdateExpression", "ConditionExpression"),
                List.of("AttributeUpdates", "Expected", "ConditionalOperator"),
                Wording.ENVELOPED);
        ParameterCheck.operands(request, "Expected", Wording.ENVELOPED);
        AttributeMap key = Objects.requireNonNull(request.attributes("Key"));
        ValueCheck.values(key, Wording.ENVELOPED);
        LegacyParameters.checkUpdates(request);
        LegacyParameters.checkExpected(request);
        ValidatedExpressions expressions =
                LegacyParameters.rewritten(
                        request, core.expressions().check(request, Wording.ENVELOPED));
        UpdateItem update =
                new UpdateItem(
                        Core.name(request.text("TableName", "")),
                        key.item(),
                        expressions.update(),
                        Requests.write(request, expressions));
        boolean isLegacy = request.has("AttributeUpdates");
        return core.callAsync(
                        call,
                        by -> {
                            CompletableFuture<WriteReply> updated = core.items().update(update, by);
                            return isLegacy ? withLegacyMessage(updated) : updated;
                        })
                .thenApply(written -> Requests.reply(core, request, update.key()::get, written));
    }

    /// Translates errors of the generated update expression into the legacy messages.
    private static <T> CompletableFuture<T> withLegacyMessage(CompletableFuture<T> updated) {
        return updated.exceptionallyCompose(thrown ->
                CompletableFuture.failedFuture(
                        Errors.cause(thrown) instanceof RequestFailedException e
                                        && e.failure().cause() == FailureCause.OPERAND_TYPE
                                ? e.failure()
                                        .withMessage("Type mismatch for attribute to update")
                                        .toException()
                                : thrown));
    }
}
