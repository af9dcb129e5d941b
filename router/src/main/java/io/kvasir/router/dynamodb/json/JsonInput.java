package io.kvasir.router.dynamodb.json;

import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.HexFormat;

/// A strict JSON tokenizer that leaves names and strings as ranges of the body's bytes, so that
/// they can be compared and copied without being decoded. The body must have passed [UnicodeCheck].
///
/// Malformed JSON causes an `IOException`. A string is read only when it is needed or passed, so a
/// string in the wrong place is reported as such, even if it is also malformed.
final class JsonInput {
    /// The letters that may follow a backslash, and the characters that they stand for.
    static final String ESCAPES = "\"\\/bfnrt";

    static final String ESCAPED = "\"\\/\b\f\n\r\t";

    private static final int UNIT_DIGITS = 4;

    private final byte[] body;
    private final StreamReadConstraints limits;
    private int at;

    /// `NOT_AVAILABLE` before the first token and after the last.
    private JsonToken token = JsonToken.NOT_AVAILABLE;

    private int depth;

    /// Which of the open containers are objects, by depth.
    private final BitSet objects = new BitSet();

    private boolean isStringUnread;

    /// The current name, string or number: a range of the body, or of a copy without escapes.
    private byte[] text;

    private int from;
    private int to;

    JsonInput(byte[] body, StreamReadConstraints limits) {
        this.body = body;
        this.text = body;
        this.limits = limits;
        boolean hasByteOrderMark =
                body.length > 3
                        && body[0] == (byte) 0xEF
                        && body[1] == (byte) 0xBB
                        && body[2] == (byte) 0xBF;
        this.at = hasByteOrderMark ? 3 : 0;
    }

    JsonToken token() {
        return token;
    }

    /// Advances to the next token, which is `NOT_AVAILABLE` at the end of the body.
    JsonToken next() throws IOException {
        readString();
        token = read();
        return token;
    }

    /// Advances to the end of the current object or list, if the current token starts one.
    void skipChildren() throws IOException {
        int outside = token.isStructStart() ? depth - 1 : depth;
        while (depth > outside) {
            next();
        }
    }

    /// Returns the array that has the current name or string between [#from] and [#to].
    byte[] bytes() throws IOException {
        readString();
        return text;
    }

    int from() {
        return from;
    }

    int to() {
        return to;
    }

    /// Decodes the current name, string or number.
    String text() throws IOException {
        readString();
        return new String(text, from, to - from, StandardCharsets.UTF_8);
    }

    /// Whether the current name is the given one, which is in ASCII.
    boolean isNamed(String name) {
        return name.length() == to - from && has(text, from, name);
    }

    private static boolean has(byte[] bytes, int offset, String ascii) {
        for (int i = 0; i < ascii.length(); i++) {
            if (offset + i == bytes.length || bytes[offset + i] != ascii.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    private JsonToken read() throws IOException {
        skipSpace();
        if (depth == 0) {
            return at == body.length ? JsonToken.NOT_AVAILABLE : value();
        }
        if (token == JsonToken.FIELD_NAME) {
            require(take(':'));
            skipSpace();
            return value();
        }
        boolean inObject = objects.get(depth);
        if (take(inObject ? '}' : ']')) {
            depth--;
            return inObject ? JsonToken.END_OBJECT : JsonToken.END_ARRAY;
        }
        if (!token.isStructStart()) {
            require(take(','));
            skipSpace();
        }
        if (!inObject) {
            return value();
        }
        require(take('"'));
        string();
        limits.validateNameLength(to - from);
        return JsonToken.FIELD_NAME;
    }

    private JsonToken value() throws IOException {
        require(at < body.length);
        return switch (body[at]) {
            case '{' -> open(JsonToken.START_OBJECT);
            case '[' -> open(JsonToken.START_ARRAY);
            case '"' -> {
                at++;
                isStringUnread = true;
                yield JsonToken.VALUE_STRING;
            }
            case 't' -> literal(JsonToken.VALUE_TRUE);
            case 'f' -> literal(JsonToken.VALUE_FALSE);
            case 'n' -> literal(JsonToken.VALUE_NULL);
            default -> number();
        };
    }

    private JsonToken open(JsonToken start) throws IOException {
        at++;
        limits.validateNestingDepth(++depth);
        objects.set(depth, start == JsonToken.START_OBJECT);
        return start;
    }

    private JsonToken literal(JsonToken literal) throws IOException {
        require(has(body, at, literal.asString()));
        at += literal.asString().length();
        require(
                at == body.length
                        || (body[at] >= 0
                                && !Character.isLetterOrDigit(body[at])
                                && body[at] != '_'));
        return literal;
    }

    private JsonToken number() throws IOException {
        text = body;
        from = at;
        take('-');
        int whole = digits();
        require(whole == 1 || body[at - whole] != '0');
        int others = take('.') ? digits() : 0;
        if (take('e') || take('E')) {
            if (!take('+')) {
                take('-');
            }
            others += digits();
        }
        to = at;
        limits.validateFPLength(whole + others);
        return others == 0 ? JsonToken.VALUE_NUMBER_INT : JsonToken.VALUE_NUMBER_FLOAT;
    }

    private int digits() throws IOException {
        int first = at;
        while (at < body.length && body[at] >= '0' && body[at] <= '9') {
            at++;
        }
        require(at > first);
        return at - first;
    }

    private void readString() throws IOException {
        if (isStringUnread) {
            isStringUnread = false;
            string();
        }
    }

    /// Reads from behind the opening quote to behind the closing one.
    private void string() throws IOException {
        text = body;
        from = at;
        to = JsonOutput.plainEnd(body, at, body.length);
        at = to;
        if (take('"')) {
            return;
        }
        ByteArrayOutputStream unescaped = new ByteArrayOutputStream();
        unescaped.write(body, from, to - from);
        do {
            require(take('\\') && at < body.length);
            unescape(unescaped);
            int plain = at;
            at = JsonOutput.plainEnd(body, at, body.length);
            unescaped.write(body, plain, at - plain);
        } while (!take('"'));
        text = unescaped.toByteArray();
        from = 0;
        to = text.length;
    }

    private void unescape(ByteArrayOutputStream out) throws IOException {
        int brief = ESCAPES.indexOf(body[at]);
        if (brief >= 0) {
            at++;
            out.write(ESCAPED.charAt(brief));
            return;
        }
        char unit = unit();
        int character = unit;
        if (Character.isSurrogate(unit)) {
            require(take('\\'));
            char low = unit();
            require(Character.isSurrogatePair(unit, low));
            character = Character.toCodePoint(unit, low);
        }
        out.writeBytes(Character.toString(character).getBytes(StandardCharsets.UTF_8));
    }

    private char unit() throws IOException {
        require(take('u'));
        int unit = 0;
        for (int i = 0; i < UNIT_DIGITS; i++) {
            require(at < body.length && HexFormat.isHexDigit(body[at]));
            unit = unit << 4 | HexFormat.fromHexDigit(body[at++]);
        }
        return (char) unit;
    }

    private void skipSpace() {
        while (at < body.length
                && body[at] <= ' '
                && (body[at] == ' ' || body[at] == '\n' || body[at] == '\r' || body[at] == '\t')) {
            at++;
        }
    }

    private boolean take(char wanted) {
        if (at == body.length || body[at] != wanted) {
            return false;
        }
        at++;
        return true;
    }

    private void require(boolean isWellFormed) throws IOException {
        if (!isWellFormed) {
            throw new IOException("malformed JSON at offset " + at);
        }
    }
}
