package io.kvasir.bench.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonGenerator;
import io.kvasir.bench.store.HttpPosts.Reply;
import io.kvasir.runtime.json.Json;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.util.SdkAutoConstructList;
import software.amazon.awssdk.core.util.SdkAutoConstructMap;
import software.amazon.awssdk.protocols.jsoncore.JsonNode;
import software.amazon.awssdk.protocols.jsoncore.JsonNodeParser;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.ConditionalCheckFailedException;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.GetItemRequest;
import software.amazon.awssdk.services.dynamodb.model.GetItemResponse;
import software.amazon.awssdk.services.dynamodb.model.PutItemRequest;
import software.amazon.awssdk.services.dynamodb.model.PutItemResponse;
import software.amazon.awssdk.services.dynamodb.model.QueryRequest;
import software.amazon.awssdk.services.dynamodb.model.QueryResponse;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItemsRequest;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItemsResponse;
import software.amazon.awssdk.services.dynamodb.model.TransactionCanceledException;
import software.amazon.awssdk.services.dynamodb.model.UpdateItemRequest;
import software.amazon.awssdk.services.dynamodb.model.UpdateItemResponse;

/// A substitute for the SDK's client that sends the SDK's request objects over plain HTTP, without
/// its costly request pipeline and without retries. It has only the operations and attribute types
/// that [DynamoDbApplications] uses.
///
/// @param post sends the body of the named operation
record PlainDynamoDbClient(BiFunction<String, byte[], CompletableFuture<Reply>> post)
        implements DynamoDbClient {
    private static final JsonNodeParser PARSER = JsonNode.parser();

    @Override
    public GetItemResponse getItem(GetItemRequest request) {
        GetItemResponse.Builder response = GetItemResponse.builder();
        PARSER.parse(call("GetItem", request))
                .field("Item")
                .ifPresent(item -> response.item(attributes(item)));
        return response.build();
    }

    @Override
    public QueryResponse query(QueryRequest request) {
        List<JsonNode> items =
                PARSER.parse(call("Query", request)).field("Items").orElseThrow().asArray();
        return QueryResponse.builder()
                .items(items.stream().map(PlainDynamoDbClient::attributes).toList())
                .build();
    }

    @Override
    public PutItemResponse putItem(PutItemRequest request) {
        call("PutItem", request);
        return PutItemResponse.builder().build();
    }

    @Override
    public UpdateItemResponse updateItem(UpdateItemRequest request) {
        call("UpdateItem", request);
        return UpdateItemResponse.builder().build();
    }

    @Override
    public TransactWriteItemsResponse transactWriteItems(TransactWriteItemsRequest request) {
        call("TransactWriteItems", request);
        return TransactWriteItemsResponse.builder().build();
    }

    /// @return the body of the response
    private byte[] call(String operation, SdkPojo request) {
        Json body = out -> write(out, request);
        Reply reply = post.apply(operation, body.bytes().array()).join();
        if (reply.status() == 200) {
            return reply.body().array();
        }
        String error = new String(reply.body().array(), UTF_8);
        String type =
                error.startsWith("{")
                        ? PARSER.parse(error).field("__type").map(JsonNode::text).orElse("")
                        : "";
        DynamoDbException.Builder failure =
                switch (type.substring(type.indexOf('#') + 1)) {
                    case "ConditionalCheckFailedException" ->
                            ConditionalCheckFailedException.builder();
                    case "TransactionCanceledException" -> TransactionCanceledException.builder();
                    default -> DynamoDbException.builder();
                };
        throw failure.message(reply.status() + " " + error).build();
    }

    private static void write(JsonGenerator out, Object value) throws IOException {
        switch (value) {
            case SdkPojo structure -> {
                out.writeStartObject();
                for (SdkField<?> field : structure.sdkFields()) {
                    // The default of a transaction's `ClientRequestToken` is a new token.
                    Object member = field.getValueOrDefault(structure);
                    if (member != null
                            && !(member instanceof SdkAutoConstructList)
                            && !(member instanceof SdkAutoConstructMap)) {
                        out.writeFieldName(field.locationName());
                        write(out, member);
                    }
                }
                out.writeEndObject();
            }
            case Map<?, ?> map -> {
                out.writeStartObject();
                for (Map.Entry<?, ?> entry : map.entrySet()) {
                    out.writeFieldName((String) entry.getKey());
                    write(out, entry.getValue());
                }
                out.writeEndObject();
            }
            case List<?> list -> {
                out.writeStartArray();
                for (Object element : list) {
                    write(out, element);
                }
                out.writeEndArray();
            }
            default -> Json.of(value).writeTo(out);
        }
    }

    private static Map<String, AttributeValue> attributes(JsonNode object) {
        Map<String, AttributeValue> attributes = new HashMap<>();
        object.asObject().forEach((name, typed) -> attributes.put(name, value(typed)));
        return attributes;
    }

    private static AttributeValue value(JsonNode typed) {
        Map.Entry<String, JsonNode> only = typed.asObject().entrySet().iterator().next();
        JsonNode content = only.getValue();
        return switch (only.getKey()) {
            case "S" -> AttributeValue.fromS(content.asString());
            case "N" -> AttributeValue.fromN(content.asString());
            case "M" -> AttributeValue.fromM(attributes(content));
            case "L" ->
                    AttributeValue.fromL(
                            content.asArray().stream().map(PlainDynamoDbClient::value).toList());
            default -> throw new IllegalStateException("unexpected value " + typed);
        };
    }

    @Override
    public String serviceName() {
        return SERVICE_NAME;
    }

    @Override
    public void close() {
        // The owner of `post` closes the connections.
    }
}
