package io.kvasir.proto;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.Decimal;
import io.kvasir.model.item.Item;
import io.kvasir.proto.v1.AttributeValue;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/// The encoding of items in the log and the store. It is the wire encoding, except that in a large
/// item each number takes its shorter notation, such as `1E125` instead of 126 digits. DynamoDB
/// counts two bytes for that number, and a log entry must fit any item that DynamoDB accepts.
///
/// Requests, whose bytes identify a retry, and responses to clients always use plain digits.
/// Readers accept both notations, so stored items need no marker, and their equality never depends
/// on their bytes alone. Small items are stored unchanged, which costs nothing; several of them fit
/// in an entry.
public final class StoredForm {
    /// Larger items have their numbers shortened.
    static final int PLAIN_BYTES_MAX = 128 * 1024;

    /// The maximum factor by which shortening shrinks a number and its framing.
    private static final int SHORTENED_TIMES_MAX = 20;

    /// The length prefixes around a number may grow with it.
    private static final int LENGTHS_BYTES = 3;

    private static final int NAME_FIELD = 1;

    private StoredForm() {}

    /// Encodes an item for storage.
    public static ByteString of(Item item) {
        return shortened(ItemCodec.toBytes(item));
    }

    /// Converts an item from the wire encoding to the stored one.
    ///
    /// @throws InvalidArgumentException if a large item is malformed
    public static ByteString shortened(ByteString item) {
        return item.size() > PLAIN_BYTES_MAX && hasNumber(item, number -> true)
                ? ItemCodec.toBytes(ItemCodec.fromBytes(item), StoredForm::shorter)
                : item;
    }

    /// Converts a stored item to the encoding for clients, with numbers in plain digits.
    ///
    /// @throws InvalidArgumentException if a large item is malformed
    public static ByteString plain(ByteString stored) {
        return mayBeShortened(stored) && hasNumber(stored, StoredForm::hasExponent)
                ? ItemCodec.toBytes(ItemCodec.fromBytes(stored))
                : stored;
    }

    /// Returns a close upper bound on the size of the result of [#plain].
    public static long plainBytes(ByteString stored) {
        if (!mayBeShortened(stored)) {
            return stored.size();
        }
        AtomicLong more = new AtomicLong();
        boolean unused =
                hasNumber(
                        stored,
                        number -> {
                            if (hasExponent(number)) {
                                int digits =
                                        Decimal.parse(number.toStringUtf8()).toString().length();
                                more.addAndGet(digits - number.size() + LENGTHS_BYTES);
                            }
                            return false;
                        });
        return stored.size() + more.get();
    }

    private static boolean mayBeShortened(ByteString stored) {
        return stored.size() > PLAIN_BYTES_MAX / SHORTENED_TIMES_MAX;
    }

    private static boolean hasExponent(ByteString number) {
        for (int i = 0; i < number.size(); i++) {
            if (number.byteAt(i) == 'E') {
                return true;
            }
        }
        return false;
    }

    private static String shorter(Decimal number) {
        String plain = number.toString();
        String exponential = number.toExponentialString();
        return exponential.length() < plain.length() ? exponential : plain;
    }

    private static boolean hasNumber(ByteString item, Predicate<ByteString> wanted) {
        CodedInputStream in = item.newCodedInput();
        in.enableAliasing(true);
        try {
            return new Numbers(in, wanted).inEntries();
        } catch (IOException e) {
            throw new InvalidArgumentException("Not an item: " + e.getMessage());
        }
    }

    /// A search for a number in an encoded item, without decoding the rest.
    private record Numbers(CodedInputStream in, Predicate<ByteString> wanted) {
        /// Searches the entries of an item or map.
        private boolean inEntries() throws IOException {
            boolean found = false;
            while (!found && !in.isAtEnd()) {
                int unusedTag = in.readTag();
                int around = in.pushLimit(in.readRawVarint32());
                while (!found && !in.isAtEnd()) {
                    int tag = in.readTag();
                    if (WireFormat.getTagFieldNumber(tag) == NAME_FIELD) {
                        boolean unused = in.skipField(tag);
                    } else {
                        found = inMessage(this::inValue);
                    }
                }
                in.popLimit(around);
            }
            return found;
        }

        private boolean inValue() throws IOException {
            if (in.isAtEnd()) {
                return false;
            }
            int tag = in.readTag();
            return switch (WireFormat.getTagFieldNumber(tag)) {
                case AttributeValue.N_FIELD_NUMBER -> wanted.test(in.readBytes());
                case AttributeValue.NS_FIELD_NUMBER ->
                        inMessage(() -> inElements(() -> wanted.test(in.readBytes())));
                case AttributeValue.L_FIELD_NUMBER ->
                        inMessage(() -> inElements(() -> inMessage(this::inValue)));
                case AttributeValue.M_FIELD_NUMBER -> inMessage(this::inEntries);
                default -> {
                    boolean unused = in.skipField(tag);
                    yield false;
                }
            };
        }

        private boolean inElements(Part element) throws IOException {
            boolean found = false;
            while (!found && !in.isAtEnd()) {
                int unusedTag = in.readTag();
                found = element.find();
            }
            return found;
        }

        /// A match ends the search, so the rest of the message can stay unread.
        private boolean inMessage(Part content) throws IOException {
            int around = in.pushLimit(in.readRawVarint32());
            boolean found = content.find();
            in.popLimit(around);
            return found;
        }
    }

    @FunctionalInterface
    private interface Part {
        boolean find() throws IOException;
    }
}
