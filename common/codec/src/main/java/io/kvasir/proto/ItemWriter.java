package io.kvasir.proto;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Decimal;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemValidator;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/// A single-pass encoder of a kvasir.v1.Item. It writes the same bytes as the generated classes.
///
/// Each `open` method returns an offset, which must be passed to [#close] after the content.
public final class ItemWriter {
    private static final int SPARE_BYTES = 128;
    private static final int PLAIN_SCALE_MAX = 12;

    /// Longer strings are encoded by the JDK, which is faster but allocates.
    private static final int COPIED_CHARS_MAX = 2048;

    private final Function<Decimal, String> notation;
    private byte[] bytes;
    private int size;

    /// Creates an encoder for input whose size is not checked yet. Numbers with many zeros keep an
    /// exponent, because their plain digits could take ten times the memory of the input.
    public static ItemWriter compact() {
        return new ItemWriter(
                0,
                number ->
                        Math.abs(number.value().scale()) > PLAIN_SCALE_MAX
                                ? number.toExponentialString()
                                : number.toString());
    }

    /// Creates an encoder that writes numbers in plain digits.
    ItemWriter() {
        this(0, Decimal::toString);
    }

    ItemWriter(int expectedBytes, Function<Decimal, String> notation) {
        this.bytes = ScratchBuffers.take();
        this.notation = notation;
        reserve(expectedBytes);
    }

    /// Encodes an item with its numbers in plain digits.
    static Bytes encode(Item item) {
        ItemWriter out = new ItemWriter();
        item.attributes().forEach((name, value) -> out.entry(name, value, 1));
        return out.toBytes();
    }

    /// Returns the result, and leaves the writer empty.
    public Bytes toBytes() {
        Bytes result = Bytes.ofOwned(Arrays.copyOf(bytes, size));
        ScratchBuffers.giveBack(bytes);
        bytes = Bytes.EMPTY.array();
        size = 0;
        return result;
    }

    public int size() {
        return size;
    }

    /// Discards all that was written after the writer had the given [#size].
    public void truncate(int earlierSize) {
        size = earlierSize;
    }

    /// @throws InvalidArgumentException if the value is nested too deeply
    void entry(String name, AttributeValue value, int level) {
        int entry = openEntry(name);
        value(ItemReader.VALUE_TAG, value, level);
        close(entry);
    }

    /// Like [#open], for a map entry whose value follows.
    int openEntry(String name) {
        int entry = open(ItemReader.ELEMENT_TAG);
        text(ItemReader.NAME_TAG, name);
        return entry;
    }

    /// Starts a map entry whose name is in UTF-8. [#openEntryValue] must follow.
    public int openEntry(byte[] name, int from, int to) {
        int entry = open(ItemReader.ELEMENT_TAG);
        field(ItemReader.NAME_TAG, name, from, to);
        return entry;
    }

    /// Starts the kvasir.v1.AttributeValue of a map entry.
    public int openEntryValue() {
        return open(ItemReader.VALUE_TAG);
    }

    /// Starts a kvasir.v1.AttributeValue in a list.
    public int openElement() {
        return open(ItemReader.ELEMENT_TAG);
    }

    /// Starts the list or map of an open value.
    public int openContainer(ValueType type) {
        return open(type.tag);
    }

    /// Fills an open value with an encoded string, number or binary.
    public void content(ValueType type, byte[] source, int from, int to) {
        field(type.tag, source, from, to);
    }

    /// Fills an open value with a binary, and returns the buffer into which the caller must write
    /// it: its bytes are the last before [#size].
    public byte[] reserveBinary(int length) {
        header(ValueType.B.tag, length);
        reserve(length);
        size += length;
        return bytes;
    }

    /// Fills an open value.
    public void content(AttributeValue value) {
        content(value, 1);
    }

    void value(int tag, AttributeValue value, int level) {
        int message = open(tag);
        content(value, level);
        close(message);
    }

    private void content(AttributeValue value, int level) {
        switch (value) {
            case AttributeValue.StringValue text -> text(ValueType.S.tag, text.value());
            case AttributeValue.NumberValue number -> number(ValueType.N.tag, number.value());
            case AttributeValue.BinaryValue binary ->
                    field(ValueType.B.tag, binary.value().array());
            case AttributeValue.BoolValue bool -> header(ValueType.BOOL.tag, bool.value() ? 1 : 0);
            case AttributeValue.NullValue none -> header(ValueType.NULL.tag, 1);
            case AttributeValue.ListValue list -> {
                int below = below(level);
                each(
                        ValueType.L,
                        list.elements(),
                        element -> value(ItemReader.ELEMENT_TAG, element, below));
            }
            case AttributeValue.MapValue map -> {
                int below = below(level);
                int entries = open(ValueType.M.tag);
                map.entries().forEach((name, entry) -> entry(name, entry, below));
                close(entries);
            }
            case AttributeValue.StringSet set ->
                    each(
                            ValueType.SS,
                            set.elements(),
                            element -> text(ItemReader.ELEMENT_TAG, element));
            case AttributeValue.NumberSet set ->
                    each(
                            ValueType.NS,
                            set.elements(),
                            element -> number(ItemReader.ELEMENT_TAG, element));
            case AttributeValue.BinarySet set ->
                    each(
                            ValueType.BS,
                            set.elements(),
                            element -> field(ItemReader.ELEMENT_TAG, element.array()));
        }
    }

    private static int below(int level) {
        if (level >= Limits.NESTING_LEVELS_MAX) {
            throw ItemValidator.nestedTooDeep();
        }
        return level + 1;
    }

    private <T> void each(ValueType type, Collection<T> elements, Consumer<T> write) {
        int container = open(type.tag);
        elements.forEach(write);
        close(container);
    }

    /// Copies the remaining attributes, and writes the selected numbers in this writer's notation.
    void transcode(ItemReader attributes, Predicate<ItemReader> selected)
            throws InvalidProtocolBufferException {
        transcode(attributes, ValueType.M, selected);
    }

    private void transcode(ItemReader in, ValueType container, Predicate<ItemReader> selected)
            throws InvalidProtocolBufferException {
        while (in.next()) {
            boolean mayChange =
                    in.type() == ValueType.N ? selected.test(in) : in.type().mayContainNumbers();
            if (!mayChange) {
                in.copyElement(this);
            } else if (container == ValueType.NS) {
                number(ItemReader.ELEMENT_TAG, in.number());
            } else if (container == ValueType.L) {
                transcodeValue(ItemReader.ELEMENT_TAG, in, selected);
            } else {
                int entry = openEntry(in.name());
                transcodeValue(ItemReader.VALUE_TAG, in, selected);
                close(entry);
            }
        }
    }

    private void transcodeValue(int tag, ItemReader in, Predicate<ItemReader> selected)
            throws InvalidProtocolBufferException {
        int message = open(tag);
        if (in.type() == ValueType.N) {
            number(ValueType.N.tag, in.number());
        } else {
            int container = open(in.type().tag);
            transcode(in.elements(), in.type(), selected);
            close(container);
        }
        close(message);
    }

    private void number(int tag, Decimal number) {
        text(tag, notation.apply(number));
    }

    private void text(int tag, String text) {
        if (text.length() > COPIED_CHARS_MAX || !ascii(tag, text)) {
            field(tag, text.getBytes(StandardCharsets.UTF_8));
        }
    }

    /// Writes a text only if it is ASCII.
    private boolean ascii(int tag, String text) {
        int before = size;
        int length = text.length();
        header(tag, length);
        reserve(length);
        int bits = 0;
        for (int i = 0; i < length; i++) {
            char c = text.charAt(i);
            bits |= c;
            bytes[size + i] = (byte) c;
        }
        size = bits < 0x80 ? size + length : before;
        return bits < 0x80;
    }

    private void field(int tag, byte[] content) {
        field(tag, content, 0, content.length);
    }

    private void field(int tag, byte[] source, int from, int to) {
        header(tag, to - from);
        raw(source, from, to - from);
    }

    void raw(byte[] source, int offset, int length) {
        reserve(length);
        System.arraycopy(source, offset, bytes, size, length);
        size += length;
    }

    /// Starts a nested message, with one byte for its length.
    ///
    /// @return the offset of its content
    int open(int tag) {
        header(tag, 0);
        return size;
    }

    /// Ends a nested message. Moving the few long ones costs less than measuring all beforehand.
    public void close(int start) {
        int length = size - start;
        int more = CodedOutputStream.computeUInt32SizeNoTag(length) - 1;
        if (more > 0) {
            reserve(more);
            System.arraycopy(bytes, start, bytes, start + more, length);
        }
        size = varint(start - 1, length) + length;
    }

    private void header(int tag, int value) {
        reserve(1 + CodedOutputStream.computeUInt32SizeNoTag(value));
        bytes[size] = (byte) tag;
        size = varint(size + 1, value);
    }

    /// @return the offset after it
    private int varint(int offset, int value) {
        int at = offset;
        int rest = value;
        for (; rest > 0x7F; rest >>>= 7) {
            bytes[at++] = (byte) (rest | 0x80);
        }
        bytes[at] = (byte) rest;
        return at + 1;
    }

    private void reserve(int more) {
        if (more > bytes.length - size) {
            bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, size + more + SPARE_BYTES));
        }
    }
}
