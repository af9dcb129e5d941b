package io.kvasir.router.dynamodb.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.kvasir.proto.BackingArray;
import io.kvasir.proto.ItemReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/// A transcoder from a stored item's bytes to DynamoDB JSON, without intermediate objects.
final class EncodedJson {
    private EncodedJson() {}

    /// @param item a serialized kvasir.v1.Item
    /// @throws InvalidProtocolBufferException if the bytes are not an item
    static void write(ByteString item, JsonGenerator json) throws IOException {
        entries(ItemReader.of(BackingArray.of(item)), json);
    }

    private static void entries(ItemReader in, JsonGenerator json) throws IOException {
        json.writeStartObject();
        while (in.next()) {
            json.writeFieldName(in.name());
            value(in, json);
        }
        json.writeEndObject();
    }

    private static void value(ItemReader in, JsonGenerator json) throws IOException {
        json.writeStartObject();
        json.writeFieldName(in.type().name());
        switch (in.type()) {
            case S -> json.writeUTF8String(in.array(), in.offset(), in.length());
            case N -> number(in, json);
            case B -> writeBase64(ByteBuffer.wrap(in.array(), in.offset(), in.length()), json);
            case BOOL, NULL -> json.writeBoolean(in.bool());
            case L -> list(in.elements(), json);
            case M -> entries(in.elements(), json);
            case SS -> SetJson.strings(set(in.elements()), json);
            case NS -> SetJson.numbers(set(in.elements()), json);
            case BS -> SetJson.binaries(set(in.elements()), json);
        }
        json.writeEndObject();
    }

    private static void list(ItemReader in, JsonGenerator json) throws IOException {
        json.writeStartArray();
        while (in.next()) {
            value(in, json);
        }
        json.writeEndArray();
    }

    private static List<byte[]> set(ItemReader in) throws IOException {
        List<byte[]> elements = new ArrayList<>();
        while (in.next()) {
            elements.add(in.content());
        }
        return elements;
    }

    /// Writes a number in plain notation; the stored form may have an exponent.
    private static void number(ItemReader in, JsonGenerator json) throws IOException {
        if (in.hasExponent()) {
            json.writeString(in.number().toString());
        } else {
            json.writeUTF8String(in.array(), in.offset(), in.length());
        }
    }

    static void writeBinary(byte[] value, JsonGenerator json) throws IOException {
        writeBase64(ByteBuffer.wrap(value), json);
    }

    private static void writeBase64(ByteBuffer value, JsonGenerator json) throws IOException {
        ByteBuffer text = Base64.getEncoder().encode(value);
        json.writeRawUTF8String(text.array(), text.arrayOffset(), text.limit());
    }
}
