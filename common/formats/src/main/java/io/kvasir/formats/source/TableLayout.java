package io.kvasir.formats.source;

import io.kvasir.archive.text.Dialect;
import io.kvasir.archive.text.TableRows;
import io.kvasir.archive.text.TableRows.Cell;
import io.kvasir.archive.text.TableRows.Row;
import io.kvasir.archive.text.TextEncoding;
import io.kvasir.formats.csv.Cells;
import io.kvasir.formats.csv.ColumnType;
import io.kvasir.formats.source.ImportSource.Format;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The layout of a delimited text. The header is the first row that names the table's key, which
/// also determines the separator. Title rows may precede it. Without a header, the separator is the
/// one that yields the named number of columns.
///
/// @param headerLine on which the header starts, from 1; 0 if there is none
/// @param columns in order; unnamed where the header cell is empty
/// @param isPadded whether the header has whitespace at every separator, as in `id, name`
record TableLayout(
        char separator, long headerLine, List<Column> columns, boolean isPadded, Dialect dialect) {
    static final List<Character> SEPARATORS = List.of(',', ';', '\t', '|');
    private static final int ROWS_ABOVE_MAX = 50;
    private static final int SHOWN_CHARS_MAX = 200;
    private static final Column UNNAMED = new Column("", "", ColumnType.S, false);

    /// Invisible characters left by concatenating files or copying from a web page.
    private static final String INVISIBLE = "[\\s\\u00a0\\u200b\\ufeff]+";

    /// @param name of the attribute
    /// @param header the name as the header spells it
    /// @param isDeclared whether the header declares its type, as exports do; formula escapes are
    ///   removed only from such columns
    record Column(String name, String header, ColumnType type, boolean isDeclared) {
        /// @throws InvalidArgumentException if this is a key column of another type
        void requireKeyType(KeySchema schema) {
            for (KeyAttribute key : keys(schema)) {
                if (key.name().equals(name) && !key.type().name().equals(type.name())) {
                    throw new InvalidArgumentException(
                            "column " + name + " is a key of type " + key.type() + ", not " + type);
                }
            }
        }
    }

    TableLayout {
        columns = List.copyOf(columns);
    }

    /// A row may have more cells than the header; those columns are unnamed.
    Column column(int index) {
        return index < columns.size() ? columns.get(index) : UNNAMED;
    }

    /// Whether the column is unnamed but precedes a named one, as the row number that pandas and R
    /// write. A value after the last named column is more likely due to an unquoted separator.
    boolean isLeftOut(int index) {
        return index < columns.size() && columns.get(index).name().isEmpty();
    }

    TableRows rows(Reader text) {
        return new TableRows(text, separator, dialect);
    }

    /// False for the header and titles above it, blank rows, and a dump's end marker.
    boolean isData(Row row) {
        if (row.line() <= headerLine) {
            return false;
        }
        if (row.fault().isPresent()) {
            return true;
        }
        if (isEndMarker(row)) {
            return false;
        }
        // In a file of one column, whitespace is a key.
        return row.filled() > 0
                || columns.size() == 1
                || (dialect != Dialect.CSV && row.cells().size() > 1)
                || row.cells().stream().anyMatch(cell -> cell.isQuoted() && !cell.text().isEmpty());
    }

    private boolean isEndMarker(Row row) {
        return (dialect == Dialect.DUMP || dialect == Dialect.PSQL_CSV)
                && row.cells().equals(List.of(new Cell(DumpEscapes.END, false, false)));
    }

    /// The source of the column names, for messages.
    String naming() {
        return headerLine == 0 ? "--columns" : "the header on line " + headerLine;
    }

    static String nameOf(char separator) {
        return switch (separator) {
            case ',' -> "commas";
            case ';' -> "semicolons";
            case '\t' -> "tabs";
            default -> "'" + separator + "'";
        };
    }

    /// @param head the start of the text
    /// @param isWhole whether that is the entire text
    /// @throws InvalidArgumentException if no row can be the header, or a type is given for an
    ///   unknown column
    static TableLayout of(String head, boolean isWhole, KeySchema schema, ImportSource source) {
        List<KeyAttribute> keys = keys(schema);
        Dialect dialect = source.format().dialect().orElse(Dialect.CSV);
        TableLayout layout =
                source.columnNames().isEmpty()
                        ? withHeader(head, keys, dialect, source)
                        : withoutHeader(head, keys, dialect, source);
        return source.format() == Format.AUTO
                ? layout.in(DialectDetector.detect(layout, head, isWhole))
                : layout;
    }

    private static List<KeyAttribute> keys(KeySchema schema) {
        return Stream.concat(Stream.of(schema.partitionKey()), schema.sortKey().stream()).toList();
    }

    TableLayout in(Dialect other) {
        return new TableLayout(
                separator, headerLine, columns, isPadded && other == Dialect.CSV, other);
    }

    private static TableLayout withHeader(
            String head, List<KeyAttribute> keys, Dialect dialect, ImportSource source) {
        for (BiPredicate<String, String> same : matches()) {
            Optional<Header> best =
                    SEPARATORS.stream()
                            .flatMap(separator ->
                                    header(head, separator, dialect, keys, same).stream())
                            .min(Header.LIKELIEST_FIRST);
            if (best.isPresent()) {
                Header header = best.get();
                List<Column> columns = columns(header, keys, source);
                boolean isOneDumped = dialect == Dialect.DUMP && columns.size() == 1;
                return new TableLayout(
                        isOneDumped ? '\t' : header.separator(),
                        header.row().line(),
                        columns,
                        dialect == Dialect.CSV && header.isPadded(),
                        dialect);
            }
        }
        throw new InvalidArgumentException(withoutKey(head, keys));
    }

    /// A first row that repeats the column names is a header after all, even if it lacks some.
    private static TableLayout withoutHeader(
            String head, List<KeyAttribute> keys, Dialect dialect, ImportSource source) {
        List<String> names = source.columnNames();
        requireOnce(names, "--columns");
        source.columnTypes().keySet().forEach(name -> requireColumn(name, names, "--columns"));
        for (KeyAttribute key : keys) {
            if (!names.contains(key.name())) {
                throw new InvalidArgumentException(
                        "--columns must include the table's key %s; it has %s"
                                .formatted(key.name(), String.join(", ", names)));
            }
        }
        List<Column> columns = new ArrayList<>();
        for (String name : names) {
            Optional<KeyAttribute> key =
                    keys.stream().filter(each -> each.name().equals(name)).findFirst();
            ColumnType type = type(new Column(name, name, ColumnType.S, false), key, source);
            columns.add(new Column(name, name, type, false));
        }
        char separator = DialectDetector.separator(head, source);
        long headerLine =
                next(new TableRows(new StringReader(head), separator, dialect))
                        .filter(row -> repeats(row, names))
                        .map(Row::line)
                        .orElse(0L);
        return new TableLayout(separator, headerLine, columns, false, dialect);
    }

    private static boolean repeats(Row row, List<String> names) {
        List<String> cells = row.cells().stream().map(cell -> stripped(cell.text())).toList();
        return row.filled() > 0
                && IntStream.range(0, cells.size())
                        .filter(i -> !cells.get(i).isEmpty())
                        .allMatch(i ->
                                i < names.size() && cells.get(i).equalsIgnoreCase(names.get(i)));
    }

    /// A row that names the table's key when split at this separator.
    private record Header(char separator, Row row) {
        /// A later row can name the key by accident, in a value that contains another separator.
        static final Comparator<Header> LIKELIEST_FIRST =
                Comparator.<Header, Boolean>comparing(header -> header.row.filled() == 1)
                        .thenComparingLong(header -> header.row.line())
                        .thenComparingLong(header -> -header.row.filled());

        /// The columns before the table's schema and the options are applied.
        List<Column> columns() {
            List<Column> typed =
                    row.cells().stream()
                            .flatMap(cell -> ConsoleCsv.typedColumn(cell.text()).stream())
                            .toList();
            if (typed.size() == row.cells().size()) {
                return typed;
            }
            return row.cells().stream()
                    .map(cell ->
                            column(
                                    cell.isQuoted() ? cell.text() : cell.text().strip(),
                                    cell.text()))
                    .toList();
        }

        private Column column(String text, String spelling) {
            Optional<ColumnType> declared = ColumnType.declaredBy(text);
            if (declared.isEmpty()) {
                return new Column(stripped(text), spelling, ColumnType.S, false);
            }
            String escaped = text.substring(0, text.length() - declared.get().suffix().length());
            String name = Cells.unescaped(escaped, separator);
            return new Column(name, name, declared.get(), true);
        }

        boolean isPadded() {
            List<Cell> cells = row.cells();
            return cells.size() > 1
                    && IntStream.range(1, cells.size())
                            .allMatch(i -> cells.get(i - 1).isPadded() || cells.get(i).isPadded());
        }
    }

    /// A case-insensitive match counts only if there is no exact match.
    private static List<BiPredicate<String, String>> matches() {
        return List.of(String::equals, String::equalsIgnoreCase);
    }

    private static Optional<Header> header(
            String head,
            char separator,
            Dialect dialect,
            List<KeyAttribute> keys,
            BiPredicate<String, String> same) {
        TableRows rows = new TableRows(new StringReader(head), separator, dialect);
        long widestAbove = 0;
        for (int i = 0; i < ROWS_ABOVE_MAX; i++) {
            Optional<Row> row = next(rows);
            if (row.isEmpty()) {
                break;
            }
            Header header = new Header(separator, row.get());
            List<Column> columns = header.columns();
            Predicate<KeyAttribute> isNamed =
                    key ->
                            columns.stream()
                                    .anyMatch(column -> same.test(column.name(), key.name()));
            if (row.get().fault().isEmpty()
                    && keys.stream().allMatch(isNamed)
                    && row.get().filled() > widestAbove) {
                return Optional.of(header);
            }
            widestAbove = Math.max(widestAbove, row.get().filled());
        }
        return Optional.empty();
    }

    /// Treats a parse failure as the end of the rows: the text is not a table.
    static Optional<Row> next(TableRows rows) {
        try {
            return rows.next();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static String stripped(String name) {
        return name.replaceAll("^" + INVISIBLE + "|" + INVISIBLE + "$", "");
    }

    private static List<Column> columns(
            Header header, List<KeyAttribute> keys, ImportSource source) {
        long line = header.row().line();
        List<String> names = header.columns().stream().map(Column::name).toList();
        if (names.stream().anyMatch(TextEncoding::isUnreadable)) {
            throw new InvalidArgumentException(
                    "line " + line + ": the header has bytes that are invalid in this --encoding");
        }
        source.columnTypes()
                .keySet()
                .forEach(name -> requireColumn(name, names, "the header on line " + line));
        List<Column> columns = new ArrayList<>();
        for (Column column : header.columns()) {
            Optional<KeyAttribute> key =
                    keys.stream()
                            .filter(each ->
                                    names.contains(each.name())
                                            ? each.name().equals(column.name())
                                            : each.name().equalsIgnoreCase(column.name()))
                            .findFirst();
            String name = key.map(KeyAttribute::name).orElse(column.name());
            columns.add(
                    new Column(
                            name, column.header(), type(column, key, source), column.isDeclared()));
        }
        requireOnce(columns.stream().map(Column::name).toList(), "line " + line);
        while (columns.getLast().name().isEmpty()) {
            columns.removeLast();
        }
        return columns;
    }

    /// In order of precedence: the option, the header, the table's key or index, and S.
    private static ColumnType type(Column column, Optional<KeyAttribute> key, ImportSource source) {
        String implied =
                key.map(each -> each.type().name())
                        .orElse(source.indexType(column.name()).orElse("S"));
        boolean isInHeader = column.isDeclared() || ConsoleCsv.headerType(column).isPresent();
        String type =
                source.columnTypes()
                        .getOrDefault(column.name(), isInHeader ? column.type().name() : implied);
        return ColumnType.valueOf(type);
    }

    private static void requireOnce(List<String> names, String naming) {
        Set<String> seen = new LinkedHashSet<>();
        for (String name : names) {
            if (!name.isEmpty() && !seen.add(name)) {
                throw new InvalidArgumentException(naming + " names the column " + name + " twice");
            }
        }
    }

    private static void requireColumn(String name, List<String> names, String naming) {
        if (!names.contains(name)) {
            throw new InvalidArgumentException(
                    "--column-type names the unknown column "
                            + name
                            + "; "
                            + naming
                            + " has "
                            + String.join(", ", names));
        }
    }

    private static String withoutKey(String head, List<KeyAttribute> keys) {
        Optional<Row> widest = Optional.empty();
        for (char separator : SEPARATORS) {
            Optional<Row> first =
                    next(new TableRows(new StringReader(head), separator, Dialect.CSV));
            if (widest.isEmpty()
                    || (first.isPresent() && first.get().filled() > widest.get().filled())) {
                widest = first;
            }
        }
        String shown =
                widest.map(row ->
                                row.cells().stream()
                                        .map(cell -> stripped(cell.text()))
                                        .collect(Collectors.joining(", ")))
                        .orElse("");
        return "the input is not JSON, and no header line names the key "
                + String.join(" and ", keys.stream().map(KeyAttribute::name).toList())
                + "; the first line has: "
                + (shown.length() > SHOWN_CHARS_MAX
                        ? shown.substring(0, SHOWN_CHARS_MAX) + "…"
                        : shown)
                + ". If the file has no header, name its columns with --columns";
    }
}
