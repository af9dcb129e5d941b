package io.kvasir.archive.text;

import java.io.IOException;
import java.io.Reader;
import java.util.Optional;

/// A reader of numbered lines that end in LF, CRLF or CR. Line length is bounded, so that a binary
/// file cannot exhaust memory.
public final class TextLines {
    /// Enough for a 400 KB item with every character escaped and every value typed.
    public static final int LINE_CHARS_MAX = 16 * 1024 * 1024;

    private static final int BUFFER_CHARS = 64 * 1024;

    /// @param number from 1
    /// @param text without the line break; empty if the line was too long
    public record TextLine(long number, String text, boolean isTooLong) {}

    private final Reader input;
    private final int charsMax;
    private final char[] buffer = new char[BUFFER_CHARS];
    private int at;
    private int filled;
    private long lines;
    private boolean afterCarriageReturn;

    public TextLines(Reader input) {
        this(input, LINE_CHARS_MAX);
    }

    public TextLines(Reader input, int charsMax) {
        this.charsMax = charsMax;
        this.input = input;
    }

    /// The next line; empty at the end.
    public Optional<TextLine> next() throws IOException {
        if (afterCarriageReturn && fill() && buffer[at] == '\n') {
            at++;
        }
        afterCarriageReturn = false;
        StringBuilder line = new StringBuilder();
        boolean tooLong = false;
        boolean any = false;
        boolean ended = false;
        while (!ended && fill()) {
            any = true;
            int start = at;
            while (at < filled && buffer[at] != '\n' && buffer[at] != '\r') {
                at++;
            }
            tooLong |= line.length() + at - start > charsMax;
            if (tooLong) {
                line.setLength(0);
            } else {
                line.append(buffer, start, at - start);
            }
            ended = at < filled;
            if (ended) {
                afterCarriageReturn = buffer[at] == '\r';
                at++;
            }
        }
        if (!any) {
            return Optional.empty();
        }
        lines++;
        return Optional.of(new TextLine(lines, line.toString(), tooLong));
    }

    private boolean fill() throws IOException {
        if (at < filled) {
            return true;
        }
        at = 0;
        filled = Math.max(0, input.read(buffer));
        return filled > 0;
    }
}
