package io.kvasir.router.dynamodb.json;

import com.fasterxml.jackson.core.JsonToken;
import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Decimal;
import io.kvasir.proto.AttributeFinder;
import io.kvasir.proto.CanonicalForm;
import io.kvasir.proto.ItemWriter;
import io.kvasir.proto.ValueType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.shape.Shape;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/// A transcoder from attribute values in JSON to their stored encoding. It records the first
/// validation error, writes a stand-in for the value and continues, because a later serialization
/// error takes precedence.
final class AttributeReader {
    /// DynamoDB applies its older validation to requests with values nested deeper than this.
    private static final int LEVELS_OLDER = 62;

    private static final AttributeValue NOTHING = new AttributeValue.NullValue();

    private static final Shape MAP = new Shape.Attributes();
    private static final ValueType[] TYPES = ValueType.values();

    private final JsonInput json;
    private @Nullable ValueFault fault;
    private boolean isDeep;

    AttributeReader(JsonInput json) {
        this.json = json;
    }

    /// Reads one value. The parser must be at its first token.
    AttributeInput readOne(boolean asField) throws IOException {
        fault = null;
        ItemWriter out = ItemWriter.compact();
        readValue(out, 0, asField);
        return new AttributeInput(AttributeFinder.decode(out.toBytes()), fault);
    }

    /// Reads a map of values. The parser must be at the opening brace.
    AttributeMap readMap() throws IOException {
        ItemWriter out = ItemWriter.compact();
        boolean hasEmptyName = false;
        @Nullable String faultAt = null;
        fault = null;
        while (json.next() != JsonToken.END_OBJECT) {
            byte[] name = json.bytes();
            int from = json.from();
            int length = json.to() - from;
            hasEmptyName |= length == 0;
            readEntry(out, 0);
            if (fault != null && faultAt == null) {
                faultAt = new String(name, from, length, StandardCharsets.UTF_8);
            }
        }
        return new AttributeMap(out.toBytes(), hasEmptyName, faultAt, fault);
    }

    private void readEntry(ItemWriter out, int level) throws IOException {
        int entry = out.openEntry(json.bytes(), json.from(), json.to());
        int value = out.openEntryValue();
        json.next();
        readValue(out, level, false);
        out.close(value);
        out.close(entry);
    }

    private void readValue(ItemWriter out, int level, boolean asField) throws IOException {
        switch (json.token()) {
            case START_OBJECT -> {}
            case START_ARRAY ->
                    throw DynamoDbException.serialization(
                            "Unrecognized collection type class "
                                    + Shape.javaName(new Shape.Attribute()));
            case VALUE_NULL -> {
                note(ValueFault.EMPTY);
                out.content(NOTHING);
                return;
            }
            default ->
                    throw DynamoDbException.serialization(
                            asField ? "Unexpected field type" : "Unexpected value type in payload");
        }
        if (level >= Limits.NESTING_LEVELS_MAX) {
            note(
                    level + levelsSkipped() > LEVELS_OLDER
                            ? ValueFault.DEEP_NESTING
                            : ValueFault.NESTING);
            out.content(NOTHING);
        } else {
            readTyped(out, level);
        }
    }

    /// Skips a value and returns its depth. Every level but the last is two JSON levels.
    private int levelsSkipped() throws IOException {
        int open = 1;
        int most = 1;
        while (open > 0) {
            JsonToken token = json.next();
            if (token.isStructStart()) {
                most = Math.max(most, ++open);
            } else if (token.isStructEnd()) {
                open--;
            }
        }
        return most / 2;
    }

    /// Of several types, all are validated and the first is kept.
    private void readTyped(ItemWriter out, int level) throws IOException {
        int types = 0;
        while (json.next() != JsonToken.END_OBJECT) {
            @Nullable ValueType type = type();
            if (json.next() == JsonToken.VALUE_NULL || type == null) {
                json.skipChildren();
                continue;
            }
            int before = out.size();
            readAs(out, type, level);
            if (++types > 1) {
                out.truncate(before);
            }
        }
        if (types == 0) {
            note(ValueFault.EMPTY);
            out.content(NOTHING);
        } else if (types > 1) {
            note(ValueFault.SEVERAL_TYPES);
        }
    }

    private @Nullable ValueType type() {
        for (ValueType type : TYPES) {
            if (json.isNamed(type.name())) {
                return type;
            }
        }
        return null;
    }

    private void readAs(ItemWriter out, ValueType type, int level) throws IOException {
        switch (type) {
            case S, N -> {
                Scalars.requireText(json);
                byte[] text = json.bytes();
                if (type == ValueType.S || CanonicalForm.isNumber(text, json.from(), json.to())) {
                    out.content(type, text, json.from(), json.to());
                } else {
                    out.content(AttributeValue.of(number(json.text())));
                }
            }
            case B -> {
                int length = binaryLength();
                byte[] buffer = out.reserveBinary(length);
                readBinary(buffer, out.size() - length, length);
            }
            case BOOL -> out.content(AttributeValue.of(Scalars.flag(json)));
            case NULL -> {
                if (!Scalars.flag(json)) {
                    note(ValueFault.NULL_FALSE);
                }
                out.content(NOTHING);
            }
            case SS -> out.content(stringSet());
            case NS -> out.content(numberSet());
            case BS -> out.content(binarySet());
            case L -> list(out, level);
            case M -> map(out, level);
        }
    }

    private int binaryLength() throws IOException {
        Scalars.requireBinary(json);
        return Base64Text.decodedLength(json.bytes(), json.from(), json.to());
    }

    private void readBinary(byte[] buffer, int offset, int length) throws IOException {
        Base64Text.decode(json.bytes(), json.from(), json.to(), buffer, offset, length);
    }

    private void list(ItemWriter out, int level) throws IOException {
        Scalars.requireArray(json);
        int list = out.openContainer(ValueType.L);
        while (json.next() != JsonToken.END_ARRAY) {
            int element = out.openElement();
            readValue(out, level + 1, false);
            out.close(element);
        }
        out.close(list);
    }

    private void map(ItemWriter out, int level) throws IOException {
        Scalars.requireObject(json, MAP);
        int map = out.openContainer(ValueType.M);
        while (json.next() != JsonToken.END_OBJECT) {
            readEntry(out, level + 1);
        }
        out.close(map);
    }

    private AttributeValue stringSet() throws IOException {
        List<String> elements = texts();
        SequencedSet<String> set = new LinkedHashSet<>(elements);
        if (elements.isEmpty()) {
            note(ValueFault.emptySet("An string set  may not be empty"));
            return NOTHING;
        }
        if (set.size() < elements.size()) {
            note(SetDuplicates.ofTexts(elements));
        }
        return new AttributeValue.StringSet(set);
    }

    private AttributeValue numberSet() throws IOException {
        List<String> elements = texts();
        if (elements.isEmpty()) {
            note(ValueFault.EMPTY_NUMBER_SET);
            return NOTHING;
        }
        SequencedSet<Decimal> set = new LinkedHashSet<>();
        boolean duplicates = false;
        for (String element : elements) {
            duplicates |= !set.add(number(element));
        }
        if (duplicates) {
            note(SetDuplicates.OF_NUMBERS);
        }
        return new AttributeValue.NumberSet(set);
    }

    private AttributeValue binarySet() throws IOException {
        Scalars.requireArray(json);
        List<Bytes> elements = new ArrayList<>();
        while (json.next() != JsonToken.END_ARRAY) {
            byte[] element = new byte[binaryLength()];
            readBinary(element, 0, element.length);
            elements.add(Bytes.ofOwned(element));
        }
        SequencedSet<Bytes> set = new LinkedHashSet<>(elements);
        if (elements.isEmpty()) {
            note(ValueFault.emptySet("Binary sets should not be empty"));
            return NOTHING;
        }
        if (set.size() < elements.size()) {
            note(SetDuplicates.ofBytes(elements));
        }
        return new AttributeValue.BinarySet(set);
    }

    private List<String> texts() throws IOException {
        Scalars.requireArray(json);
        List<String> texts = new ArrayList<>();
        while (json.next() != JsonToken.END_ARRAY) {
            texts.add(Scalars.text(json));
        }
        return texts;
    }

    private Decimal number(String text) {
        return NumberText.read(text, this::note);
    }

    /// Whether any value read so far was nested deeper than `LEVELS_OLDER`.
    boolean isDeep() {
        return isDeep;
    }

    private void note(ValueFault found) {
        isDeep |= found.equals(ValueFault.DEEP_NESTING);
        if (fault == null) {
            fault = found;
        }
    }
}
