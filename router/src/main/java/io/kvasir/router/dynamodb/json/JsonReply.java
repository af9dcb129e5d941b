package io.kvasir.router.dynamodb.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.Throttling;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Decimal;
import io.kvasir.model.item.Item;
import io.kvasir.router.dynamodb.error.DynamoDbError;
import io.kvasir.router.dynamodb.error.DynamoDbError.CancellationReason;
import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.ThrottleMapping;
import io.kvasir.routing.request.EncodedItem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// A JSON writer for one response. Stored items are written directly from their bytes.
public final class JsonReply {
    private static final JsonFactory JSON = new JsonFactory();
    private static final int BYTES_FIRST = 512;

    /// Grows in blocks. An array that doubles would take up to three times the size of the JSON.
    private final ByteArrayBuilder bytes = new ByteArrayBuilder(BYTES_FIRST);

    private final JsonGenerator json;

    /// A callback that writes the members of the response object.
    @FunctionalInterface
    public interface Members {
        void write(JsonReply reply) throws IOException;
    }

    private JsonReply() throws IOException {
        json = JSON.createGenerator(bytes);
    }

    /// Returns a JSON object with the members that `members` writes.
    public static byte[] object(Members members) {
        try {
            JsonReply reply = new JsonReply();
            reply.json.writeStartObject();
            members.write(reply);
            reply.json.writeEndObject();
            reply.json.close();
            return reply.bytes.toByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException("a reply could not be written", e);
        }
    }

    /// @param tableArn returns the ARN for a table name
    public static byte[] error(DynamoDbError error, UnaryOperator<String> tableArn) {
        return object(reply -> {
            reply.text("__type", error.type().wireName());
            if (!error.message().isEmpty()) {
                reply.text(messageMember(error.type()), error.message());
            }
            if (error.item().isPresent()) {
                reply.item("Item", error.item().get());
            }
            if (!error.reasons().isEmpty()) {
                reply.startList("CancellationReasons");
                for (CancellationReason reason : error.reasons()) {
                    reply.reason(reason);
                }
                reply.endList();
            }
            if (error.throttling().isPresent()) {
                reply.throttling(error.type(), error.throttling().get(), tableArn);
            }
        });
    }

    /// The two exceptions capitalize the member's name differently, and SDKs match it exactly.
    private void throttling(
            DynamoDbErrorType type, Throttling throttling, UnaryOperator<String> tableArn)
            throws IOException {
        Optional<String> reason = ThrottleMapping.reason(throttling);
        if (reason.isEmpty()) {
            return;
        }
        startList(type == DynamoDbErrorType.THROTTLING ? "throttlingReasons" : "ThrottlingReasons");
        startObject();
        text("reason", reason.get());
        String index = throttling.index().isEmpty() ? "" : "/index/" + throttling.index();
        text("resource", tableArn.apply(throttling.table()) + index);
        endObject();
        endList();
    }

    private void reason(CancellationReason reason) throws IOException {
        startObject();
        text("Code", reason.code());
        if (!reason.message().isEmpty()) {
            text("Message", reason.message());
        }
        if (reason.item().isPresent()) {
            item("Item", reason.item().get());
        }
        endObject();
    }

    /// DynamoDB capitalizes the member name for some errors; clients accept both forms.
    private static String messageMember(DynamoDbErrorType type) {
        return switch (type) {
            case SERIALIZATION, ACCESS_DENIED, TRANSACTION_CANCELED -> "Message";
            default -> "message";
        };
    }

    public void text(String name, String value) throws IOException {
        json.writeStringField(name, value);
    }

    public void flag(String name, boolean value) throws IOException {
        json.writeBooleanField(name, value);
    }

    public void whole(String name, long value) throws IOException {
        json.writeNumberField(name, value);
    }

    /// Writes a floating-point number, such as a date in epoch seconds or capacity units.
    public void fraction(String name, double value) throws IOException {
        json.writeNumberField(name, value);
    }

    /// Writes a timestamp in epoch seconds, with millisecond precision.
    public void time(String name, Instant value) throws IOException {
        fraction(name, value.toEpochMilli() / 1000.0);
    }

    /// Writes a timestamp if it is present.
    public void time(String name, Optional<Instant> value) throws IOException {
        if (value.isPresent()) {
            time(name, value.get());
        }
    }

    public void startObject(String name) throws IOException {
        json.writeObjectFieldStart(name);
    }

    public void startObject() throws IOException {
        json.writeStartObject();
    }

    public void endObject() throws IOException {
        json.writeEndObject();
    }

    public void startList(String name) throws IOException {
        json.writeArrayFieldStart(name);
    }

    public void endList() throws IOException {
        json.writeEndArray();
    }

    /// Writes a list element.
    public void element(String text) throws IOException {
        json.writeString(text);
    }

    public void element(double value) throws IOException {
        json.writeNumber(value);
    }

    public void item(String name, Item item) throws IOException {
        json.writeFieldName(name);
        item(item);
    }

    public void item(Item item) throws IOException {
        attributes(item.attributes());
    }

    public void item(String name, EncodedItem item) throws IOException {
        json.writeFieldName(name);
        item(item);
    }

    public void item(EncodedItem item) throws IOException {
        EncodedJson.write(item.bytes(), json);
    }

    private void attributes(Map<String, AttributeValue> attributes) throws IOException {
        json.writeStartObject();
        for (var entry : attributes.entrySet()) {
            json.writeFieldName(entry.getKey());
            value(entry.getValue());
        }
        json.writeEndObject();
    }

    private void value(AttributeValue value) throws IOException {
        json.writeStartObject();
        json.writeFieldName(value.typeName());
        switch (value) {
            case AttributeValue.StringValue text -> json.writeString(text.value());
            case AttributeValue.NumberValue number -> json.writeString(number.value().toString());
            case AttributeValue.BinaryValue binary -> binary(binary.value());
            case AttributeValue.BoolValue flag -> json.writeBoolean(flag.value());
            case AttributeValue.NullValue _ -> json.writeBoolean(true);
            case AttributeValue.ListValue list -> {
                json.writeStartArray();
                for (AttributeValue element : list.elements()) {
                    value(element);
                }
                json.writeEndArray();
            }
            case AttributeValue.MapValue map -> attributes(map.entries());
            case AttributeValue.StringSet set ->
                    SetJson.strings(utf8(set.elements(), text -> text), json);
            case AttributeValue.NumberSet set ->
                    SetJson.numbers(utf8(set.elements(), Decimal::toString), json);
            case AttributeValue.BinarySet set ->
                    SetJson.binaries(set.elements().stream().map(Bytes::array).toList(), json);
        }
        json.writeEndObject();
    }

    private static <T> List<byte[]> utf8(Collection<T> elements, Function<T, String> text) {
        return elements.stream()
                .map(element -> text.apply(element).getBytes(StandardCharsets.UTF_8))
                .toList();
    }

    private void binary(Bytes value) throws IOException {
        EncodedJson.writeBinary(value.array(), json);
    }
}
