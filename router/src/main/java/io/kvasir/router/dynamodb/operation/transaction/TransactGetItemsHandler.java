package io.kvasir.router.dynamodb.operation.transaction;

import io.kvasir.model.Limits;
import io.kvasir.model.capacity.CapacityUnits;
import io.kvasir.model.capacity.ReadMode;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableUnits;
import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.error.ThrottleMapping;
import io.kvasir.router.dynamodb.json.AttributeMap;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.ConsumedCapacity;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.Requests;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shapes;
import io.kvasir.router.dynamodb.validation.ValidatedExpressions;
import io.kvasir.router.dynamodb.validation.ValueCheck;
import io.kvasir.router.dynamodb.validation.Wording;
import io.kvasir.routing.request.GetItem;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.TransactGet;
import io.kvasir.routing.request.TransactGetReply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;

/// The handler of TransactGetItems.
record TransactGetItemsHandler(Core core) implements ApiOperation.Handler<byte[]> {
    static final Shape.Structure INPUT =
            Shape.structure("TransactGetItemsInput")
                    .with("ReturnConsumedCapacity", Shapes.CONSUMED_CAPACITY)
                    .require(
                            "TransactItems",
                            Shape.listOf(
                                    Shape.structure("TransactGetItem")
                                            .require(
                                                    "Get",
                                                    Shape.structure("Get")
                                                            .require("TableName", Shapes.TABLE)
                                                            .require("Key", Shapes.ATTRIBUTES)
                                                            .with(
                                                                    "ProjectionExpression",
                                                                    Shape.text())
                                                            .with(
                                                                    "ExpressionAttributeNames",
                                                                    Shapes.NAMES)),
                                    1,
                                    Limits.TRANSACTION_ACTIONS_MAX));

    @Override
    public byte[] handle(Structure request, Call call) {
        List<GetItem> gets = new ArrayList<>();
        for (Structure item : request.structures("TransactItems")) {
            gets.add(get(Objects.requireNonNull(item.structure("Get"))));
        }
        KeyErrors faults = new KeyErrors();
        List<Table> tables = gets.stream().map(get -> core.serving(call, get.table())).toList();
        for (int i = 0; i < gets.size(); i++) {
            Table table = tables.get(i);
            Item key = gets.get(i).key();
            faults.check(() -> ItemKeys.ofKey(table, key));
        }
        faults.finish();
        TransactGetReply found;
        try {
            found = core.await(call, by -> core.items().transactGet(new TransactGet(gets), by));
        } catch (DynamoDbException e) {
            throw e.error().type() == DynamoDbErrorType.TRANSACTION_CONFLICT
                    ? Requests.readConflict(gets.size())
                    : ThrottleMapping.ofTransaction(e, gets.stream().map(GetItem::table).toList());
        }
        requireSize(found);
        ConsumedCapacity capacity = ConsumedCapacity.wanted(request);
        SequencedMap<String, TableUnits> units = new LinkedHashMap<>();
        for (int i = 0; i < gets.size(); i++) {
            units.merge(
                    gets.get(i).table().value(),
                    new TableUnits(
                            CapacityUnits.ofRead(
                                    found.items().get(i).sizeBytes(), ReadMode.TRANSACTIONAL)),
                    TableUnits::plus);
        }
        return JsonReply.object(reply -> {
            capacity.writeAll(reply, units, ConsumedCapacity.Use.READ);
            reply.startList("Responses");
            for (TransactGetReply.Found each : found.items()) {
                reply.startObject();
                // Unlike GetItem, this omits an item that has none of the requested attributes.
                if (each.item().isPresent() && !each.item().get().bytes().isEmpty()) {
                    reply.item("Item", each.item().get());
                }
                reply.endObject();
            }
            reply.endList();
        });
    }

    private static void requireSize(TransactGetReply found) {
        long bytes = 0;
        for (TransactGetReply.Found each : found.items()) {
            bytes += each.sizeBytes();
        }
        TransactWriteItemsHandler.requireSize(bytes);
    }

    private GetItem get(Structure get) {
        AttributeMap key = Objects.requireNonNull(get.attributes("Key"));
        ValueCheck.values(key, Wording.OLDER);
        ValidatedExpressions expressions = core.expressions().check(get, Wording.OLDER);
        return new GetItem(
                Core.name(get.text("TableName", "")),
                key.item(),
                ReadOptions.STRONG,
                expressions.projection(),
                expressions.substitutions());
    }
}
