package io.kvasir.archive.text;

import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// A tokenizer of delimited text: RFC 4180 quoting, or the backslash escapes of a database. It
/// keeps whitespace and reports which cells were quoted. A misplaced quote fails only its own row.
public final class TableRows {
    /// The part of a fault that applies only to the import command.
    public static final String CQLSH_HINT = ", or pass --format cqlsh if it is written as \\\"";

    private static final int BUFFER_CHARS = 64 * 1024;
    private static final int END = -1;

    /// @param text without its quotes; backslash escapes are still in it
    /// @param isPadded whether whitespace surrounds the text or, if it is quoted, the quotes
    public record Cell(String text, boolean isQuoted, boolean isPadded) {}

    /// @param line on which it begins, from 1
    /// @param fault why it is malformed; empty if it is not
    public record Row(long line, List<Cell> cells, Optional<String> fault) {
        public long filled() {
            return cells.stream().filter(cell -> !cell.text().isBlank()).count();
        }

        public String written(char separator) {
            return cells.stream()
                    .map(cell ->
                            cell.isQuoted()
                                    ? '"' + cell.text().replace("\"", "\"\"") + '"'
                                    : cell.text())
                    .collect(Collectors.joining(String.valueOf(separator)));
        }
    }

    private final Reader input;
    private final char separator;
    private final Dialect dialect;
    private final int charsMax;
    private final char[] buffer = new char[BUFFER_CHARS];
    private final StringBuilder text = new StringBuilder();
    private int at;
    private int filled;
    private int previous;
    private long line = 1;
    private long rowLine;
    private long rowChars;
    private Optional<String> fault = Optional.empty();

    public TableRows(Reader input, char separator, Dialect dialect) {
        this(input, separator, dialect, TextLines.LINE_CHARS_MAX);
    }

    public TableRows(Reader input, char separator, Dialect dialect, int charsMax) {
        this.charsMax = charsMax;
        this.input = input;
        this.separator = separator;
        this.dialect = dialect;
    }

    /// The next row that is not blank; empty at the end. A row of only separators counts as blank
    /// in plain CSV, where spreadsheets write such rows. In a database's output it is a record
    /// whose cells are empty.
    ///
    /// @throws IOException if a quote stays open for longer than any item can be
    public Optional<Row> next() throws IOException {
        while (peek() != END) {
            Row row = row();
            if (row.fault().isPresent()
                    || (dialect != Dialect.CSV && row.cells().size() > 1)
                    || row.cells().stream().anyMatch(cell -> !cell.text().isEmpty())) {
                return Optional.of(row);
            }
        }
        return Optional.empty();
    }

    private Row row() throws IOException {
        rowLine = line;
        rowChars = 0;
        fault = Optional.empty();
        List<Cell> cells = new ArrayList<>();
        do {
            text.setLength(0);
            Cell cell = dialect == Dialect.DUMP ? dumpCell() : csvCell();
            if (!isTooLong()) {
                cells.add(cell);
            }
        } while (read() == separator);
        if (isTooLong()) {
            fault = Optional.of("the record is longer than " + charsMax + " characters");
        }
        return new Row(rowLine, cells, fault);
    }

    private Cell csvCell() throws IOException {
        readBlanks();
        if (peek() != '"') {
            readToCellEnd();
            return unquoted();
        }
        boolean isPadded = !text.isEmpty();
        text.setLength(0);
        readQuoted();
        int length = text.length();
        readBlanks();
        isPadded |= text.length() > length;
        if (isAtCellEnd()) {
            text.setLength(length);
        } else {
            fault =
                    Optional.of(
                            "unexpected text after a closing quote; double any quote"
                                    + " inside a quoted cell"
                                    + CQLSH_HINT);
            readToCellEnd();
        }
        return new Cell(text.toString(), true, isPadded);
    }

    private void readQuoted() throws IOException {
        var _ = read();
        for (int c = read(); c != END; c = read()) {
            if (c == '"' && peek() != '"') {
                return;
            }
            append(c == '"' ? read() : c);
            if (c == '\\' && dialect == Dialect.CQLSH && peek() != END) {
                append(read());
            }
            if (isTooLong()) {
                throw new IOException(
                        "line %d: a quote is open for more than %d characters"
                                .formatted(rowLine, charsMax));
            }
        }
        fault = Optional.of("unclosed quote: the rest of the file is part of this record");
    }

    /// MySQL does not escape carriage returns, so one ends the row only before a line feed.
    private Cell dumpCell() throws IOException {
        while (peek() == '\r' || !isAtCellEnd()) {
            int c = read();
            if (c != '\r' || peek() != '\n') {
                append(c);
            }
            if (c == '\\' && peek() != END) {
                append(read());
            }
        }
        return unquoted();
    }

    private Cell unquoted() {
        String cell = text.toString();
        return new Cell(cell, false, cell.strip().length() < cell.length());
    }

    private void readBlanks() throws IOException {
        while (!isAtCellEnd() && (peek() == ' ' || peek() == '\t')) {
            append(read());
        }
    }

    private void readToCellEnd() throws IOException {
        while (!isAtCellEnd()) {
            append(read());
        }
    }

    private boolean isAtCellEnd() throws IOException {
        int c = peek();
        return c == separator || c == '\n' || c == '\r' || c == END;
    }

    private boolean isTooLong() {
        return rowChars > charsMax;
    }

    private void append(int c) {
        if (!isTooLong()) {
            text.append((char) c);
        }
    }

    private int read() throws IOException {
        int c = peek();
        if (c != END) {
            at++;
            rowChars++;
            line += c == '\r' || (c == '\n' && previous != '\r') ? 1 : 0;
            previous = c;
        }
        return c;
    }

    private int peek() throws IOException {
        if (at == filled) {
            at = 0;
            filled = input.read(buffer);
        }
        return filled < 0 ? END : buffer[at];
    }
}
