package io.kvasir.proto;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.collection.FrozenMap;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Decimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// A cursor over the elements of an encoded item, map, list or set. It skips an element in constant
/// time, without validating its content. If a name occurs twice, the last one counts, as in
/// protobuf maps.
///
/// It reads what protobuf encoders write: one name and one value in each entry, in either order,
/// and one type in each value. It throws at anything else, such as unknown fields. [#read] leaves
/// those items to the generated parser, which therefore defines both their meaning and the error
/// messages.
public final class ItemReader {
    static final int ELEMENT_TAG = 1 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    static final int NAME_TAG = 1 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    static final int VALUE_TAG = 2 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    private static final int LENGTH_BITS_MAX = 28;
    private static final int LONG_DIGITS_MAX = 18;
    private static final @Nullable ValueType[] BY_TAG = new @Nullable ValueType[256];

    static {
        for (ValueType type : ValueType.values()) {
            BY_TAG[type.tag] = type;
        }
    }

    private final byte[] bytes;
    private int limit;
    private ValueType container;
    private final int level;

    /// The offsets of the current element, with its tag and length.
    private int elementStart;

    private int elementEnd;
    private int nameStart;
    private int nameEnd;

    /// The offset of the value's kvasir.v1.AttributeValue. In a set, which has none, it is `start`.
    private int valueStart;

    /// The offsets of the value's content.
    private int start;

    private int end;
    private ValueType type = ValueType.NULL;

    /// Whether a length of the current element has more bytes than it needs.
    private boolean isPadded;

    private @Nullable ItemReader child;

    private ItemReader(byte[] bytes, int from, int limit, ValueType container, int level) {
        this.bytes = bytes;
        this.elementEnd = from;
        this.limit = limit;
        this.container = container;
        this.level = level;
    }

    /// Returns a cursor before the first attribute of an encoded kvasir.v1.Item.
    public static ItemReader of(Bytes item) {
        return of(item.array(), 0, item.length());
    }

    static ItemReader of(byte[] bytes, int from, int to) {
        return new ItemReader(bytes, from, to, ValueType.M, 1);
    }

    /// Returns a cursor at an encoded kvasir.v1.AttributeValue.
    static ItemReader ofValue(byte[] value) throws InvalidProtocolBufferException {
        ItemReader reader = new ItemReader(value, 0, 0, ValueType.L, 1);
        reader.enterValue(0, value.length);
        return reader;
    }

    /// A function of a cursor.
    @FunctionalInterface
    interface Pass<T extends @Nullable Object> {
        T over(ItemReader reader) throws InvalidProtocolBufferException;
    }

    /// Runs a pass over an item in any valid encoding. The pass may run twice.
    ///
    /// @throws InvalidArgumentException if the part that it reads is malformed
    static <T extends @Nullable Object> T read(Bytes item, Pass<T> pass) {
        try {
            return pass.over(of(item));
        } catch (InvalidProtocolBufferException | InvalidArgumentException irregular) {
            try {
                return pass.over(of(ItemWriter.encode(ItemCodec.parse(item))));
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalStateException("a newly encoded item is unreadable", e);
            }
        }
    }

    /// Like [#read(Bytes, Pass)], but copies a range of an array only if its encoding is irregular.
    static <T extends @Nullable Object> T read(ByteString item, Pass<T> pass) {
        try {
            return pass.over(BackingArray.reader(item));
        } catch (InvalidProtocolBufferException | InvalidArgumentException irregular) {
            return read(BackingArray.of(item), pass);
        }
    }

    /// Advances to the next element, if there is one.
    public boolean next() throws InvalidProtocolBufferException {
        if (elementEnd == limit) {
            return false;
        }
        elementStart = elementEnd;
        isPadded = false;
        enterField(ELEMENT_TAG, elementStart, limit);
        elementEnd = end;
        valueStart = start;
        switch (container) {
            case M -> enterEntry();
            case L -> enterValue(start, end);
            case SS -> type = ValueType.S;
            case NS -> type = ValueType.N;
            case BS -> type = ValueType.B;
            case S, N, B, BOOL, NULL ->
                    throw new IllegalStateException(container + " has no elements");
        }
        return true;
    }

    /// Treats all that this new cursor covers as one map entry without its tag and length, and
    /// advances to it.
    ItemReader atOnlyEntry() throws InvalidProtocolBufferException {
        start = elementEnd;
        end = limit;
        elementEnd = limit;
        enterEntry();
        return this;
    }

    /// Returns an independent cursor at the same position.
    ItemReader copy() {
        ItemReader copy = new ItemReader(bytes, elementEnd, limit, container, level);
        copy.elementStart = elementStart;
        copy.nameStart = nameStart;
        copy.nameEnd = nameEnd;
        copy.valueStart = valueStart;
        copy.start = start;
        copy.end = end;
        copy.type = type;
        return copy;
    }

    /// Returns a cursor at the remaining entry of this name, or null. This cursor does not move.
    ///
    /// @param name in UTF-8
    @Nullable ItemReader find(Bytes name) throws InvalidProtocolBufferException {
        ItemReader rest = copy();
        return rest.seek(name) ? rest : null;
    }

    /// Advances to the remaining entry of this name, if there is one.
    boolean seek(Bytes name) throws InvalidProtocolBufferException {
        int found = -1;
        while (next()) {
            if (isNamed(name)) {
                found = elementStart;
            }
        }
        if (found < 0) {
            return false;
        }
        elementEnd = found;
        return next();
    }

    /// Counts the remaining elements. This cursor does not move.
    int remaining() throws InvalidProtocolBufferException {
        int currentStart = start;
        int currentEnd = end;
        int count = 0;
        for (int at = elementEnd; at < limit; at = end) {
            enterField(ELEMENT_TAG, at, limit);
            count++;
        }
        start = currentStart;
        end = currentEnd;
        return count;
    }

    private void enterEntry() throws InvalidProtocolBufferException {
        boolean nameFirst = start < end && bytes[start] == NAME_TAG;
        enterField(nameFirst ? NAME_TAG : VALUE_TAG, start, elementEnd);
        int firstStart = start;
        int firstEnd = end;
        enterField(nameFirst ? VALUE_TAG : NAME_TAG, firstEnd, elementEnd);
        require(end == elementEnd, "an entry has more than two fields");
        nameStart = nameFirst ? firstStart : start;
        nameEnd = nameFirst ? firstEnd : end;
        enterValue(nameFirst ? start : firstStart, nameFirst ? end : firstEnd);
    }

    private void enterValue(int from, int to) throws InvalidProtocolBufferException {
        ValueType found = from < to ? BY_TAG[bytes[from] & 0xFF] : null;
        if (found == null) {
            throw new InvalidProtocolBufferException("a value has no known type");
        }
        type = found;
        valueStart = from;
        if (found == ValueType.BOOL || found == ValueType.NULL) {
            start = from + 1;
            end = start + 1;
            require(end == to && bytes[start] >= 0, "a boolean is not one byte");
        } else {
            enterField(found.tag, from, to);
            require(end == to, "a value has several fields");
        }
    }

    /// Sets `start` and `end` to the content of a length-delimited field.
    private void enterField(int tag, int from, int to) throws InvalidProtocolBufferException {
        int at = from + 1;
        int length = 0;
        byte next = -1;
        for (int shift = 0; next < 0 && shift < LENGTH_BITS_MAX; shift += 7) {
            require(at < bytes.length, "it is truncated");
            next = bytes[at++];
            length |= (next & 0x7F) << shift;
        }
        require(next >= 0 && length <= to - at, "invalid field length");
        require(bytes[from] == tag, "unexpected field");
        isPadded |= next == 0 && at > from + 2;
        start = at;
        end = at + length;
    }

    static void require(boolean holds, String fault) throws InvalidProtocolBufferException {
        if (!holds) {
            throw new InvalidProtocolBufferException(fault);
        }
    }

    /// The nesting level of the elements, which is 1 for an item's attributes.
    int level() {
        return level;
    }

    public ValueType type() {
        return type;
    }

    /// Returns a cursor before the first element of the current map, list or set. The next call
    /// reuses that cursor, so a pass allocates one for each level.
    public ItemReader elements() throws InvalidProtocolBufferException {
        require(
                level < Limits.NESTING_LEVELS_MAX || (type != ValueType.L && type != ValueType.M),
                "it is nested too deeply");
        if (child == null) {
            child = new ItemReader(bytes, start, end, type, level + 1);
        }
        child.elementEnd = start;
        child.limit = end;
        child.container = type;
        child.nameStart = 0;
        child.nameEnd = 0;
        return child;
    }

    public String name() throws InvalidProtocolBufferException {
        return text(nameStart, nameEnd);
    }

    /// Returns the current name in UTF-8.
    Bytes encodedName() {
        return Bytes.ofOwned(Arrays.copyOfRange(bytes, nameStart, nameEnd));
    }

    public int nameOffset() {
        return nameStart;
    }

    public int nameLength() {
        return nameEnd - nameStart;
    }

    boolean hasValidName() {
        return nameStart < nameEnd
                && nameLength() <= Limits.ATTRIBUTE_NAME_BYTES_MAX
                && Utf8.validEnd(bytes, nameStart, nameEnd) == nameEnd;
    }

    /// Whether the current element has its name first, and its lengths in their shortest form.
    boolean isFramedLikeWriter() {
        return !isPadded && nameStart < valueStart;
    }

    /// @param name in UTF-8
    boolean isNamed(Bytes name) {
        return Arrays.equals(bytes, nameStart, nameEnd, name.array(), 0, name.length());
    }

    public boolean bool() {
        return bytes[start] != 0;
    }

    /// The array that has the current name at [#nameOffset], and the current string, number or
    /// binary at [#offset]. Do not modify it.
    public byte[] array() {
        return bytes;
    }

    public int offset() {
        return start;
    }

    public int length() {
        return end - start;
    }

    /// Returns a copy of the current string, number or binary.
    public byte[] content() {
        return Arrays.copyOfRange(bytes, start, end);
    }

    public Decimal number() throws InvalidProtocolBufferException {
        if (length() == 0 || length() > LONG_DIGITS_MAX) {
            return Decimal.parse(text());
        }
        long whole = 0;
        for (int i = start; i < end; i++) {
            int digit = bytes[i] - '0';
            if (digit < 0 || digit > 9) {
                return Decimal.parse(text());
            }
            whole = 10 * whole + digit;
        }
        return Decimal.of(whole);
    }

    /// Whether the current number has the exponent of [StoredForm].
    public boolean hasExponent() {
        for (int i = start; i < end; i++) {
            if (bytes[i] == 'E') {
                return true;
            }
        }
        return false;
    }

    private String text() throws InvalidProtocolBufferException {
        return text(start, end);
    }

    private String text(int from, int to) throws InvalidProtocolBufferException {
        String text = new String(bytes, from, to - from, StandardCharsets.UTF_8);
        // The decoder replaces invalid bytes with this character, which valid text rarely has.
        if (text.indexOf('\uFFFD') >= 0) {
            byte[] valid = text.getBytes(StandardCharsets.UTF_8);
            require(Arrays.equals(bytes, from, to, valid, 0, valid.length), "invalid UTF-8");
        }
        return text;
    }

    /// Decodes the current value.
    AttributeValue value() throws InvalidProtocolBufferException {
        return switch (type) {
            case S -> AttributeValue.of(text());
            case N -> AttributeValue.of(number());
            case B -> AttributeValue.of(Bytes.ofOwned(content()));
            case BOOL -> AttributeValue.of(bool());
            case NULL -> new AttributeValue.NullValue();
            case L -> new AttributeValue.ListValue(each(ItemReader::value));
            case M -> new AttributeValue.MapValue(elements().entries());
            case SS -> AttributeValue.setOfStrings(each(element -> element.text()));
            case NS -> AttributeValue.setOfNumbers(each(ItemReader::number));
            case BS ->
                    AttributeValue.setOfBinaries(each(element -> Bytes.ofOwned(element.content())));
        };
    }

    private <T> List<T> each(Pass<T> decode) throws InvalidProtocolBufferException {
        ItemReader elements = elements();
        List<T> decoded = new ArrayList<>(elements.remaining());
        while (elements.next()) {
            decoded.add(decode.over(elements));
        }
        return decoded;
    }

    /// Decodes the remaining entries.
    SequencedMap<String, AttributeValue> entries() throws InvalidProtocolBufferException {
        var entries = new FrozenMap.Builder<AttributeValue>(remaining());
        while (next()) {
            entries.put(name(), value());
        }
        return entries.build();
    }

    /// Returns the current value as an encoded kvasir.v1.AttributeValue.
    Bytes encodedValue() {
        return Bytes.ofOwned(Arrays.copyOfRange(bytes, valueStart, end));
    }

    boolean hasSameBytes(ItemReader other) {
        return Arrays.equals(
                bytes, elementStart, elementEnd, other.bytes, other.elementStart, other.elementEnd);
    }

    boolean hasSameContent(ItemReader other) {
        return Arrays.equals(bytes, start, end, other.bytes, other.start, other.end);
    }

    long hashName(Hasher64 hash) {
        return hash.hashBytesToLong(bytes, nameStart, nameEnd - nameStart);
    }

    long hashValue(Hasher64 hash) {
        return hash.hashBytesToLong(bytes, valueStart, end - valueStart);
    }

    void copyElement(ItemWriter out) {
        out.raw(bytes, elementStart, elementEnd - elementStart);
    }
}
