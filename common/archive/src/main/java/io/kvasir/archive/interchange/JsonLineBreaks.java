package io.kvasir.archive.interchange;

import java.io.IOException;
import java.io.Reader;

/// A filter that inserts a line break between JSON objects that share a line. Its state is reset at
/// each line break, so a malformed record does not affect later lines.
final class JsonLineBreaks extends Reader {
    private final Reader input;
    private final char[] buffer = new char[8192];
    private int at;
    private int filled;
    private int depth;
    private boolean inText;
    private boolean escaped;
    private boolean afterObject;

    JsonLineBreaks(Reader input) {
        this.input = input;
    }

    @Override
    public int read(char[] into, int offset, int length) throws IOException {
        if (at == filled) {
            at = 0;
            filled = Math.max(0, input.read(buffer));
            if (filled == 0) {
                return -1;
            }
        }
        int count = 0;
        while (count < length && at < filled) {
            char next = afterObject && buffer[at] == '{' ? '\n' : buffer[at++];
            into[offset + count++] = next;
            advance(next);
        }
        return count;
    }

    private void advance(char c) {
        if (c == '\n' || c == '\r') {
            depth = 0;
            inText = false;
            escaped = false;
            afterObject = false;
        } else if (inText) {
            inText = escaped || c != '"';
            escaped = !escaped && c == '\\';
        } else if (!Character.isWhitespace(c)) {
            inText = c == '"';
            depth += c == '{' ? 1 : c == '}' ? -1 : 0;
            afterObject = c == '}' && depth == 0;
        }
    }

    @Override
    public void close() throws IOException {
        input.close();
    }
}
