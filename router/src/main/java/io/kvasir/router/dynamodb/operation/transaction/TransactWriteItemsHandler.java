package io.kvasir.router.dynamodb.operation.transaction;

import io.kvasir.model.Limits;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableUnits;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.error.ErrorMapping;
import io.kvasir.router.dynamodb.error.ThrottleMapping;
import io.kvasir.router.dynamodb.json.AttributeMap;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.json.ValueFault;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.CollectionMetrics;
import io.kvasir.router.dynamodb.operation.ConsumedCapacity;
import io.kvasir.router.dynamodb.operation.ConsumedCapacity.Use;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.Requests;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shapes;
import io.kvasir.router.dynamodb.validation.ValidatedExpressions;
import io.kvasir.router.dynamodb.validation.ValueCheck;
import io.kvasir.router.dynamodb.validation.Wording;
import io.kvasir.routing.request.DeleteItem;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.PutItem;
import io.kvasir.routing.request.ReturnValues;
import io.kvasir.routing.request.TransactWrite;
import io.kvasir.routing.request.TransactWrite.Action;
import io.kvasir.routing.request.TransactionOutcome;
import io.kvasir.routing.request.TransactionOutcome.ActionResult;
import io.kvasir.routing.request.UpdateItem;
import io.kvasir.routing.request.WriteOptions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// The handler of TransactWriteItems.
record TransactWriteItemsHandler(Core core)
        implements ApiOperation.Handler<CompletableFuture<byte[]>> {
    static final Shape.Structure INPUT =
            Shape.structure("TransactWriteItemsInput")
                    .with(
                            "ClientRequestToken",
                            Shape.text().lengths(1, Limits.CLIENT_REQUEST_TOKEN_BYTES_MAX))
                    .with("ReturnConsumedCapacity", Shapes.CONSUMED_CAPACITY)
                    .with("ReturnItemCollectionMetrics", Shapes.COLLECTION_METRICS)
                    .require(
                            "TransactItems",
                            Shape.listOf(
                                    Shape.structure("TransactWriteItem")
                                            .with(
                                                    "ConditionCheck",
                                                    action("ConditionCheck", "Key", true))
                                            .with("Put", action("Put", "Item", false))
                                            .with("Delete", action("Delete", "Key", false))
                                            .with("Update", update()),
                                    1,
                                    Limits.TRANSACTION_ACTIONS_MAX));

    private static Shape.Structure action(String name, String item, boolean conditional) {
        Shape.Structure shape =
                Shape.structure(name)
                        .require("TableName", Shapes.TABLE)
                        .require(item, Shapes.ATTRIBUTES)
                        .with("ExpressionAttributeValues", Shapes.ATTRIBUTES)
                        .with("ExpressionAttributeNames", Shapes.NAMES)
                        .with("ReturnValuesOnConditionCheckFailure", Shapes.ON_CONDITION_FAILURE);
        return conditional
                ? shape.require("ConditionExpression", Shape.text())
                : shape.with("ConditionExpression", Shape.text());
    }

    private static Shape.Structure update() {
        return action("Update", "Key", false).require("UpdateExpression", Shape.text());
    }

    @Override
    public CompletableFuture<byte[]> handle(Structure request, Call call) {
        List<Action> actions = new ArrayList<>();
        for (Structure item : request.structures("TransactItems")) {
            actions.add(action(item, CollectionMetrics.areWanted(request)));
        }
        requireSize(actions.stream().mapToLong(TransactWriteItemsHandler::bytes).sum());
        TransactWrite write = new TransactWrite(actions, request.text("ClientRequestToken", ""));
        // Returned items can have 4 MB, and writing them would delay the event loop.
        Executor responder =
                actions.stream().anyMatch(action -> action.options().returnItemOnConditionFailure())
                        ? Thread::startVirtualThread
                        : Runnable::run;
        return tables(call, actions)
                .thenCompose(tables -> {
                    checkKeys(tables, actions);
                    return core.callAsync(call, by -> core.items().transactWrite(write, by));
                })
                .thenApplyAsync(outcome -> reply(request, actions, outcome), responder);
    }

    /// Looks the tables up in order, so that the first missing one is reported.
    private CompletableFuture<List<Table>> tables(Call call, List<Action> actions) {
        List<Table> found = new ArrayList<>(actions.size());
        CompletableFuture<?> last = CompletableFuture.completedFuture(null);
        for (Action action : actions) {
            last =
                    last.thenCompose(_ -> core.servingAsync(call, action.table()))
                            .thenAccept(found::add);
        }
        return last.thenApply(_ -> found);
    }

    private byte[] reply(Structure request, List<Action> actions, TransactionOutcome outcome) {
        return switch (outcome) {
            case TransactionOutcome.Committed committed ->
                    reply(request, actions, committed.actions(), collections(actions, committed));
            case TransactionOutcome.Canceled canceled -> throw ErrorMapping.canceled(canceled);
            case TransactionOutcome.Failed failed ->
                    throw ThrottleMapping.ofTransaction(
                            ErrorMapping.exception(failed.failure()),
                            actions.stream().map(Action::table).toList());
        };
    }

    private CollectionMetrics collections(
            List<Action> actions, TransactionOutcome.Committed committed) {
        CollectionMetrics collections = new CollectionMetrics();
        for (int i = 0; i < committed.actions().size(); i++) {
            Action action = actions.get(i);
            committed
                    .actions()
                    .get(i)
                    .collectionBytes()
                    .ifPresent(bytes ->
                            core.tables()
                                    .cached(action.table())
                                    .ifPresent(table ->
                                            collections.add(
                                                    table.name().value(),
                                                    table,
                                                    item(action)::get,
                                                    bytes)));
        }
        return collections;
    }

    static void requireSize(long bytes) {
        if (bytes > Limits.TRANSACTION_BYTES_MAX) {
            throw DynamoDbException.validation(
                    "The aggregate size of the items in the transaction is "
                            + bytes
                            + " bytes; it must not exceed "
                            + Limits.TRANSACTION_BYTES_MAX);
        }
    }

    private static long bytes(Action action) {
        return item(action).sizeBytes();
    }

    /// Returns the item of a put, or the key of any other action.
    private static EncodedItem item(Action action) {
        return switch (action) {
            case Action.Put put -> put.request().item();
            case Action.Update update -> EncodedItem.of(update.request().key());
            case Action.Delete delete -> EncodedItem.of(delete.request().key());
            case Action.Check check -> EncodedItem.of(check.key());
        };
    }

    private void checkKeys(List<Table> tables, List<Action> actions) {
        KeyErrors faults = new KeyErrors();
        for (int i = 0; i < tables.size(); i++) {
            Table table = tables.get(i);
            Action action = actions.get(i);
            faults.check(() -> {
                action.globalKey(table);
                requireKeysUntouched(table, action);
            });
        }
        faults.finish();
    }

    private void requireKeysUntouched(Table table, Action action) {
        if (action instanceof Action.Update update) {
            core.expressions().requireKeysUntouched(update.request(), table);
        }
    }

    private Action action(Structure item, boolean collectionBytes) {
        Set<String> given = item.names();
        if (given.size() != 1) {
            throw DynamoDbException.validation(
                    "TransactItems can only contain one of Check, Put, Update or Delete");
        }
        String kind = given.iterator().next();
        Structure action = Objects.requireNonNull(item.structure(kind));
        AttributeMap attributes =
                Objects.requireNonNull(action.attributes(kind.equals("Put") ? "Item" : "Key"));
        ValidatedExpressions expressions = checked(action, attributes, kind.equals("Put"));
        TableName table = Core.name(action.text("TableName", ""));
        WriteOptions options =
                new WriteOptions(
                        expressions.condition(),
                        expressions.substitutions(),
                        ReturnValues.NONE,
                        action.text("ReturnValuesOnConditionCheckFailure", "NONE")
                                .equals("ALL_OLD"),
                        "",
                        true,
                        collectionBytes);
        return switch (kind) {
            case "Put" -> {
                Requests.requireItemSize(attributes.encoded());
                yield new Action.Put(new PutItem(table, attributes.encoded(), options));
            }
            case "Delete" -> new Action.Delete(new DeleteItem(table, attributes.item(), options));
            case "Update" ->
                    new Action.Update(
                            new UpdateItem(
                                    table, attributes.item(), expressions.update(), options));
            default -> new Action.Check(table, attributes.item(), options);
        };
    }

    /// Very deep nesting is reported only after the expressions have been checked.
    private ValidatedExpressions checked(
            Structure action, AttributeMap attributes, boolean isItem) {
        boolean isDeep =
                attributes.fault() != null
                        && attributes.fault().kind() == ValueFault.Kind.DEEP_NESTING;
        if (!isDeep || attributes.hasEmptyName()) {
            checkValues(attributes, isItem);
        }
        ValidatedExpressions expressions = core.expressions().check(action, Wording.OLDER);
        checkValues(attributes, isItem);
        return expressions;
    }

    private static void checkValues(AttributeMap attributes, boolean isItem) {
        if (isItem) {
            ValueCheck.item(attributes, Wording.OLDER);
        } else {
            ValueCheck.values(attributes, Wording.OLDER);
        }
    }

    /// @param sizes empty for an idempotent replay, which is billed as a read
    private static byte[] reply(
            Structure request,
            List<Action> actions,
            List<ActionResult> sizes,
            CollectionMetrics collections) {
        ConsumedCapacity capacity = ConsumedCapacity.wanted(request);
        SequencedMap<String, TableUnits> units = new LinkedHashMap<>();
        for (int i = 0; i < actions.size(); i++) {
            ActionResult each = i < sizes.size() ? sizes.get(i) : ActionResult.NONE;
            units.merge(actions.get(i).table().value(), each.units(), TableUnits::plus);
        }
        Use use = sizes.isEmpty() ? Use.READ : Use.WRITE;
        return JsonReply.object(reply -> {
            capacity.writeAll(reply, units, use);
            collections.writeAll(reply);
        });
    }
}
