package io.kvasir.router.dynamodb.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.io.JsonEOFException;
import io.kvasir.model.item.UnpairedSurrogates;
import io.kvasir.proto.Utf8;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A check of request bodies for invalid UTF-8 and escapes of unpaired surrogates. It covers all
/// names and values before parsing. The location in the document is computed only for an invalid
/// body.
final class UnicodeCheck {
    private static final int ESCAPE_BYTES = 6;
    private static final int HEX = 16;

    private final byte[] body;

    private UnicodeCheck(byte[] body) {
        this.body = body;
    }

    /// Reports nothing if the JSON is malformed before the invalid text: the parser reports that.
    ///
    /// @throws DynamoDbException ValidationException with the location
    static void rejectInvalid(byte[] body, StreamReadConstraints limits) {
        UnicodeCheck text = new UnicodeCheck(body);
        int at = text.broken();
        if (at < 0) {
            return;
        }
        @Nullable String where =
                where(body, at, JsonFactory.builder().streamReadConstraints(limits).build());
        if (where != null) {
            throw DynamoDbException.validation(
                    body[at] == '\\'
                            ? UnpairedSurrogates.message((char) text.unit(at), where)
                            : "%s is not UTF-8: it has the byte 0x%02X".formatted(where, body[at]));
        }
    }

    /// Returns the offset of the first invalid text, or -1.
    private int broken() {
        int valid = Utf8.validEnd(body, 0, body.length);
        int at = JsonOutput.plainEnd(body, 0, valid);
        while (at < valid) {
            int bytes = body[at] == '\\' ? escape(at) : 1;
            if (bytes == 0) {
                return at;
            }
            if (at + bytes > valid) {
                // The escape is malformed, which the parser reports.
                return -1;
            }
            at = JsonOutput.plainEnd(body, at + bytes, valid);
        }
        return valid < body.length ? valid : -1;
    }

    /// Returns the length of an escape or an escaped surrogate pair, or 0 for an unpaired
    /// surrogate. The JSON parser validates other escapes.
    private int escape(int at) {
        int unit = unit(at);
        if (unit < Character.MIN_SURROGATE || unit > Character.MAX_SURROGATE) {
            return unit < 0 ? 2 : ESCAPE_BYTES;
        }
        int second = unit(at + ESCAPE_BYTES);
        boolean pair = second >= 0 && Character.isSurrogatePair((char) unit, (char) second);
        return pair ? 2 * ESCAPE_BYTES : 0;
    }

    /// Returns the code unit of a `\\u` escape with four digits, or -1 if there is none.
    private int unit(int at) {
        if (at + ESCAPE_BYTES > body.length || body[at] != '\\' || body[at + 1] != 'u') {
            return -1;
        }
        int unit = 0;
        for (int i = at + 2; i < at + ESCAPE_BYTES; i++) {
            int digit = Character.digit(body[i], HEX);
            if (digit < 0) {
                return -1;
            }
            unit = unit * HEX + digit;
        }
        return unit;
    }

    /// Describes the location in the document at offset `end`; null if the JSON is malformed
    /// earlier.
    private static @Nullable String where(byte[] body, int end, JsonFactory json) {
        try (JsonParser parser = json.createParser(body, 0, end)) {
            return openText(parser);
        } catch (IOException e) {
            return null;
        }
    }

    private static @Nullable String openText(JsonParser parser) throws IOException {
        boolean inValue = false;
        try {
            while (parser.nextToken() != null) {
                inValue = parser.currentToken() == JsonToken.VALUE_STRING;
                // Forces the parser to read the whole string, which fails for the truncated one.
                int _ = inValue ? parser.getTextLength() : 0;
                inValue = false;
            }
            return null;
        } catch (JsonEOFException e) {
            JsonStreamContext context = parser.getParsingContext();
            boolean inName =
                    !inValue && context.inObject() && parser.currentToken() != JsonToken.FIELD_NAME;
            return inName ? "a name in " + shown(context.getParent()) : shown(context);
        }
    }

    private static String shown(JsonStreamContext context) {
        String path = context.pathAsPointer().toString();
        return path.isEmpty() ? "the request" : path;
    }
}
