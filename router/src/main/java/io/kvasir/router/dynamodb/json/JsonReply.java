package io.kvasir.router.dynamodb.json;

import io.kvasir.model.error.Throttling;
import io.kvasir.model.item.Item;
import io.kvasir.proto.ItemCodec;
import io.kvasir.router.dynamodb.error.DynamoDbError;
import io.kvasir.router.dynamodb.error.DynamoDbError.CancellationReason;
import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.ThrottleMapping;
import io.kvasir.routing.request.EncodedItem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// A JSON writer for one response. Stored items are written directly from their bytes.
public final class JsonReply {
    private final JsonOutput json = new JsonOutput();

    /// A callback that writes the members of the response object.
    @FunctionalInterface
    public interface Members {
        void write(JsonReply reply) throws IOException;
    }

    private JsonReply() {}

    /// Returns a JSON object with the members that `members` writes.
    public static byte[] object(Members members) {
        try {
            JsonReply reply = new JsonReply();
            reply.startObject();
            members.write(reply);
            reply.endObject();
            return reply.json.finish();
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
        name(name);
        element(value);
    }

    public void flag(String name, boolean value) throws IOException {
        name(name);
        json.literal(Boolean.toString(value));
    }

    public void whole(String name, long value) throws IOException {
        name(name);
        json.literal(Long.toString(value));
    }

    /// Writes a floating-point number, such as a date in epoch seconds or capacity units.
    public void fraction(String name, double value) throws IOException {
        name(name);
        element(value);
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
        name(name);
        startObject();
    }

    public void startObject() throws IOException {
        json.open('{');
    }

    public void endObject() throws IOException {
        json.close('}');
    }

    public void startList(String name) throws IOException {
        name(name);
        json.open('[');
    }

    public void endList() throws IOException {
        json.close(']');
    }

    /// Writes a list element.
    public void element(String text) throws IOException {
        json.string(text);
    }

    public void element(double value) throws IOException {
        if (Double.isFinite(value)) {
            json.literal(Double.toString(value));
        } else {
            json.string(Double.toString(value));
        }
    }

    public void item(String name, Item item) throws IOException {
        name(name);
        item(item);
    }

    public void item(Item item) throws IOException {
        EncodedJson.write(ItemCodec.toBytes(item), json);
    }

    public void item(String name, EncodedItem item) throws IOException {
        name(name);
        item(item);
    }

    public void item(EncodedItem item) throws IOException {
        EncodedJson.write(item.bytes(), json);
    }

    private void name(String name) {
        json.string(name);
        json.colon();
    }
}
