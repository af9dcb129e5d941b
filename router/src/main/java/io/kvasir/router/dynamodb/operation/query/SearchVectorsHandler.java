package io.kvasir.router.dynamodb.operation.query;

import io.kvasir.model.Limits;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.vector.PackedVector;
import io.kvasir.model.vector.Vectors;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.AttributeInput;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.ConsumedCapacity;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shapes;
import io.kvasir.router.dynamodb.validation.ParameterCheck;
import io.kvasir.router.dynamodb.validation.ValidatedExpressions;
import io.kvasir.router.dynamodb.validation.ValueCheck;
import io.kvasir.router.dynamodb.validation.Wording;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.SearchReply;
import io.kvasir.routing.request.SearchVectors;
import java.util.List;
import java.util.Objects;

/// The handler of SearchVectors.
record SearchVectorsHandler(Core core) implements ApiOperation.Handler<byte[]> {
    static final Shape.Structure INPUT =
            Shape.structure("SearchVectorsInput")
                    .require("TableName", Shapes.TABLE)
                    .require("IndexName", Shapes.INDEX)
                    .with("ReturnConsumedCapacity", Shapes.CONSUMED_CAPACITY)
                    .with("ExpressionAttributeNames", Shapes.NAMES)
                    .with("ExpressionAttributeValues", Shapes.ATTRIBUTES)
                    .with("ProjectionExpression", Shape.text())
                    .require(
                            "SearchVector",
                            Shape.listOf(Shapes.ATTRIBUTE, 1, Limits.VECTOR_DIMENSIONS_MAX))
                    .with("SearchConditionExpression", Shape.text())
                    .require("TopK", Shape.integer(1, Integer.MAX_VALUE));

    @Override
    public byte[] handle(Structure request, Call call) {
        ParameterCheck.expressionsOrLegacy(
                request,
                List.of("ProjectionExpression", "SearchConditionExpression"),
                List.of(),
                Wording.BARE);
        SearchVectors search = search(request, core.expressions().check(request, Wording.BARE));
        SearchReply found = core.await(call, by -> core.items().execute(search, by));
        return JsonReply.object(reply -> {
            reply.startList("SearchResults");
            for (var match : found.matches()) {
                reply.startObject();
                reply.item("Item", match.item());
                reply.fraction("Score", match.score());
                reply.endObject();
            }
            reply.endList();
            if (ConsumedCapacity.wanted(request) != ConsumedCapacity.NONE) {
                reply.startObject("ConsumedCapacity");
                reply.fraction(
                        "VectorSearchRequestBytes",
                        (double) Math.max(found.scannedBytes(), Limits.VECTOR_METERED_BYTES_MIN));
                reply.endObject();
            }
        });
    }

    private static SearchVectors search(Structure request, ValidatedExpressions expressions) {
        List<AttributeInput> components = request.attributeList("SearchVector");
        components.forEach(component -> ValueCheck.value(component, Wording.BARE));
        try {
            float[] vector =
                    Vectors.fromValue(
                                    new AttributeValue.ListValue(
                                            components.stream()
                                                    .map(AttributeInput::value)
                                                    .toList()))
                            .orElseThrow(PackedVector::invalid);
            return new SearchVectors(
                    Core.name(request.text("TableName", "")),
                    request.text("IndexName", ""),
                    PackedVector.of(vector),
                    Objects.requireNonNull(request.whole("TopK")).intValue(),
                    expressions.filter(),
                    expressions.projection(),
                    expressions.substitutions(),
                    ReadOptions.EVENTUAL);
        } catch (InvalidArgumentException e) {
            throw DynamoDbException.validation(String.valueOf(e.getMessage()));
        }
    }
}
