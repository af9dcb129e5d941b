package io.kvasir.router.dynamodb.operation;

import io.kvasir.model.Limits;
import io.kvasir.model.error.CancellationReason;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.error.ErrorMapping;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.validation.ValidatedExpressions;
import io.kvasir.routing.request.Consistency;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.ReturnValues;
import io.kvasir.routing.request.TransactionOutcome;
import io.kvasir.routing.request.WriteOptions;
import io.kvasir.routing.request.WriteReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Request parsing, checks and responses shared by the operations on items.
public final class Requests {
    private Requests() {}

    public static ReadOptions read(Structure request) {
        return ReadOptions.of(
                request.flag("ConsistentRead") ? Consistency.STRONG : Consistency.EVENTUAL);
    }

    public static WriteOptions write(Structure request, ValidatedExpressions expressions) {
        return new WriteOptions(
                expressions.condition(),
                expressions.substitutions(),
                ReturnValues.valueOf(request.text("ReturnValues", "NONE")),
                request.text("ReturnValuesOnConditionCheckFailure", "NONE").equals("ALL_OLD"),
                "",
                ConsumedCapacity.wanted(request) != ConsumedCapacity.NONE,
                CollectionMetrics.areWanted(request));
    }

    /// Returns the response to a single-item write.
    ///
    /// @param item the attributes of the written item; only its key is needed
    public static byte[] reply(
            Core core,
            Structure request,
            Function<String, @Nullable AttributeValue> item,
            WriteReply written) {
        ConsumedCapacity capacity = ConsumedCapacity.wanted(request);
        if (capacity == ConsumedCapacity.NONE
                && written.attributes().isEmpty()
                && written.collectionBytes().isEmpty()) {
            return new byte[] {'{', '}'};
        }
        String name = request.text("TableName", "");
        CollectionMetrics collections = new CollectionMetrics();
        written.collectionBytes()
                .ifPresent(bytes ->
                        core.tables()
                                .cached(Core.name(name))
                                .ifPresent(table -> collections.add(name, table, item, bytes)));
        Optional<EncodedItem> attributes =
                written.attributes().filter(each -> !each.bytes().isEmpty());
        return JsonReply.object(reply -> {
            if (attributes.isPresent()) {
                reply.item("Attributes", attributes.get());
            }
            capacity.write(reply, name, written.units());
            collections.writeOne(reply);
        });
    }

    public static void requireItemSize(EncodedItem item) {
        if (item.sizeBytes() > Limits.ITEM_BYTES_MAX) {
            throw DynamoDbException.validation("Item size has exceeded the maximum allowed size");
        }
    }

    /// Returns the cancellation of a read transaction. The conflicting item is not known, because
    /// all items may have been read several times, so the first one carries the reason.
    public static DynamoDbException readConflict(int count) {
        List<CancellationReason> reasons = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            reasons.add(
                    new CancellationReason(
                            i == 0 ? Optional.of(ErrorCode.TRANSACTION_CONFLICT) : Optional.empty(),
                            i == 0 ? "Transaction is ongoing for the item" : "",
                            Optional.empty()));
        }
        return ErrorMapping.canceled(new TransactionOutcome.Canceled(reasons));
    }
}
