package io.kvasir.router.dynamodb.operation.query;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.KeyCondition;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.table.ItemOrder;
import io.kvasir.model.table.Table;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.AttributeMap;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.legacy.LegacyParameters;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shapes;
import io.kvasir.router.dynamodb.validation.ParameterCheck;
import io.kvasir.router.dynamodb.validation.ValidatedExpressions;
import io.kvasir.router.dynamodb.validation.ValueCheck;
import io.kvasir.router.dynamodb.validation.Wording;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.Query;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The handler of Query.
record QueryHandler(Core core) implements ApiOperation.Handler<CompletableFuture<byte[]>> {
    /// A larger page is written on a thread of its own, because it would delay the event loop.
    private static final int QUICK_PAGE_BYTES_MAX = 64 * 1024;

    static final Shape.Structure INPUT =
            Shape.structure("QueryInput")
                    .with("Select", Shapes.SELECT)
                    .with("IndexName", Shapes.INDEX)
                    .with("ReturnConsumedCapacity", Shapes.CONSUMED_CAPACITY)
                    .with("QueryFilter", Shapes.CONDITIONS)
                    .require("TableName", Shapes.TABLE)
                    .with("ConditionalOperator", Shapes.CONDITIONAL_OPERATOR)
                    .with("AttributesToGet", Shapes.ATTRIBUTES_TO_GET)
                    .with("Limit", Shape.integer(1, Integer.MAX_VALUE).bare())
                    .with("KeyConditions", Shapes.CONDITIONS)
                    .with("ExclusiveStartKey", Shapes.ATTRIBUTES)
                    .with("ConsistentRead", Shape.flag())
                    .with("ScanIndexForward", Shape.flag())
                    .with("KeyConditionExpression", Shape.text())
                    .with("FilterExpression", Shape.text())
                    .with("ProjectionExpression", Shape.text())
                    .with("ExpressionAttributeValues", Shapes.ATTRIBUTES)
                    .with("ExpressionAttributeNames", Shapes.NAMES);

    @Override
    public CompletableFuture<byte[]> handle(Structure request, Call call) {
        ParameterCheck.expressionsOrLegacy(
                request,
                List.of("ProjectionExpression", "FilterExpression", "KeyConditionExpression"),
                List.of("AttributesToGet", "QueryFilter", "ConditionalOperator", "KeyConditions"),
                Wording.BARE);
        ParameterCheck.operands(request, "QueryFilter", Wording.BARE);
        LegacyParameters.checkConditions(request, "QueryFilter", Wording.BARE);
        ParameterCheck.attributesToGet(request);
        ValueCheck.startKey(request.attributes("ExclusiveStartKey"), Wording.BARE);
        if (!request.has("KeyConditions") && !request.has("KeyConditionExpression")) {
            throw DynamoDbException.validation(
                    "Either the KeyConditions or KeyConditionExpression parameter must be specified"
                            + " in the request.");
        }
        ValidatedExpressions checked = core.expressions().check(request, Wording.BARE);
        LegacyParameters.checkConditions(request, "KeyConditions", Wording.BARE);
        ValidatedExpressions expressions = LegacyParameters.rewritten(request, checked);
        PageRequests.checkSelect(request, ValueCheck.ENVELOPE);
        return core.servingAsync(call, Core.name(request.text("TableName", "")))
                .thenCompose(table -> query(request, call, expressions, table));
    }

    private CompletableFuture<byte[]> query(
            Structure request, Call call, ValidatedExpressions expressions, Table table) {
        ItemOrder order = PageRequests.order(request, table);
        checkTable(request, expressions, order);
        Query query =
                new Query(
                        table.name(),
                        PageRequests.index(request),
                        expressions.keyCondition(),
                        !request.optionalFlag("ScanIndexForward").orElse(true),
                        PageRequests.options(request, expressions));
        return core.callAsync(call, by -> core.items().query(query, by))
                .thenCompose(page -> {
                    call.cacheAge().record(page);
                    return isQuick(page)
                            ? CompletableFuture.completedFuture(
                                    PageRequests.reply(request, order, page))
                            : CompletableFuture.supplyAsync(
                                    () -> PageRequests.reply(request, order, page),
                                    Thread::startVirtualThread);
                });
    }

    private static boolean isQuick(Page page) {
        long bytes = 0;
        for (EncodedItem item : page.items()) {
            bytes += item.bytes().size();
        }
        return bytes <= QUICK_PAGE_BYTES_MAX;
    }

    private static void checkTable(
            Structure request, ValidatedExpressions expressions, ItemOrder order) {
        PageRequests.checkStartKey(request, order, PageRequests.INVALID_START);
        // DynamoDB checks each attribute of the start key together with its key condition.
        order.partitionKey().forEach(key -> PageRequests.checkStartAttribute(request, key));
        try {
            if (expressions.keys().isPresent()) {
                expressions.keys().get().requireFits(order);
                order.sortKey().forEach(key -> PageRequests.checkStartAttribute(request, key));
                checkStart(request, expressions.keys().get(), order);
            }
        } catch (InvalidArgumentException e) {
            throw DynamoDbException.validation(String.valueOf(e.getMessage()));
        }
        for (String attribute : request.entries("QueryFilter").sequencedKeySet()) {
            if (order.keyNames().contains(attribute)) {
                throw DynamoDbException.validation(
                        "QueryFilter can only contain non-primary key attributes: Primary key"
                                + " attribute: "
                                + attribute);
            }
        }
    }

    /// Checks that the start key satisfies the key condition.
    private static void checkStart(Structure request, KeyCondition keys, ItemOrder order) {
        @Nullable AttributeMap start = request.attributes("ExclusiveStartKey");
        if (start == null || keys.matches(start.values())) {
            return;
        }
        List<KeyAttribute> partition = order.partitionKey();
        if (keys.predicates().size() == partition.size()) {
            throw DynamoDbException.validation(
                    "The provided starting key is outside query boundaries based on provided"
                            + " conditions");
        }
        LinkedHashMap<String, AttributeValue> there = new LinkedHashMap<>(start.values());
        List<AttributeValue> wanted = keys.partitionKey(order);
        for (int i = 0; i < wanted.size(); i++) {
            there.put(partition.get(i).name(), wanted.get(i));
        }
        throw DynamoDbException.validation(
                keys.matches(there)
                        ? "The query can return at most one row and cannot be restarted"
                        : "The provided starting key does not match the range key predicate");
    }
}
