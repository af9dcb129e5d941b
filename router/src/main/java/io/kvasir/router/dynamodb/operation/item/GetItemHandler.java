package io.kvasir.router.dynamodb.operation.item;

import io.kvasir.router.dynamodb.json.AttributeMap;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.legacy.LegacyParameters;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.ConsumedCapacity;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.Requests;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shapes;
import io.kvasir.router.dynamodb.validation.ParameterCheck;
import io.kvasir.router.dynamodb.validation.ValidatedExpressions;
import io.kvasir.router.dynamodb.validation.ValueCheck;
import io.kvasir.router.dynamodb.validation.Wording;
import io.kvasir.routing.request.GetItem;
import io.kvasir.routing.request.GetReply;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/// The handler of GetItem.
record GetItemHandler(Core core) implements ApiOperation.Handler<CompletableFuture<byte[]>> {
    static final Shape.Structure INPUT =
            Shape.structure("GetItemInput")
                    .with("ReturnConsumedCapacity", Shapes.CONSUMED_CAPACITY)
                    .with("AttributesToGet", Shapes.ATTRIBUTES_TO_GET)
                    .require("TableName", Shapes.TABLE)
                    .require("Key", Shapes.ATTRIBUTES)
                    .with("ConsistentRead", Shape.flag())
                    .with("ProjectionExpression", Shape.text())
                    .with("ExpressionAttributeNames", Shapes.NAMES);

    @Override
    public CompletableFuture<byte[]> handle(Structure request, Call call) {
        ParameterCheck.expressionsOrLegacy(
                request, List.of("ProjectionExpression"), List.of("AttributesToGet"), Wording.BARE);
        AttributeMap key = Objects.requireNonNull(request.attributes("Key"));
        ValueCheck.values(key, Wording.BARE);
        ParameterCheck.attributesToGet(request);
        ValidatedExpressions expressions =
                LegacyParameters.rewritten(
                        request, core.expressions().check(request, Wording.BARE));
        String table = request.text("TableName", "");
        GetItem get =
                new GetItem(
                        Core.name(table),
                        key.item(),
                        Requests.read(request),
                        expressions.projection(),
                        expressions.substitutions());
        ConsumedCapacity capacity = ConsumedCapacity.wanted(request);
        return core.callAsync(call, by -> core.items().get(get, by))
                .thenApply(got -> {
                    call.cacheAge().record(got);
                    return reply(got, capacity, table);
                });
    }

    private static byte[] reply(GetReply got, ConsumedCapacity capacity, String table) {
        return JsonReply.object(reply -> {
            if (got.item().isPresent()) {
                reply.item("Item", got.item().get());
            }
            capacity.write(reply, table, got.info().capacityUnits());
        });
    }
}
