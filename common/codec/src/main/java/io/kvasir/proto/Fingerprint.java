package io.kvasir.proto;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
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
    /// retry.
    ///
    /// @throws InvalidArgumentException if the item of a put is malformed
    public static long of(WriteOperation write) {
        WriteOperation.Builder rest =
                write.toBuilder().clearClientRequestToken().clearBlind().clearWithCollectionBytes();
        long values = 0;
        if (write.hasPut()) {
            values = new Encoded(write.getPut().getItem()).item();
            rest.getPutBuilder().clearItem();
        }
        if (write.getUpdate().getExpression().getValuesCount() > 0) {
            values += of(write.getUpdate().getExpression());
            rest.getUpdateBuilder().getExpressionBuilder().clearValues();
        }
        if (write.getCondition().getValuesCount() > 0) {
            values = HASH.hashLongLongToLong(values, of(write.getCondition()));
            rest.getConditionBuilder().clearValues();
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
        return new Encoded(value.toByteString()).value();
    }

    /// A reader that hashes an encoded item or value in place.
    private static final class Encoded {
        private static final int FIRST_FIELD = 1;

        /// Field numbers from here on are containers: a list, a map and three kinds of set.
        private static final int LIST = 6;

        private static final int MAP = 7;

        private final byte[] bytes;
        private int at;

        Encoded(ByteString encoded) {
            this.bytes = encoded.toByteArray();
        }

        long value() {
            return value(bytes.length);
        }

        long item() {
            try {
                return entries(bytes.length);
            } catch (ArrayIndexOutOfBoundsException e) {
                throw new InvalidArgumentException("malformed item in a put: it is truncated");
            }
        }

        /// Sums the hashes of a map's entries, so that their order does not matter.
        private long entries(int end) {
            long sum = 0;
            while (at < end) {
                int next = field(end);
                sum += entry(next);
                at = next;
            }
            return sum;
        }

        /// Hashes a name and its value.
        private long entry(int end) {
            long name = 0;
            long value = 0;
            while (at < end) {
                boolean isName = bytes[at] >>> 3 == FIRST_FIELD;
                int next = field(end);
                if (isName) {
                    name = HASH.hashBytesToLong(bytes, at, next - at);
                } else {
                    value = value(next);
                }
                at = next;
            }
            return HASH.hashLongLongToLong(name, value);
        }

        private long value(int end) {
            int start = at;
            int kind = at < end ? bytes[at] >>> 3 : 0;
            if (kind < LIST) {
                return HASH.hashBytesToLong(bytes, start, end - start);
            }
            int inner = field(end);
            long made =
                    switch (kind) {
                        case LIST -> elements(inner);
                        case MAP -> entries(inner);
                        default -> members(inner);
                    };
            return HASH.hashLongLongToLong(kind, made);
        }

        private long elements(int end) {
            long all = 0;
            while (at < end) {
                int next = field(end);
                all = HASH.hashLongLongToLong(all, value(next));
                at = next;
            }
            return all;
        }

        /// Sums the hashes of a set's elements, so that their order does not matter.
        private long members(int end) {
            long sum = 0;
            while (at < end) {
                int next = field(end);
                sum += HASH.hashBytesToLong(bytes, at, next - at);
                at = next;
            }
            return sum;
        }

        /// Advances to the content of the next field, which must be length-delimited.
        ///
        /// @return the end offset of that content
        private int field(int end) {
            at++;
            long length = 0;
            int shift = 0;
            byte next;
            do {
                next = bytes[at++];
                length |= (long) (next & 0x7F) << shift;
                shift += 7;
            } while (next < 0 && shift < Long.SIZE);
            if (length < 0 || length > end - at) {
                throw new InvalidArgumentException("malformed item in a put: invalid field length");
            }
            return at + (int) length;
        }
    }
}
