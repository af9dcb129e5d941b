package io.kvasir.router.dynamodb.operation.query;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.ItemOrder;
import io.kvasir.model.table.Table;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.AttributeMap;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.ConsumedCapacity;
import io.kvasir.router.dynamodb.operation.Requests;
import io.kvasir.router.dynamodb.validation.ValidatedExpressions;
import io.kvasir.routing.request.ByIndex;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.PageOptions;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Validation, options and responses shared by Query and Scan.
final class PageRequests {
    static final String INVALID_START = "The provided starting key is invalid";

    private PageRequests() {}

    /// Checks that `Select` is consistent with the other parameters.
    ///
    /// @param envelope the prefix that DynamoDB adds to the messages
    static void checkSelect(Structure request, String envelope) {
        @Nullable String select = request.text("Select");
        boolean projected = request.has("ProjectionExpression");
        boolean listed = request.has("AttributesToGet");
        if (select == null) {
            return;
        }
        if (select.equals("SPECIFIC_ATTRIBUTES")) {
            if (!projected && !listed) {
                throw DynamoDbException.validation(
                        envelope
                                + "Must specify the AttributesToGet or ProjectionExpression when"
                                + " choosing to get SPECIFIC_ATTRIBUTES");
            }
            return;
        }
        if (projected || listed) {
            throw DynamoDbException.validation(
                    envelope
                            + "Cannot specify the "
                            + (projected ? "ProjectionExpression" : "AttributesToGet")
                            + " when choosing to get "
                            + (select.equals("COUNT") ? "only the Count" : select));
        }
        if (select.equals("ALL_PROJECTED_ATTRIBUTES") && !request.has("IndexName")) {
            throw DynamoDbException.validation(
                    envelope
                            + "ALL_PROJECTED_ATTRIBUTES can be used only when Querying using an"
                            + " IndexName");
        }
    }

    /// Returns the order of the read: the table's key or the named index.
    static ItemOrder order(Structure request, Table table) {
        if (table.index(request.text("IndexName", "")).filter(Index::isVector).isPresent()) {
            throw DynamoDbException.validation(
                    request.shape().name().replace("Input", "")
                            + " operation not supported on this index type.");
        }
        ItemOrder order;
        try {
            order = ItemOrder.of(table, Optional.ofNullable(request.text("IndexName")));
        } catch (InvalidArgumentException e) {
            throw DynamoDbException.validation(String.valueOf(e.getMessage()));
        }
        if (order.index().filter(Index::isGlobal).isPresent() && request.flag("ConsistentRead")) {
            throw DynamoDbException.validation(
                    "Consistent reads are not supported on global secondary indexes");
        }
        return order;
    }

    static Optional<ByIndex> index(Structure request) {
        boolean wholeItems = request.text("Select", "").equals("ALL_ATTRIBUTES");
        return Optional.ofNullable(request.text("IndexName"))
                .map(name -> new ByIndex(name, wholeItems));
    }

    /// Checks the number of attributes in `ExclusiveStartKey`.
    static void checkStartKey(Structure request, ItemOrder order, String message) {
        @Nullable AttributeMap start = request.attributes("ExclusiveStartKey");
        if (start != null && start.values().size() != order.pageKeyNames().size()) {
            throw DynamoDbException.validation(message);
        }
    }

    /// Checks that `ExclusiveStartKey` has the key attribute with the right type.
    static void checkStartAttribute(Structure request, KeyAttribute key) {
        @Nullable AttributeMap start = request.attributes("ExclusiveStartKey");
        if (start == null) {
            return;
        }
        @Nullable AttributeValue value = start.values().get(key.name());
        if (value == null) {
            throw DynamoDbException.validation(INVALID_START);
        }
        if (!value.typeName().equals(key.type().name())) {
            throw DynamoDbException.validation(
                    "The provided key element does not match the schema");
        }
    }

    static PageOptions options(Structure request, ValidatedExpressions expressions) {
        @Nullable AttributeMap start = request.attributes("ExclusiveStartKey");
        @Nullable Long limit = request.whole("Limit");
        Optional<Item> startKey = start == null ? Optional.empty() : Optional.of(start.item());
        return new PageOptions(
                expressions.filter(),
                expressions.projection(),
                expressions.substitutions(),
                limit == null ? 0 : (int) Math.min(limit, Integer.MAX_VALUE),
                startKey,
                request.text("Select", "").equals("COUNT"),
                Requests.read(request));
    }

    static byte[] reply(Structure request, ItemOrder order, Page page) {
        boolean counting = request.text("Select", "").equals("COUNT");
        ConsumedCapacity capacity = ConsumedCapacity.wanted(request);
        return JsonReply.object(reply -> {
            if (!counting) {
                reply.startList("Items");
                for (EncodedItem item : page.items()) {
                    reply.item(item);
                }
                reply.endList();
            }
            reply.whole("Count", page.count());
            reply.whole("ScannedCount", page.scannedCount());
            if (page.lastEvaluatedKey().isPresent()) {
                reply.item("LastEvaluatedKey", page.lastEvaluatedKey().get());
            }
            capacity.write(
                    reply,
                    request.text("TableName", ""),
                    order.index(),
                    page.info().capacityUnits(),
                    page.fetchUnits());
        });
    }
}
