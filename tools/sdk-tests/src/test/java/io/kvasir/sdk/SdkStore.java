package io.kvasir.sdk;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.sdk.reference.Condition;
import io.kvasir.sdk.reference.ReferenceIndex;
import io.kvasir.sdk.reference.Request;
import io.kvasir.sdk.reference.Request.SortCondition;
import io.kvasir.sdk.reference.Response;
import io.kvasir.sdk.reference.Substitutions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.CancellationReason;
import software.amazon.awssdk.services.dynamodb.model.ConditionalCheckFailedException;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.GetItemResponse;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.ItemResponse;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.KeysAndAttributes;
import software.amazon.awssdk.services.dynamodb.model.LocalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.ProjectionType;
import software.amazon.awssdk.services.dynamodb.model.QueryRequest;
import software.amazon.awssdk.services.dynamodb.model.QueryResponse;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.ReturnValue;
import software.amazon.awssdk.services.dynamodb.model.ReturnValuesOnConditionCheckFailure;
import software.amazon.awssdk.services.dynamodb.model.TransactGetItem;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItem;
import software.amazon.awssdk.services.dynamodb.model.TransactionCanceledException;
import software.amazon.awssdk.services.dynamodb.model.WriteRequest;

/// An adapter that runs the reference store's operations through an unmodified AWS SDK and returns
/// responses in the same form.
final class SdkStore {
    private final DynamoDbClient client;

    SdkStore(DynamoDbClient client) {
        this.client = client;
    }

    void createTable(String name, KeySchema schema) {
        createTable(name, schema, List.of());
    }

    void createTable(String name, KeySchema schema, List<ReferenceIndex> indexes) {
        List<AttributeDefinition> definitions = new ArrayList<>();
        List<KeySchemaElement> elements = new ArrayList<>();
        addKey(schema.partitionKey(), KeyType.HASH, definitions, elements);
        schema.sortKey().ifPresent(sort -> addKey(sort, KeyType.RANGE, definitions, elements));
        List<GlobalSecondaryIndex> global = new ArrayList<>();
        List<LocalSecondaryIndex> local = new ArrayList<>();
        for (ReferenceIndex index : indexes) {
            List<KeySchemaElement> keys = new ArrayList<>();
            addKey(index.partition(), KeyType.HASH, definitions, keys);
            addKey(index.sort(), KeyType.RANGE, definitions, keys);
            if (index.isGlobal()) {
                global.add(
                        GlobalSecondaryIndex.builder()
                                .indexName(index.name())
                                .keySchema(keys)
                                .projection(all -> all.projectionType(ProjectionType.ALL))
                                .build());
            } else {
                local.add(
                        LocalSecondaryIndex.builder()
                                .indexName(index.name())
                                .keySchema(keys)
                                .projection(all -> all.projectionType(ProjectionType.ALL))
                                .build());
            }
        }
        client.createTable(request ->
                request.tableName(name)
                        .billingMode(BillingMode.PAY_PER_REQUEST)
                        .attributeDefinitions(definitions.stream().distinct().toList())
                        .keySchema(elements)
                        .globalSecondaryIndexes(global.isEmpty() ? null : global)
                        .localSecondaryIndexes(local.isEmpty() ? null : local));
        client.waiter().waitUntilTableExists(request -> request.tableName(name));
    }

    private static void addKey(
            KeySchema.KeyAttribute key,
            KeyType type,
            List<AttributeDefinition> definitions,
            List<KeySchemaElement> elements) {
        definitions.add(
                AttributeDefinition.builder()
                        .attributeName(key.name())
                        .attributeType(key.type().name())
                        .build());
        elements.add(KeySchemaElement.builder().attributeName(key.name()).keyType(type).build());
    }

    Response perform(Request operation) {
        try {
            return switch (operation) {
                case Request.Get get -> get(get);
                case Request.Put put -> put(put);
                case Request.Delete delete -> delete(delete);
                case Request.Modify modify -> modify(modify);
                case Request.Check _ ->
                        throw new IllegalArgumentException("a check stands only in a transaction");
                case Request.Query query -> query(query);
                case Request.IndexQuery query -> query(query);
                case Request.Scan scan -> scan(scan);
                case Request.BatchGet batch -> batchGet(batch);
                case Request.BatchWrite batch -> batchWrite(batch);
                case Request.TransactGet get -> transactGet(get);
                case Request.TransactWrite write -> transactWrite(write);
            };
        } catch (TransactionCanceledException e) {
            return new Response.Canceled(
                    e.cancellationReasons().stream().map(SdkStore::reason).toList());
        } catch (ConditionalCheckFailedException e) {
            return new Response.Rejected(
                    ErrorCode.CONDITION_FAILED,
                    e.awsErrorDetails().errorMessage(),
                    present(e.hasItem() ? e.item() : null));
        } catch (ResourceNotFoundException e) {
            return new Response.Rejected(
                    ErrorCode.TABLE_NOT_FOUND,
                    e.awsErrorDetails().errorMessage(),
                    Optional.empty());
        } catch (DynamoDbException e) {
            if (!e.awsErrorDetails().errorCode().equals("ValidationException")) {
                throw e;
            }
            return new Response.Rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    e.awsErrorDetails().errorMessage(),
                    Optional.empty());
        }
    }

    private static Optional<ErrorCode> reason(CancellationReason reason) {
        return switch (reason.code()) {
            case "None" -> Optional.empty();
            case "ConditionalCheckFailed" -> Optional.of(ErrorCode.CONDITION_FAILED);
            case "ValidationError" -> Optional.of(ErrorCode.INVALID_ARGUMENT);
            default -> throw new IllegalStateException("unexpected reason " + reason);
        };
    }

    private static Optional<Item> present(
            @Nullable Map<String, software.amazon.awssdk.services.dynamodb.model.AttributeValue>
                    item) {
        return item == null || item.isEmpty()
                ? Optional.empty()
                : Optional.of(SdkValues.fromSdk(item));
    }

    private Response get(Request.Get get) {
        GetItemResponse response =
                client.getItem(request ->
                        request.tableName(get.table())
                                .key(SdkValues.toSdk(get.key()))
                                .consistentRead(true));
        return new Response.One(response.hasItem() ? present(response.item()) : Optional.empty());
    }

    private Response put(Request.Put put) {
        Substitutions substitutions = new Substitutions();
        String condition = rendered(put.condition(), substitutions);
        var response =
                client.putItem(request ->
                        request.tableName(put.table())
                                .item(SdkValues.toSdk(put.item()))
                                .conditionExpression(condition)
                                .expressionAttributeNames(names(substitutions))
                                .expressionAttributeValues(values(substitutions))
                                .returnValues(put.returned().name())
                                .returnValuesOnConditionCheckFailure(
                                        onFailure(put.itemOnFailure())));
        return new Response.One(
                response.hasAttributes() ? present(response.attributes()) : Optional.empty());
    }

    private Response delete(Request.Delete delete) {
        Substitutions substitutions = new Substitutions();
        String condition = rendered(delete.condition(), substitutions);
        var response =
                client.deleteItem(request ->
                        request.tableName(delete.table())
                                .key(SdkValues.toSdk(delete.key()))
                                .conditionExpression(condition)
                                .expressionAttributeNames(names(substitutions))
                                .expressionAttributeValues(values(substitutions))
                                .returnValues(delete.returned().name())
                                .returnValuesOnConditionCheckFailure(
                                        onFailure(delete.itemOnFailure())));
        return new Response.One(
                response.hasAttributes() ? present(response.attributes()) : Optional.empty());
    }

    private Response modify(Request.Modify modify) {
        Substitutions substitutions = new Substitutions();
        String update = modify.update().render(substitutions);
        String condition = rendered(modify.condition(), substitutions);
        var response =
                client.updateItem(request ->
                        request.tableName(modify.table())
                                .key(SdkValues.toSdk(modify.key()))
                                .updateExpression(update)
                                .conditionExpression(condition)
                                .expressionAttributeNames(names(substitutions))
                                .expressionAttributeValues(values(substitutions))
                                .returnValues(ReturnValue.fromValue(modify.returned().name()))
                                .returnValuesOnConditionCheckFailure(
                                        onFailure(modify.itemOnFailure())));
        return new Response.One(
                response.hasAttributes() ? present(response.attributes()) : Optional.empty());
    }

    private Response query(Request.Query query) {
        Substitutions substitutions = new Substitutions();
        String keyCondition =
                keyCondition("id", query.partitionKey(), "at", query.sort(), substitutions);
        String filter = rendered(query.filter(), substitutions);
        QueryRequest request =
                QueryRequest.builder()
                        .tableName(query.table())
                        .consistentRead(true)
                        .keyConditionExpression(keyCondition)
                        .filterExpression(filter)
                        .expressionAttributeNames(names(substitutions))
                        .expressionAttributeValues(values(substitutions))
                        .scanIndexForward(query.forward())
                        .limit(query.limit() > 0 ? query.limit() : null)
                        .build();
        if (query.limit() > 0) {
            QueryResponse page = client.query(request);
            return new Response.Page(
                    SdkValues.fromSdk(page.items()),
                    page.scannedCount(),
                    page.hasLastEvaluatedKey());
        }
        List<Item> items = new ArrayList<>();
        int scanned = 0;
        for (QueryResponse page : client.queryPaginator(request)) {
            items.addAll(SdkValues.fromSdk(page.items()));
            scanned += page.scannedCount();
        }
        return new Response.Page(items, scanned, false);
    }

    private Response query(Request.IndexQuery query) {
        ReferenceIndex index = query.index();
        Substitutions substitutions = new Substitutions();
        String keyCondition =
                keyCondition(
                        index.partition().name(),
                        query.partitionKey(),
                        index.sort().name(),
                        query.sort(),
                        substitutions);
        String filter = rendered(query.filter(), substitutions);
        List<Item> items = new ArrayList<>();
        client.queryPaginator(request ->
                        request.tableName(query.table())
                                .indexName(index.name())
                                .consistentRead(!index.isGlobal())
                                .keyConditionExpression(keyCondition)
                                .filterExpression(filter)
                                .expressionAttributeNames(names(substitutions))
                                .expressionAttributeValues(values(substitutions))
                                .scanIndexForward(query.forward())
                                .limit(query.pageItems() > 0 ? query.pageItems() : null))
                .forEach(page -> items.addAll(SdkValues.fromSdk(page.items())));
        return Response.Runs.of(items, index.sort().name());
    }

    private static String keyCondition(
            String partitionKey,
            AttributeValue value,
            String sortKey,
            Optional<SortCondition> sort,
            Substitutions to) {
        String partition =
                new Condition.Compare(
                                io.kvasir.sdk.reference.Path.of(partitionKey),
                                Condition.Comparison.EQUAL,
                                value)
                        .render(to);
        return sort.map(each -> partition + " AND " + sortCondition(sortKey, each).render(to))
                .orElse(partition);
    }

    private static Condition sortCondition(String sortKey, SortCondition sort) {
        io.kvasir.sdk.reference.Path at = io.kvasir.sdk.reference.Path.of(sortKey);
        return switch (sort) {
            case SortCondition.Compare(var comparison, AttributeValue value) ->
                    new Condition.Compare(at, comparison, value);
            case SortCondition.Between(AttributeValue low, AttributeValue high) ->
                    new Condition.Between(at, low, high);
            case SortCondition.BeginsWith(AttributeValue prefix) ->
                    new Condition.BeginsWith(at, prefix);
        };
    }

    private Response scan(Request.Scan scan) {
        List<Item> items = new ArrayList<>();
        for (int segment = 0; segment < scan.segments(); segment++) {
            int current = segment;
            Substitutions substitutions = new Substitutions();
            String filter = rendered(scan.filter(), substitutions);
            client.scanPaginator(request ->
                            request.tableName(scan.table())
                                    .consistentRead(true)
                                    .segment(current)
                                    .totalSegments(scan.segments())
                                    .filterExpression(filter)
                                    .expressionAttributeNames(names(substitutions))
                                    .expressionAttributeValues(values(substitutions)))
                    .forEach(page -> items.addAll(SdkValues.fromSdk(page.items())));
        }
        return new Response.Many(items);
    }

    private Response batchGet(Request.BatchGet batch) {
        List<Item> items = new ArrayList<>();
        Map<String, KeysAndAttributes> wanted =
                Map.of(
                        batch.table(),
                        KeysAndAttributes.builder()
                                .keys(batch.keys().stream().map(SdkValues::toSdk).toList())
                                .consistentRead(true)
                                .build());
        client.batchGetItemPaginator(request -> request.requestItems(wanted))
                .forEach(page ->
                        page.responses()
                                .values()
                                .forEach(found -> items.addAll(SdkValues.fromSdk(found))));
        return new Response.Many(items);
    }

    private Response batchWrite(Request.BatchWrite batch) {
        List<WriteRequest> writes = new ArrayList<>();
        batch.puts()
                .forEach(item ->
                        writes.add(
                                WriteRequest.builder()
                                        .putRequest(put -> put.item(SdkValues.toSdk(item)))
                                        .build()));
        batch.deletes()
                .forEach(key ->
                        writes.add(
                                WriteRequest.builder()
                                        .deleteRequest(delete -> delete.key(SdkValues.toSdk(key)))
                                        .build()));
        Map<String, List<WriteRequest>> left = Map.of(batch.table(), writes);
        while (!left.isEmpty()) {
            Map<String, List<WriteRequest>> sent = left;
            left = client.batchWriteItem(request -> request.requestItems(sent)).unprocessedItems();
        }
        return new Response.One(Optional.empty());
    }

    private Response transactGet(Request.TransactGet get) {
        List<TransactGetItem> gets =
                get.keys().stream()
                        .map(key ->
                                TransactGetItem.builder()
                                        .get(one ->
                                                one.tableName(get.table())
                                                        .key(SdkValues.toSdk(key)))
                                        .build())
                        .toList();
        List<ItemResponse> responses =
                client.transactGetItems(request -> request.transactItems(gets)).responses();
        return new Response.Each(
                responses.stream()
                        .map(one -> one.hasItem() ? present(one.item()) : Optional.<Item>empty())
                        .toList());
    }

    private Response transactWrite(Request.TransactWrite transaction) {
        List<TransactWriteItem> writes =
                transaction.writes().stream().map(SdkStore::transactional).toList();
        client.transactWriteItems(request -> request.transactItems(writes));
        return new Response.One(Optional.empty());
    }

    private static TransactWriteItem transactional(Request.Write write) {
        Substitutions to = new Substitutions();
        return switch (write) {
            case Request.Put put -> {
                String condition = rendered(put.condition(), to);
                yield TransactWriteItem.builder()
                        .put(one ->
                                one.tableName(put.table())
                                        .item(SdkValues.toSdk(put.item()))
                                        .conditionExpression(condition)
                                        .expressionAttributeNames(names(to))
                                        .expressionAttributeValues(values(to)))
                        .build();
            }
            case Request.Delete delete -> {
                String condition = rendered(delete.condition(), to);
                yield TransactWriteItem.builder()
                        .delete(one ->
                                one.tableName(delete.table())
                                        .key(SdkValues.toSdk(delete.key()))
                                        .conditionExpression(condition)
                                        .expressionAttributeNames(names(to))
                                        .expressionAttributeValues(values(to)))
                        .build();
            }
            case Request.Modify modify -> {
                String update = modify.update().render(to);
                String condition = rendered(modify.condition(), to);
                yield TransactWriteItem.builder()
                        .update(one ->
                                one.tableName(modify.table())
                                        .key(SdkValues.toSdk(modify.key()))
                                        .updateExpression(update)
                                        .conditionExpression(condition)
                                        .expressionAttributeNames(names(to))
                                        .expressionAttributeValues(values(to)))
                        .build();
            }
            case Request.Check check -> {
                String condition = rendered(check.condition(), to);
                yield TransactWriteItem.builder()
                        .conditionCheck(one ->
                                one.tableName(check.table())
                                        .key(SdkValues.toSdk(check.key()))
                                        .conditionExpression(condition)
                                        .expressionAttributeNames(names(to))
                                        .expressionAttributeValues(values(to)))
                        .build();
            }
        };
    }

    private static @Nullable String rendered(Optional<Condition> condition, Substitutions to) {
        return condition.map(some -> some.render(to)).orElse(null);
    }

    private static @Nullable Map<String, String> names(Substitutions substitutions) {
        return substitutions.names().isEmpty() ? null : new LinkedHashMap<>(substitutions.names());
    }

    private static @Nullable
            Map<String, software.amazon.awssdk.services.dynamodb.model.AttributeValue>
            values(Substitutions substitutions) {
        return substitutions.values().isEmpty() ? null : SdkValues.toSdk(substitutions.values());
    }

    private static ReturnValuesOnConditionCheckFailure onFailure(boolean item) {
        return item
                ? ReturnValuesOnConditionCheckFailure.ALL_OLD
                : ReturnValuesOnConditionCheckFailure.NONE;
    }
}
