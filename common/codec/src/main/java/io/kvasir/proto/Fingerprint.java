package io.kvasir.proto;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.internal.v1.Expression;
import io.kvasir.proto.internal.v1.WriteOperation;
import io.kvasir.proto.v1.AttributeValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;

/// A hash of a write that distinguishes a retry from another request with the same client request
/// token. It ignores the order of attributes and set elements, because a retry may be serialized
/// again and many languages have unordered maps.
public final class Fingerprint {
    private static final Hasher64 HASH = Hashing.xxh3_64();

    private Fingerprint() {}

    /// Ignores the options for capacity reporting, which a router of another version may omit in a
    /// retry, and the deadline.
    ///
    /// @throws InvalidArgumentException if the item of a put is malformed
    public static long of(WriteOperation write) {
        WriteOperation.Builder rest =
                write.toBuilder()
                        .clearClientRequestToken()
                        .clearBlind()
                        .clearWithCollectionBytes()
                        .clearDeadlineEarlierMicros();
        long values = 0;
        if (write.hasPut()) {
            values = item(write.getPut().getItem());
            rest.setPut(write.getPut().toBuilder().clearItem());
        }
        if (write.hasUpdate() && write.getUpdate().getExpression().getValuesCount() > 0) {
            values += of(write.getUpdate().getExpression());
            rest.setUpdate(
                    write.getUpdate().toBuilder()
                            .setExpression(withoutValues(write.getUpdate().getExpression())));
        }
        if (write.hasCondition() && write.getCondition().getValuesCount() > 0) {
            values = HASH.hashLongLongToLong(values, of(write.getCondition()));
            rest.setCondition(withoutValues(write.getCondition()));
        }
        WriteOperation without = rest.build();
        byte[] bytes = new byte[without.getSerializedSize()];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        out.useDeterministicSerialization();
        try {
            without.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException("a message does not fit its own size", e);
        }
        return HASH.hashLongLongToLong(HASH.hashBytesToLong(bytes), values);
    }

    /// `toBuilder` would copy the values first.
    private static Expression withoutValues(Expression expression) {
        Expression.Builder rest =
                Expression.newBuilder()
                        .setText(expression.getText())
                        .setUnknownFields(expression.getUnknownFields());
        return (expression.getNamesCount() == 0 ? rest : rest.putAllNames(expression.getNamesMap()))
                .build();
    }

    private static long of(Expression expression) {
        long sum = 0;
        for (Map.Entry<String, AttributeValue> each : expression.getValuesMap().entrySet()) {
            sum +=
                    HASH.hashLongLongToLong(
                            HASH.hashCharsToLong(each.getKey()), of(each.getValue()));
        }
        return sum;
    }

    /// Hashes a value, ignoring the order within maps and sets.
    public static long of(AttributeValue value) {
        byte[] encoded = value.toByteArray();
        try {
            return value(ItemReader.ofValue(encoded));
        } catch (InvalidProtocolBufferException invalid) {
            // Binding the value reports the error, with DynamoDB's message.
            return HASH.hashBytesToLong(encoded);
        }
    }

    private static long item(ByteString item) {
        try {
            return elements(ValueType.M, BackingArray.reader(item));
        } catch (InvalidProtocolBufferException e) {
            throw new InvalidArgumentException("malformed item in a put: " + e.getMessage());
        }
    }

    private static long value(ItemReader in) throws InvalidProtocolBufferException {
        return switch (in.type()) {
            case S, N, B, BOOL, NULL -> in.hashValue(HASH);
            case L, M, SS, NS, BS ->
                    HASH.hashLongLongToLong(in.type().field, elements(in.type(), in.elements()));
        };
    }

    /// Chains the hashes of a list. Those of a map or set are summed, so that their order does not
    /// matter.
    private static long elements(ValueType container, ItemReader in)
            throws InvalidProtocolBufferException {
        long all = 0;
        while (in.next()) {
            if (container == ValueType.L) {
                all = HASH.hashLongLongToLong(all, value(in));
            } else if (container == ValueType.M) {
                all += HASH.hashLongLongToLong(in.hashName(HASH), value(in));
            } else {
                all += value(in);
            }
        }
        return all;
    }
}
